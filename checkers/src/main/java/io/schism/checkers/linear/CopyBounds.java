package io.schism.checkers.linear;

import io.schism.checkers.linear.Copies.Value;
import io.schism.checkers.model.Action.Effect;
import io.schism.checkers.spi.check.BudgetMeter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the verdict on a register or a queue with repeated values from both sides, by problems with unique values
 * ({@link Copies#violations}):
 *
 * <ol>
 *   <li>A violation without the repeated values is one of the history.
 *   <li>If some choice of the copy that each call observed has no violation, the history is valid. A walk looks for
 *       such a choice. It changes one call of each violation at a time.
 *   <li>If every choice for the values of one violation fails without the other repeated values, the history is
 *       invalid, because a linearization would make one of those choices.
 * </ol>
 *
 * <p>The walk has a fixed seed, so the result is deterministic. Single use; not thread-safe.
 */
final class CopyBounds {
    private static final int MAX_PASSES = 200;

    /** The passes after which the walk ends if none has left fewer violations. */
    private static final int PATIENCE = 32;

    /** The passes without progress after which it is worth trying to refute what remains. */
    private static final int SUSPICION = 4;

    /** The walk ends at once if it has to change more calls than these, and one in this many. */
    private static final int FEW_CALLS = 16;

    // A walk over a register is hopeless if more of its calls write repeated values than these, and one in this many.
    private static final int FEW_WRITES = 64;
    private static final int WRITES_DIVISOR = 8;

    private static final int MAX_CHOICES = 64;
    private static final int MAX_REFUTATIONS = 3;

    private final Calls calls;
    private final Copies copies;
    private final BudgetMeter meter;
    private final SplittableRandom random = new SplittableRandom(0);

    /** For each observer of a repeated value, the number of the copy that it is taken to observe. */
    private final int[] copyOf;

    /** The inverse of {@link #copyOf} for the calls that replace or dequeue a copy, of which a value can have many. */
    private final Map<Value, Map<Integer, Set<Integer>>> consumers = new HashMap<>();

    private CopyBounds(Calls calls, Copies copies, BudgetMeter meter) {
        this.calls = calls;
        this.copies = copies;
        this.meter = meter;
        this.copyOf = new int[calls.size()];
    }

    /** Returns the result, or null if the bounds do not apply or leave it open. */
    static @Nullable SearchResult check(Calls all, Object initial, BudgetMeter meter) {
        Calls calls = UnobservedCalls.drop(all);
        return Copies.of(calls, initial)
                .map(copies -> new CopyBounds(calls, copies, meter).decide())
                .orElse(null);
    }

    private @Nullable SearchResult decide() {
        List<SearchResult> without = copies.violations(_ -> false, copyOf, 1);
        if (!without.isEmpty()) {
            return SearchResult.invalidBecauseOf(
                    calls, callsOf(without.getFirst()).toArray());
        }
        int repeated = copies.values().stream()
                .mapToInt(value -> value.sources().size())
                .sum();
        if (copies.overwrite() && repeated > FEW_WRITES + calls.size() / WRITES_DIVISOR) {
            return null;
        }
        copies.values().forEach(copies.overwrite() ? this::guessLatest : this::guessInOrder);
        List<SearchResult> violations = List.of();
        int fewest = Integer.MAX_VALUE;
        for (int pass = 0, improved = 0; pass < MAX_PASSES && pass - improved <= PATIENCE; pass++) {
            meter.checkTime();
            violations = copies.violations(_ -> true, copyOf, Integer.MAX_VALUE);
            if (violations.isEmpty()) {
                return SearchResult.valid(0);
            }
            int changed = repair(violations);
            if (changed == 0 || changed > FEW_CALLS + calls.size() / FEW_CALLS) {
                break;
            }
            improved = changed < fewest ? pass : improved;
            fewest = Math.min(fewest, changed);
            SearchResult refuted = pass - improved == SUSPICION ? refuteAny(violations) : null;
            if (refuted != null) {
                return refuted;
            }
        }
        return refuteAny(violations);
    }

    private @Nullable SearchResult refuteAny(List<SearchResult> violations) {
        return violations.stream()
                .map(this::valuesOf)
                .distinct()
                .filter(values -> !values.isEmpty() && choices(values) <= MAX_CHOICES)
                .limit(MAX_REFUTATIONS)
                .map(this::refute)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Returns the number of copies whose source was invoked before an observer returned; at least 1. */
    private int available(Value value, int observer) {
        int invoked = calls.invokedBefore(calls.returned(observer));
        int slot = Collections.binarySearch(value.sources(), invoked);
        return Math.max(1, slot >= 0 ? slot : -slot - 1);
    }

    /** Most reads of a register observe the last write that began before them. */
    private void guessLatest(Value value) {
        for (int observer : value.observers()) {
            int slot = Collections.binarySearch(value.sources(), observer);
            assign(value, observer, Math.max(0, (slot >= 0 ? slot : -slot - 1) - 1));
        }
    }

    /** Pairs dequeues with enqueues in order, and with as few indeterminate ones as possible. */
    private void guessInOrder(Value value) {
        List<Integer> sources = value.sources();
        long spare = value.observers().size()
                - sources.stream().filter(this::isCertain).count();
        int copy = 0;
        for (int observer : value.observers()) {
            while (copy < sources.size() - 1 && !isCertain(sources.get(copy)) && spare-- <= 0) {
                copy++;
            }
            assign(value, observer, Math.min(copy++, sources.size() - 1));
        }
    }

    private boolean isCertain(int source) {
        return source == Copies.INITIAL || calls.ok(source);
    }

    /** A change of the copy that a call observes. */
    private record Move(Value value, int observer, int copy) {}

    /** Makes one move for each violation that no earlier move concerns, and returns their number. */
    private int repair(List<SearchResult> violations) {
        BitSet concerned = new BitSet();
        int moves = 0;
        for (SearchResult violation : violations) {
            int[] suspects = callsOf(violation)
                    .filter(call -> copies.neededBy(call) != null || copies.offeredBy(call) != null)
                    .toArray();
            if (IntStream.of(suspects).anyMatch(concerned::get)) {
                continue;
            }
            List<Move> options = new ArrayList<>();
            for (int call : suspects) {
                concerned.set(call);
                addMoves(call, options);
            }
            if (!options.isEmpty()) {
                apply(options.get(random.nextInt(options.size())));
                moves++;
            }
        }
        return moves;
    }

    /** Adds the moves of a call to a neighboring copy, and those of other calls to the copy that it makes. */
    private void addMoves(int call, List<Move> options) {
        Value needed = copies.neededBy(call);
        for (int copy = copyOf[call] - 1; needed != null && copy <= copyOf[call] + 1; copy += 2) {
            if (copy >= 0 && copy < available(needed, call)) {
                options.add(new Move(needed, call, copy));
            }
        }
        Value offered = copies.offeredBy(call);
        if (offered != null && !copies.overwrite()) {
            int own = Collections.binarySearch(offered.sources(), call);
            Stream.concat(consumersOf(offered, own - 1).stream(), consumersOf(offered, own + 1).stream())
                    .sorted()
                    .filter(observer -> own < available(offered, observer))
                    .forEach(observer -> options.add(new Move(offered, observer, own)));
        }
    }

    /** Only one call can replace or dequeue a copy, so two such calls trade theirs. */
    private void apply(Move move) {
        if (consumes(move.observer)) {
            consumersOf(move.value, move.copy).stream()
                    .findFirst()
                    .ifPresent(other -> assign(move.value, other, copyOf[move.observer]));
        }
        assign(move.value, move.observer, move.copy);
    }

    private void assign(Value value, int observer, int copy) {
        if (consumes(observer)) {
            consumersOf(value, copyOf[observer]).remove(observer);
            consumersOf(value, copy).add(observer);
        }
        copyOf[observer] = copy;
    }

    private Set<Integer> consumersOf(Value value, int copy) {
        return consumers.computeIfAbsent(value, _ -> new HashMap<>()).computeIfAbsent(copy, _ -> new TreeSet<>());
    }

    private boolean consumes(int observer) {
        return calls.actionOf(observer).effect() != Effect.READS;
    }

    private IntStream callsOf(SearchResult violation) {
        return Objects.requireNonNull(violation.core()).stream().mapToInt(calls::invokedAt);
    }

    private List<Value> valuesOf(SearchResult violation) {
        return callsOf(violation)
                .boxed()
                .flatMap(call -> Stream.of(copies.neededBy(call), copies.offeredBy(call)))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    /** Returns the number of choices for some values, or any number above {@link #MAX_CHOICES} if there are more. */
    private long choices(List<Value> values) {
        long product = 1;
        for (Value value : values) {
            for (int observer : value.observers()) {
                product *= available(value, observer);
                if (product > MAX_CHOICES) {
                    return product;
                }
            }
        }
        return product;
    }

    /** Tries every choice for some values. Returns null if one of them has no violation. */
    private @Nullable SearchResult refute(List<Value> values) {
        Set<Integer> core = new TreeSet<>();
        int[] chosen = new int[calls.size()];
        for (int choice = 0; choice < choices(values); choice++) {
            meter.checkTime();
            int digits = choice;
            for (Value value : values) {
                for (int observer : value.observers()) {
                    chosen[observer] = digits % available(value, observer);
                    digits /= available(value, observer);
                }
            }
            List<SearchResult> violations = copies.violations(values::contains, chosen, 1);
            if (violations.isEmpty()) {
                return null;
            }
            callsOf(violations.getFirst()).forEach(core::add);
        }
        return SearchResult.invalidBecauseOf(
                calls, core.stream().mapToInt(Integer::intValue).toArray());
    }
}
