package io.schism.checkers.spi.progress;

import io.schism.checkers.spi.liveness.Attempt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A series of consecutive attempts without progress. Times are in nanoseconds.
 *
 * @param from the earliest invocation time of these attempts, or the completion time of the preceding progress if that
 *     is later
 * @param failures the attempts that failed, in order of completion; none if a single attempt hung and was then served
 * @param first the first attempt
 * @param last the last attempt
 * @param permanent whether there was no progress afterwards
 */
record Stall(long from, List<FailedAttempt> failures, Attempt first, Attempt last, boolean permanent) {
    /** The shortest stall that any rule counts, in nanoseconds. Shorter stalls are ordinary latency. */
    static final long MIN_DURATION = Duration.ofSeconds(1).toNanos();

    /** Returns the completion time of the last attempt. */
    long to() {
        return last.end();
    }

    /** Returns the duration of this stall, excluding the intervals in which no progress is expected. */
    long duration(Intervals excused) {
        return excused.uncovered(from, to());
    }

    /** Returns the attempts that were invoked during this stall, but outside the excused intervals. */
    List<FailedAttempt> unexcused(Intervals excused) {
        return failures.stream()
                .filter(failure -> failure.start >= from && !excused.contains(failure.start))
                .toList();
    }

    /** Finds the stalls among attempts that arrive in order of completion. Not thread-safe. */
    static final class Finder {
        private final LongSupplier workloadEnd;
        private final List<Stall> ended = new ArrayList<>();
        private final List<FailedAttempt> current = new ArrayList<>();
        private @Nullable Attempt first;
        private @Nullable Attempt last;
        private long earliestStart;
        private long lastProgress;

        /** The node that made the last progress, if the history names it. */
        private @Nullable String server;

        /** When the last progress was requested, if it was a read; otherwise {@link Long#MIN_VALUE}. */
        private long servedRead = Long.MIN_VALUE;

        /** Whether the current failures are only reads that were sent to other nodes. */
        private boolean onlyOtherReaders;

        /** Creates a finder that asks {@code workloadEnd} for the time after which all requests were final reads. */
        Finder(LongSupplier workloadEnd) {
            this.workloadEnd = workloadEnd;
        }

        void progressed(Attempt attempt) {
            if (last != null) {
                if (last.end() - from() >= MIN_DURATION) {
                    ended.add(stall(false));
                }
                current.clear();
                last = null;
            }
            lastProgress = attempt.end();
            server = attempt.node();
            servedRead = attempt.reads() ? attempt.start() : Long.MIN_VALUE;
            onlyOtherReaders = server != null;
        }

        /** Returns the stall from the first failure before a served attempt to its response, if it exceeds a limit. */
        Optional<Stall> endedBy(Attempt served, Duration limit) {
            if (last == null) {
                return waitOf(served, limit);
            }
            long start = Math.min(earliestStart, served.start());
            return until(served, limit, start, current, Objects.requireNonNull(first));
        }

        /** Returns the stall in which a served attempt waited while no other made progress, if it exceeds a limit. */
        Optional<Stall> waitOf(Attempt served, Duration limit) {
            return until(served, limit, served.start(), List.of(), served);
        }

        private Optional<Stall> until(
                Attempt served, Duration limit, long start, List<FailedAttempt> failures, Attempt opening) {
            long from = Math.max(lastProgress, start);
            return served.end() - from > limit.toNanos()
                    ? Optional.of(new Stall(from, List.copyOf(failures), opening, served, false))
                    : Optional.empty();
        }

        void failed(Attempt attempt, FailedAttempt failure) {
            if (last == null) {
                first = attempt;
                earliestStart = failure.start;
            }
            earliestStart = Math.min(earliestStart, failure.start);
            onlyOtherReaders &= !attempt.writes() && attempt.node() != null && !Objects.equals(attempt.node(), server);
            last = attempt;
            current.add(failure);
        }

        /** Forgets the stalls that ended and are too short to count outside the excused intervals. */
        void forget(Intervals excused) {
            ended.removeIf(stall -> stall.duration(excused) < MIN_DURATION);
        }

        /**
         * Returns the stall that lasts until now, if any. Final reads go on at the nodes that refuse them after the leader
         * has served its own. That is no stall, because nobody has asked the leader since. The same pattern is a stall
         * if the last read that was served belongs to the workload.
         */
        Optional<Stall> permanent() {
            boolean finalReads = onlyOtherReaders && servedRead > workloadEnd.getAsLong();
            return last == null || finalReads ? Optional.empty() : Optional.of(stall(true));
        }

        /** Returns the stalls that may count, in order. */
        List<Stall> all() {
            List<Stall> all = new ArrayList<>(ended);
            permanent().ifPresent(all::add);
            return all;
        }

        private long from() {
            return Math.max(lastProgress, earliestStart);
        }

        private Stall stall(boolean permanent) {
            return new Stall(
                    from(),
                    List.copyOf(current),
                    Objects.requireNonNull(first),
                    Objects.requireNonNull(last),
                    permanent);
        }
    }
}
