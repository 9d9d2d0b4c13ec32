package io.schism.checkers.store;

import io.schism.checkers.Anomaly;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.Execution.Mismatch;
import io.schism.checkers.store.StoreRequest.Acquire;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Leader;
import io.schism.checkers.store.StoreRequest.ListLeases;
import io.schism.checkers.store.StoreRequest.Proclaim;
import io.schism.checkers.store.StoreRequest.Release;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse.AcquireResponse;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.LeaseList;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import io.schism.checkers.store.StoreResponse.TxnResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks single responses against real time and against the state at their revision. Not thread-safe. */
final class ResponseCheck {
    private static final ExemptionRule OWNER_GONE =
            new ExemptionRule("lock-owner-gone", "this version grants a lock to a waiter whose key is gone");

    private final ChangeLog log;
    private final Writes writes;
    private final LeaseCheck leases;
    private final OverdueLeases overdue;
    private final Violations violations;
    private final GuaranteeTally realTime;
    private final GuaranteeTally revocation;
    private final GuaranteeTally exclusion;
    private final List<Campaign> campaigns = new ArrayList<>();

    /**
     * A won election with older candidates. The response carries the revision at which the campaign began, not the one
     * at which it was won. An older key is therefore known to have outlasted the campaign only if a write that was sent
     * after the response has a lower revision than the key's deletion.
     */
    private static final class Campaign {
        final StoreCall call;
        final Entry own;
        /** The older keys that still exist at {@link #revision}. */
        final List<Entry> older;

        long revision;

        Campaign(StoreCall call, Entry own, List<Entry> older) {
            this.call = call;
            this.own = own;
            this.older = older;
            this.revision = call.revision();
        }
    }

    ResponseCheck(ChangeLog log, Writes writes, LeaseCheck leases, OverdueLeases overdue, Violations violations) {
        this.log = log;
        this.writes = writes;
        this.leases = leases;
        this.overdue = overdue;
        this.violations = violations;
        this.realTime = violations.guarantee("real-time-order");
        this.revocation = violations.guarantee(LeaseTiming.REVOCATION);
        this.exclusion = violations.guarantee("mutual-exclusion");
    }

    /** Returns the revision that the log must reach before a response can be {@linkplain #check checked}. */
    static long lastRevisionNeeded(StoreCall call, StoreResponse response) {
        StoreRequest request = call.request();
        if (request instanceof Revoke || request instanceof Release) {
            return deletedBy(call);
        }
        return request instanceof Get get && get.at() > 0
                ? get.at()
                : Math.max(response.revision(), lastHistoricalRead(request, response));
    }

    /**
     * Returns the revision at which the keys of a revoke or a release must be gone. Its response may carry an old
     * revision, but it cannot have taken effect before it was sent.
     */
    private static long deletedBy(StoreCall call) {
        return Math.max(call.revision(), call.known());
    }

    private static String atLaterRevision(StoreCall call) {
        return call.known() > call.revision()
                ? " at revision " + call.known() + ", which had been returned before the request was sent"
                : "";
    }

    private static long lastHistoricalRead(StoreRequest request, StoreResponse response) {
        long last = request instanceof Get get ? get.at() : 0;
        if (request instanceof Txn txn && response instanceof TxnResult result) {
            List<StoreRequest> steps = result.succeeded() ? txn.then() : txn.otherwise();
            for (int i = 0; i < steps.size(); i++) {
                last = Math.max(
                        last,
                        lastHistoricalRead(steps.get(i), result.responses().get(i)));
            }
        }
        return last;
    }

    /**
     * Completes a call, and returns its response if it succeeded. A response that cannot be used makes the call
     * indeterminate. It is a violation if the store is to blame, and unchecked if the format of the history is.
     */
    @Nullable StoreResponse complete(StoreCall call, Operation completion) {
        call.complete(completion, 0);
        if (completion.type() != Operation.Type.OK) {
            return null;
        }
        try {
            StoreResponse response = StoreResponse.of(call.request(), completion.value());
            if (response.revision() < 0) {
                impossible(call, "it has the negative revision " + response.revision());
            } else if (response.revision() == 0 && response.changed()) {
                impossible(call, "it acknowledges a write without a revision");
            } else {
                call.complete(completion, response.revision());
                return response;
            }
        } catch (ImpossibleResponseException e) {
            impossible(call, String.valueOf(e.getMessage()));
        } catch (IllegalArgumentException e) {
            violations.malformed(completion, String.valueOf(e.getMessage()));
        }
        call.markIndeterminate();
        return null;
    }

