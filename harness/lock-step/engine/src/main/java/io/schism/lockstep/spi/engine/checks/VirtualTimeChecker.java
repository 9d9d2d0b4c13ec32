package io.schism.lockstep.spi.engine.checks;

import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.StoreChecker;
import io.schism.workloads.spi.RequestSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Checks the history of an episode with the {@link StoreChecker} of real time. That checker measures TTLs, so it sees
 * the readings of the shared clock in place of the numbers of steps. Each step also adds 1 ms, which tells the steps
 * apart in messages, and can only make a lease seem to have lasted longer. Immutable.
 */
final class VirtualTimeChecker implements Checker {
    /** A schedule may delay a revocation forever, so only the {@code StoreAudit} decides whether a lease is overdue. */
    private static final StoreChecker STORE = new StoreChecker(Duration.ofSeconds(RequestSource.ENDLESS_TTL));

    private static final long STEP_TO_MILLISECOND = 1_000;

    private final NavigableMap<Long, Long> readings;

    /** Creates a checker from the shared clock's reading at the time of each operation, both in nanoseconds. */
    VirtualTimeChecker(NavigableMap<Long, Long> readings) {
        this.readings = new TreeMap<>(readings);
    }

    @Override
    public String name() {
        return STORE.name();
    }

    private long virtual(long time) {
        return readings.getOrDefault(time, 0L) + time / STEP_TO_MILLISECOND;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        List<Operation> original = history.operations();
        List<Operation> timed = original.stream()
                .map(operation -> operation.withTime(virtual(operation.time())))
                .toList();
        Map<Long, Long> stepTimes = new HashMap<>();
        original.forEach(operation -> stepTimes.put(virtual(operation.time()), operation.time()));
        CheckResult result = STORE.withTimes(time -> TimeFormat.STEPS.at(stepTimes.getOrDefault(time, 0L)))
                .check(History.of(timed), budget);
        if (result.evidence().isEmpty()) {
            return result;
        }
        Map<Long, Long> times = new HashMap<>();
        original.forEach(operation -> times.put(operation.index(), operation.time()));
        Map<Anomaly, Long> proofs = new HashMap<>();
        List<Evidence> evidence = new ArrayList<>();
        for (Evidence found : result.evidence()) {
            Evidence dated = new Evidence(
                    found.anomaly(),
                    found.message(),
                    found.explanation(),
                    found.operations().stream()
                            .map(operation -> operation.withTime(times.getOrDefault(operation.index(), 0L)))
                            .toList(),
                    found.details(),
                    null);
            long proof = proofs.computeIfAbsent(
                    found.anomaly(),
                    anomaly -> original.get(lastNeeded(anomaly, timed, budget)).time());
            evidence.add(dated.withTime(Math.max(proof, dated.completedAt().orElse(0))));
        }
        evidence.sort(Comparator.comparingLong(dated -> dated.time().orElseThrow()));
        return result.withEvidence(evidence)
                .withDetails(
                        new CheckResult.FirstViolation(evidence.get(0).time().orElseThrow()));
    }

    /**
     * Returns where a prefix of the history first proves an anomaly. A wrong response often shows only with later
     * events.
     */
    private static int lastNeeded(Anomaly anomaly, List<Operation> operations, Budget budget) {
        int low = 0;
        int high = operations.size() - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (STORE.check(History.of(operations.subList(0, middle + 1)), budget)
                    .allEvidence()
                    .anyMatch(found -> found.anomaly().equals(anomaly))) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return high;
    }
}
