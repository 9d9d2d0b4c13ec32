package io.schism.checkers;

import io.schism.checkers.Guarantee.Excused;
import io.schism.checkers.Guarantee.Scope;
import io.schism.checkers.history.Exemption;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.spi.check.ViolationCollector;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Counts the checked and the excused cases of one guarantee, in constant memory per rule. Not thread-safe.
 *
 * <pre>{@code
 * GuaranteeTally expiry = violations.guarantee("no-early-expiry");
 * ...
 * if (expiry.checkUnless(faults.exemption(CLOCK_SKEW, FaultPeriod::skewsClocks, renewed, expired)) && early) {
 *     violations.add(...);
 * }
 * }</pre>
 *
 * @see ViolationCollector#guarantee
 */
public final class GuaranteeTally {
    private static final int SCOPES_PER_RULE = 5;

    private final String id;
    private final Map<ExemptionRule, Cases> excused = new LinkedHashMap<>();
    private long checked;

    private static final class Cases {
        final Set<Scope> scopes = new LinkedHashSet<>();
        long count;
    }

    /** Creates an empty tally for the guarantee with the given {@linkplain Guarantee#id id}. */
    public GuaranteeTally(String id) {
        this.id = id;
    }

    /** Counts a case to which the guarantee was applied, whether it held or not. */
    public void checked() {
        checked++;
    }

    /** Counts several cases to which the guarantee was applied. */
    public void checked(long cases) {
        checked += cases;
    }

    /** Counts a case to which the guarantee was not applied. */
    public void excuse(Exemption exemption) {
        excuse(exemption, 1);
    }

    /** Counts several cases to which the guarantee was not applied. Does nothing if there are none. */
    public void excuse(Exemption exemption, long cases) {
        if (cases > 0) {
            add(exemption.rule(), cases, List.of(new Scope(exemption.nodes(), exemption.from(), exemption.to())));
        }
    }

    /**
     * Counts a case as excused if there is an exemption, and otherwise as checked.
     *
     * @return whether the caller must check the case
     */
    public boolean checkUnless(Optional<Exemption> exemption) {
        exemption.ifPresentOrElse(this::excuse, this::checked);
        return exemption.isEmpty();
    }

    /** Adds the counts from another part of the check. */
    public void add(Guarantee counts) {
        checked += counts.checked();
        counts.excused().forEach(group -> add(group.rule(), group.cases(), group.scopes()));
    }

    private void add(ExemptionRule rule, long count, List<Scope> scopes) {
        Cases cases = excused.computeIfAbsent(rule, first -> new Cases());
        cases.count += count;
        for (Scope scope : scopes) {
            if (cases.scopes.size() < SCOPES_PER_RULE) {
                cases.scopes.add(scope);
            }
        }
    }

    /** Returns the counts so far. */
    public Guarantee counts() {
        return new Guarantee(
                id,
                checked,
                excused.entrySet().stream()
                        .map(rule ->
                                new Excused(rule.getKey(), rule.getValue().count, List.copyOf(rule.getValue().scopes)))
                        .toList());
    }
}
