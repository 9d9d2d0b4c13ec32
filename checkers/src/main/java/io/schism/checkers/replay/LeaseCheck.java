package io.schism.checkers.replay;

import io.schism.checkers.Formats;
import io.schism.checkers.LongSet;
import io.schism.checkers.history.FaultPeriod;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Stalls;
import io.schism.checkers.replay.StoreRequest.Grant;
import io.schism.checkers.replay.StoreRequest.KeepAlive;
import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.checkers.replay.StoreRequest.Revoke;
import io.schism.checkers.replay.StoreResponse.LeaseResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the grants, keep-alives and revocations of leases, to bound when each may expire. Of a lease that has no keys
 * and was not used in the {@link Window}, only the ID remains. Not thread-safe.
 */
final class LeaseCheck {
    static final String EXPIRED_EARLY = "lease-expired-early";

    /** How long after an expiration a new term may become visible and still excuse it. */
    private static final long TERM_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long BYTES_PER_LEASE = 1500;

    private final ChangeLog log;
    private final Violations violations;
    private final Map<Long, Lease> leases = new HashMap<>();
    private final LongSet forgotten = new LongSet();
    /** The forgotten leases that requests had named but whose grant was never acknowledged. */
    private final LongSet forgottenUngranted = new LongSet();

    /** Maps each term to the time at which it was first observed, if no higher term had been. */
    private final NavigableMap<Long, Long> termStarts = new TreeMap<>();

    private final Map<Long, Term> terms = new HashMap<>();
    private boolean clocksUnreliable;

    /** The operations that began the faults that are not yet healed, by fault ID. */
    private final Map<Long, Operation> activeFaults = new HashMap<>();

    private long lastHealTime;
    /** Maps the start of each stall to its end. */
    private final NavigableMap<Long, Long> stalls = new TreeMap<>();

    private @Nullable Reference reference;

    /** The grants that returned the ID of a forgotten lease. */
    private final Map<Call, Long> repeatedGrants = new LinkedHashMap<>();

    private static final class Lease {
        /** The first acknowledged grant or keep-alive. */
        @Nullable Extension grant;

        final List<Extension> keepAlives = new ArrayList<>();
        int keepAlivesInFlight;
        /** The time at which the last grant or keep-alive completed, successfully or not. */
        long lastActivity = -1;

        long revokeSentTime = Long.MAX_VALUE;

        @Nullable Call revocation;

        /** The history index at which a request or a change last named this lease. */
        long lastUse;
    }

    /** What the lease responses of one Raft term have shown. */
    private static final class Term {
        /**
         * The highest revision of a grant. Keep-alives do not count: a member that has just installed a snapshot
         * reports the snapshot's revision together with the term of the last entry that it applied before.
         */
        long highestRevision;

        long firstGrantTime = -1;
        /** When the last acknowledged grant was sent. A grant needs a quorum, so the leader still had one then. */
        long quorumUntil = -1;
    }

    /** An acknowledged grant or keep-alive. The lease must live for one TTL from the time the request was sent. */
    record Extension(Call call, long until, LeaseResponse response) {
        long observedAt() {
            return call.completion().time();
        }
    }

    /**
     * The deletion of a lease's keys at a time when some acknowledged TTL had not yet run out.
     *
     * @param keepAlives the keep-alives that count if their leader is confirmed
     */
    record Expiry(
            long lease,
            Revision revision,
            Extension grant,
            List<Extension> keepAlives,
            List<Call> witnesses,
            @Nullable Revision lastChange) {}

    /**
     * The last grant, which is the reference point for overdue leases because its response carries both the revision
     * and the leader's term.
     *
     * @param leased the leased keys at its revision, or null while the log still has that state
     */
    private record Reference(
            Call call, LeaseResponse response, @Nullable List<Entry> leased) {}

    LeaseCheck(ChangeLog log, Violations violations) {
        this.log = log;
        this.violations = violations;
    }

    long bytes() {
        return leases.size() * BYTES_PER_LEASE + forgotten.bytes() + forgottenUngranted.bytes();
    }

    // ---- recording

    /** Records a nemesis operation. After a clock fault, lease timing cannot be checked. */
    void fault(Operation operation) {
        clocksUnreliable |= operation.f().equals("clock");
        if (!(operation.value() instanceof Map<?, ?> value) || !(value.get("id") instanceof Number id)) {
            return;
        }
        if ("begun".equals(value.get("phase"))) {
            activeFaults.put(id.longValue(), operation);
        } else if ("healed".equals(value.get("phase"))) {
            Operation begun = activeFaults.remove(id.longValue());
            if (begun != null) {
                FaultPeriod.in(History.of(List.of(begun, operation))).forEach(fault -> ended(fault, fault.to()));
            }
        }
    }

