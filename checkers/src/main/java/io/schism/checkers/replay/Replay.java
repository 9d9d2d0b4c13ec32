package io.schism.checkers.replay;

import io.schism.checkers.Budget;
import io.schism.checkers.BudgetMeter;
import io.schism.checkers.BudgetMeter.BudgetExceededException;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Formats;
import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.FaultPeriod;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Stalls;
import io.schism.checkers.replay.Execution.Mismatch;
import io.schism.checkers.replay.StoreRequest.Acquire;
import io.schism.checkers.replay.StoreRequest.Changes;
import io.schism.checkers.replay.StoreRequest.Compact;
import io.schism.checkers.replay.StoreRequest.Get;
import io.schism.checkers.replay.StoreRequest.Grant;
import io.schism.checkers.replay.StoreRequest.KeepAlive;
import io.schism.checkers.replay.StoreRequest.Release;
import io.schism.checkers.replay.StoreRequest.Revoke;
import io.schism.checkers.replay.StoreResponse.AcquireResponse;
import io.schism.checkers.replay.StoreResponse.LeaseResponse;
import io.schism.checkers.replay.StoreResponse.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks a key-value store whose responses carry a revision, such as etcd's revision or a Raft log index. The checker
 * assembles one change log from the watch events of all members, replays it, and compares each response with the state
 * at its revision. No search is needed, because the log shows the outcome of every indeterminate request.
 *
 * <p>Invocations are {@link StoreRequest}s, and {@code ok} completions are {@link StoreResponse}s. The checks are:
 *
 * <ul>
 *   <li>The log: members agree, events are ordered, and versions are consecutive ({@code watches-diverged},
 *       {@code events-out-of-order}, {@code missing-event}).
 *   <li>Watches of some keys: their events and prev_kv match the log ({@code wrong-event}).
 *   <li>Responses: each matches the state at its revision ({@code wrong-response}).
 *   <li>Writes: an acknowledged write appears completely at its revision ({@code lost-write}), and every change belongs
 *       to exactly one request ({@code revision-used-twice}, {@code unexpected-write}, {@code write-applied-twice},
 *       {@code failed-write-applied}, {@code torn-write}).
 *   <li>Real-time order: no response has a lower revision than any client had observed when the request was sent
 *       ({@code stale-read}, {@code write-out-of-order}). Serializable reads are exempt.
 *   <li>Leases: keys live exactly as long as their lease ({@code lease-expired-early}, {@code lease-never-expired},
 *       {@code key-survived-revocation}, {@code revoked-lease-accepted}, {@code lease-granted-twice}).
 *   <li>Locks: a lock is not granted while an older waiter's key exists ({@code lock-held-twice}), and a release
 *       deletes the key ({@code lock-not-released}).
 * </ul>
 *
 * <p>Written values must be unique. After a gap in the log, responses are compared with each other ({@link GapCheck}),
 * and the verdict is invalid or unknown. The verdict is also at best unknown if a node did not deliver its events up to
 * the final revision. Time and memory are linear in the size of the history. Stateless.
 */
public final class Replay implements Checker {
    /** The grace period: a lease is overdue only after twice its TTL plus this duration. */
    public static final Duration LEASE_SLACK = Duration.ofSeconds(10);

    /**
     * The name of a flag in the details of a violation's evidence. The flag is true if the only defect of a watch
     * response is that the first events of a new watch lack prev_kv.
     */
    public static final String LEADING_EVENTS_LACK_PREVIOUS = "leadingEventsLackPrevious";

