package io.schism.checkers.spi.check;

import io.schism.base.spi.linkage.Linkage;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.Unchecked;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.DetailMap;
import io.schism.checkers.spi.history.FaultTimeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Feeds one history to all checkers of a {@link CombinedChecker}. Incremental checkers consume each operation at once.
 * The history is kept in memory only if another checker needs all of it. Not thread-safe.
 *
 * <p>A harness failure or a partially injected fault is recorded some time after it began, so the checkers may already
 * have consumed operations from after this <em>cutoff</em>. A violation then counts only if it is found again in the
 * operations before the cutoff, which are read from the archive. {@link #finish} can therefore retract a
 * violation that {@link #violated} has reported.
 *
 * <p>A checker that crashes keeps the violations that it had found: they are rebuilt from the archive.
 */
public final class CombinedCheck implements IncrementalCheck {
    static final long NO_CUTOFF = Long.MAX_VALUE;
    private static final String CUTOFF = "cutoff";

    private final CombinedChecker combined;
    private final Budget budget;
    private final HistoryArchive archive;
    private final List<Part> parts = new ArrayList<>();
    private final List<Checker> buffering;
    private final List<Operation> buffer = new ArrayList<>();
    private final FailedAssertions assertions = new FailedAssertions();
    private @Nullable History history;
    private long cutoff = NO_CUTOFF;
    private long consumed;
    private long dropped;
    private long endIndex;
    private long latestTime = Long.MIN_VALUE;

    CombinedCheck(CombinedChecker combined, Budget budget, HistoryArchive archive) {
        this.combined = combined;
        this.budget = budget;
        this.archive = archive;
        this.buffering = combined.checkers().stream()
                .filter(checker -> !(checker instanceof IncrementalChecker))
                .toList();
        for (Checker checker : combined.checkers()) {
            if (checker instanceof IncrementalChecker incremental) {
                parts.add(new Part(incremental));
            }
        }
    }

    /** Returns the names of the checkers that are not incremental, for which the history is kept in memory. */
    public List<String> buffering() {
        return buffering.stream().map(Checker::name).toList();
    }

    @Override
    public void accept(Operation operation) {
        cutoff = Math.min(cutoff, cutoffOf(operation));
        if (operation.time() >= cutoff) {
            dropped += operation.ofClient() && operation.type() == Operation.Type.INVOKE ? 1 : 0;
            return;
        }
        consumed++;
        assertions.accept(operation);
        endIndex = operation.index() + 1;
        latestTime = Math.max(latestTime, operation.time());
        if (!buffering.isEmpty()) {
            buffer.add(operation);
        }
        for (Part part : parts) {
            part.accept(operation);
        }
    }

    @Override
    public boolean violated() {
        return !violatedCheckers().isEmpty();
    }

    /** Returns the names of the checkers that have found a violation so far. As expensive as {@link #violated}. */
    public List<String> violatedCheckers() {
        List<String> names = new ArrayList<>();
        for (Part part : parts) {
            part.poll();
            if (part.violatedAt < cutoff) {
                names.add(part.checker.name());
            }
        }
        return names;
    }

    @Override
    public Unchecked unchecked() {
        return new Unchecked(
                parts.stream().anyMatch(Part::abandoned),
                parts.stream()
                        .filter(Part::defers)
                        .flatMap(part -> part.unchecked.deferred().stream())
                        .toList());
    }

    /**
     * Returns the names of the checkers that will never check some of the operations: they have crashed or given up,
     * what they deferred has been deleted, or the cutoff has passed. Call {@link #violatedCheckers} first.
     */
    public List<String> failedCheckers() {
        return parts.stream()
                .filter(part -> part.abandoned() || cutoff != NO_CUTOFF)
                .map(part -> part.checker.name())
                .toList();
    }

    /**
     * Returns the names of the checkers that check all or some of the operations only at the end. Call
     * {@link #violatedCheckers} first.
     */
    public List<String> deferredCheckers() {
        List<String> names = new ArrayList<>(buffering());
        parts.stream().filter(Part::defers).forEach(part -> names.add(part.checker.name()));
        return names;
    }

    @Override
    public CheckResult finish() {
        return finish(List.of(), budget);
    }

    /**
     * Ends the history, and adds what was not known when the check started. Call this or {@link #finish()} once.
     *
     * @param others further results, such as those of {@link #checkFromStart}; none of them replaces another
     * @param finalBudget the limits of each checker that starts only now
     */
    public CheckResult finish(List<CheckResult> others, Budget finalBudget) {
        List<CheckResult> results = new ArrayList<>();
        int next = 0;
        for (Checker checker : combined.checkers()) {
            results.add(
                    checker instanceof IncrementalChecker
                            ? parts.get(next++).finish()
                            : checkFromStart(checker, finalBudget));
        }
        assertions.result().ifPresent(results::add);
        return combine(combined, results, others, cutoff, dropped);
    }

    /**
     * Runs another checker on the operations before the cutoff, from memory if they are there and otherwise from the
     * archive. Call this only after the last {@link #accept}.
     */
    public CheckResult checkFromStart(Checker checker, Budget limits) {
        return safely(checker, () -> {
            if (history == null && !buffering.isEmpty()) {
                history = before(buffer, cutoff);
                buffer.clear();
            }
            if (history != null) {
                return checker.check(history, limits);
            }
            if (checker instanceof IncrementalChecker incremental) {
                IncrementalCheck check = incremental.start(limits, archive);
                return reread(check::accept) ? check.finish() : incomplete(checker);
            }
            List<Operation> operations = new ArrayList<>();
            if (!reread(operations::add)) {
                return incomplete(checker);
            }
            history = History.of(operations);
            return checker.check(history, limits);
        });
    }

    /** Reads the operations before the cutoff, and returns whether the archive still had all of them. */
    private boolean reread(Consumer<Operation> consumer) {
        return reread(new Prefix(consumed, endIndex), consumer);
    }

    private boolean reread(Prefix prefix, Consumer<Operation> consumer) {
        AtomicLong count = new AtomicLong();
        archive.read(0, prefix.endIndex(), operation -> {
            count.incrementAndGet();
            if (operation.time() < cutoff) {
                consumer.accept(operation);
            }
        });
        return count.get() >= prefix.size();
    }

    private static CheckResult incomplete(Checker checker) {
        return CheckResult.unknown(
                checker.name(), "the history had to be read again, but part of it has been deleted from disk");
    }

    /** Returns the time from which the operation forbids checking, or {@link #NO_CUTOFF} if it does not. */
    static long cutoffOf(Operation operation) {
        return FaultTimeline.cutoff(operation).orElse(NO_CUTOFF);
    }

    static History before(List<Operation> operations, long cutoff) {
        return History.of(operations.stream()
                .filter(operation -> operation.time() < cutoff)
                .toList());
    }

    static CheckResult combine(
            CombinedChecker combined, List<CheckResult> results, List<CheckResult> others, long cutoff, long dropped) {
        Set<String> checked = results.stream().map(CheckResult::checker).collect(Collectors.toSet());
        List<CheckResult> external = Stream.concat(
                        combined.findings().stream().filter(finding -> !checked.contains(finding.checker())),
                        others.stream())
                .toList();
        // Problems with the run itself come first, because they often explain why a checker is inconclusive.
        List<CheckResult> all = new ArrayList<>();
        external.stream()
                .filter(finding -> finding.verdict() == Verdict.UNKNOWN)
                .forEach(all::add);
        all.addAll(results);
        external.stream()
                .filter(finding -> finding.verdict() != Verdict.UNKNOWN)
                .forEach(all::add);
        if (cutoff != NO_CUTOFF) {
            // Truncating the history is not enough, because some checkers use data outside the history.
            all.replaceAll(part -> part.verdict() == Verdict.INVALID
                            && part.firstViolationTime().orElse(cutoff) >= cutoff
                    ? inconclusive(part)
                    : part);
            all.add(CheckResult.unknown(
                    CUTOFF,
                    "checking ended" + Formats.at(cutoff)
                            + ", when the harness failed or a fault was only partially injected, and skipped "
                            + Formats.count(dropped, "operation")));
        }
        return CheckResult.compose(combined.name(), Harm.worstPartFirst(all));
    }

    private static CheckResult inconclusive(CheckResult violation) {
        return CheckResult.unknown(
                        violation.checker(),
                        "inconclusive, because a harness failure or a partially injected fault may have caused this violation: "
                                + violation.reason())
                .withGuarantees(violation.allGuarantees());
    }

    static CheckResult safely(Checker checker, Supplier<CheckResult> check) {
        try {
            return check.get();
        } catch (RuntimeException | LinkageError | StackOverflowError | OutOfMemoryError e) {
            return crashed(checker, e);
        }
    }

    private static CheckResult crashed(Checker checker, Throwable cause) {
        String reason;
        if (cause instanceof OutOfMemoryError) {
            reason = "the heap is full; increase it with SCHISM_JAVA_OPTS=-Xmx8g, or check a smaller history";
        } else if (cause instanceof BudgetMeter.BudgetExceededException) {
            reason = String.valueOf(cause.getMessage());
        } else {
            reason = "the checker failed: " + Linkage.describe(cause);
        }
        return CheckResult.unknown(checker.name(), reason);
    }

    /**
     * The start of the history.
     *
     * @param size the number of operations
     * @param endIndex the index after that of the last operation
     */
    private record Prefix(long size, long endIndex) {}

    /** The check of one incremental checker. After a crash, it releases the check and ignores further operations. */
    private final class Part {
        private final IncrementalChecker checker;
        private @Nullable IncrementalCheck check;
        private @Nullable CheckResult failure;
        /** The time of the last operation that had been consumed when a violation was first reported. */
        private long violatedAt = Long.MAX_VALUE;

        /** What to check again after a crash: up to the first report of a violation, or else up to the crash. */
        private @Nullable Prefix intact;

        private Unchecked unchecked = Unchecked.NOTHING;

        Part(IncrementalChecker checker) {
            this.checker = checker;
            try {
                check = checker.start(budget, archive);
            } catch (RuntimeException | LinkageError | StackOverflowError | OutOfMemoryError e) {
                fail(e);
            }
        }

        void accept(Operation operation) {
            try {
                if (check != null) {
                    check.accept(operation);
                }
            } catch (RuntimeException | LinkageError | StackOverflowError | OutOfMemoryError e) {
                // After running out of time or memory, a second attempt would only do so again.
                if (intact == null
                        && e instanceof RuntimeException
                        && !(e instanceof BudgetMeter.BudgetExceededException)) {
                    intact = new Prefix(consumed - 1, operation.index());
                }
                fail(e);
            }
        }

        void poll() {
            try {
                IncrementalCheck running = check;
                if (running != null) {
                    // A checker withdraws a violation if an operation breaks one of its assumptions.
                    boolean violated = running.violated();
                    violatedAt = violated ? Math.min(violatedAt, latestTime) : Long.MAX_VALUE;
                    if (!violated) {
                        intact = null;
                    } else if (intact == null) {
                        intact = new Prefix(consumed, endIndex);
                    }
                    unchecked = violated ? Unchecked.NOTHING : running.unchecked();
                }
            } catch (RuntimeException | LinkageError | StackOverflowError | OutOfMemoryError e) {
                fail(e);
            }
        }

        boolean abandoned() {
            return failure != null
                    || unchecked.abandoned()
                    || unchecked.deferred().stream().anyMatch(range -> archive.deleted(range.from()));
        }

        boolean defers() {
            return failure == null && unchecked.deferred().stream().anyMatch(range -> !archive.deleted(range.from()));
        }

        private void fail(Throwable cause) {
            check = null;
            failure = crashed(checker, cause);
        }

        CheckResult finish() {
            IncrementalCheck running = check;
            check = null;
            if (running == null) {
                return failure != null
                        ? salvage(failure)
                        : CheckResult.unknown(checker.name(), "the check has already ended");
            }
            CheckResult result;
            try {
                result = running.finish();
            } catch (RuntimeException | LinkageError | StackOverflowError | OutOfMemoryError e) {
                running = null; // Free its memory for the second attempt.
                return salvage(crashed(checker, e));
            }
            if (result.verdict() != Verdict.INVALID || latestTime < cutoff) {
                return result;
            }
            CheckResult again = checkFromStart(checker, budget);
            if (again.verdict() != Verdict.UNKNOWN) {
                return again;
            }
            return violatedAt < cutoff ? result : inconclusive(result);
        }

        /** Returns the violations from before a crash, or the crash if there were none. */
        private CheckResult salvage(CheckResult crash) {
            Prefix prefix = intact;
            CheckResult result = prefix == null
                    ? crash
                    : safely(checker, () -> violationsIn(prefix).orElse(crash));
            if (result.verdict() == Verdict.INVALID) {
                return result.withUnchecked(List.of(crash.reason()));
            }
            if (violatedAt >= cutoff) {
                return crash;
            }
            String reason = "Checker " + checker.name() + " reported a violation" + Formats.at(violatedAt)
                    + ", but could not describe it: " + crash.reason();
            return CheckResult.invalid(
                            checker.name(),
                            reason,
                            DetailMap.of(new CheckResult.FirstViolation(Math.max(0, violatedAt))),
                            List.of())
                    .withUnchecked(List.of(crash.reason()));
        }

        private Optional<CheckResult> violationsIn(Prefix prefix) {
            IncrementalCheck again = checker.start(budget, archive);
            return reread(prefix, again::accept) && again.violated() ? Optional.of(again.finish()) : Optional.empty();
        }
    }
}