    private void ended(FaultPeriod fault, long time) {
        if (Stalls.isStall(fault)) {
            stalls.merge(fault.from(), time, Math::max);
        } else {
            lastHealTime = Math.max(lastHealTime, time);
        }
    }

    void invoked(Call call) {
        long index = call.invocation().index();
        if (call.request() instanceof KeepAlive keepAlive) {
            use(keepAlive.lease(), index).keepAlivesInFlight++;
        } else if (call.request() instanceof Revoke revoke) {
            Lease lease = use(revoke.lease(), index);
            lease.revokeSentTime =
                    Math.min(lease.revokeSentTime, call.invocation().time());
        } else if (call.request() instanceof Put put && leases.containsKey(put.lease())) {
            use(put.lease(), index);
        }
    }

    /** Records the outcome of a call, whose response is null unless it succeeded. */
    void completed(Call call, @Nullable StoreResponse response) {
        Operation completion = call.completion();
        if (call.request() instanceof KeepAlive keepAlive) {
            Lease lease = use(keepAlive.lease(), completion.index());
            lease.keepAlivesInFlight--;
            lease.lastActivity = Math.max(lease.lastActivity, completion.time());
        } else if (call.request() instanceof Revoke revoke && response != null) {
            Lease lease = use(revoke.lease(), completion.index());
            lease.revocation = lease.revocation == null ? call : lease.revocation;
        }
        if (response instanceof LeaseResponse leased) {
            extended(call, leased);
        }
    }

    private void extended(Call call, LeaseResponse response) {
        Operation completion = call.completion();
        Lease lease = use(response.lease(), completion.index());
        boolean grant = call.request() instanceof Grant;
        if (grant && lease.grant != null) {
            violations.add(grantedTwice(call, response.lease(), witnesses(response.lease(), call)));
        } else if (grant && forgotten.contains(response.lease())) {
            violations.markViolated();
            if (repeatedGrants.size() < violations.evidencePerAnomaly()) {
                repeatedGrants.put(call, response.lease());
            }
        }
        requireRemembered(response.lease());
        long sent = call.invocation().time();
        if (sent < 0) {
            clocksUnreliable = true;
            return;
        }
        Term term = terms.computeIfAbsent(response.leader(), each -> new Term());
        if (grant) {
            term.highestRevision = Math.max(term.highestRevision, response.revision());
            term.quorumUntil = Math.max(term.quorumUntil, sent);
            term.firstGrantTime = term.firstGrantTime < 0 ? completion.time() : term.firstGrantTime;
        }
        if (termStarts.isEmpty() || response.term() > termStarts.lastKey()) {
            termStarts.put(response.term(), completion.time());
        }
        lease.lastActivity = Math.max(lease.lastActivity, completion.time());
        Extension extension = new Extension(call, sent + TimeUnit.SECONDS.toNanos(response.seconds()), response);
        if (lease.grant == null) {
            lease.grant = extension;
        } else {
            lease.keepAlives.add(extension);
        }
    }

    void replayed(Revision revision) {
        for (Entry change : revision.changes()) {
            if (change.lease() != 0) {
                use(change.lease(), revision.replayedIndex());
                requireRemembered(change.lease());
            }
        }
    }

    /** Records a grant whose revision the log has reached. */
    void grantReplayed(Call call, LeaseResponse response) {
        if (reference == null
                || reference.call.completion().index() < call.completion().index()) {
            reference = new Reference(call, response, null);
        }
    }

    private Lease use(long id, long index) {
        Lease lease = leases.computeIfAbsent(id, each -> new Lease());
        lease.lastUse = Math.max(lease.lastUse, index);
        return lease;
    }

    private boolean isForgotten(long id) {
        return forgotten.contains(id) || forgottenUngranted.contains(id);
    }

    private void requireRemembered(long id) {
        if (isForgotten(id)) {
            violations.miss("lease " + id);
        }
    }

    // ---- checking

    /** Returns whether the revocation of a lease was acknowledged before a call was sent. */
    boolean revokedBefore(long id, Call call) {
        Lease lease = leases.get(id);
        return lease != null
                && lease.revocation != null
                && lease.revocation.completion().index() < call.invocation().index();
    }

