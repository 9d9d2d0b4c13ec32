package io.schism.nemesis.plan;

import io.schism.checkers.UsageException;
import io.schism.nemesis.spi.plan.Plan;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * One entry of a {@link Plan}. The target nodes are chosen at injection time, using {@link #seed()}.
 *
 * @param id the number within the plan, starting at 1
 * @param at the injection time, relative to the start of the run; with {@code on}, when that trigger is armed
 * @param hold how long the fault stays active, with {@code until} at most; zero for instantaneous faults
 * @param fault the family, such as {@code partition} or {@code kill}
 * @param variant the variant, such as {@code halves} or {@code leader}
 * @param seed the seed for all random choices of this fault
 * @param parameters the values set by the plan, by {@link Parameter} name
 * @param on the event that starts the fault
 * @param until the event that ends the fault
 */
public record PlannedFault(
        int id,
        Duration at,
        Duration hold,
        String fault,
        String variant,
        long seed,
        Map<String, String> parameters,
        Optional<Trigger> on,
        Optional<Trigger> until) {
    /** The parameter that names a {@link Target}. */
    public static final String TARGET = "target";

    /** The parameter that names the target nodes explicitly, for hand-written plans. */
    public static final Parameter<String> NODES =
            Parameter.text("nodes", "", "the nodes to target, such as n2,n3; if empty, they are chosen at random");

    /**
     * The parameter that names the leader at the time when {@link #NODES} were chosen. If another node leads when the
     * fault is injected, the two swap names for the rest of the plan. Accepted by every fault that accepts nodes.
     */
    public static final Parameter<String> LEADER = Parameter.text(
            "leader",
            "",
            "the node that led when `nodes` were chosen; if another node leads now, the two swap names from here on");

    /** The parameter that skips the fault if it would break the quorum. Accepted by every fault. */
    public static final Parameter<Boolean> KEEP_QUORUM = Parameter.choice(
            "keepQuorum",
            "false",
            "skip the fault if it would break the quorum, alone or with other active faults",
            List.of(true, false),
            String::valueOf);

    /** The parameter that ends the workload with a fault that takes as long as the cluster needs. */
    public static final Parameter<Boolean> ENDS_RUN = Parameter.choice(
            "endsRun",
            "false",
            "ends the run; `--time-limit` then defaults to 1h",
            List.of(true, false),
            String::valueOf);

    /** A placeholder fault that sets no parameters, for looking up the parameters' default values. */
    public static final PlannedFault DEFAULTS =
            new PlannedFault(1, Duration.ZERO, Duration.ZERO, "any", "usual", 0, Map.of());

    public PlannedFault {
        FaultLabel label = new FaultLabel(fault, variant);
        fault = label.fault();
        variant = label.variant();
        Map<String, String> copy = new LinkedHashMap<>(parameters);
        parameters = Collections.unmodifiableMap(copy);
        if (id < 1) {
            throw new UsageException("id (" + id + ") of a planned fault must be 1 or more");
        }
        if (at.isNegative()) {
            throw new UsageException("at (" + at + ") of fault " + id + " must not be negative");
        }
        if (hold.isNegative()) {
            throw new UsageException("hold (" + hold + ") of fault " + id + " must not be negative");
        }
    }

    /** Creates a fault without triggers. */
    public PlannedFault(
            int id,
            Duration at,
            Duration hold,
            String fault,
            String variant,
            long seed,
            Map<String, String> parameters) {
        this(id, at, hold, fault, variant, seed, parameters, Optional.empty(), Optional.empty());
    }

    /** Returns whether the target parameter or a trigger selects nodes by their Raft role. */
    public boolean namesRole() {
        return Stream.concat(
                        Stream.ofNullable(parameters.get(TARGET)),
                        triggers().stream().map(trigger -> trigger.get(Trigger.NODE)))
                .anyMatch(selector -> selector.equals(Target.LEADER.id()) || selector.equals(Target.FOLLOWER.id()));
    }

    /** Returns {@link #on} and {@link #until}, where present. */
    public List<Trigger> triggers() {
        return Stream.concat(on.stream(), until.stream()).toList();
    }

    /** Returns a copy in which a parameter has the given value. */
    public PlannedFault with(Parameter<?> parameter, String value) {
        Map<String, String> changed = new LinkedHashMap<>(parameters);
        changed.put(parameter.name(), value);
        return new PlannedFault(id, at, hold, fault, variant, seed, changed, on, until);
    }

    /** Returns a copy delayed by the given time. */
    public PlannedFault delayedBy(Duration delay) {
        return new PlannedFault(id, at.plus(delay), hold, fault, variant, seed, parameters, on, until);
    }

    /** Returns a copy with a different ID. */
    public PlannedFault withId(int other) {
        return new PlannedFault(other, at, hold, fault, variant, seed, parameters, on, until);
    }

    /** Returns a copy with a different hold time. */
    public PlannedFault withHold(Duration other) {
        return new PlannedFault(id, at, other, fault, variant, seed, parameters, on, until);
    }

    /** Returns a copy that only its hold time ends. */
    public PlannedFault withoutUntil() {
        return new PlannedFault(id, at, hold, fault, variant, seed, parameters, on, Optional.empty());
    }

    /** Returns a copy without the given parameter. */
    public PlannedFault without(Parameter<?> parameter) {
        Map<String, String> others = new LinkedHashMap<>(parameters);
        others.remove(parameter.name());
        return new PlannedFault(id, at, hold, fault, variant, seed, others, on, until);
    }

    /** Returns the label as {@code --faults} accepts it, such as {@code partition:halves}. */
    public String label() {
        return FaultLabel.of(fault, variant);
    }

    /** Returns the time at which the fault is due to be healed, not counting the wait for {@link #on}. */
    public Duration end() {
        return at.plus(hold);
    }

    /**
     * Returns the parameter's value from the plan, or its default.
     *
     * @throws UsageException if the value is invalid
     */
    public <T> T get(Parameter<T> parameter) {
        return parameter.parse(parameters.getOrDefault(parameter.name(), parameter.defaultValue()));
    }

    /**
     * Returns the parameter's value from the plan, or {@code fallback} if it is not set. For parameters with a random
     * default.
     */
    public <T> T get(Parameter<T> parameter, T fallback) {
        String text = parameters.get(parameter.name());
        return text == null ? fallback : parameter.parse(text);
    }

    /**
     * An event that starts or ends a fault, written in a plan as {@code {"event": "role", "role": "leader"}}.
     *
     * @param event the name of the event's source
     * @param conditions the values set by the plan, by {@link Parameter} name: the source's own and {@link #COMMON}
     */
    public record Trigger(String event, Map<String, String> conditions) {
        /** Stands for the node of the starting event in {@link PlannedFault#NODES}. */
        public static final String EVENT_NODE = "event";

        /** Stands for the other node of the starting event in {@link PlannedFault#NODES}. */
        public static final String PEER_NODE = "peer";

        /** The condition on where the event happens. */
        public static final Parameter<String> NODE = Parameter.text(
                "node",
                "any",
                "where the event happens: any, a name, or the leader or a follower when the trigger is armed;"
                        + " in `until` also target or other");

        /** Which of the matching events fires the trigger, starting at 1. */
        public static final Parameter<Integer> COUNT =
                Parameter.count("count", "1", "which of the matching events fires the trigger");

        /** The delay between the event and its consequence. */
        public static final Parameter<Duration> AFTER = Parameter.duration(
                "after", "0s", "how long after the event to act; with a delay, the event is not held");

        /** How long a starting trigger stays armed. */
        public static final Parameter<Duration> WITHIN =
                Parameter.duration("within", "8760h", "in `on`, how long to wait before the fault is skipped");

        /** The conditions that every trigger accepts. */
        public static final List<Parameter<?>> COMMON = List.of(NODE, COUNT, AFTER, WITHIN);

        public Trigger {
            conditions = Collections.unmodifiableMap(new TreeMap<>(conditions));
        }

        /**
         * Reads a trigger from its {@link #fields}.
         *
         * @throws UsageException if they name no event
         */
        public static Trigger of(Map<String, String> fields) {
            Map<String, String> conditions = new TreeMap<>(fields);
            String event = conditions.remove("event");
            if (event == null) {
                throw new UsageException("trigger " + fields + " names no event; add one, such as \"event\": \"role\"");
            }
            return new Trigger(event, conditions);
        }

        /** Returns the trigger as a plan has it. */
        public Map<String, String> fields() {
            Map<String, String> fields = new LinkedHashMap<>(Map.of("event", event));
            fields.putAll(conditions);
            return fields;
        }

        /**
         * Returns the condition's value from the plan, or its default.
         *
         * @throws UsageException if the value is invalid
         */
        public <T> T get(Parameter<T> condition) {
            return condition.parse(conditions.getOrDefault(condition.name(), condition.defaultValue()));
        }

        @Override
        public String toString() {
            return conditions.isEmpty() ? event : event + " " + conditions;
        }
    }
}
