package io.schism.results.spi.report;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.Guarantee;
import io.schism.checkers.history.Exemption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Describes which guarantees a check tested, and which cases it excused. Immutable. */
record GuaranteeSummary(List<Guarantee> guarantees, TimeFormat times) {
    public GuaranteeSummary {
        guarantees = List.copyOf(guarantees);
    }

    /** A row of the report's table. */
    record Row(String id, boolean tested, String checked, String excused, List<Reason> reasons) {}

    /** The cases of a row that one rule excused. */
    record Reason(String cases, String rule, String description, String scopes) {}

    public boolean any() {
        return !guarantees.isEmpty();
    }

    /** Returns a line such as {@code 7 of 8 guarantees: 5,120 cases checked, 8 excused}. */
    public String totals() {
        long tested = guarantees.stream().filter(Guarantee::tested).count();
        long checked = guarantees.stream().mapToLong(Guarantee::checked).sum();
        long excused = guarantees.stream().mapToLong(Guarantee::excusedCases).sum();
        return tested + " of " + Formats.count(guarantees.size(), "guarantee") + ": " + Formats.count(checked, "case")
                + " checked, " + Formats.count(excused) + " excused";
    }

    /** Returns one row per guarantee, with those that were not tested first. */
    List<Row> rows() {
        return guarantees.stream()
                .sorted(Comparator.comparing(Guarantee::tested))
                .map(guarantee -> new Row(
                        guarantee.id(),
                        guarantee.tested(),
                        Formats.count(guarantee.checked()),
                        Formats.count(guarantee.excusedCases()),
                        guarantee.excused().stream().map(this::reason).toList()))
                .toList();
    }

    private Reason reason(Guarantee.Excused group) {
        return new Reason(
                Formats.count(group.cases()),
                group.rule().id(),
                group.rule().description(),
                group.scopes().stream().map(this::describe).collect(Collectors.joining("; ")));
    }

    private String describe(Guarantee.Scope scope) {
        return (scope.nodes().isEmpty() ? "all nodes" : String.join(", ", scope.nodes()))
                + " from " + (scope.fromNanos() <= 0 ? "the start" : times.moment(scope.fromNanos()))
                + (scope.toNanos() == Exemption.OPEN || scope.toNanos() < 0
                        ? ""
                        : " to " + times.moment(scope.toNanos()));
    }
}