    private void impossible(StoreCall call, String problem) {
        SystemFailure kind = SystemFailure.IMPOSSIBLE_RESPONSE;
        String message = kind.label() + " to " + call + violations.at(call.completion()) + ": " + problem;
        violations.add(PendingViolation.of(kind.anomaly(), call, message, null, call.known()));
    }

    /** Reports a response that the client could not match to its request. */
    void checkShape(StoreCall call, Operation completion) {
        if (completion.type() == Operation.Type.INFO
                && completion.value() instanceof Map<?, ?> value
                && value.get(StoreChecker.MALFORMED) instanceof String problem) {
            String message = "Wrong response: " + call + " " + problem + violations.at(completion);
            PendingViolation violation = PendingViolation.of(Anomaly.WRONG_RESPONSE, call, message, null, call.known());
            violations.add(
                    value.get(StoreChecker.DEFECT) instanceof String defect
                            ? violation.withDetail(StoreChecker.DEFECT, defect)
                            : violation);
        }
    }

    /** Checks that a response is not older than what any client had observed when the request was sent. */
    void checkRealTimeOrder(StoreCall call, StoreResponse response) {
        StoreRequest request = call.request();
        boolean changed = response.changed();
        long before = call.known();
        boolean linearizable = switch (request.type()) {
            case PUT, APPEND, DELETE, GRANT, LIST_LEASES, COMPACT, LEADER, PROCLAIM -> true;
            case TXN -> !((Txn) request).serializable();
            case GET -> !((Get) request).serializable();
            case KEEP_ALIVE, REVOKE, LOCK, CAMPAIGN, UNLOCK, RESIGN, CHANGES -> false;
        };
        if (!linearizable) {
            return;
        }
        realTime.checked();
        if (call.revision() > before || (call.revision() == before && !changed)) {
            return;
        }
        PendingViolation violation = PendingViolation.of(
                        changed ? Anomaly.WRITE_OUT_OF_ORDER : Anomaly.STALE_READ,
                        call,
                        (changed ? "Write out of order: " : "Stale read: ") + returned(call) + ", but "
                                + violations.alreadyReturned(call.knownFrom().completion(), before),
                        request instanceof Get get && get.keys().end() == null
                                ? get.keys().first()
                                : null,
                        call.revision())
                .withKeyOnlyIfChanged()
                .withResponse(call.knownFrom(), before)
                .secondary();
        violations.add(
                request instanceof Txn txn
                        ? violation.withDetail(
                                "steps",
                                (long) txn.then().size() + txn.otherwise().size())
                        : violation);
    }

    /** Checks a response against the log, which must have reached {@link #lastRevisionNeeded}. */
    void check(StoreCall call, StoreResponse response) {
        StoreRequest request = call.request();
        Runnable check = switch (request.type()) {
            case PUT, APPEND, GET, DELETE, TXN -> () -> executed(call, response);
            case GRANT -> () -> overdue.check(call, (LeaseResponse) response);
            case REVOKE -> () -> revoked(call, (Revoke) request);
            case LIST_LEASES -> () -> checkLeases(call, (ListLeases) request, (LeaseList) response);
            case LOCK, CAMPAIGN -> () -> acquired(call, (Acquire) request, (AcquireResponse) response);
            case UNLOCK, RESIGN -> () -> released(call, (Release) request);
            case LEADER -> () -> checkLeader(call, (Leader) request, (GetResult) response);
            case PROCLAIM -> () -> checkProclaim(call, (Proclaim) request);
            case KEEP_ALIVE, COMPACT, CHANGES -> () -> {}; // See LeaseCheck, CompactionCheck and WatchCheck.
        };
        check.run();
    }

    private void revoked(StoreCall call, Revoke revoke) {
        revocation.checked();
        log.ofLease(revoke.lease(), deletedBy(call)).stream()
                .findFirst()
                .ifPresent(entry -> violations.add(PendingViolation.of(
                        Anomaly.KEY_SURVIVED_REVOCATION,
                        call,
                        "Key survived revocation: " + returned(call) + ", but its key " + entry.key() + " still existed"
                                + atLaterRevision(call),
                        entry.key(),
                        deletedBy(call))));
    }

    /** Checks a list against the keys that did not change while the node read it. */
    private void checkLeases(StoreCall call, ListLeases request, LeaseList list) {
        List<String> keys = list.keys();
        for (Entry entry : log.leased(list.since())) {
            if (changedDuring(list, entry.key())) {
                continue;
            }
            if (!list.leases().contains(entry.lease())) {
                wrongLeases(call, "no lease " + entry.lease(), entry.key() + " was attached to it", entry.key());
            } else if (keys != null && entry.lease() == request.lease() && !keys.contains(entry.key())) {
                wrongLeases(call, "no key " + entry.key(), "it was attached to that lease", entry.key());
            }
        }
        for (String key : keys == null ? List.<String>of() : keys) {
            Entry entry = log.get(key, list.since());
            if (!changedDuring(list, key) && (entry == null || entry.lease() != request.lease())) {
                wrongLeases(call, "the key " + key, "it was not attached to that lease", key);
            }
        }
        for (long lease : list.leases()) {
            if (leases.revocationBefore(lease, call) != null) {
                String message =
                        wrongResponse(call, "lease " + lease, "it had been revoked before the request was sent");
                violations.add(PendingViolation.of(Anomaly.WRONG_RESPONSE, call, message, null, call.revision())
                        .withLease(lease, leases.witnesses(lease, call)));
            }
        }
    }

