package io.schism.api.spi.request;

import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

/**
 * How the commands and queries of an application ended, by name. Immutable.
 *
 * @param successes how often each succeeded
 * @param rejections the last rejection by the state machine, as a clause such as {@code open(bob) returned "error"}
 * @param errors the last failure of any other kind, such as a timeout, as a clause
 */
public record RequestOutcomes(Map<String, Long> successes, Map<String, String> rejections, Map<String, String> errors) {
    /** The outcomes before the first request. */
    public static final RequestOutcomes NONE = new RequestOutcomes(Map.of(), Map.of(), Map.of());

    public RequestOutcomes {
        successes = Collections.unmodifiableMap(new TreeMap<>(successes));
        rejections = Collections.unmodifiableMap(new TreeMap<>(rejections));
        errors = Collections.unmodifiableMap(new TreeMap<>(errors));
    }

    /** Returns how often a command or query succeeded. */
    public long successesOf(String name) {
        return successes.getOrDefault(name, 0L);
    }

    /** Returns these outcomes combined with later ones. */
    public RequestOutcomes plus(RequestOutcomes later) {
        return new RequestOutcomes(
                merge(successes, later.successes, Long::sum),
                merge(rejections, later.rejections, (first, last) -> last),
                merge(errors, later.errors, (first, last) -> last));
    }

    private static <V> Map<String, V> merge(Map<String, V> first, Map<String, V> second, BinaryOperator<V> combine) {
        Map<String, V> merged = new HashMap<>(first);
        second.forEach((name, value) -> merged.merge(name, value, combine));
        return merged;
    }

    /** Returns one line for each of these requests that never succeeded. A test with any such line cannot be valid. */
    public List<String> neverSucceeded(List<String> names) {
        return names.stream()
                .filter(name -> successesOf(name) == 0)
                .map(name -> name + " never succeeded: " + explain(name))
                .toList();
    }

    /**
     * Returns one item for each of these requests, which needs a success.
     *
     * @param hadChance whether the test has run long enough to blame the generator of a request that was never sent
     */
    public Scope scope(List<String> names, Predicate<String> hadChance) {
        return new Scope(names.stream()
                .map(name -> ScopeItem.checked(ScopeItem.Kind.WORK, "successes of " + name, successesOf(name))
                        .requested()
                        .because(
                                Omission.Cause.NOT_REACHED,
                                rejections.containsKey(name) || errors.containsKey(name) || hadChance.test(name)
                                        ? name + " never succeeded: " + explain(name)
                                        : "the test ended before it was sent; run for longer"))
                .toList());
    }

    private String explain(String name) {
        if (errors.containsKey(name) && !rejections.containsKey(name)) {
            return errors.get(name) + "; run for longer, or see the nodes' logs";
        }
        return rejections.getOrDefault(name, "no request was generated")
                + "; fix its generator, add the commands that it depends on, or run for longer";
    }
}
