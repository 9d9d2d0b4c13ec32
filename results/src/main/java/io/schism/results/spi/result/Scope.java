package io.schism.results.spi.result;

import io.schism.nemesis.spi.Coverage;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a result has checked, and what it has left out. Immutable.
 *
 * @param items by kind; those with the same kind, id and target are added up
 * @see Observed#scope
 */
public record Scope(List<ScopeItem> items) {
    /** Labels the scope in reasons, in the ids of obstacles and in files. */
    public static final String NAME = "scope";

    public static final Scope EMPTY = new Scope(List.of());

    public Scope {
        Map<List<Object>, ScopeItem> sums = new LinkedHashMap<>();
        items.forEach(item -> sums.merge(List.of(item.kind(), item.id(), item.target()), item, ScopeItem::plus));
        items = sums.values().stream()
                .sorted(Comparator.comparing(ScopeItem::kind).thenComparing(Scope::rankOfCondition))
                .toList();
    }

    /** Keeps the conditions in their order of significance, whichever source has named them first. */
    private static int rankOfCondition(ScopeItem item) {
        return item.kind() == ScopeItem.Kind.CONDITION
                ? Coverage.fromKey(item.id()).map(Coverage::ordinal).orElse(Integer.MAX_VALUE)
                : 0;
    }

    public static Scope of(ScopeItem... items) {
        return new Scope(List.of(items));
    }

    /** Returns the sum of two scopes, such as those of two runs of a campaign. */
    public Scope plus(Scope other) {
        return new Scope(Stream.concat(items.stream(), other.items.stream()).toList());
    }

    /** Returns a copy whose items belong to a target. */
    public Scope on(String target) {
        return new Scope(items.stream().map(item -> item.on(target)).toList());
    }

    /** Returns the items that lack checked cases. */
    public List<ScopeItem> gaps() {
        return items.stream().filter(ScopeItem::isGap).toList();
    }

    /** Returns the first item that makes the result unknown; empty if the scope allows a valid verdict. */
    public Optional<ScopeItem> obstacle() {
        return items.stream().filter(ScopeItem::preventsValid).findFirst();
    }

    /** Returns an id for each obstacle, because a campaign can make up for some, such as {@code too-few-episodes}. */
    public List<String> obstacleIds() {
        return items.stream()
                .filter(ScopeItem::preventsValid)
                .map(item -> (item.kind() == ScopeItem.Kind.WORK ? "too-few-" : "")
                        + item.id().replace(' ', '-'))
                .toList();
    }

    /** Returns the kinds of check that could not be made, on any target. */
    public List<CheckKind> ruledOut() {
        return items.stream()
                .filter(ScopeItem::isRuledOut)
                .flatMap(item -> CheckKind.withId(item.id()).stream())
                .distinct()
                .sorted()
                .toList();
    }
}
