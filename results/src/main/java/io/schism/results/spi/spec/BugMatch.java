package io.schism.results.spi.spec;

import io.schism.base.spi.input.InputValue;
import io.schism.checkers.history.Effect;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.nemesis.plan.FaultLabel;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One way in which a {@link KnownBug} shows. A violation matches if it meets every condition. Immutable.
 *
 * @param anomaly the id of the anomaly, or of the rule of Raft
 * @param settings what the run's {@code versions} must have, in addition to the {@linkplain KnownBug#appliesTo bug's}
 * @param evidence the details of the violation's evidence
 * @param request the request whose response showed the violation: its fields, and its function as {@code f}
 * @param response the value of that response
 * @param causes the ids of the causes, one of which the violation must have; empty for any
 * @param after the fault that must precede the violation
 * @param logged what the node must have done around the time of the violation
 * @param matcher the name of a condition that the system implements in Java
 */
public record BugMatch(
        ValuePattern anomaly,
        ValuePattern settings,
        ValuePattern evidence,
        ValuePattern request,
        ValuePattern response,
        List<String> causes,
        Optional<After> after,
        Optional<Logged> logged,
        Optional<String> matcher) {
    public BugMatch {
        causes = List.copyOf(causes);
    }

    /**
     * A verified fault that is active at a violation, or has ended shortly before.
     *
     * @param faults the families or variants, such as {@code power} or {@code kill@all}, or {@value #ANY_DISTURBANCE}
     * @param effects any fault that has one of these counts too
     * @param within the longest time from the end of the span to the violation
     * @param measured the measurements that verified the fault
     */
    public record After(
            List<String> faults,
            List<Effect> effects,
            Duration within,
            NodeScope node,
            Span span,
            ValuePattern measured) {
        /** Stands for any fault, any election, and any stall of the harness. */
        public static final String ANY_DISTURBANCE = "any";

        public After {
            faults = List.copyOf(faults);
            effects = List.copyOf(effects);
        }

        /** Returns whether the condition names a fault, or one of its effects. */
        public boolean names(FaultPeriod fault) {
            return faults.contains(fault.family())
                    || faults.contains(FaultLabel.of(fault.family(), fault.variant()))
                    || fault.effects().stream().anyMatch(effects::contains);
        }

        private static After read(InputValue input) {
            input.requireKeysAmong(List.of("fault", "effect", "within", "node", "span", "measured"));
            List<Effect> effects = input.find("effect").stream()
                    .flatMap(names -> names.oneOrMore().stream())
                    .map(name -> constant(name, Effect.values()))
                    .toList();
            return new After(
                    effects.isEmpty() || input.find("fault").isPresent()
                            ? ValueTypes.NAMES.read(input.get("fault"))
                            : List.of(),
                    effects,
                    ValueTypes.DURATION.read(input.get("within")),
                    input.find("node")
                            .map(node -> constant(node, NodeScope.values()))
                            .orElse(NodeScope.SAME),
                    input.find("span")
                            .map(span -> constant(span, Span.values()))
                            .orElse(Span.FAULT),
                    ValuePattern.ofObject(input, "measured"));
        }
    }

    /** The node that a fault must have hit. */
    public enum NodeScope {
        /** The node that the required cause names, or else the one that showed the violation. */
        SAME,
        /** Any node in the evidence. */
        INVOLVED,
        /** Every node whose state differs, so that the others agree. */
        DIFFERING,
        /** A leader that was replaced during the fault, or just after it. */
        REPLACED_LEADER,
        /** Any node of the cluster. */
        ANY
    }

    /** The time for which a fault explains violations. */
    public enum Span {
        /** Until it is healed. */
        FAULT,
        /**
         * The same, but only if it had not ended before the first of the status responses that contradict each other.
         */
        BETWEEN_RESPONSES,
        /** Until the node installs a snapshot. While it leads, its own snapshots pass the damage on. */
        UNTIL_SNAPSHOT
    }

    /**
     * An event at the {@linkplain NodeScope#SAME same} node.
     *
     * @param within the longest time between the event and the violation, in either order
     */
    public record Logged(Event event, Duration within) {
        private static Logged read(InputValue input) {
            input.requireKeysAmong(List.of("event", "within"));
            return new Logged(
                    constant(input.get("event"), Event.values()), ValueTypes.DURATION.read(input.get("within")));
        }
    }

    /** What a node can be required to have logged. */
    public enum Event {
        /** It became the first leader of the run. */
        FIRST_ELECTED,
        /** It replaced its state with a snapshot from the leader. */
        SNAPSHOT_INSTALLED,
        /** It left expired leases alone, because it no longer led. */
        REVOCATION_SKIPPED,
        /** It refused a delete that it had issued itself. */
        DELETE_REFUSED
    }

    static <E extends Enum<E>> E constant(InputValue input, E[] constants) {
        List<String> ids = Stream.of(constants)
                .map(constant -> constant.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                .toList();
        if (!ids.contains(input.text())) {
            throw input.invalid("must be one of " + String.join(", ", ids));
        }
        return constants[ids.indexOf(input.text())];
    }

    static BugMatch read(InputValue input) {
        input.requireKeysAmong(List.of(
                "anomaly", "settings", "evidence", "request", "response", "cause", "after", "logged", "matcher"));
        return new BugMatch(
                new ValuePattern(input.get("anomaly")),
                ValuePattern.ofObject(input, "settings"),
                ValuePattern.ofObject(input, "evidence"),
                ValuePattern.ofObject(input, "request"),
                ValuePattern.ofObject(input, "response"),
                input.find("cause").map(ValueTypes.NAMES::read).orElse(List.of()),
                input.find("after").map(After::read),
                input.find("logged").map(Logged::read),
                input.find("matcher").map(ValueTypes.TEXT::read));
    }

    /** Returns whether a condition needs the history or the faults of the run. */
    public boolean needsRun() {
        return !request.isEmpty()
                || !response.isEmpty()
                || !causes.isEmpty()
                || after.isPresent()
                || logged.isPresent()
                || matcher.isPresent();
    }
}
