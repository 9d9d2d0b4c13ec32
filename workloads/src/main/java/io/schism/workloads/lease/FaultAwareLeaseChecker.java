package io.schism.workloads.lease;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.Unchecked;
import io.schism.checkers.history.FaultPeriod;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.lease.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link Lease} checker, but tolerates keys that outlive their lease during or shortly after a fault: leases
 * cannot expire without a leader, and a new leader resets every TTL. A key that disappears early is always a violation,
 * unless a clock fault was active. Retains the faults, in addition to the state of {@link Lease}.
 */
public final class FaultAwareLeaseChecker implements IncrementalChecker {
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
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        Faults faults = new Faults();
        IncrementalCheck check = faults.checker().start(budget, archive);
        return new IncrementalCheck() {
            @Override
            public void accept(Operation operation) {
                faults.accept(operation);
                check.accept(operation);
            }

            @Override
            public boolean violated() {
                return check.violated();
            }

            @Override
            public Unchecked unchecked() {
                return check.unchecked();
            }

            @Override
            public CheckResult finish() {
                return check.finish();
            }
        };
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        Faults faults = new Faults();
        history.operations().forEach(faults::accept);
        return faults.checker().check(history, budget);
    }

    /** The faults recorded so far. Not thread-safe. */
    private static final class Faults {
        private final List<Operation> operations = new ArrayList<>();
        private @Nullable List<FaultPeriod> periods;

        void accept(Operation operation) {
            if (!operation.ofClient()) {
                operations.add(operation);
                periods = null;
            }
        }

        Lease checker() {
            return new Lease(
                    EXPIRY_TOLERANCE, time -> during("clock"::equals, time), time -> during(any -> true, time));
        }

        /** Returns whether the time is during or shortly after a fault of one of the given families. */
        private boolean during(Predicate<String> families, long time) {
            if (periods == null) {
                periods = FaultPeriod.in(History.of(operations));
            }
            return periods.stream()
                    .anyMatch(fault -> families.test(fault.family())
                            && time >= fault.from()
                            && (!fault.healed() || time < fault.to() + RECOVERY_PERIOD.toNanos()));
        }
    }
}
