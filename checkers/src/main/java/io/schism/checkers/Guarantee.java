package io.schism.checkers;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.history.Exemption;
import io.schism.checkers.history.ExemptionRule;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * How thoroughly a check tested one guarantee. A <em>case</em> is an opportunity to violate it, such as a read or an
 * expired lease. Each case is either checked or excused. Immutable.
 *
 * @param id a stable id in lower case with hyphens that is clear without the checker's name, such as
 *     {@code no-early-expiry}
 * @param checked the number of cases to which the guarantee was applied, including those that violated it
 * @param excused the other cases, by rule
 * @see GuaranteeTally
 */
public record Guarantee(String id, long checked, List<Excused> excused) {
    public Guarantee {
        excused = List.copyOf(excused);
    }

    /**
     * The cases that one rule excused.
     *
     * @param scopes where and when the rule applied; only the first few are kept
     */
    public record Excused(ExemptionRule rule, long cases, List<Scope> scopes) {
        public Excused {
            scopes = List.copyOf(scopes);
        }
    }

    /** The nodes and the interval of an {@link Exemption}. */
    public record Scope(List<String> nodes, long fromNanos, long toNanos) {
        public Scope {
            nodes = List.copyOf(nodes);
        }
    }

    /** Creates the counts of a guarantee from which no case was excused. */
    public static Guarantee of(String id, long checked) {
        return new Guarantee(id, checked, List.of());
    }

    /** Creates the counts of a guarantee that a rule excluded from a whole run. The run is its only case. */
    public static Guarantee skipped(String id, ExemptionRule rule) {
        GuaranteeTally tally = new GuaranteeTally(id);
        tally.excuse(rule.between(0, Exemption.OPEN));
        return tally.counts();
    }

    /** Adds up the counts of guarantees that have the same id, in order of first occurrence. */
    public static List<Guarantee> merge(Collection<Guarantee> guarantees) {
        Map<String, GuaranteeTally> tallies = new LinkedHashMap<>();
        guarantees.forEach(guarantee ->
                tallies.computeIfAbsent(guarantee.id, GuaranteeTally::new).add(guarantee));
        return tallies.values().stream().map(GuaranteeTally::counts).toList();
    }

    /** Returns whether at least one case was checked. */
    public boolean tested() {
        return checked > 0;
    }

    /** Returns whether a rule {@linkplain #skipped excluded} it from the whole run, however long that run was. */
    public boolean skippedThroughout() {
        return excused.size() == 1 && equals(skipped(id, excused.get(0).rule()));
    }

    /** Returns the number of cases that any rule excused. */
    public long excusedCases() {
        return excused.stream().mapToLong(Excused::cases).sum();
    }

    /** Returns the counts for people to read: {@code no-early-expiry: 0 checked, 8 excused by clock-skew}. */
    public String describe() {
        return id + ": " + Formats.count(checked) + " checked"
                + excused.stream()
                        .map(group -> ", " + Formats.count(group.cases) + " excused by " + group.rule.id())
                        .collect(Collectors.joining());
    }

    /** Lists the guarantees without a checked case, each with the rules that excused it; empty if there are none. */
    public static Optional<String> notTested(List<Guarantee> guarantees) {
        List<String> names = guarantees.stream()
                .filter(guarantee -> !guarantee.tested())
                .map(Guarantee::withRules)
                .toList();
        return names.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", names));
    }

    private static String withRules(Guarantee guarantee) {
        String rules =
                guarantee.excused().stream().map(group -> group.rule().id()).collect(Collectors.joining(", "));
        return guarantee.id() + (rules.isEmpty() ? "" : " (" + rules + ")");
    }
}
