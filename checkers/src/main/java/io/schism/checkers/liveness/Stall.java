package io.schism.checkers.liveness;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A series of consecutive unsuccessful attempts. The predicate passed to {@link #in} defines success. Times are in
 * nanoseconds.
 *
 * @param from the earliest invocation time of these attempts, or the completion time of the preceding successful
 *     attempt if that is later
 * @param to the completion time of the last of these attempts
 * @param failures the unsuccessful attempts; at least one
 * @param permanent whether no attempt succeeded afterwards
 */
record Stall(long from, long to, List<Attempt> failures, boolean permanent) {
    /** Finds the stalls among attempts that are in order of completion. */
    static List<Stall> in(List<Attempt> attempts, Predicate<Attempt> progress) {
        List<Stall> stalls = new ArrayList<>();
        long lastProgress = 0;
        int first = 0;
        for (int i = 0; i <= attempts.size(); i++) {
            boolean atEnd = i == attempts.size();
            if (!atEnd && !progress.test(attempts.get(i))) {
                continue;
            }
            if (first < i) {
                List<Attempt> failures = attempts.subList(first, i);
                long invoked = failures.stream().mapToLong(Attempt::start).min().orElseThrow();
                stalls.add(new Stall(
                        Math.max(lastProgress, invoked), attempts.get(i - 1).end(), failures, atEnd));
            }
            first = i + 1;
            lastProgress = atEnd ? lastProgress : attempts.get(i).end();
        }
        return stalls;
    }

    /** Returns the stall that lasts until the end of the history, if any. Scans back only to the last success. */
    static Optional<Stall> atEndOf(List<Attempt> attempts, Predicate<Attempt> progress) {
        int last = attempts.size() - 1;
        while (last > 0 && !progress.test(attempts.get(last))) {
            last--;
        }
        return in(attempts.subList(Math.max(0, last), attempts.size()), progress).stream()
                .findFirst();
    }

    /** Returns the duration of this stall, excluding the intervals in which no progress is expected. */
    long duration(Intervals excused) {
        return excused.uncovered(from, to);
    }

    /** Returns the attempts that were invoked during this stall, but outside the excused intervals. */
    List<Attempt> unexcused(Intervals excused) {
        return failures.stream()
                .filter(attempt -> attempt.start() >= from && !excused.contains(attempt.start()))
                .toList();
    }
}