    private boolean changedDuring(LeaseList list, String key) {
        Revision next = log.nextChange(key, list.since());
        return next != null && next.number() <= list.revision();
    }

    private void wrongLeases(StoreCall call, String observed, String expected, String key) {
        String message = wrongResponse(call, observed, expected);
        violations.add(PendingViolation.of(Anomaly.WRONG_RESPONSE, call, message, key, call.revision()));
    }

    private void released(StoreCall call, Release release) {
        Entry remaining = log.get(release.key(), deletedBy(call));
        if (remaining != null && remaining.lease() == release.lease() && Writes.mayRelease(release, remaining)) {
            violations.add(PendingViolation.of(
                    Anomaly.of("lock-not-released"),
                    call,
                    "Lock not released: " + returned(call) + ", but the key still existed" + atLaterRevision(call),
                    release.key(),
                    deletedBy(call)));
        }
    }

    private void executed(StoreCall call, StoreResponse response) {
        long revision = call.revision();
        Execution execution;
        try {
            execution = Execution.of(log, response.changed() ? revision - 1 : revision, call.request(), response);
        } catch (IllegalArgumentException e) {
            violations.malformed(call.completion(), String.valueOf(e.getMessage()));
            return;
        }
        Mismatch mismatch = execution.mismatch();
        if (mismatch != null) {
            boolean list = call.request() instanceof Get get && get.keys().end() != null;
            violations.add(PendingViolation.of(
                            list ? Anomaly.WRONG_LIST : Anomaly.WRONG_RESPONSE,
                            call,
                            wrongResponse(call, mismatch.observed(), mismatch.expected()),
                            mismatch.key(),
                            mismatch.revision())
                    .withState(mismatch.scope()));
        }
        for (Entry change : execution.changes()) {
            if (change.lease() != 0 && leases.revocationBefore(change.lease(), call) != null) {
                violations.add(PendingViolation.of(
                                Anomaly.REVOKED_LEASE_ACCEPTED,
                                call,
                                "Revoked lease accepted: " + returned(call) + ", but its lease " + change.lease()
                                        + " had been revoked before the request was sent",
                                change.key(),
                                revision)
                        .withLease(change.lease(), leases.witnesses(change.lease(), call)));
            }
        }
        if (response.changed()) {
            acknowledged(call, log.at(revision), execution.changes());
        }
    }

    /**
     * Checks that a write made the changes in the log, and that it is the only one at its revision. A write that
     * changed nothing and merely returned the current revision is lost. It does not use that revision again, which a
     * store does if it applies both writes or if it has gone back to an earlier revision.
     */
    private void acknowledged(StoreCall call, Revision revision, List<Entry> effect) {
        StoreCall first = writes.acknowledgedAt(revision.number());
        boolean applied = effect.equals(revision.changes());
        if (first != null
                && !first.equals(call)
                && (call.known() > revision.number()
                        || (applied && (first.equals(revision.appliedBy()) || call.known() == revision.number())))) {
            violations.add(PendingViolation.of(
                            Anomaly.REVISION_USED_TWICE,
                            call,
                            "Revision used twice: " + first + " and " + call + " were both acknowledged at revision "
                                    + revision.number(),
                            null,
                            revision.number())
                    .withCall(first));
            return;
        }
        revision.acknowledge(call, applied);
        // The change log lacks an event that came out of order, but the write is not lost.
        boolean late = revision.changes().isEmpty() && violations.deliveredOutOfOrder(revision.number());
        if (!applied && !late) {
            // Nothing is lost if the request should have changed nothing.
            Anomaly anomaly = effect.isEmpty() ? Anomaly.WRONG_RESPONSE : Anomaly.LOST_WRITE;
            violations.add(PendingViolation.of(
                            anomaly,
                            call,
                            anomaly.label() + ": " + returned(call) + ", but watches delivered "
                                    + Entry.events(revision.changes(), effect) + " for that revision; expected "
                                    + Entry.events(effect, revision.changes()),
                            effect.isEmpty() ? null : effect.get(0).key(),
                            revision.number())
                    .withRevision(revision));
        }
    }

