package io.schism.core.internal.run;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.CombinedChecker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.replica.Observation;
import io.schism.checkers.spi.replica.ReplicaConsistency;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Looks for violations in the recent node statuses while a run is going, so that {@code --fail-fast} stops at diverged
 * replicas too. The verdict comes from checking all statuses at the end. Not thread-safe.
 */
final class ReplicaAlarm {
    /** The age at which a status is checked. A fault that explains it is recorded only when its injection has ended. */
    private static final long DELAY = TimeUnit.SECONDS.toNanos(30);

    private static final long PERIOD = TimeUnit.SECONDS.toNanos(5);
    private static final long WINDOW = TimeUnit.MINUTES.toNanos(2);

    private final Supplier<History> faults;
    private final Deque<Observation> recent = new ArrayDeque<>();
    private long nextCheck = DELAY;
    private volatile Optional<CheckResult> violation = Optional.empty();

    /** Creates an alarm that reads the faults so far from the supplied history. */
    ReplicaAlarm(Supplier<History> faults) {
        this.faults = faults;
    }

    void onNodeStatus(Observation observation) {
        long now = time(observation);
        recent.add(observation);
        while (time(recent.getFirst()) < now - WINDOW) {
            recent.removeFirst();
        }
        if (violation.isEmpty() && now >= nextCheck) {
            nextCheck = now + PERIOD;
            ReplicaConsistency checker = new ReplicaConsistency(
                    recent.stream().filter(each -> time(each) <= now - DELAY).toList());
            violation = Optional.of(CombinedChecker.checkSafely(checker, faults.get(), Budget.ofDefaults()))
                    .filter(result -> result.verdict() == Verdict.INVALID);
        }
    }

    /** Returns the first invalid result. Unlike the other methods, this one is thread-safe. */
    Optional<CheckResult> violation() {
        return violation;
    }

    private static long time(Observation observation) {
        return observation.occasion().responseTime();
    }
}
