package io.schism.tune.internal;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** How one setting does against every requirement. Immutable. */
public record Evaluation(Timeouts setting, List<Requirement> rows) {
    public Evaluation {
        rows = List.copyOf(rows);
    }

    /** Returns the worst verdict of any row. */
    public Verdict verdict() {
        return rows.stream().map(Requirement::verdict).reduce(Verdict.VALID, Verdict::and);
    }

    /** Returns the findings of the rows, the worst first. */
    public List<String> findings() {
        return rows.stream()
                .sorted(Comparator.comparing(Requirement::verdict).reversed())
                .map(Requirement::finding)
                .filter(finding -> !finding.isEmpty())
                .toList();
    }

    /** Returns the names of the requirements that the setting fails. */
    public List<String> unmet() {
        return rows.stream()
                .filter(row -> row.verdict() == Verdict.INVALID)
                .map(Requirement::name)
                .toList();
    }

    /** Returns the verdict on one requirement; valid if it has no row. */
    Verdict verdictOn(String name) {
        return rows.stream()
                .filter(row -> row.name().equals(name))
                .map(Requirement::verdict)
                .reduce(Verdict.VALID, Verdict::and);
    }

    /** Returns a copy with a sentence after the finding of one requirement. */
    Evaluation withHint(String name, String sentence) {
        return new Evaluation(
                setting,
                rows.stream()
                        .map(row -> row.name().equals(name) ? row.and(row.verdict(), sentence) : row)
                        .toList());
    }

    /** Returns a copy with one more row. */
    public Evaluation with(Requirement row) {
        return new Evaluation(
                setting, Stream.concat(rows.stream(), Stream.of(row)).toList());
    }
}
