package io.schism.core.spi.recording;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.spi.check.CombinedChecker;
import io.schism.checkers.spi.replica.Observation;
import io.schism.checkers.spi.replica.ReplicaConsistency;
import io.schism.core.internal.event.ResultSource;
import io.schism.core.spi.jvm.Heap;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Compares the replicas. While a run is going, it checks their recent statuses, so that {@code --fail-fast} stops at
 * diverged replicas too. The result comes from checking all statuses at the end. Not thread-safe.
 */
public final class ReplicaCheck implements ResultSource {
    /** The age at which a status is checked. A fault that explains it is recorded only when its injection has ended. */
    private static final long DELAY = TimeUnit.SECONDS.toNanos(30);

    private static final long PERIOD = TimeUnit.SECONDS.toNanos(1);
    private static final long WINDOW = TimeUnit.MINUTES.toNanos(2);

    private final Supplier<History> faults;
    private final Deque<Observation> recent = new ArrayDeque<>();
    private final Supplier<List<Observation>> all;
    private final Budget budget;
    private final boolean mayRestore;
    private final Consumer<String> onFailure;
    private boolean settled;
    private long nextCheck;
    private volatile Optional<CheckResult> violation = Optional.empty();

    /**
     * Creates the check of one run.
     *
     * @param faults supplies the history of the faults so far
     * @param all supplies every status so far
     * @param mayRestore whether a fault may restore a snapshot, which alone can explain different state hashes
     * @param onFailure receives the reason if the harness cannot make the final comparison
     */
    public ReplicaCheck(
            Supplier<History> faults,
            Supplier<List<Observation>> all,
            Budget budget,
            boolean mayRestore,
            Consumer<String> onFailure) {
        this.onFailure = onFailure;
        this.mayRestore = mayRestore;
        this.faults = faults;
        this.all = all;
        this.budget = budget;
    }

    public void onNodeStatus(Observation observation) {
        long now = time(observation);
        recent.add(observation);
        while (time(recent.getFirst()) < now - WINDOW) {
            recent.removeFirst();
        }
        if (violation.isEmpty() && now >= nextCheck) {
            nextCheck = now + PERIOD;
            ReplicaConsistency checker = new ReplicaConsistency(recent.stream()
                    .filter(each -> time(each) <= now - DELAY || (!mayRestore && each instanceof Observation.StateHash))
                    .toList());
            violation = Optional.of(CombinedChecker.checkSafely(checker, faults.get(), Budget.ofDefaults()))
                    .filter(result -> result.verdict() == Verdict.INVALID);
        }
    }

    @Override
    public List<CheckResult> alarms() {
        return violation.stream().toList();
    }

    /** Reports that the final states have been recorded. Without them there is no result. */
    public void settled() {
        settled = true;
    }

    @Override
    public List<CheckResult> results() {
        try {
            return settled
                    ? List.of(CombinedChecker.checkSafely(new ReplicaConsistency(all.get()), faults.get(), budget))
                    : List.of();
        } catch (RuntimeException | OutOfMemoryError e) {
            onFailure.accept(
                    "the replicas could not be compared: " + Heap.exhaustion(e).orElseGet(e::toString));
            return List.of();
        }
    }

    private static long time(Observation observation) {
        return observation.occasion().responseTime();
    }
}