    private void acquired(StoreCall call, Acquire request, AcquireResponse response) {
        Entry own = log.get(response.key(), response.revision());
        if (own == null && !response.exists()) {
            // etcd 3.4 grants a lock even if the waiting client's key is gone (etcd-io/etcd#11456).
            exclusion.excuse(OWNER_GONE.since(call.invocation().time(), call.completion()));
            return;
        }
        exclusion.checked();
        if (own == null) {
            String message = wrongResponse(call, "the owner " + response.key(), "that key did not exist");
            violations.add(
                    PendingViolation.of(Anomaly.WRONG_RESPONSE, call, message, response.key(), response.revision()));
            return;
        }
        if (response.created() != 0 && response.created() != own.createRevision()) {
            String message = wrongResponse(
                    call,
                    own.key() + " with create_revision=" + response.created(),
                    "expected create_revision=" + own.createRevision());
            violations.add(PendingViolation.of(Anomaly.WRONG_RESPONSE, call, message, own.key(), response.revision()));
            return;
        }
        List<Entry> older = log.range(KeyRange.prefix(request.name() + "/"), response.revision());
        older.removeIf(entry -> entry.createRevision() >= own.createRevision());
        if (older.isEmpty()) {
            return;
        }
        if (request.election()) {
            campaigns.add(new Campaign(call, own, older));
        } else {
            violations.add(heldTwice("Lock held twice: ", call, own, older.get(0)));
        }
    }

    private void checkLeader(StoreCall call, Leader request, GetResult response) {
        KeyRange candidates = KeyRange.prefix(request.name() + "/");
        List<Entry> oldest = log.range(candidates, call.revision()).stream().min(Column.CREATED.comparator()).stream()
                .toList();
        if (!response.entries().equals(oldest)) {
            String message = wrongResponse(
                    call,
                    Entry.describeAll(response.entries(), oldest),
                    "expected the oldest candidate, " + Entry.describeAll(oldest, response.entries()));
            violations.add(PendingViolation.of(Anomaly.WRONG_RESPONSE, call, message, null, call.revision())
                    .withState(List.of(candidates)));
        }
    }

    private void checkProclaim(StoreCall call, Proclaim request) {
        Entry own = log.get(request.key(), call.revision());
        if (own == null
                || own.createRevision() != request.created()
                || !request.value().equals(own.value())) {
            String message = wrongResponse(
                    call,
                    "success",
                    own == null
                            ? "the key did not exist"
                            : "the key was " + own + " with create_revision=" + own.createRevision());
            violations.add(PendingViolation.of(Anomaly.WRONG_RESPONSE, call, message, request.key(), call.revision()));
        }
    }

    /** Follows each undecided {@link Campaign} through the revisions that have been attributed. */
    void checkCampaigns(ChangeSources sources) {
        campaigns.removeIf(campaign -> decide(campaign, sources));
    }

    private boolean decide(Campaign campaign, ChangeSources sources) {
        while (campaign.revision < sources.attributed()) {
            Revision next = log.at(++campaign.revision);
            for (Entry change : next.changes()) {
                campaign.older.removeIf(entry -> change.deleted() && entry.key().equals(change.key()));
            }
            if (campaign.older.isEmpty()) {
                return true;
            }
            StoreCall writer = writes.identifiedWriter(next);
            if (writer != null
                    && writer.invocation().index() > campaign.call.completion().index()) {
                violations.add(heldTwice("Two election winners: ", campaign.call, campaign.own, campaign.older.get(0))
                        .withRevision(next));
                return true;
            }
        }
        return false;
    }

    private PendingViolation heldTwice(String anomaly, StoreCall call, Entry own, Entry older) {
        return PendingViolation.of(
                        Anomaly.LOCK_HELD_TWICE,
                        call,
                        anomaly + returned(call) + " with owner " + own.key() + " (create_revision="
                                + own.createRevision() + "), but the older key " + older.key() + " (create_revision="
                                + older.createRevision() + ") still existed",
                        older.key(),
                        call.revision())
                .withRevision(log.lastChange(own.key(), own.createRevision()));
    }

    private String wrongResponse(StoreCall call, String observed, String expected) {
        Operation completion = call.completion();
        return "Wrong response at revision " + call.revision() + ": " + call.request() + " " + completion.origin()
                + " returned " + observed + violations.at(completion) + "; " + expected;
    }

    /** Returns a clause such as {@code get k on n1 returned revision 330 at 4.124 s}. */
    private String returned(StoreCall call) {
        Operation completion = call.completion();
        return call.request() + " " + completion.origin() + " returned revision " + call.revision()
                + violations.at(completion);
    }
}
