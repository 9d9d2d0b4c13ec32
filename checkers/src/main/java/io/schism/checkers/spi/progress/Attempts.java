package io.schism.checkers.spi.progress;

import io.schism.checkers.history.Operation;
import io.schism.checkers.history.PendingInvocations;
import io.schism.checkers.spi.history.OperationKind;
import io.schism.checkers.spi.liveness.Attempt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Summarizes the attempts of a history, one operation at a time, for the rules in {@link ProgressRules}. Keeps a
 * failure only while a rule may still report it: if its kind has never succeeded, or if it belongs to a stall that is
 * still going on or that no fault excuses. Not thread-safe.
 */
final class Attempts {
    private static final int FAILURES_BETWEEN_CLEANUPS = 1 << 14;
    private static final int MAX_CACHED_ERRORS = 1_000;

    /** The failures of a class of attempts, until the first attempt succeeds. */
    static final class UntilSuccess {
        private final ArrayList<FailedAttempt> failures = new ArrayList<>();
        private boolean succeeded;

        /** Adds an attempt, given its failure or null if it succeeded. */
        private void add(@Nullable FailedAttempt failure) {
            if (succeeded) {
                return;
            }
            if (failure != null) {
                failures.add(failure);
                return;
            }
            succeeded = true;
            failures.clear();
            failures.trimToSize();
        }

        /** Returns all attempts if none succeeded, and otherwise an empty list. */
        List<FailedAttempt> failures() {
            return failures;
        }
    }

    /** The attempts of one {@linkplain Attempt#kind kind}. */
    static final class Kind {
        final boolean basic;
        final UntilSuccess attempts = new UntilSuccess();
        final Stall.Finder stalls;
        final List<Stall> silences = new ArrayList<>();
        long count;

        private Kind(boolean basic, Stall.Finder stalls) {
            this.stalls = stalls;
            this.basic = basic;
        }
    }

    final ActivityTimeline timeline = new ActivityTimeline();
    final UntilSuccess operations = new UntilSuccess();
    final UntilSuccess reads = new UntilSuccess();
    final UntilSuccess writes = new UntilSuccess();

    /** The periods in which no node served any request. */
    final Stall.Finder totalStalls = new Stall.Finder(this::workloadEnd);

    /** Such periods that exceed {@link Liveness#MAX_STALL}, up to the response that ended each. */
    final List<Stall> silences = new ArrayList<>();

    final List<FailedAttempt> sinceLastSuccess = new ArrayList<>();

    private final PendingInvocations pending = new PendingInvocations();
    private final Map<String, Kind> kinds = new HashMap<>();
    private final Map<Object, String> errors = new HashMap<>();

    // Needed only until a write succeeds.
    private final Set<Object> writtenIndeterminately = new HashSet<>();
    private final Set<Object> returned = new HashSet<>();

    private long count;
    private long failures;
    private long lastWrite = -1;
    private boolean timed = true;
    private boolean blind = true;

    void accept(Operation operation) {
        timeline.accept(operation);
        if (!operation.ofClient()) {
            return;
        }
        Operation invocation = pending.pair(operation);
        if (operation.type() != Operation.Type.INVOKE && !operation.unasked()) {
            add(new Attempt(invocation, operation, operation.time()));
        }
    }

    /** Ends the history. Call once. */
    void finish() {
        pending.remaining().forEach(invocation -> add(new Attempt(invocation, null, timeline.end())));
    }

