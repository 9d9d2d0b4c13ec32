package io.schism.harness.system.maelstrom;

import io.schism.checkers.Amounts;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.harness.system.maelstrom.bus.Mistakes.Mistake;
import io.schism.harness.system.maelstrom.bus.Mistakes.Weight;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks that every node followed the Maelstrom protocol, and reports message counts.
 *
 * @param mistakes protocol violations; any violation of severity {@link Weight#GRAVE} makes the run invalid
 * @param messages number of messages sent between nodes, or between nodes and services
 * @param lost number of messages that were not delivered
 * @param silent nodes that were unresponsive at the end of the run
 */
record ProtocolChecker(List<Mistake> mistakes, long messages, long lost, List<String> silent) implements Checker {
    /** Messages per operation above which traffic counts as a storm. Naive broadcast on 25 nodes needs half as many. */
    private static final double STORM = 100;

    ProtocolChecker {
        mistakes = List.copyOf(mistakes);
        silent = List.copyOf(silent);
    }

    @Override
    public String name() {
        return "protocol";
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        long answered = history.operations().stream()
                .filter(operation -> operation.ofClient() && operation.type() == Operation.Type.OK)
                .count();
        double each = answered == 0 ? 0 : (double) messages / answered;
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        String traffic =
                String.format(Locale.ROOT, "%.1f inter-node messages per operation (%,d total).", each, messages);
        long unserved = history.operations().stream()
                .filter(operation ->
                        operation.ofClient() && operation.type() != Operation.Type.INVOKE && operation.unserved())
                .count();
        String storm = each > STORM && unserved > 0
                ? " This message storm is the likely reason why " + Amounts.count(unserved, "operation")
                        + " got no response."
                : "";
        details.put("summary", traffic + storm + exceptions());
        details.put("messagesBetweenNodes", messages);
        details.put("messagesPerOperation", Math.round(each * 100) / 100.0);
        details.put("messagesLost", lost);
        details.put(
                "protocolErrors", mistakes.stream().map(ProtocolChecker::words).toList());
        List<Mistake> grave = mistakes.stream()
                .filter(mistake -> mistake.weight() == Weight.GRAVE)
                .toList();
        if (!grave.isEmpty()) {
            return CheckResult.invalid(
                    name(),
                    "Protocol violation: " + words(grave.get(0)),
                    details,
                    grave.stream()
                            .map(mistake -> new Evidence(
                                    "protocol",
                                    mistake.sentence(),
                                    words(mistake),
                                    List.of(),
                                    Map.of("node", mistake.node()),
                                    null))
                            .toList());
        }
        if (!silent.isEmpty()) {
            return CheckResult.of(
                    name(),
                    Verdict.UNKNOWN,
                    String.join(", ", silent) + (silent.size() == 1 ? " was" : " were")
                            + " unresponsive at the end of the run and could not be checked" + likelyCause(),
                    details);
        }
        return CheckResult.of(
                name(),
                Verdict.VALID,
                mistakes.isEmpty() ? "every node followed the protocol" : words(mistakes.get(0)),
                details);
    }

    /** Formats the first violation, which may explain an unresponsive node, as a message suffix. */
    private String likelyCause() {
        return mistakes.isEmpty() ? "" : "; " + words(mistakes.get(0));
    }

    /** Formats up to three warnings, such as uncaught exceptions in a node. These are shown for every verdict. */
    private String exceptions() {
        return mistakes.stream()
                .filter(mistake -> mistake.weight() == Weight.HARMLESS)
                .limit(3)
                .map(mistake -> " " + words(mistake) + ".")
                .collect(Collectors.joining());
    }

    private static String words(Mistake mistake) {
        return mistake.times() == 1
                ? mistake.sentence()
                : mistake.sentence() + " (" + Amounts.count(mistake.times(), "time") + ")";
    }
}
