package io.schism.workloads.internal.application;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.Formats;
import io.schism.checkers.spi.history.OperationPair;
import io.schism.checkers.store.Entry;
import io.schism.workloads.spi.LibraryAnomalies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks locks and elections whose queue is a set of keys with leases, as in etcd. A process takes part in one at a
 * time. Every rule about a key applies only if an {@code inspect} proves that its lease still existed, so a lease may
 * end at any time, and an indeterminate call may have any effect.
 *
 * <ul>
 *   <li>{@value LibraryAnomalies#TWO_HOLDERS}: two processes had acquired the lock, neither had begun to release it,
 *       and both leases existed.
 *   <li>{@value LibraryAnomalies#LOST_LOCK}: a holder's key was missing, or was not the oldest.
 *   <li>{@value LibraryAnomalies#ORPHANED_LOCK_KEY}, {@value LibraryAnomalies#ORPHANED_CANDIDATE_KEY}: the key of a
 *       failed {@code lock} or {@code campaign} existed {@link #CLEANUP_TIME} later, and the library had not ended the
 *       lease's keep-alive.
 *   <li>{@code unreleased-lock}: the key existed after a successful {@code unlock} or {@code resign}.
 *   <li>{@code wrong-leader}: a leader was told that another leads, or read another value than it had proclaimed.
 *   <li>{@code leader-regression}: an observer heard of an older leader or value after a newer one.
 * </ul>
 *
 * <p>Incremental; retains the latest acquisitions of each lock, and uses the budget only to limit evidence.
 */
public final class Ownership implements IncrementalChecker {
    /** How long the key of a failed acquisition may remain, not counting time in which the clients did not run. */
    public static final Duration CLEANUP_TIME = Duration.ofSeconds(3);

    private static final String NAME = "ownership";
    private static final int REMEMBERED_HOLDS = 64;
    private static final ExemptionRule CLEANUP_PENDING = new ExemptionRule(
            "cleanup-pending", "the library still had time to delete the key, or had given up its lease");

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        return new Check(budget);
    }

    /** A call to {@code lock} or {@code campaign} that succeeded or failed, and what has happened since. */
    private static final class Attempt {
        final OperationPair call;
        final String name;
        final long lease;
        final String key;
        String value;
        /** The latest inspection before the release, which proves that the lease existed at its invocation. */
        @Nullable OperationPair proof;

        @Nullable OperationPair release;
        /** A response that is wrong unless the leader had lost its key. */
        @Nullable OperationPair suspect;

        /** The running time at which the call completed. */
        long completedAt;
        /** The running time from the completion to the invocation of the latest inspection. */
        long age;

        boolean reported;
        boolean keyDeleted;
        final List<Attempt> rivals = new ArrayList<>();

        Attempt(OperationPair call, Value request) {
            this.call = call;
            name = request.text("name");
            lease = request.number("lease");
            key = acquired() ? Value.of(call.response()).text("key") : name + "/" + Long.toHexString(lease);
            value = request.has("value") ? request.text("value") : "";
        }

        boolean acquired() {
            return call.outcome() == Operation.Type.OK;
        }

        boolean election() {
            return call.invocation().f().equals("campaign");
        }

        /** Returns whether this process provably still held the lock when the other acquired it. */
        boolean heldAt(Attempt other) {
            return proof != null
                    && proof.invocation().index() > other.call.response().index();
        }

        String process() {
            return "process " + call.invocation().process();
        }

        String time() {
            return Formats.at(call.response().time());
        }
    }

    /** A keep-alive, or an observation if the lease is 0. */
    private static final class Subscription {
        final long lease;

        @Nullable Entry leader;

        @Nullable OperationPair heardIn;

        Subscription(long lease) {
            this.lease = lease;
        }
    }

    private static final class Check extends ApplicationCheck<Subscription> {
        private static final Comparator<Entry> SUCCESSION =
                Comparator.comparingLong(Entry::createRevision).thenComparingLong(Entry::modRevision);

        private final Map<Integer, Attempt> attempts = new HashMap<>();
        private final Map<String, List<Attempt>> holds = new HashMap<>();
        /** The lease whose end each process has last been told of. */
        private final Map<Integer, Long> endedLeases = new HashMap<>();

        /** The nanoseconds in which the clients, and with them the library, evidently ran. */
        private long runningTime;

        private long lastSeen;
        private final GuaranteeTally exclusion = findings.guarantee("mutual-exclusion");
        private final GuaranteeTally cleanup = findings.guarantee("no-orphaned-key");
        private long acquisitions;
        private long failures;
        private long inspections;
        private long observations;

        Check(Budget budget) {
            super(NAME, budget, Set.of("lock", "campaign", "unlock", "resign", "inspect", "proclaim", "get-leader"));
        }

        @Override
        @Nullable Subscription subscribed(OperationPair call, Value request) {
            return request.is("to", "keys")
                    ? null
                    : new Subscription(request.is("to", "lease") ? request.number("lease") : 0);
        }

        @Override
        void heard(Subscription subscription, Value notification, OperationPair listen) {
            if (notification.is("type", "ended")) {
                endedLeases.put(listen.invocation().process(), subscription.lease);
            }
            for (Entry leader : notification.entries("entries")) {
                observations++;
                if (subscription.leader != null && SUCCESSION.compare(leader, subscription.leader) < 0) {
                    findings.add(
                            Anomaly.of("leader-regression"),
                            "Leader regression: an observer in process "
                                    + listen.invocation().process() + " heard of " + leader
                                    + Formats.at(listen.response().time()) + ", after " + subscription.leader,
                            operations(subscription.heardIn, listen),
                            Map.of());
                }
                subscription.leader = leader;
                subscription.heardIn = listen;
            }
        }

        @Override
        void listened(Subscription subscription, OperationPair listen, long nanos) {}

        @Override
        void invoked(OperationPair call, Value request) {
            long now = runningTimeAt(call.invocation());
            Attempt attempt = attempts.get(call.invocation().process());
            if (attempt != null && call.invocation().f().equals("inspect")) {
                attempt.age = now - attempt.completedAt;
            }
        }

        /** Advances the running time to an operation. A silence of all clients counts for one interval at most. */
        private long runningTimeAt(Operation operation) {
            runningTime += Math.min(MAX_INTERVAL, operation.time() - lastSeen);
            lastSeen = operation.time();
            return runningTime;
        }

        @Override
        void crashed(int process) {
            attempts.remove(process);
            endedLeases.remove(process);
        }

        @Override
        void completed(OperationPair call, Value request) {
            String f = call.invocation().f();
            if (f.equals("lock") || f.equals("campaign")) {
                attempted(call, request);
                return;
            }
            Attempt attempt = attempts.get(call.invocation().process());
            if (attempt == null || !request.has("name") || request.number("lease") != attempt.lease) {
                return;
            }
            boolean ok = call.outcome() == Operation.Type.OK;
            if (f.equals("unlock") || f.equals("resign")) {
                attempt.release = call;
            } else if (f.equals("inspect") && ok) {
                inspected(attempt, call);
            } else if (f.equals("proclaim") && ok) {
                attempt.value = request.text("value");
            } else if (f.equals("proclaim")
                    ? call.response().errorKind() == ErrorKind.PRECONDITION_FAILED
                    : ok && !leads(attempt, Value.of(call.response()).entries("entries"))) {
                attempt.suspect = call;
            }
        }

        private void attempted(OperationPair call, Value request) {
            Attempt attempt = new Attempt(call, request);
            attempt.completedAt = runningTimeAt(call.response());
            attempts.put(call.invocation().process(), attempt);
            if (!attempt.acquired()) {
                failures += call.outcome() == Operation.Type.FAIL ? 1 : 0;
                return;
            }
            acquisitions++;
            List<Attempt> recent = holds.computeIfAbsent(attempt.name, name -> new ArrayList<>());
            recent.add(attempt);
            if (recent.size() > REMEMBERED_HOLDS) {
                recent.remove(0).rivals.clear();
            }
        }

        private static boolean leads(Attempt attempt, List<Entry> entries) {
            return entries.stream()
                    .anyMatch(entry -> entry.key().equals(attempt.key) && attempt.value.equals(entry.value()));
        }

        private void inspected(Attempt attempt, OperationPair inspection) {
            inspections++;
            List<Entry> queue = Value.of(inspection.response()).entries("entries");
            boolean present = queue.stream().anyMatch(entry -> entry.key().equals(attempt.key));
            if (!attempt.acquired()) {
                if (present) {
                    checkOrphan(attempt, inspection);
                } else {
                    cleanup.checked();
                }
            } else if (attempt.release == null) {
                attempt.proof = inspection;
                exclusion.checked();
                attempt.keyDeleted |= !present;
                checkRivals(attempt);
                checkHolder(attempt, inspection, queue, present);
            } else if (present && attempt.release.outcome() == Operation.Type.OK) {
                report(
                        attempt,
                        Anomaly.of("unreleased-lock"),
                        "Unreleased lock: " + attempt.process() + " released " + attempt.name
                                + Formats.at(attempt.release.response().time()) + ", but its key " + attempt.key
                                + " existed" + Formats.at(inspection.response().time()),
                        operations(attempt.call, attempt.release, inspection));
            }
        }

        private void checkOrphan(Attempt attempt, OperationPair inspection) {
            long age = inspection.invocation().time() - attempt.call.response().time();
            boolean told = Long.valueOf(attempt.lease)
                    .equals(endedLeases.get(inspection.invocation().process()));
            if (attempt.age >= CLEANUP_TIME.toNanos() && !told) {
                cleanup.checked();
                report(
                        attempt,
                        attempt.election()
                                ? LibraryAnomalies.ORPHANED_CANDIDATE_KEY
                                : LibraryAnomalies.ORPHANED_LOCK_KEY,
                        "Orphaned key: " + attempt.call.invocation().f() + " " + attempt.name + " by "
                                + attempt.process() + " failed" + attempt.time() + " ("
                                + attempt.call.response().error() + "), but its key " + attempt.key + " still existed "
                                + Formats.duration(age) + " later, and its lease was kept alive",
                        operations(attempt.call, inspection));
            } else {
                cleanup.excuse(CLEANUP_PENDING.between(
                        attempt.call.response().time(), inspection.invocation().time()));
            }
        }

        private void checkRivals(Attempt attempt) {
            for (Attempt other : holds.getOrDefault(attempt.name, List.of())) {
                if (other != attempt
                        && attempt.heldAt(other)
                        && other.heldAt(attempt)
                        && !attempt.rivals.contains(other)) {
                    attempt.rivals.add(other);
                    other.rivals.add(attempt);
                    boolean earlier = other.call.response().index()
                            < attempt.call.response().index();
                    reportTwoHolders(earlier ? other : attempt, earlier ? attempt : other);
                }
            }
        }

        private void reportTwoHolders(Attempt first, Attempt second) {
            findings.add(
                    LibraryAnomalies.TWO_HOLDERS,
                    "Two holders: " + second.process() + " acquired " + second.name + second.time() + ", while "
                            + first.process() + ", which had acquired it" + first.time()
                            + ", had not released it; both leases were alive",
                    operations(first.call, second.call, first.proof, second.proof),
                    new LibraryAnomalies.HolderKey(first.keyDeleted || second.keyDeleted));
        }

        private void checkHolder(Attempt attempt, OperationPair inspection, List<Entry> queue, boolean present) {
            Optional<Entry> oldest = queue.stream().min(SUCCESSION);
            String at = Formats.at(inspection.response().time());
            if (!present || !oldest.orElseThrow().key().equals(attempt.key)) {
                report(
                        attempt,
                        LibraryAnomalies.LOST_LOCK,
                        "Lost lock: " + attempt.process() + " acquired " + attempt.name + attempt.time()
                                + " and had not released it, but its key " + attempt.key
                                + (present
                                        ? " was behind " + oldest.orElseThrow().key()
                                        : " was gone") + at
                                + ", although its lease was alive",
                        operations(attempt.call, inspection));
            } else if (attempt.suspect != null || (attempt.election() && !leads(attempt, queue))) {
                OperationPair wrong = attempt.suspect == null ? inspection : attempt.suspect;
                Object returned = wrong.outcome() == Operation.Type.OK
                        ? Value.of(wrong.response()).entries("entries")
                        : wrong.response().error();
                report(
                        attempt,
                        Anomaly.of("wrong-leader"),
                        "Wrong leader: " + attempt.process() + " led " + attempt.name + " with " + attempt.key + "="
                                + attempt.value + at + ", but "
                                + wrong.invocation().f() + " returned " + returned,
                        operations(attempt.call, wrong, inspection));
            }
        }

        /** Reports at most one violation of each attempt. */
        private void report(Attempt attempt, Anomaly anomaly, String message, List<Operation> operations) {
            if (!attempt.reported) {
                attempt.reported = true;
                findings.add(anomaly, message, operations, new LibraryAnomalies.HolderKey(attempt.keyDeleted));
            }
        }

        @Override
        CheckResult result() {
            record Details(long acquisitions, long failedAcquisitions, long inspections, long observedLeaders) {}
            findings.guarantee("leader-order").checked(observations);
            return findings.result(
                    new Details(acquisitions, failures, inspections, observations),
                    acquisitions == 0 || inspections == 0 ? "no lock was acquired and inspected" : null,
                    Formats.count(acquisitions, "acquisition") + " had one holder each"
                            + (cleanup.counts().tested()
                                    ? ", and no failed call left a key with a kept-alive lease"
                                    : ""));
        }
    }
}