    private void add(Attempt attempt) {
        count++;
        timed &= attempt.start() >= 0 && attempt.end() >= 0;
        blind = blind && isBlindWrite(attempt);
        timeline.add(attempt);
        if (attempt.writes()) {
            lastWrite = Math.max(lastWrite, attempt.start());
        }
        Kind kind = kinds.get(attempt.kind());
        if (kind == null) {
            kind = new Kind(attempt.basic(), new Stall.Finder(this::workloadEnd));
            kinds.put(attempt.kind(), kind);
        }
        kind.count++;
        FailedAttempt failure = attempt.ok() ? null : new FailedAttempt(attempt, errorOf(attempt));
        operations.add(failure);
        kind.attempts.add(failure);
        if (!reads.succeeded || !writes.succeeded) {
            addReadOrWrite(attempt, failure);
        }
        if (failure == null || failure.served) {
            totalStalls
                    .endedBy(attempt, Liveness.MAX_STALL)
                    .filter(Attempts::awaitedPromptResponse)
                    .ifPresent(silences::add);
            totalStalls.progressed(attempt);
        } else {
            totalStalls.failed(attempt, failure);
        }
        if (failure == null || failure.progressed) {
            // Earlier failures do not count, because clients may not have tried this kind since.
            kind.stalls
                    .waitOf(attempt, Liveness.MAX_STALL)
                    .filter(Attempts::awaitedPromptResponse)
                    .ifPresent(kind.silences::add);
            kind.stalls.progressed(attempt);
        } else {
            kind.stalls.failed(attempt, failure);
        }
        if (failure != null) {
            addFailure(failure);
        } else if (!sinceLastSuccess.isEmpty()) {
            for (FailedAttempt earlier : sinceLastSuccess) {
                earlier.nextSuccess = Math.min(earlier.nextSuccess, attempt.end());
            }
            sinceLastSuccess.clear();
        }
    }

    /** Returns when the last write was requested. Without one, nothing tells the final reads from the workload. */
    private long workloadEnd() {
        return lastWrite < 0 ? Long.MAX_VALUE : lastWrite;
    }

    /** Returns false if a stall ends with an attempt that may wait by design, such as a lock or a long poll. */
    private static boolean awaitedPromptResponse(Stall stall) {
        return !stall.last().blocking()
                && !OperationKind.isBookkeeping(stall.last().invocation());
    }

    private void addReadOrWrite(Attempt attempt, @Nullable FailedAttempt failure) {
        if (attempt.reads()) {
            reads.add(failure);
            if (attempt.ok() && !writes.succeeded) {
                attempt.returned().forEach(returned::add);
            }
        }
        if (attempt.writes()) {
            writes.add(failure);
            if (attempt.indeterminate() && !writes.succeeded) {
                attempt.written().forEach(writtenIndeterminately::add);
            }
        }
    }

    private void addFailure(FailedAttempt failure) {
        if (timeline.lastSuccess() >= failure.end) {
            failure.nextSuccess = timeline.lastSuccess();
        }
        sinceLastSuccess.add(failure);
        if (!failure.progressed && ++failures % FAILURES_BETWEEN_CLEANUPS == 0) {
            // Every rule excuses at least these times, and later operations can only add to them.
            Intervals excused = timeline.faults(Duration.ZERO, ProgressRules.RECOVERY);
            totalStalls.forget(excused);
            kinds.values().forEach(kind -> kind.stalls.forget(excused));
        }
    }

    /** Returns {@link Attempt#error}, which is costly to build and mostly the same. */
    private String errorOf(Attempt attempt) {
        Operation completion = attempt.completion();
        if (completion == null || completion.error() == null) {
            return attempt.error();
        }
        if (errors.size() >= MAX_CACHED_ERRORS) {
            errors.clear();
        }
        return errors.computeIfAbsent(completion.error(), error -> attempt.error());
    }

    private static boolean isBlindWrite(Attempt attempt) {
        Object result =
                attempt.completion() == null ? null : attempt.completion().value();
        return attempt.basic()
                && attempt.writes()
                && !attempt.reads()
                && (result == null
                        || Objects.equals(result, attempt.invocation().value()));
    }

    /** Returns the number of attempts that were sent to a node. */
    long count() {
        return count;
    }

    /** Returns the kinds of operations, sorted by name. */
    Map<String, Kind> kinds() {
        return new TreeMap<>(kinds);
    }

    /** Returns whether every attempt has timestamps. */
    boolean timed() {
        return timed;
    }

    /** Returns whether every attempt is a write that returns no data. */
    boolean onlyBlindWrites() {
        return blind;
    }

    /** Returns whether a read returned the value of an indeterminate write. Meaningful only if no write succeeded. */
    boolean indeterminateWriteWasRead() {
        return !Collections.disjoint(writtenIndeterminately, returned);
    }
}
