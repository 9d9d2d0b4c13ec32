package io.schism.results.spi.report;

import io.schism.base.spi.text.Formats;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeText;
import java.util.Comparator;
import java.util.List;

/**
 * The model of the partial {@code scope}, which shows a whole {@link Scope} as a table, with the gaps first: {@code
 * {{#scope}}{{>scope}}{{/scope}}}. Immutable.
 *
 * @param hint a sentence on how to close the gaps; may be empty
 */
public record ScopeTable(List<Row> rows, String hint) {
    public ScopeTable {
        rows = List.copyOf(rows);
    }

    /** An item in words. {@code why} is empty unless it is a gap. */
    public record Row(
            String kind, String name, String target, boolean gap, String checked, String excused, String why) {}

    public static ScopeTable of(Scope scope) {
        return new ScopeTable(
                scope.items().stream()
                        .sorted(Comparator.comparing(item -> !item.isGap()))
                        .map(ScopeTable::row)
                        .toList(),
                "");
    }

    ScopeTable withHint(String sentence) {
        return new ScopeTable(rows, sentence);
    }

    boolean any() {
        return !rows.isEmpty();
    }

    String totals() {
        return rows.stream().filter(row -> !row.gap).count() + " of " + Formats.count(rows.size(), "item");
    }

    private static Row row(ScopeItem item) {
        return new Row(
                kind(item.kind()),
                item.kind() == ScopeItem.Kind.WORK && !item.isGap() ? item.id() : ScopeText.name(item),
                item.target(),
                item.isGap(),
                item.checked() == 0 ? "" : Formats.count(item.checked()),
                item.excused() == 0 ? "" : Formats.count(item.excused()),
                item.isGap() ? why(item) : "");
    }

    private static String kind(ScopeItem.Kind kind) {
        return switch (kind) {
            case CHECK -> "kind of check";
            case CONFIGURATION -> "configuration";
            case WORK -> "work";
            case INCIDENT -> "incident";
            case WORKLOAD -> "workload";
            case FAULT -> "fault";
            case GUARANTEE -> "guarantee";
            case LIMIT -> "limit";
            case DATA -> "data";
            case CONDITION -> "condition";
            case RULE -> "Raft rule";
        };
    }

    private static String why(ScopeItem item) {
        String cause = switch (item.cause()) {
            case NOT_REACHED -> "not reached";
            case EXCUSED -> "excused";
            case TARGET -> "ruled out by the target";
            case MACHINE -> "ruled out by this machine";
            case BROKEN -> "failed";
            case WAIVED -> "waived";
        };
        return item.omission()
                .map(Omission::detail)
                .filter(detail -> !detail.isEmpty())
                .map(detail -> cause + ": " + detail)
                .orElse(cause);
    }
}