    /**
     * Returns the calls that show the state of a lease when {@code before} completed: its grant, its latest keep-alive
     * until then, and its revocation if that had completed.
     */
    List<Call> witnesses(long id, Call before) {
        Lease lease = leases.getOrDefault(id, new Lease());
        long index = before.completion().index();
        List<Call> calls = new ArrayList<>();
        if (lease.grant != null) {
            calls.add(lease.grant.call);
        }
        lease.keepAlives.stream()
                .map(Extension::call)
                .filter(call -> call.completion().index() < index)
                .reduce((earlier, later) -> later)
                .ifPresent(calls::add);
        if (lease.revocation != null && lease.revocation.completion().index() < index) {
            calls.add(lease.revocation);
        }
        return calls;
    }

    /** Returns whether a change that was delivered at a time must wait for terms that may excuse an expiration. */
    boolean awaitsTerms(long deliveryTime, long now) {
        return !clocksUnreliable && !termStarts.isEmpty() && now <= deliveryTime + TERM_DELAY_NANOS;
    }

    /**
     * Returns the expiration of a lease whose keys a revision deleted, or null if it is certainly not early.
     *
     * <p>In some etcd versions, a leader that resumes after a pause revokes leases that its successor has kept alive
     * (etcd-io/etcd#15247). For those versions the history records the term of each lease response. Once the term has
     * changed, keep-alives are ignored and only the grant guarantees a TTL, because every leader knows of the grant.
     */
    @Nullable Expiry expiry(long id, Revision revision) {
        Lease lease = leases.get(id);
        long observedAt = revision.delivery().completion().time();
        if (clocksUnreliable
                || lease == null
                || lease.grant == null
                || lease.revokeSentTime <= observedAt
                || isForgotten(id)) {
            return null;
        }
        Map.Entry<Long, Long> nextTerm = termStarts.higherEntry(lease.grant.response.term());
        boolean sameTerm = nextTerm == null || nextTerm.getValue() > observedAt + TERM_DELAY_NANOS;
        List<Extension> keepAlives = lease.keepAlives.stream()
                .filter(extension -> sameTerm && covers(extension, observedAt))
                .toList();
        if (keepAlives.isEmpty() && !covers(lease.grant, observedAt)) {
            return null;
        }
        Revision lastChange = log.lastChange(revision.changes().get(0).key(), revision.number() - 1);
        return new Expiry(id, revision, lease.grant, keepAlives, witnesses(id, revision.delivery()), lastChange);
    }

    private static boolean covers(Extension extension, long time) {
        return extension.observedAt() <= time && time < extension.until;
    }

    /**
     * Returns by how many nanoseconds a lease expired early, or 0. Later responses can only raise the result, but a
     * clock fault, which is recorded some time after it began, resets it to 0.
     */
    long early(Expiry expiry) {
        Extension binding = binding(expiry);
        return clocksUnreliable || binding == null
                ? 0
                : binding.until - expiry.revision.delivery().completion().time();
    }

    /** Returns the grant or keep-alive that guarantees the latest expiry, or null if none covers the expiration. */
    private @Nullable Extension binding(Expiry expiry) {
        List<Extension> all = new ArrayList<>();
        if (covers(expiry.grant, expiry.revision.delivery().completion().time())) {
            all.add(expiry.grant);
        }
        expiry.keepAlives.stream()
                .filter(extension -> confirmed(extension, expiry.revision.number()))
                .forEach(all::add);
        return all.stream().max(Comparator.comparingLong(Extension::until)).orElse(null);
    }

    /**
     * Returns whether a keep-alive guarantees a TTL. A partitioned leader keeps acknowledging keep-alives from memory
     * (etcd-io/etcd#18428). One therefore counts only if its term lasted until the lease's keys were deleted, or if a
     * later grant in that term proves that the leader still had a quorum. Any new leader was then elected after the
     * keep-alive, and restarted the TTL.
     */
    private boolean confirmed(Extension extension, long revision) {
        Term term = terms.getOrDefault(extension.response.leader(), new Term());
        return extension.response.leader() == 0
                || term.highestRevision >= revision
                || term.quorumUntil > extension.observedAt();
    }

    /** Describes an expiration that is {@link #early}. */
    PendingViolation describe(Expiry expiry) {
        Revision revision = expiry.revision;
        PendingViolation violation = PendingViolation.ofChange(
                        EXPIRED_EARLY,
                        revision,
                        "Lease expired early at revision " + revision.number() + ": "
                                + revision.describeDelivery(revision.changes()) + ", when lease " + expiry.lease
                                + " had at least " + Formats.duration(early(expiry)) + " of its TTL left",
                        revision.changes().get(0))
                .withLease(expiry.lease, expiry.witnesses)
                .withRevision(expiry.lastChange);
        Extension binding = binding(expiry);
        return binding == null ? violation : violation.withCall(binding.call);
    }