    private static final String NAME = "replay";
    private static final int NONE = -1;
    private static final int WORK_PER_OPERATION = 32;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        return new Pass(history, budget).run();
    }

    /** One run of the checker over one history, with its mutable state. */
    private static final class Pass {
        private final History history;
        private final ViolationCollector findings;
        private final ChangeLog log;
        private final LeaseTimes leases = new LeaseTimes();
        private final ChangeSources sources;
        /** Violations are reported at the end, when the writer of every change is known. */
        private final List<PendingViolation> violations = new ArrayList<>();

        /** Checks of acquired locks and won elections, deferred until all writes are attributed. */
        private final List<Runnable> deferredLockChecks = new ArrayList<>();

        /** The highest revision observed so far; {@code knownFrom} is the index of the response that returned it. */
        private long known;

        private int knownFrom;
        /** The highest revision of any compaction requested so far. */
        private long compacted;

        /** The history index of the last grant response that was checked. */
        private int lastGrant = NONE;

        /**
         * Maps each process whose watch has delivered an event to the poll that would continue that watch. Any other
         * poll by the process counts as a new watch.
         */
        private final Map<Integer, Changes> continuations = new HashMap<>();

        private long checked;
        private long beyondLog;
        private final Map<String, Long> requests = new TreeMap<>();
        private final WatchProgress watchProgress = new WatchProgress();

        private final BudgetMeter meter;
        private @Nullable String budgetError;

        Pass(History history, Budget budget) {
            this.history = history;
            this.findings = new ViolationCollector(NAME, budget);
            this.meter = BudgetMeter.start(budget);
            this.log = ChangeLog.of(history, findings);
            this.sources = new ChangeSources(history, log, leases, findings, meter);
        }

        CheckResult run() {
            try {
                checkResponses();
            } catch (BudgetExceededException e) {
                budgetError = e.getMessage();
            }
            // Released etcd versions expire leases early. Report that last, so that it cannot hide another violation.
            violations.sort(Comparator.comparing(
                            (PendingViolation violation) -> violation.title().equals("lease-expired-early"))
                    .thenComparingInt(PendingViolation::index));
            violations.forEach(violation -> violation.report(history, log, sources, leases, findings));
            return result();
        }

        private void checkResponses() {
            for (int i = 0; i < history.size(); i++) {
                meter.work(WORK_PER_OPERATION);
                Operation operation = history.get(i);
                if (!operation.ofClient()) {
                    leases.fault(operation);
                } else if (operation.type() == Operation.Type.INVOKE) {
                    sources.invoked(i, known, knownFrom);
                    if (operation.f().equals("revoke")) {
                        leases.recordRevokeSent(operation);
                    } else if (operation.f().equals("renew")) {
                        int end = history.pairOf(i);
                        leases.recordKeepAliveSent(
                                operation,
                                end == History.NONE
                                        ? Long.MAX_VALUE
                                        : history.get(end).time());
                    } else if (operation.f().equals("changes")) {
                        recordWatchTarget(operation);
                    } else if (operation.f().equals("compact")
                            && operation.value() instanceof Map<?, ?> compact
                            && compact.get("at") instanceof Long at) {
                        compacted = Math.max(compacted, at);
                    }
                    requests.merge(operation.f(), 1L, Long::sum);
                } else {
                    completed(i, operation);
                }
            }
            if (beyondLog > 0) {
                new GapCheck(history, log.end(), findings, meter).run();
            }
            violations.addAll(sources.attributeRemaining());
            deferredLockChecks.forEach(Runnable::run);
            if (lastGrant != NONE) {
                checkOverdueLeases(lastGrant);
            }
        }

        /**
         * Checks that no key had outlived its lease when the grant that completed at this index was sent. A grant
         * serves as the reference point because its response carries both the revision and the leader's term.
         */
        private void checkOverdueLeases(int index) {
            Operation sent = history.get(history.pairOf(index));
            LeaseResponse response = (LeaseResponse) StoreResponse.of(
                    StoreRequest.of(sent.f(), sent.value()), history.get(index).value());
            long healed = FaultPeriod.in(history).stream()
                    .filter(fault -> !Stalls.isStall(fault)
                            || fault.from() <= history.get(index).time())
                    .mapToLong(FaultPeriod::to)
                    .max()
                    .orElse(0);
            for (Entry entry : log.leased(response.revision())) {
                long overdue = leases.overdue(entry.lease(), sent.time(), response.leader(), healed);
                if (overdue > 0) {
                    violation(
                                    "lease-never-expired",
                                    index,
                                    "Lease never expired: lease " + entry.lease() + " had no keep-alive for "
                                            + Formats.duration(overdue)
                                            + ", with no fault or leader change, but its key " + entry.key()
                                            + " still existed at revision " + response.revision()
                                            + Witnesses.time(history.get(index)),
                                    entry.key(),
                                    response.revision())
                            .withLease(entry.lease());
                    return;
                }
            }
        }

        private void recordWatchTarget(Operation invocation) {
            try {
                Fields fields = Fields.of(invocation.value());
                long until = fields.number("until", 0);
                if (until > 0) {
                    watchProgress.require(fields.number("node", 0), until);
                }
            } catch (IllegalArgumentException e) {
                findings.malformed(invocation, String.valueOf(e.getMessage()));
            }
        }

        private void completed(int index, Operation completion) {
            if (completion.type() != Operation.Type.OK) {
                continuations.remove(completion.process());
                return;
            }
            int invocation = history.pairOf(index);
            StoreRequest request;
            StoreResponse response;
            try {
                request =
                        StoreRequest.of(completion.f(), history.get(invocation).value());
                response = StoreResponse.of(request, completion.value());
            } catch (IllegalArgumentException e) {
                findings.malformed(completion, String.valueOf(e.getMessage()));
                return;
            }
            if (response.changed() && response.revision() == 0) {
                findings.malformed(completion, "a write response needs its revision, such as {\"at\": 5}");
                return;
            }
            if (request instanceof Changes watch) {
                if (watch.until() > 0) {
                    watchProgress.advance(watch.node(), response.revision());
                }
                if (watch.watched() != null) {
                    boolean opening = !watch.equals(continuations.remove(completion.process()));
                    if (!opening || !((WatchResponse) response).changes().isEmpty()) {
                        continuations.put(completion.process(), new Changes(response.revision() + 1, watch.watched()));
                    }
                    log.checkWatch(index, watch.from(), watch.watched(), (WatchResponse) response, compacted, opening);
                }
                List<Entry> changes = ((WatchResponse) response).changes();
                observe(changes.isEmpty() ? 0 : changes.get(changes.size() - 1).modRevision(), index);
                return;
            }
            if (response instanceof LeaseResponse leased) {
                if (request instanceof Grant && leases.known(leased.lease())) {
                    violation(
                                    "lease-granted-twice",
                                    index,
                                    "Lease granted twice: " + request + " " + completion.origin() + " returned lease "
                                            + leased.lease() + Witnesses.time(completion)
                                            + ", which an earlier grant had returned",
                                    null,
                                    response.revision())
                            .withLease(leased.lease());
                }
                leases.recordExtension(index, history.get(invocation), completion, leased);
                if (request instanceof KeepAlive) {
                    return; // The revision of a keep-alive comes from the node's local state and may be stale.
                }
            }
            boolean old = request instanceof Get get && get.at() > 0;
            if ((old ? ((Get) request).at() : response.revision()) > log.end()) {
                beyondLog++;
                if (!(request instanceof Acquire || request instanceof Release || request instanceof Revoke)) {
                    checkRealTimeOrder(index, invocation, request, response.revision(), response.changed());
                }
                observe(response.revision(), index);
                return;
            }
            checked++;
            lastGrant = request instanceof Grant ? index : lastGrant;
            checkResponses(index, invocation, request, response);
            observe(response.revision(), index);
        }

        private void observe(long revision, int index) {
            if (revision > known) {
                known = revision;
                knownFrom = index;
            }
        }

        private void checkResponses(int index, int invocation, StoreRequest request, StoreResponse response) {
            if (request instanceof Grant || request instanceof Compact) {
                checkRealTimeOrder(index, invocation, request, response.revision(), false);
                return;
            }
            if (response instanceof AcquireResponse acquired) {
                deferredLockChecks.add(() -> acquired(index, (Acquire) request, acquired));
                return;
            }
            if (request instanceof Revoke revoke) {
                leases.revoked(revoke.lease(), index);
                checkRevocation(index, revoke, response.revision());
                return;
            }
            if (request instanceof Release release) {
                Entry remaining = log.get(release.key(), response.revision());
                if (remaining != null && remaining.lease() == release.lease()) {
                    violation(
                            "lock-not-released",
                            index,
                            "Lock not released: " + returned(index, request, response.revision())
                                    + ", but the key still existed",
                            release.key(),
                            response.revision());
                }
                return;
            }
            boolean changed = response.changed();
            long base = changed ? response.revision() - 1 : response.revision();
            Execution execution = Execution.of(log, base, request, response);
            Mismatch mismatch = execution.mismatch();
            if (mismatch != null) {
                violation(
                                "wrong-response",
                                index,
                                "Wrong response at revision " + response.revision() + ": " + request + " "
                                        + history.get(index).origin() + " returned " + mismatch.observed()
                                        + Witnesses.time(history.get(index)) + "; " + mismatch.expected(),
                                mismatch.key(),
                                mismatch.revision())
                        .withState(mismatch.scope());
            }
            for (Entry change : execution.changes()) {
                if (change.lease() != 0 && leases.revokedBefore(change.lease(), invocation)) {
                    violation(
                                    "revoked-lease-accepted",
                                    index,
                                    "Revoked lease accepted: " + returned(index, request, response.revision())
                                            + ", but its lease " + change.lease()
                                            + " had been revoked before the request was sent",
                                    change.key(),
                                    response.revision())
                            .withLease(change.lease());
                }
            }
            if (changed) {
                sources.acknowledged(index, response.revision(), execution.changes())
                        .ifPresent(violations::add);
            }
            checkRealTimeOrder(index, invocation, request, response.revision(), changed);
        }

        private void checkRealTimeOrder(
                int index, int invocation, StoreRequest request, long revision, boolean changed) {
            if (request instanceof Get get && get.serializable()) {
                return;
            }
            long before = sources.knownAt(invocation);
            if (revision > before || (revision == before && !changed)) {
                return;
            }
            Operation witness = history.get(sources.knownFrom(invocation));
            violation(
                            changed ? "write-out-of-order" : "stale-read",
                            index,
                            (changed ? "Write out of order: " : "Stale read: ") + returned(index, request, revision)
                                    + ", but " + Witnesses.alreadyReturned(witness, before),
                            changed ? null : changedKey(request, revision),
                            revision)
                    .withResponse(sources.knownFrom(invocation), before);
        }

        /** Returns a clause such as {@code get k on n1 returned revision 330 at 4.124 s}. */
        private String returned(int index, StoreRequest request, long revision) {
            Operation completion = history.get(index);
            return request + " " + completion.origin() + " returned revision " + revision + Witnesses.time(completion);
        }

        /**
         * Returns the key of a single-key get if that key changed after the revision, so that the evidence can show the
         * change that the stale read missed. Otherwise returns null.
         */
        private @Nullable String changedKey(StoreRequest request, long revision) {
            return request instanceof Get get
                            && get.keys().end() == null
                            && log.nextChange(get.keys().first(), revision) != null
                    ? get.keys().first()
                    : null;
        }

        private void acquired(int index, Acquire request, AcquireResponse response) {
            Entry own = log.get(response.key(), response.revision());
            if (own == null) {
                // Not a violation: etcd 3.4 grants a lock even if the waiting client's key is gone
                // (etcd-io/etcd#11456).
                return;
            }
            if (response.created() != 0 && response.created() != own.createRevision()) {
                violation(
                        "wrong-response",
                        index,
                        "Wrong response at revision " + response.revision() + ": " + request + " "
                                + history.get(index).origin() + " returned " + own.key() + " with create_revision="
                                + response.created() + Witnesses.time(history.get(index))
                                + "; expected create_revision="
                                + own.createRevision(),
                        own.key(),
                        response.revision());
                return;
            }
            for (Entry waiting : log.range(KeyRange.prefix(request.name() + "/"), response.revision())) {
                if (waiting.createRevision() < own.createRevision()
                        && (!request.election() || stillHeld(waiting, index, response))) {
                    PendingViolation violation = violation(
                                    "lock-held-twice",
                                    index,
                                    (request.election() ? "Two election winners: " : "Lock held twice: ")
                                            + returned(index, request, response.revision()) + " with owner " + own.key()
                                            + " (create_revision=" + own.createRevision() + "), but the older key "
                                            + waiting.key() + " (create_revision=" + waiting.createRevision()
                                            + ") still existed",
                                    waiting.key(),
                                    response.revision())
                            .withRevision(own.createRevision());
                    long later = sources.firstWriteAfter(index);
                    if (request.election() && later <= log.end()) {
                        violation.withRevision(later);
                    }
                    return;
                }
            }
        }

        /**
         * Returns whether an older election candidate's key still existed when a campaign request returned. The
         * response carries the revision at which the campaign began, not the one at which it was won. The older key is
         * therefore known to have outlasted the campaign only if a write that was sent after the response has a lower
         * revision than the key's deletion.
         */
        private boolean stillHeld(Entry waiting, int index, AcquireResponse response) {
            Entry deletion = log.nextChange(waiting.key(), response.revision());
            while (deletion != null && !deletion.deleted()) {
                deletion = log.nextChange(waiting.key(), deletion.modRevision());
            }
            return sources.firstWriteAfter(index) < (deletion == null ? Long.MAX_VALUE : deletion.modRevision());
        }

        private void checkRevocation(int index, Revoke request, long revision) {
            for (Entry entry : log.ofLease(request.lease(), revision)) {
                violation(
                        "key-survived-revocation",
                        index,
                        "Key survived revocation: " + returned(index, request, revision) + ", but its key "
                                + entry.key() + " still existed",
                        entry.key(),
                        revision);
                return;
            }
        }

        private PendingViolation violation(
                String title, int index, String message, @Nullable String key, long revision) {
            PendingViolation violation = new PendingViolation(title, index, message, key, revision);
            violations.add(violation);
            return violation;
        }

        private CheckResult result() {
            Map<String, @Nullable Object> details = new LinkedHashMap<>();
            details.put("responses", checked);
            details.put("revisions", log.end());
            details.put("requests", requests);
            String unknownReason = budgetError;
            if (unknownReason != null) {
                details.put("budgetExhausted", true);
            } else if (!log.complete()) {
                unknownReason =
                        "no watch delivered all events from the first revision, so the responses cannot be replayed";
            } else if (beyondLog > 0) {
                unknownReason = Formats.count(beyondLog, "response")
                        + " could be checked only in part, because no watch delivered revision " + (log.end() + 1);
                details.put("partiallyChecked", beyondLog);
            } else if (checked == 0) {
                unknownReason = "no request succeeded";
            } else {
                unknownReason = watchProgress.describeLag();
            }
            return findings.result(
                    details,
                    unknownReason,
                    Formats.count(checked, "response") + (checked == 1 ? " is" : " are") + " consistent with "
                            + Formats.count(log.end(), "revision"));
        }
    }
}
