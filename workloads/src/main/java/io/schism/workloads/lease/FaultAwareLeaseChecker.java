package io.schism.workloads.lease;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.history.FaultPeriod;
import io.schism.checkers.history.History;
import io.schism.checkers.lease.Lease;
import java.time.Duration;
import java.util.List;

/**
 * Runs the {@link Lease} checker, but tolerates keys that outlive their lease during or shortly after a fault: leases
 * cannot expire without a leader, and a new leader resets every TTL. A key that disappears early is always a violation,
 * unless a clock fault was active.
 */
public final class FaultAwareLeaseChecker implements Checker {
    /**
     * The time by which a key may outlive its lease when no fault is active. etcd revokes expired leases every 500 ms.
     * However, an overloaded machine can cause an election without any fault. That means 1 to 2 s without a leader,
     * after which the new leader resets every lease to its TTL plus one election timeout (3 s in total).
     */
    public static final Duration EXPIRY_TOLERANCE = Duration.ofSeconds(6);

    /** The time after healing in which a fault can still cause an election, when a node rejoins with a higher term. */
    private static final Duration RECOVERY_PERIOD = Duration.ofSeconds(10);

    @Override
    public String name() {
        return "lease";
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        List<FaultPeriod> faults = FaultPeriod.in(history);
        List<FaultPeriod> clocks =
                faults.stream().filter(fault -> fault.family().equals("clock")).toList();
        return new Lease(EXPIRY_TOLERANCE, time -> during(clocks, time), time -> during(faults, time))
                .check(history, budget);
    }

    /** Returns whether the time is during or shortly after one of the faults. */
    private static boolean during(List<FaultPeriod> faults, long time) {
        return faults.stream()
                .anyMatch(fault ->
                        time >= fault.from() && (!fault.healed() || time < fault.to() + RECOVERY_PERIOD.toNanos()));
    }
}
