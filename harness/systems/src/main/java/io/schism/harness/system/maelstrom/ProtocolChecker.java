package io.schism.harness.system.maelstrom;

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
 * Every node kept to the protocol, and how many messages that took.
 *
 * @param mistakes what nodes did wrong; a grave one makes the run invalid
 * @param messages how many were sent between nodes, or between nodes and services
 * @param lost how many did not arrive
 * @param silent nodes that answered nothing at the end
 */
record ProtocolChecker(List<Mistake> mistakes, long messages, long lost, List<String> silent) implements Checker {
    /** More messages for each operation than this are a storm. The naive broadcast of 25 nodes takes half as many. */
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
        String traffic = String.format(
                Locale.ROOT, "%.1f messages between nodes for each operation (%,d in all).", each, messages);
        long unserved = history.operations().stream()
                .filter(operation ->
                        operation.ofClient() && operation.type() != Operation.Type.INVOKE && operation.unserved())
                .count();
        String storm = each > STORM && unserved > 0
                ? " This storm of messages is the likely reason why " + unserved + " operations got no answer."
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
                    words(grave.get(0)),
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
                    String.join(", ", silent) + " answered nothing at the end of the run, so whether"
                            + (silent.size() == 1 ? " it keeps" : " they keep") + " the promise is unknown" + words(),
                    details);
        }
        return CheckResult.of(
                name(),
                Verdict.VALID,
                mistakes.isEmpty() ? "every node kept to the protocol" : words(mistakes.get(0)),
                details);
    }

    /** The first mistake that may explain it. */
    private String words() {
        return mistakes.isEmpty() ? "" : "; " + words(mistakes.get(0));
    }

    /** What users should see in every result: errors that nodes did not mean to send. */
    private String exceptions() {
        return mistakes.stream()
                .filter(mistake -> mistake.weight() == Weight.HARMLESS)
                .limit(3)
                .map(mistake -> " " + words(mistake) + ".")
                .collect(Collectors.joining());
    }

    private static String words(Mistake mistake) {
        return mistake.times() == 1 ? mistake.sentence() : mistake.sentence() + " (" + mistake.times() + " times)";
    }
}
