package io.schism.maelstrom.internal.checker;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.OperationLabel;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.Literal;
import io.schism.checkers.spi.set.ShortRead;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks an eventually consistent set: the last final read of each process must contain every element that was
 * acknowledged or read before that read was invoked.
 *
 * <p>Operations: {@code add} is invoked with an element. {@code read} returns the list of all elements. A final read is
 * one invoked with the value {@code "final"}, after the last add.
 *
 * <p>Anomaly: {@code missing}. The verdict is unknown without final reads. Ignores the time budget.
 */
public final class ConvergentSet implements Checker {
    private static final String NAME = "convergent-set";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        ViolationCollector findings = new ViolationCollector(NAME, budget);
        history.operations().forEach(findings::requireSingleKey);
        Map<Object, Integer> known = firstKnown(history);
        LastReads last = LastReads.of(history);
        last.succeeded().forEach((process, index) -> {
            Operation read = history.get(index);
            Set<Object> seen = new HashSet<>(read.value() instanceof List<?> list ? list : List.of());
            known.forEach((element, since) -> {
                if (!seen.contains(element) && since < history.pairOf(index)) {
                    Operation before = history.get(since);
                    findings.add(
                            Anomaly.of("missing"),
                            "Missing element: final " + OperationLabel.of(read) + " did not return "
                                    + Literal.of(element)
                                    + ", although " + OperationLabel.of(before) + " had already "
                                    + (before.f().equals("add") ? "acknowledged it" : "returned it"),
                            List.of(
                                    history.get(history.pairOf(since)),
                                    before.f().equals("add") ? before : ShortRead.of(before, element),
                                    history.get(history.pairOf(index)),
                                    ShortRead.of(read, element)),
                            Map.of("element", element));
                }
            });
        });
        record Details(long elements, long lastReads) {}
        findings.guarantee("convergence").checked(last.succeeded().size());
        if (last.succeeded().isEmpty() || !last.unsuccessful().isEmpty()) {
            findings.unchecked(last.unknownReason(history, "the set"));
        }
        return findings.result(
                new Details(known.size(), last.succeeded().size()),
                null,
                Formats.count(last.succeeded().size(), "final read") + " returned every previously known element; "
                        + Formats.count(known.size(), "element") + " in total");
    }

    /** Returns all elements that were acknowledged or read. */
    public static Set<Object> known(History history) {
        return firstKnown(history).keySet();
    }

    /** Maps each element to the history index at which it was first acknowledged or read. */
    private static Map<Object, Integer> firstKnown(History history) {
        Map<Object, Integer> known = new LinkedHashMap<>();
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            if (operation.type() != Operation.Type.OK) {
                continue;
            }
            if (operation.f().equals("add")) {
                Object element = history.get(history.pairOf(i)).value();
                if (element != null) {
                    known.putIfAbsent(element, i);
                }
            } else if (operation.f().equals("read") && operation.value() instanceof List<?> list) {
                for (Object element : list) {
                    if (element != null) {
                        known.putIfAbsent(element, i);
                    }
                }
            }
        }
        return known;
    }
}