    /**
     * Checks that no key had outlived its lease when the last grant was sent. Call once, at the end.
     *
     * <p>A new leader restarts the TTL of all leases, and etcd extends it by an election timeout, which is shorter than
     * the TTL. Therefore only time under a single leader and without faults counts. Stores that do not report the
     * leader's term are not checked.
     */
    void checkOverdue(long end) {
        if (reference == null || clocksUnreliable || reference.response.leader() == 0) {
            return;
        }
        Call call = reference.call;
        if (reference.leased == null && call.revision() < log.floor()) {
            violations.miss("the state at revision " + call.revision());
            return;
        }
        FaultPeriod.in(History.of(activeFaults.values())).forEach(fault -> ended(fault, Math.max(end, fault.from())));
        long sent = call.invocation().time();
        long calmSince =
                stalls.headMap(call.completion().time(), true).values().stream().reduce(lastHealTime, Math::max);
        calmSince = Math.max(calmSince, terms.getOrDefault(reference.response.leader(), new Term()).firstGrantTime);
        for (Entry entry : reference.leased == null ? log.leased(call.revision()) : reference.leased) {
            Lease lease = leases.get(entry.lease());
            if (lease == null || lease.grant == null || lease.keepAlivesInFlight > 0 || isForgotten(entry.lease())) {
                continue;
            }
            long idle = sent - Math.max(calmSince, lease.lastActivity);
            if (idle > 2 * TimeUnit.SECONDS.toNanos(lease.grant.response.seconds()) + Replay.LEASE_SLACK.toNanos()) {
                violations.add(PendingViolation.of(
                                "lease-never-expired",
                                call,
                                "Lease never expired: lease " + entry.lease() + " had no keep-alive for "
                                        + Formats.duration(idle) + ", with no fault or leader change, but its key "
                                        + entry.key() + " still existed at revision " + call.revision()
                                        + Witnesses.time(call.completion()),
                                entry.key(),
                                call.revision())
                        .withLease(entry.lease(), witnesses(entry.lease(), call))
                        .secondary());
                return;
            }
        }
    }

    /** Finds the first grants of the {@link #repeatedGrants} in the archive, and reports them. Call once, at the end. */
    void reportRepeatedGrants(HistoryArchive archive, long end) {
        if (repeatedGrants.isEmpty()) {
            return;
        }
        Map<Long, List<Call>> first = new HashMap<>();
        Call.reread(archive, end, (call, completion) -> {
            if (completion.type() == Operation.Type.OK
                    && completion.value() instanceof Map<?, ?> response
                    && response.get("lease") instanceof Long id
                    && repeatedGrants.containsValue(id)) {
                first.putIfAbsent(id, List.of(call));
            }
        });
        repeatedGrants.forEach((call, id) -> violations.add(grantedTwice(call, id, first.getOrDefault(id, List.of()))));
    }

    private static PendingViolation grantedTwice(Call call, long id, List<Call> witnesses) {
        return PendingViolation.of(
                        "lease-granted-twice",
                        call,
                        "Lease granted twice: " + call.request() + " "
                                + call.completion().origin() + " returned lease " + id
                                + Witnesses.time(call.completion()) + ", which an earlier grant had returned",
                        null,
                        call.revision())
                .withLease(id, witnesses);
    }

    // ---- forgetting

    /** Takes the leased keys at the last grant from the log if raising the floor would lose them. */
    void capture(long newFloor) {
        if (reference != null && reference.leased == null) {
            long revision = reference.call.revision();
            if (revision < newFloor && revision >= log.floor()) {
                reference = new Reference(reference.call, reference.response, log.leased(revision));
            }
        }
    }

    /** Forgets the leases that have no keys and that nothing has named since a history index. */
    void forget(long horizon) {
        Set<Long> inUse = new HashSet<>();
        log.leased(log.floor()).forEach(entry -> inUse.add(entry.lease()));
        if (reference != null && reference.leased != null) {
            reference.leased.forEach(entry -> inUse.add(entry.lease()));
        }
        leases.entrySet().removeIf(each -> {
            Lease lease = each.getValue();
            if (lease.lastUse >= horizon || lease.keepAlivesInFlight > 0 || inUse.contains(each.getKey())) {
                return false;
            }
            (lease.grant == null ? forgottenUngranted : forgotten).add(each.getKey());
            return true;
        });
    }

    /** Forgets the keep-alives whose TTL had run out by the given time, except the last such one of each lease. */
    void forgetExtensions(long time) {
        for (Lease lease : leases.values()) {
            int expired = 0;
            while (expired < lease.keepAlives.size() && lease.keepAlives.get(expired).until <= time) {
                expired++;
            }
            lease.keepAlives.subList(0, Math.max(0, expired - 1)).clear();
        }
    }
}
