package io.schism.maelstrom.internal;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.maelstrom.internal.bus.ProtocolViolations.Severity;
import io.schism.maelstrom.internal.bus.ProtocolViolations.Violation;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Checks that every node followed the Maelstrom protocol, and reports message counts.
 *
 * @param violations protocol violations; any violation of severity {@link Severity#ERROR} makes the run invalid
 * @param messages number of messages sent between nodes, or between nodes and services
 * @param lost number of messages that were not delivered
 * @param unresponsiveNodes nodes that were unresponsive at the end of the run
 */
record ProtocolChecker(List<Violation> violations, long messages, long lost, List<String> unresponsiveNodes)
        implements Checker {
    /**
     * Messages per operation above which traffic counts as a message storm. For comparison, a naive broadcast on 25
     * nodes needs about 50.
     */
    private static final double MESSAGE_STORM_THRESHOLD = 100;

    ProtocolChecker {
        violations = List.copyOf(violations);
        unresponsiveNodes = List.copyOf(unresponsiveNodes);
    }

    @Override
    public String name() {
        return "message-format";
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        long okCount = history.operations().stream()
                .filter(operation -> operation.ofClient() && operation.type() == Operation.Type.OK)
                .count();
        double messagesPerOperation = okCount == 0 ? 0 : (double) messages / okCount;
        String traffic = String.format(
                Locale.ROOT, "%.1f inter-node messages per operation (%,d total).", messagesPerOperation, messages);
        long unservedCount = history.operations().stream()
                .filter(operation ->
                        operation.ofClient() && operation.type() != Operation.Type.INVOKE && operation.unserved())
                .count();
        String storm = messagesPerOperation > MESSAGE_STORM_THRESHOLD && unservedCount > 0
                ? " This message storm is the likely reason why " + Formats.count(unservedCount, "operation")
                        + " got no response."
                : "";
        record Details(
                String summary,
                long messagesBetweenNodes,
                double messagesPerOperation,
                long messagesLost,
                List<String> protocolErrors) {}
        Details details = new Details(
                traffic + storm + describeWarnings(),
                messages,
                Math.round(messagesPerOperation * 100) / 100.0,
                lost,
                violations.stream().map(ProtocolChecker::describe).toList());
        List<Violation> errors = violations.stream()
                .filter(violation -> violation.severity() == Severity.ERROR)
                .toList();
        if (!errors.isEmpty()) {
            return CheckResult.invalid(
                            name(),
                            "Protocol violation: " + describe(errors.get(0)),
                            Map.of(),
                            errors.stream()
                                    .map(violation -> new Evidence(
                                                    Anomaly.of("protocol"),
                                                    violation.message(),
                                                    describe(violation),
                                                    List.of(),
                                                    Map.of("node", violation.node()),
                                                    null)
                                            .withNodes(List.of(violation.node())))
                                    .toList())
                    .withDetails(details);
        }
        for (Violation violation : violations) {
            if (violation.severity() == Severity.REFUSAL) {
                return CheckResult.of(name(), Verdict.UNKNOWN, describe(violation), details);
            }
        }
        if (!unresponsiveNodes.isEmpty()) {
            return CheckResult.of(
                    name(),
                    Verdict.UNKNOWN,
                    String.join(", ", unresponsiveNodes) + (unresponsiveNodes.size() == 1 ? " was" : " were")
                            + " unresponsive at the end of the run and could not be checked" + likelyCause(),
                    details);
        }
        return CheckResult.of(
                name(),
                Verdict.VALID,
                violations.isEmpty() ? "every node sent well-formed messages" : describe(violations.get(0)),
                details);
    }

    /** Formats the first violation, which may explain an unresponsive node, as a message suffix. */
    private String likelyCause() {
        return violations.isEmpty() ? "" : "; " + describe(violations.get(0));
    }

    /** Formats up to three warnings, such as uncaught exceptions in a node. These are shown for every verdict. */
    private String describeWarnings() {
        return violations.stream()
                .filter(violation -> violation.severity() == Severity.WARNING)
                .limit(3)
                .map(violation -> " " + describe(violation) + ".")
                .collect(Collectors.joining());
    }

    private static String describe(Violation violation) {
        return violation.count() == 1
                ? violation.message()
                : violation.message() + " (" + Formats.count(violation.count(), "time") + ")";
    }
}
