package io.schism.nemesis.run;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Proof;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.nemesis.target.Link;
import io.schism.nemesis.target.Node;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Something that happened to a planned fault: a line of {@code faults.jsonl}. Immutable.
 *
 * @param planned what the plan says about it
 * @param time nanoseconds since the start of the run; of {@link Begun} when the effect was in force, of {@link Healed} when it was
 *     gone, of a {@link Problem.Kind#HALF_DONE} when the injection began
 * @param name what it does and to whom; the label of the planned fault while nobody has been drawn
 * @param targets the nodes hit
 * @param what what happened
 */
@JsonPropertyOrder({"id", "event", "time", "planned"})
public record FaultEvent(
        @JsonUnwrapped @JsonIncludeProperties({"fault", "variant"})
        PlannedFault planned,

        long time,
        String name,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Node> targets,
        @JsonUnwrapped What what) {
    public FaultEvent {
        targets = List.copyOf(targets);
    }

    /** The number of the fault in its plan. Lines begin with it and the event, which scripts search for. */
    @JsonProperty
    public int id() {
        return planned.id();
    }

    /** What happened in one word: {@code begun}. */
    @JsonProperty
    public String event() {
        return what.event();
    }

    /** What can happen to a planned fault. */
    public sealed interface What permits Planned, Skipped, Begun, Evidence, Healed, Problem {
        /** Returns the stable id of the event. */
        String event();
    }

    /** It is in the plan; comes once for every fault, before the run begins, or when it is aimed. */
    public record Planned(
            Duration at,
            Duration hold,
            long seed,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> parameters)
            implements What {
        @Override
        public String event() {
            return "planned";
        }

        public Planned(PlannedFault fault) {
            this(fault.at(), fault.hold(), fault.seed(), fault.parameters());
        }
    }

    /** It was left out: there was nobody left to hit without taking the quorum, or the run ended first. */
    public record Skipped(@JsonProperty("reason") String why) implements What {
        @Override
        public String event() {
            return "skipped";
        }
    }

    /**
     * It is in force.
     *
     * @param latency from the decision to the effect
     * @param late how long after its planned time it was decided
     * @param before how things stood just before, values as JSON has them
     * @param down the nodes that do nothing meanwhile
     * @param cut the links on which nothing passes meanwhile
     */
    public record Begun(
            Duration latency,
            Duration late,
            Map<String, Object> before,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Node> down,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Link> cut)
            implements What {
        @Override
        public String event() {
            return "begun";
        }

        public Begun {
            before = Collections.unmodifiableMap(new LinkedHashMap<>(before));
        }

        public Begun(Duration latency, Duration late, Map<String, Object> before, Impact impact) {
            this(
                    latency,
                    late,
                    before,
                    impact.down().stream().sorted().toList(),
                    impact.cut().stream().sorted().toList());
        }

        /** The latency in milliseconds, for people who read the file. */
        @JsonProperty
        public double millis() {
            return latency.toNanos() / 1e6;
        }
    }

    /** It was measured; {@code measures} are the numbers behind the sentence. */
    public record Evidence(
            @JsonProperty("verified") boolean happened,
            @JsonProperty("message") String sentence,
            @JsonProperty("measurements") Map<String, Object> measures)
            implements What {
        @Override
        public String event() {
            return "evidence";
        }

        public Evidence(Proof proof) {
            this(proof.happened(), proof.sentence(), proof.measures());
        }
    }

    /**
     * It is gone.
     *
     * @param latency from the decision to the end of the effect
     * @param attempts how often healing was tried
     */
    public record Healed(Duration latency, int attempts) implements What {
        @Override
        public String event() {
            return "healed";
        }

        /** The latency in milliseconds, for people who read the file. */
        @JsonProperty
        public double millis() {
            return latency.toNanos() / 1e6;
        }
    }
}
