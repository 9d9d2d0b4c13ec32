package io.schism.checkers.internal.lock;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.PairedCheck;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.OperationPair;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no two processes hold a lock at the same time.
 *
 * <p>The operations are {@code acquire} and {@code release}, with any value. Each key is a separate lock. A process
 * definitely holds the lock from the completion of an {@code ok} acquire to the invocation of its release, whatever the
 * outcome of that release. Without a release, it holds the lock only until its last completed operation, because it may
 * then have crashed and lost its lease. An {@code info} acquire never counts as holding the lock. The anomaly is
 * {@code lock-held-twice}. Incremental; retains the holds that have not been released. Ignores the time budget.
 *
 * <p>A release that timed out can take effect at any later time. If its process goes on, it may therefore end a later
 * hold of that process, which is then not definite, unless its own release succeeds. With this rule, the checker accepts
 * every history that the {@code mutex} model accepts.
 *
 * <p>A lock that expires cannot guarantee mutual exclusion if its holder pauses. It can guarantee {@link Fencing}.
 */
public final class MutualExclusion implements IncrementalChecker {
    private static final String NAME = "lock";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        return new Check(budget);
    }

    /** An interval in which a process definitely held the lock, from the completion of {@code acquire}. */
    private static final class Hold {
        final OperationPair acquire;
        /** The number of acquisitions of the lock, including this one, at the start of this hold and at its end. */
        long acquisitionsAtStart;

        long acquisitionsAtEnd;
        /** The last operation so far at which the lock was definitely held. */
        Operation end;
        /** The first few acquisitions by other processes after the start. Those before {@link #end} overlap. */
        final List<OperationPair> later = new ArrayList<>();

        /** False as long as an earlier release that timed out may have ended this hold. */
        boolean definite;

        boolean closed;
        /** The races that this hold is part of, until it is closed. */
        final List<Race> races = new ArrayList<>(0);

        Hold(OperationPair acquire, long acquisitions, boolean definite) {
            this.acquire = acquire;
            this.definite = definite;
            this.acquisitionsAtStart = acquisitions;
            this.acquisitionsAtEnd = acquisitions;
            this.end = acquire.response();
        }
    }

    /** The calls of one process on one lock that timed out, and can still take effect. */
    private static final class LateCalls {
        int releases;
        boolean acquire;
        /** Whether no release has succeeded since the last acquire did. */
        boolean unreleased;
    }

    private static final class Lock {
        long acquisitions;
        /** By process; only for those with a call that timed out. */
        final Map<Integer, LateCalls> late = new HashMap<>();
        /** The open holds that still collect {@link Hold#later}. */
        final Set<Hold> collecting = new LinkedHashSet<>();
    }

    private record Overlap(Hold first, OperationPair second) {}

    /**
     * Two holds whose acquires were concurrent. A late release may have ended the second before the first began, so they
     * overlap only if the second turns out to be definite.
     */
    private record Race(Hold first, Hold second) {
        boolean overlaps() {
            return first.closed
                    && second.closed
                    && first.definite
                    && second.definite
                    && first.end.index() > second.acquire.response().index();
        }
    }

    private static final class Check extends PairedCheck {
        private static final Comparator<Overlap> ORDER = Comparator.comparingLong(
                        (Overlap overlap) -> overlap.second().response().index())
                .thenComparingLong(overlap -> overlap.first().acquire.response().index());

        private final int evidence;
        private final Map<@Nullable Object, Lock> locks = new HashMap<>();
        /** The holds that have not been released, by process and then by lock. */
        private final Map<Integer, Map<@Nullable Object, Hold>> open = new HashMap<>();

        private final List<Overlap> first = new ArrayList<>();
        private long overlaps;
        private long acquired;
        private long indefinite;

        Check(Budget budget) {
            super(new ViolationCollector(NAME, budget));
            this.evidence = budget.evidence();
        }

        @Override
        protected void step(Operation operation, OperationPair call) {
            boolean releases = operation.f().equals("release") && operation.type() == Operation.Type.INVOKE;
            boolean acquires = operation.f().equals("acquire") && operation.type() == Operation.Type.OK;
            Map<@Nullable Object, Hold> holds = open.computeIfAbsent(operation.process(), process -> new HashMap<>(2));
            Hold ended = releases || acquires ? holds.remove(operation.key()) : null;
            if (ended != null) {
                // Only the holder can release the lock, unless a late acquire has made it the holder again.
                ended.definite =
                        ended.definite || (releases && call.outcome() == Operation.Type.OK && !lateCalls(call).acquire);
                extend(ended, operation);
                close(ended);
            }
            if (releases) {
                recordRelease(call, ended != null);
            } else if (operation.f().equals("acquire") && operation.type() == Operation.Type.INFO) {
                lateCalls(call).acquire = true;
            }
            if (operation.type() == Operation.Type.OK || operation.type() == Operation.Type.FAIL) {
                holds.values().forEach(hold -> extend(hold, operation));
            }
            if (acquires) {
                holds.put(operation.key(), begin(call));
            }
            if (holds.isEmpty()) {
                open.remove(operation.process());
            }
        }

        private Lock lockOf(OperationPair call) {
            Operation named = call.outcome() == Operation.Type.OK ? call.response() : call.invocation();
            return locks.computeIfAbsent(named.key(), key -> new Lock());
        }

        private LateCalls lateCalls(OperationPair call) {
            return lockOf(call).late.computeIfAbsent(call.invocation().process(), process -> new LateCalls());
        }

        private void recordRelease(OperationPair release, boolean held) {
            if (release.outcome() == Operation.Type.INFO) {
                LateCalls late = lateCalls(release);
                late.releases++;
                late.unreleased = late.unreleased || held;
            } else if (release.outcome() == Operation.Type.OK
                    && lockOf(release).late.containsKey(release.invocation().process())) {
                lateCalls(release).unreleased = false;
            }
        }

        /** Records an acquisition, and returns whether a release that timed out can still take effect after it. */
        private boolean mayBeReleasedLate(OperationPair acquire) {
            LateCalls late = lockOf(acquire).late.get(acquire.invocation().process());
            if (late == null) {
                return false;
            }
            if (late.unreleased && late.releases > 0) {
                late.releases--; // it has ended the previous hold
            }
            late.unreleased = true;
            return late.releases > 0;
        }

        private Hold begin(OperationPair acquire) {
            acquired++;
            Lock lock = lockOf(acquire);
            boolean definite = !mayBeReleasedLate(acquire);
            Hold hold = new Hold(acquire, ++lock.acquisitions, definite);
            for (Hold other : lock.collecting) {
                if (definite
                        || acquire.invocation().index()
                                > other.acquire.response().index()) {
                    other.later.add(acquire);
                } else {
                    Race race = new Race(other, hold);
                    other.races.add(race);
                    hold.races.add(race);
                    other.acquisitionsAtStart++;
                    other.acquisitionsAtEnd++;
                }
            }
            lock.collecting.removeIf(other -> other.later.size() >= evidence);
            lock.collecting.add(hold);
            return hold;
        }

        private void extend(Hold hold, Operation end) {
            hold.end = end;
            hold.acquisitionsAtEnd = lockOf(hold.acquire).acquisitions;
            if (hold.definite && hold.acquisitionsAtEnd > hold.acquisitionsAtStart) {
                findings.markViolated();
            }
        }

        private void close(Hold hold) {
            lockOf(hold.acquire).collecting.remove(hold);
            long count = hold.acquisitionsAtEnd - hold.acquisitionsAtStart;
            if (!hold.definite) {
                indefinite++;
            } else if (count > 0) {
                overlaps += count;
                hold.later.stream().limit(count).forEach(second -> keep(new Overlap(hold, second)));
            }
            hold.closed = true;
            for (Race race : hold.races) {
                if (race.overlaps()) {
                    findings.markViolated();
                    overlaps++;
                    keep(new Overlap(race.first(), race.second().acquire));
                }
            }
            hold.races.clear();
        }

        private void keep(Overlap overlap) {
            first.add(overlap);
            first.sort(ORDER);
            first.subList(Math.min(evidence, first.size()), first.size()).clear();
        }

        private void report(Overlap overlap) {
            OperationPair holder = overlap.first().acquire;
            Operation acquire = overlap.second().response();
            findings.add(
                    Anomaly.LOCK_HELD_TWICE,
                    "Lock held twice: " + acquire.describeProcess() + " acquired "
                            + (acquire.key() == null ? "the lock" : "lock " + acquire.key())
                            + Formats.at(acquire.time()) + ", while "
                            + holder.response().describeProcess()
                            + " still held it",
                    List.of(
                            holder.invocation(),
                            holder.response(),
                            overlap.first().end,
                            overlap.second().invocation(),
                            acquire),
                    Map.of("failing", acquire.index()));
        }

        @Override
        protected CheckResult result() {
            open.values().forEach(holds -> holds.values().forEach(this::close));
            first.forEach(this::report);
            for (long i = first.size(); i < overlaps; i++) {
                findings.increment(Anomaly.LOCK_HELD_TWICE);
            }
            record Details(long acquired, long overlappingHolds) {}
            findings.guarantee("mutual-exclusion").checked(acquired);
            return findings.result(
                    new Details(acquired, overlaps),
                    acquired == 0 ? "no lock was acquired" : null,
                    "no overlap between holders in " + Formats.count(acquired, "lock acquisition")
                            + (indefinite == 0
                                    ? ""
                                    : "; a release that timed out earlier may have ended " + Formats.count(indefinite)
                                            + " of them"));
        }
    }
}
