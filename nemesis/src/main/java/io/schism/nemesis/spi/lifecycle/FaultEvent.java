package io.schism.nemesis.spi.lifecycle;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProbeResults;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.run.Nemesis;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An event in the life cycle of a planned fault, stored as one line of {@code faults.jsonl}. Immutable.
 *
 * @param planned the plan entry
 * @param effects what the fault declares that it does
 * @param time nanoseconds since the start of the run: when the effect began for {@link Begun}, when it ended for
 *     {@link Healed}, and when the injection started for {@link NemesisProblem.Kind#PARTIALLY_INJECTED}
 * @param name the fault's display name, or its label if no targets have been chosen yet
 * @param targets the targeted nodes
 * @param what the event's type and details
 */
public record FaultEvent(
        PlannedFault planned, List<Effect> effects, long time, String name, List<Node> targets, Details what) {
    public FaultEvent {
        targets = List.copyOf(targets);
    }

    /** Creates an event of a fault that declares no effect. */
    public FaultEvent(PlannedFault planned, long time, String name, List<Node> targets, Details what) {
        this(planned, List.of(), time, name, targets, what);
    }

    /** Returns the fault's number in its plan. */
    public int id() {
        return planned.id();
    }

    /** Returns the event type, such as {@code begun}. */
    public String event() {
        return what.event();
    }

    /** The type-specific part of an event. */
    public sealed interface Details
            permits Planned, Triggered, Skipped, Aborted, Begun, Evidence, Healed, NemesisProblem {
        /** Returns the event type as written to {@code faults.jsonl}, such as {@code begun}. */
        String event();
    }

    /**
     * The fault was planned. Emitted once per fault: before the run; with {@code --faults targeted}, when the fault
     * is scheduled; and for a fault that was {@linkplain Nemesis#inject injected on request}, when it has ended.
     */
    public record Planned() implements Details {
        @Override
        public String event() {
            return "planned";
        }
    }

    /** A trigger of the fault fired, or the wait for it ended. The message says which trigger, and on what event. */
    public record Triggered(boolean fired, String message) implements Details {
        @Override
        public String event() {
            return "trigger";
        }
    }

    /** The fault was skipped, for example because it would have broken the quorum or the run ended first. */
    public record Skipped(String reason) implements Details {
        @Override
        public String event() {
            return "skipped";
        }
    }

    /**
     * The injection failed, and may have disturbed its targets until it was rolled back. A {@link Skipped} or
     * {@link NemesisProblem} event gives the reason.
     *
     * @param latency the time from the start of the injection to its failure
     * @param rolledBack false if the rollback failed too, so that the effect may last until the end of the run
     */
    public record Aborted(Duration latency, boolean rolledBack) implements Details {
        @Override
        public String event() {
            return "aborted";
        }
    }

    /**
     * The state just before an injection.
     *
     * @param processes the state of each target's process, by node name
     * @param unseen why the state could not be read, or null if it was
     */
    public record Before(
            Map<String, String> processes,
            @Nullable ProbeResults probes,
            @Nullable String unseen) {
        /** Nothing was read. */
        public static final Before UNKNOWN = new Before(Map.of(), null, null);
    }

    /**
     * The fault became active.
     *
     * @param latency the time from the start of the injection to its effect
     * @param late how long after its planned time the injection started
     * @param before the state just before the injection
     * @param down the nodes that are out of service
     * @param cut the links that drop all traffic
     * @param chosen the value of {@link PlannedFault#NODES} that selects the same nodes; empty if the fault takes none
     */
    public record Begun(
            Duration latency, Duration late, Before before, List<Node> down, List<Link> cut, List<Node> chosen)
            implements Details {
        @Override
        public String event() {
            return "begun";
        }

        public Begun(Duration latency, Duration late, Before before, Impact impact, List<Node> chosen) {
            this(
                    latency,
                    late,
                    before,
                    impact.down().stream().sorted().toList(),
                    impact.cut().stream().sorted().toList(),
                    chosen);
        }
    }

    /** The fault's effect was measured. {@code measurements} holds the values that the message describes. */
    public record Evidence(boolean verified, String message, Map<String, Object> measurements) implements Details {
        @Override
        public String event() {
            return "evidence";
        }

        public Evidence(Verification verification) {
            this(verification.verified(), verification.message(), verification.measurements());
        }
    }

    /**
     * The fault was healed.
     *
     * @param latency the time from the start of healing to the end of the effect
     * @param attempts the number of healing attempts
     */
    public record Healed(Duration latency, int attempts) implements Details {
        @Override
        public String event() {
            return "healed";
        }
    }
}
