package io.schism.results.spi.spec;

import java.util.List;

/**
 * The value of {@link TestKey#EXPECT}: the failure that a reproducer shows. Immutable.
 *
 * @param guarantee the violated guarantee, such as {@code linearizability}; empty if any violation counts
 * @param bug the known bug that explains it; if a recorded {@code violation} has none, known bugs do not reproduce it
 * @param violation its description in the original run
 * @param build the build on which it was recorded
 * @param failed how many of the {@code runs} on that build had it
 * @param conditions the ids of the coverage conditions that all of those met, and that a conclusive replay must meet
 */
public record Expectation(
        String guarantee, String bug, String violation, String build, int failed, int runs, List<String> conditions) {

    public Expectation {
        conditions = List.copyOf(conditions);
    }

    /** Returns the expectation that a guarantee is violated, or any guarantee if it is empty. */
    public static Expectation of(String guarantee) {
        return new Expectation(guarantee, "", "", "", 0, 0, List.of());
    }

    /** Returns a copy with another failure rate and other conditions. */
    public Expectation measured(int failures, int total, List<String> met) {
        return new Expectation(guarantee, bug, violation, build, failures, total, met);
    }
}
