package io.schism.harness.commands.check;

import io.schism.checkers.Budget;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.OperationJson;
import io.schism.harness.commands.console.UsageException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Infers the initial value of a history from the first read of each key. Models start empty unless {@code --initial} is
 * given, so the history of a prepopulated store would otherwise just be invalid.
 */
final class InitialValueHint {
    private static final Set<String> READS = Set.of("read", "get");

    private InitialValueHint() {}

    /**
     * Returns a hint if an invalid history becomes valid with the inferred initial value.
     *
     * @param checkerFactory creates the checker for a given initial value
     */
    static Optional<String> hint(Function<Object, Checker> checkerFactory, Recording history, Budget budget) {
        return of(history)
                .filter(value -> valid(checkerFactory, value, history, budget))
                .map(value -> "valid with --initial '" + OperationJson.text(value)
                        + "', if that was the value before the test");
    }

    private static boolean valid(
            Function<Object, Checker> checkerFactory, Object value, Recording history, Budget budget) {
        try {
            return history.check(checkerFactory.apply(value), budget).result().verdict() == Verdict.VALID;
        } catch (IllegalArgumentException | UsageException e) {
            return false; // the checker does not accept this initial value
        }
    }

    /** Returns the value that every key had when it was read before its first update, or empty if the keys disagree. */
    private static Optional<Object> of(Recording history) {
        Map<@Nullable Object, @Nullable Object> firstReads = new HashMap<>();
        Set<@Nullable Object> changed = new HashSet<>();
        history.forEach(operation -> {
            if (!operation.ofClient()) {
                return;
            }
            if (!READS.contains(operation.f())) {
                changed.add(operation.key());
            } else if (operation.type() == Operation.Type.OK && !changed.contains(operation.key())) {
                firstReads.putIfAbsent(operation.key(), operation.value());
            }
        });
        Set<@Nullable Object> values = new HashSet<>(firstReads.values());
        Object only = values.size() == 1 ? values.iterator().next() : null;
        return only instanceof Collection<?> list && list.isEmpty() ? Optional.empty() : Optional.ofNullable(only);
    }
}
