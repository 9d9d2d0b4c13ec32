package io.schism.results.spec;

import io.schism.nemesis.input.InputValue;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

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
        Optional<String> matcher) {
    public BugMatch {
        causes = List.copyOf(causes);
    }

    /**
     * A verified fault that is active at a violation, or has ended shortly before.
     *
     * @param faults the families or variants, such as {@code power} or {@code kill@all}, or {@value #ANY_DISTURBANCE}
     * @param within the longest time from the end of the fault to the violation
     * @param measured the measurements that verified the fault
     */
    public record After(List<String> faults, Duration within, NodeScope node, ValuePattern measured) {
        /** Stands for any fault, any election, and any stall of the harness. */
        public static final String ANY_DISTURBANCE = "any";

        public After {
            faults = List.copyOf(faults);
        }

        private static After read(InputValue input) {
            input.requireKeysAmong(List.of("fault", "within", "node", "measured"));
            String node = input.find("node")
                    .map(ValueTypes.matching("same|involved|any", "must be same, involved or any")::read)
                    .orElse("same");
            return new After(
                    ValueTypes.NAMES.read(input.get("fault")),
                    ValueTypes.DURATION.read(input.get("within")),
                    NodeScope.valueOf(node.toUpperCase(Locale.ROOT)),
                    ValuePattern.ofObject(input, "measured"));
        }
    }

    /** The node that a fault must have hit. */
    public enum NodeScope {
        /** The node that the required cause names, or else the one that showed the violation. */
        SAME,
        /** Any node in the evidence. */
        INVOLVED,
        /** Any node of the cluster. */
        ANY
    }

    static BugMatch read(InputValue input) {
        input.requireKeysAmong(
                List.of("anomaly", "settings", "evidence", "request", "response", "cause", "after", "matcher"));
        return new BugMatch(
                new ValuePattern(input.get("anomaly")),
                ValuePattern.ofObject(input, "settings"),
                ValuePattern.ofObject(input, "evidence"),
                ValuePattern.ofObject(input, "request"),
                ValuePattern.ofObject(input, "response"),
                input.find("cause").map(ValueTypes.NAMES::read).orElse(List.of()),
                input.find("after").map(After::read),
                input.find("matcher").map(ValueTypes.TEXT::read));
    }

    /** Returns whether a condition needs the history or the faults of the run. */
    public boolean needsRun() {
        return !request.isEmpty()
                || !response.isEmpty()
                || !causes.isEmpty()
                || after.isPresent()
                || matcher.isPresent();
    }
}
