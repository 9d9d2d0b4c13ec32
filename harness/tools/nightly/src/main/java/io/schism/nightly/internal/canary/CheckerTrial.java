package io.schism.nightly.internal.canary;

import io.schism.checkers.Budget;
import io.schism.checkers.Checker;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.spi.check.CombinedChecker;
import io.schism.nightly.internal.store.CanaryResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Tries the {@link Plant}s on the checkers of one history, until one is rejected. Not every plant violates every
 * guarantee: a bank that loses whole transfers keeps its total. So the checkers have missed the canary only if the
 * history can take a lost write, and they call it valid with every plant. Stateless.
 */
final class CheckerTrial {
    private static final Budget BUDGET = Budget.ofDefaults()
            .withTime(Duration.ofSeconds(3))
            .withBytes(128L << 20)
            .withThreads(1)
            .withEvidence(1);

    /** Fewer stale reads may all be legal, because they overlap the writes. */
    private static final int MIN_FALSE_READS = 20;

    private CheckerTrial() {}

    /**
     * Returns what the checkers make of the plants. A rejection counts only if the checker has found no violation in
     * the original. It need not call that valid, because a prefix lacks the final reads.
     */
    static CanaryResult of(List<Checker> checkers, History original) {
        long started = System.nanoTime();
        List<Verdict> before = verdicts(checkers, original);
        // A checker that has run out of time may not have reached a violation.
        boolean finished = System.nanoTime() - started < BUDGET.time().toNanos();
        boolean accepted = allValid(before);
        for (Plant plant : Plant.values()) {
            Optional<History> planted = plant.in(original);
            if (plant == Plant.LOST_WRITE) {
                accepted &= planted.map(copy -> differences(original, copy)).orElse(0L) >= MIN_FALSE_READS;
            }
            if (planted.isEmpty()) {
                continue;
            }
            List<Verdict> after = verdicts(checkers, planted.get());
            if (IntStream.range(0, checkers.size())
                    .filter(i -> before.get(i) == Verdict.VALID || (finished && before.get(i) == Verdict.UNKNOWN))
                    .anyMatch(i -> after.get(i) == Verdict.INVALID)) {
                return plant.detected;
            }
            accepted &= allValid(after);
        }
        return accepted ? CanaryResult.MISSED : CanaryResult.UNDECIDED;
    }

    private static long differences(History original, History copy) {
        return IntStream.range(0, original.size())
                .filter(i -> !original.get(i).equals(copy.get(i)))
                .count();
    }

    private static boolean allValid(List<Verdict> verdicts) {
        return verdicts.stream().allMatch(Verdict.VALID::equals);
    }

    /** Feeds each checker as a run does, so that an incremental one takes the same path, and a crash is unknown. */
    private static List<Verdict> verdicts(List<Checker> checkers, History history) {
        return checkers.stream()
                .map(checker -> {
                    IncrementalCheck check = new CombinedChecker("canary", List.of(checker), List.of())
                            .start(BUDGET, HistoryArchive.of(history));
                    history.operations().forEach(check::accept);
                    return check.finish().verdict();
                })
                .toList();
    }
}
