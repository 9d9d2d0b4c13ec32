package io.schism.results.spi.result;

import io.schism.base.spi.text.Formats;
import io.schism.nemesis.spi.Coverage;
import io.schism.nemesis.spi.run.OrdinaryIncident;
import io.schism.results.spi.result.ScopeItem.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Puts a {@link Scope} into words, for every output. Stateless. */
public final class ScopeText {
    private static final int MAX_NAMED = 5;
    private static final int MAX_NAMED_CONDITIONS = 2;

    private ScopeText() {}

    /** Returns what follows the verdict in the first line, such as {@code without disk faults}; may be empty. */
    public static String without(Scope scope) {
        List<CheckKind> kinds = scope.ruledOut();
        boolean noFaults = Arrays.stream(CheckKind.values())
                .allMatch(kind -> kind.typicalFault().isEmpty() || kinds.contains(kind));
        List<String> labels = kinds.stream()
                .map(kind -> noFaults && kind.typicalFault().isPresent() ? "faults" : kind.label())
                .distinct()
                .toList();
        return labels.isEmpty() ? "" : "without " + list(labels, labels.size());
    }

    /** Says why an item makes the result unknown. */
    public static String obstacle(ScopeItem item) {
        String what = item.kind() == Kind.WORK
                ? "too little was tested: " + name(item)
                : "not checked: " + noun(item.kind(), 1) + name(item);
        return what + on(item.target()) + (detail(item).isEmpty() ? "" : " (" + detail(item) + ")");
    }

    /** Returns one clause for the gaps of each kind, target and reason, the most important first. */
    public static List<String> gaps(Scope scope) {
        Map<List<Object>, List<ScopeItem>> groups = scope.gaps().stream()
                .filter(item -> item.kind() != Kind.CONFIGURATION)
                .collect(Collectors.groupingBy(
                        item -> List.of(item.kind(), item.target(), detail(item)),
                        LinkedHashMap::new,
                        Collectors.toList()));
        return Stream.concat(
                        configuration(scope).stream(), groups.values().stream().map(ScopeText::clause))
                .toList();
    }

    /**
     * Returns one clause for the parts of the user's configuration that the test lacks, and that could change how the
     * cluster fails; empty if there are none.
     */
    public static Optional<String> configuration(Scope scope) {
        Map<String, List<String>> byReason = scope.gaps().stream()
                .filter(item -> item.kind() == Kind.CONFIGURATION && item.cause() != Omission.Cause.EXCUSED)
                .collect(Collectors.groupingBy(
                        ScopeText::detail, LinkedHashMap::new, Collectors.mapping(ScopeItem::id, Collectors.toList())));
        return byReason.entrySet().stream()
                .map(group -> list(byPrefix(group.getValue()), MAX_NAMED) + " (" + group.getKey() + ")")
                .reduce((earlier, later) -> earlier + ", " + later)
                .map("of your configuration, "::concat);
    }

    /** Writes {@code a.*} for the keys that start with {@code a.}, if there are too many keys to name. */
    private static List<String> byPrefix(List<String> keys) {
        List<String> distinct = keys.stream().distinct().toList();
        if (distinct.size() <= MAX_NAMED + 1) {
            return distinct;
        }
        Map<String, List<String>> groups = distinct.stream()
                .collect(Collectors.groupingBy(
                        key -> key.replaceFirst("^([\\w-]+)\\.\\S+$", "$1.*"),
                        LinkedHashMap::new,
                        Collectors.toList()));
        return groups.entrySet().stream()
                .map(group -> group.getValue().size() == 1 ? group.getValue().getFirst() : group.getKey())
                .toList();
    }

    /** Returns the name of an item for people. */
    public static String name(ScopeItem item) {
        return switch (item.kind()) {
            case CHECK -> CheckKind.withId(item.id()).map(CheckKind::label).orElse(item.id());
            case INCIDENT ->
                OrdinaryIncident.withId(item.id()).map(OrdinaryIncident::label).orElse(item.id());
            case CONDITION -> Coverage.fromKey(item.id()).map(Coverage::label).orElse(item.id());
            case WORK -> Formats.count(item.checked()) + " of " + Formats.count(item.needed()) + " " + item.id();
            default -> item.id();
        };
    }

    private static String clause(List<ScopeItem> items) {
        ScopeItem first = items.get(0);
        List<String> names = items.stream().map(ScopeText::name).toList();
        String what = first.kind() == Kind.RULE
                ? Formats.count(items.size(), "Raft rule")
                : noun(first.kind(), items.size())
                        + list(names, first.kind() == Kind.CONDITION ? MAX_NAMED_CONDITIONS : MAX_NAMED);
        return what + on(first.target()) + (detail(first).isEmpty() ? "" : " (" + detail(first) + ")");
    }

    private static String noun(Kind kind, int count) {
        String plural = count == 1 ? " " : "s ";
        return switch (kind) {
            case WORKLOAD -> "workload" + plural;
            case FAULT -> "fault" + plural;
            case GUARANTEE -> "guarantee" + plural;
            case LIMIT -> "limit" + plural;
            case RULE -> "Raft rule" + plural;
            default -> "";
        };
    }

    private static String list(List<String> names, int most) {
        List<String> shown = new ArrayList<>(names.size() <= most + 1 ? names : names.subList(0, most));
        if (shown.size() < names.size()) {
            shown.add(names.size() - most + " more");
        }
        return list(shown, "and");
    }

    /** Joins one name or more, as in {@code a, b or c}. */
    public static String list(List<String> names, String conjunction) {
        List<String> first = names.subList(0, names.size() - 1);
        return (first.isEmpty() ? "" : String.join(", ", first) + " " + conjunction + " ") + names.getLast();
    }

    private static String on(String target) {
        return target.isEmpty() ? "" : " on " + target;
    }

    private static String detail(ScopeItem item) {
        return item.omission().map(Omission::detail).orElse("");
    }
}
