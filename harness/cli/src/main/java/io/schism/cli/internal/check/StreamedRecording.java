package io.schism.cli.internal.check;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.HistoryStream;
import io.schism.checkers.history.HistoryStream.NotStreamableException;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.RecordedHistory;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import io.schism.checkers.spi.check.CombinedChecker;
import io.schism.checkers.spi.progress.Liveness;
import java.util.List;
import java.util.function.Predicate;

/**
 * A history that is checked while it is read. Any method throws a {@link NotStreamableException} if the history or the
 * checker needs the whole history in memory; the caller then loads it and starts again. Not thread-safe.
 *
 * <p>Until the first check has ended, the profile describes only the first few thousand operations.
 */
final class StreamedRecording implements Recording {
    /** A checker that wraps others, and is incremental if they are. */
    interface Wrapper extends Checker {
        /**
         * Starts an incremental check.
         *
         * @throws NotStreamableException here or from the check, if the whole history is needed
         */
        IncrementalCheck start(Budget budget, HistoryArchive archive);
    }

    private final HistoryStream stream;
    private final boolean guessing;
    private final WallBudget wall;
    private HistoryProfile profile;
    private Liveness.Requirement progress = new Liveness.Requirement();
    private ValueCensus census = new ValueCensus();
    private boolean complete;
    private boolean truncated;

    /** Creates a recording. If {@code guessing}, its profile has the clues from which a model is inferred. */
    StreamedRecording(HistoryStream stream, boolean guessing, WallBudget wall) {
        this.stream = stream;
        this.guessing = guessing;
        this.wall = wall;
        HistoryProfile prefix = new HistoryProfile(guessing);
        if (guessing) {
            stream.forEachBatch(batch -> {
                batch.forEach(prefix::accept);
                return false;
            });
        }
        this.profile = prefix;
    }

    /**
     * Starts an incremental check.
     *
     * @throws NotStreamableException if the checker is not incremental
     */
    static IncrementalCheck start(Checker checker, Budget budget, HistoryArchive archive) {
        boolean buffers = checker instanceof CombinedChecker combined
                && !combined.checkers().stream().allMatch(IncrementalChecker.class::isInstance);
        if (checker instanceof IncrementalChecker incremental && !buffers) {
            return incremental.start(budget, archive);
        }
        if (checker instanceof Wrapper wrapper) {
            return wrapper.start(budget, archive);
        }
        throw new NotStreamableException(checker.name() + " is not incremental");
    }

    /** Returns whether a check has read the whole history, or as much as the time allowed. */
    boolean complete() {
        return complete;
    }

    @Override
    public RecordedHistory recorded() {
        return new RecordedHistory(History.of(List.of()), stream.dropped(), List.of());
    }

    @Override
    public HistoryProfile profile() {
        return profile;
    }

    @Override
    public ValueCensus census() {
        return census;
    }

    @Override
    public boolean truncated() {
        return truncated;
    }

    @Override
    public void forEachWhile(Predicate<Operation> consumer) {
        String late = wall.ranOutBefore("the history was read again");
        try {
            stream.forEachBatch(batch -> {
                // The first batch is read even if the time is up, because it often suffices.
                boolean more = batch.stream().allMatch(consumer);
                if (more && wall.passed()) {
                    throw new BudgetExceededException(late);
                }
                return more;
            });
        } catch (RuntimeException e) {
            // The interrupt that follows the deadline can end the reading with any exception.
            throw wall.passed() ? new BudgetExceededException(late) : e;
        }
    }

    @Override
    public Timed check(Checker checker, Budget budget) {
        try {
            Pass pass = new Pass(start(checker, budget, stream));
            stream.forEachBatch(pass::accept);
            if (!complete || !pass.stopped) {
                profile = pass.newProfile;
                progress = pass.newProgress;
                census = pass.newCensus;
                truncated = pass.stopped;
            }
            complete = true;
            long start = System.nanoTime();
            CheckResult result = !pass.stopped || pass.check.violated() ? pass.check.finish() : null;
            if (result == null || (pass.stopped && result.verdict() != Verdict.INVALID)) {
                result = CheckResult.unknown(checker.name(), wall.ranOutBefore("the history was read"));
            }
            return new Timed(result, (pass.nanos + System.nanoTime() - start) / 1e6);
        } catch (NotStreamableException e) {
            throw e;
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            // If the checker crashed, it does so again on the loaded history, and the crash is reported there.
            throw new NotStreamableException("the incremental check failed with " + e);
        }
    }

    @Override
    public CheckResult requireProgress(CheckResult result) {
        return progress.apply(result);
    }

    /** One reading of the history. */
    private final class Pass {
        private final IncrementalCheck check;
        private final HistoryProfile newProfile = new HistoryProfile(guessing);
        private final Liveness.Requirement newProgress = new Liveness.Requirement();
        private final ValueCensus newCensus = new ValueCensus();
        private long nanos;
        private boolean stopped;

        Pass(IncrementalCheck check) {
            this.check = check;
        }

        boolean accept(List<Operation> batch) {
            stopped = wall.passed();
            if (stopped) {
                return false;
            }
            for (Operation operation : batch) {
                if (IndependentKeys.mayHoldKey(operation)) {
                    throw new NotStreamableException("the values may include keys");
                }
                newProfile.accept(operation);
                newProgress.accept(operation);
                newCensus.accept(operation);
            }
            long start = System.nanoTime();
            for (Operation operation : batch) {
                check.accept(operation);
            }
            nanos += System.nanoTime() - start;
            return true;
        }
    }
}
