package io.schism.checkers.store;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Exemption;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultTimeline;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.carrotsearch.hppc.LongHashSet;

/**
 * Tracks the grants, keep-alives and revocations of leases, to bound when each may expire. Of a lease that has no keys
 * and was not used in the {@link Retention}, only the ID remains. Not thread-safe.
 */
final class LeaseCheck {

    private static final ExemptionRule RETRIED_REVOKE =
            new ExemptionRule("retried-revoke", "a proxy may have repeated a revoke that then did not find the lease");

    private static final long BYTES_PER_LEASE = 1500;

    private final ChangeLog log;
    private final Violations violations;
    private final FaultTimeline faults;
    private final LeaseTiming timing;
    private final LeaseTerms terms;
    private final long slack;
    private final GuaranteeTally earlyExpiry;
    private final GuaranteeTally lateExpiry;
    private final Map<Long, Lease> leases = new HashMap<>();
    private final LongHashSet forgotten = new LongHashSet();
    /** The forgotten leases that requests had named but whose grant was never acknowledged. */
    private final LongHashSet forgottenUngranted = new LongHashSet();

    /** The grants that returned the ID of a forgotten lease. */
    private final Map<StoreCall, Long> repeatedGrants = new LinkedHashMap<>();

    private static final class Lease {
        /** The first acknowledged grant or keep-alive. */
        @Nullable Extension grant;

        final List<Extension> keepAlives = new ArrayList<>();
        int keepAlivesInFlight;
        /** The time at which the last grant or keep-alive completed that may have taken effect. */
        long lastActivity = -1;

        /** Maps the start of each long period without a keep-alive to its end. */
        final NavigableMap<Long, Long> idlePeriods = new TreeMap<>();

        final List<StoreCall> revokes = new ArrayList<>();

        @Nullable StoreCall revocation;

        /** A keep-alive that did not find the lease, at a node that already knew the leader that had granted it. */
        @Nullable StoreCall miss;

        /** The history index at which a request or a change last named this lease. */
        long lastUse;
    }

    /** An acknowledged grant or keep-alive. The lease must live for one TTL from the time the request was sent. */
    record Extension(StoreCall call, long until, LeaseResponse response) {
        long sent() {
            return call.invocation().time();
        }

        long observedAt() {
            return call.completion().time();
        }
    }

    /**
     * The deletion of a lease's keys at a time when some acknowledged TTL had not yet run out.
     *
     * @param keepAlives the keep-alives that count if their leader is confirmed
     * @param revokes the revokes that can have deleted the keys unless they fail
     */
    record Expiry(
            long lease,
            Revision revision,
            Extension grant,
            List<Extension> keepAlives,
            List<StoreCall> revokes,
            List<StoreCall> witnesses,
            @Nullable Revision lastChange) {
        long observedAt() {
            return revision.delivery().completion().time();
        }
    }

    /**
     * A lease that no request has extended since a time. All values are in nanoseconds.
     *
     * @param slack for how long its keys may outlive it
     */
    record IdleLease(long since, long ttl, long slack) {
        long end() {
            return since + ttl;
        }
    }

    LeaseCheck(ChangeLog log, FaultTimeline faults, LeaseTiming timing, Duration slack, Violations violations) {
        this.log = log;
        this.faults = faults;
        this.timing = timing;
        this.terms = new LeaseTerms(faults);
        this.slack = slack.toNanos();
        this.violations = violations;
        this.earlyExpiry = violations.guarantee(LeaseTiming.NO_EARLY_EXPIRY);
        this.lateExpiry = violations.guarantee(LeaseTiming.NO_LATE_EXPIRY);
    }

    LeaseTerms terms() {
        return terms;
    }

    long bytes() {
        return leases.size() * BYTES_PER_LEASE
                + (long) Long.BYTES * (forgotten.keys.length + forgottenUngranted.keys.length);
    }

    // ---- recording

    void invoked(StoreCall call) {
        long index = call.invocation().index();
        if (call.request() instanceof KeepAlive keepAlive) {
            Lease lease = use(keepAlive.lease(), index);
            long sent = call.invocation().time();
            if (lease.keepAlivesInFlight == 0 && sent - lease.lastActivity > slack) {
                lease.idlePeriods.put(lease.lastActivity, sent);
            }
            lease.keepAlivesInFlight++;
        } else if (call.request() instanceof Revoke revoke) {
            use(revoke.lease(), index).revokes.add(call);
        } else if (call.request() instanceof Put put && leases.containsKey(put.lease())) {
            use(put.lease(), index);
        }
    }

    /** Records the outcome of a call, whose response is null unless it succeeded. */
    void completed(StoreCall call, @Nullable StoreResponse response) {
        Operation completion = call.completion();
        if (call.request() instanceof KeepAlive keepAlive) {
            Lease lease = use(keepAlive.lease(), completion.index());
            lease.keepAlivesInFlight--;
            checkFound(lease, call, response != null);
            if (!call.failed()) {
                lease.lastActivity = Math.max(lease.lastActivity, completion.time());
            }
        } else if (call.request() instanceof Revoke revoke && response != null) {
            Lease lease = use(revoke.lease(), completion.index());
            lease.revocation = lease.revocation == null ? call : lease.revocation;
        }
        if (response instanceof LeaseResponse leased) {
            extended(call, leased);
        }
    }

    /** Checks that a leader finds a lease that it has just granted. A later keep-alive shows that it still existed. */
    private void checkFound(Lease lease, StoreCall keepAlive, boolean succeeded) {
        if (lease.grant == null) {
            return;
        }
        LeaseResponse granted = lease.grant.response;
        Operation completion = keepAlive.completion();
        long sent = keepAlive.invocation().index();
        StoreCall miss = lease.miss;
        if (miss == null
                && completion.errorKind() == ErrorKind.NOT_FOUND
                && lease.revokes.isEmpty()
                && covers(lease.grant, completion.time())) {
            long following = terms.followedSince(granted.leader(), completion.node());
            lease.miss = Math.max(following, lease.grant.call.completion().index()) < sent ? keepAlive : null;
        } else if (miss != null
                && succeeded
                && miss.completion().index() < sent
                && terms.hadQuorumAfter(granted.leader(), miss.completion().time())) {
            lease.miss = null;
            String message = "Live lease not found: " + miss + " failed as not found"
                    + violations.at(miss.completion())
                    + ", after its grant had returned and before a keep-alive succeeded" + violations.at(completion);
            violations.add(
                    PendingViolation.of(Anomaly.of("live-lease-not-found"), miss, message, null, keepAlive.known())
                            .withLease(granted.lease(), List.of(lease.grant.call, keepAlive)));
        }
    }

    private void extended(StoreCall call, LeaseResponse response) {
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
            return; // Without timestamps no expiry is checked, and the result shows both guarantees as not tested.
        }
        timing.observe(response.leader(), grant, sent, completion.time());
        terms.observe(call, response);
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

    /** Returns the revoke of a lease if it was acknowledged before a call was sent, or else null. */
    @Nullable StoreCall revocationBefore(long id, StoreCall call) {
        Lease lease = leases.get(id);
        StoreCall revoke = lease == null ? null : lease.revocation;
        return revoke != null && revoke.completion().index() < call.invocation().index() ? revoke : null;
    }

    /**
     * Returns the calls that show the state of a lease when {@code before} completed: its grant, its latest keep-alive
     * until then, and its revocation if that had completed.
     */
    List<StoreCall> witnesses(long id, StoreCall before) {
        Lease lease = leases.getOrDefault(id, new Lease());
        long index = before.completion().index();
        List<StoreCall> calls = new ArrayList<>();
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

    /** Returns since when a lease had been idle at a time, or null if it was being kept alive or is unknown. */
    @Nullable IdleLease idleAt(long id, long time) {
        Lease lease = leases.get(id);
        if (lease == null || lease.grant == null || isForgotten(id)) {
            return null;
        }
        long ttl = lease.grant.until - lease.grant.sent();
        Map.Entry<Long, Long> period = lease.idlePeriods.floorEntry(time);
        if (period != null && time < period.getValue()) {
            return new IdleLease(period.getKey(), ttl, ttl + slack);
        }
        return lease.keepAlivesInFlight > 0 ? null : new IdleLease(lease.lastActivity, ttl, ttl + slack);
    }

    /**
     * Returns the expiration of a lease whose keys a revision deleted, to be {@linkplain #decide decided} later.
     * Returns null if the lease was revoked or its TTL had run out.
     */
    @Nullable Expiry expiry(long id, Revision revision) {
        Lease lease = leases.get(id);
        if (lease == null || lease.grant == null || isForgotten(id)) {
            return null; // No TTL was acknowledged, or the history will be read again.
        }
        Operation delivery = revision.delivery().completion();
        List<StoreCall> revokes = lease.revokes.stream()
                .filter(revoke -> revoke.invocation().index() < delivery.index() && revoke.known() < revision.number())
                .toList();
        if (revokes.stream().anyMatch(revoke -> revoke.completed() && !revoke.failed())) {
            return null;
        }
        List<Extension> keepAlives = lease.keepAlives.stream()
                .filter(extension -> covers(extension, delivery.time()))
                .toList();
        if (keepAlives.isEmpty() && !covers(lease.grant, delivery.time())) {
            earlyExpiry.checkUnless(timing.mayEndEarly(lease.grant, lease.lastActivity, delivery.time()));
            lateExpiry.checked();
            return null;
        }
        Revision lastChange = log.lastChange(revision.changes().get(0).key(), revision.number() - 1);
        return new Expiry(
                id, revision, lease.grant, keepAlives, revokes, witnesses(id, revision.delivery()), lastChange);
    }

    private static boolean covers(Extension extension, long time) {
        return extension.observedAt() <= time && time < extension.until;
    }

    /**
     * Counts an expiration, and returns its violation if it is early and nothing excuses it. Call when the faults,
     * terms and revokes of its time are known.
     */
    Optional<PendingViolation> decide(Expiry expiry) {
        if (!expiry.revokes.stream().allMatch(StoreCall::failed)) {
            return Optional.empty();
        }
        Optional<Extension> binding = binding(expiry);
        if (binding.isEmpty()) {
            Extension last = expiry.keepAlives.getLast();
            earlyExpiry.excuse(terms.formerLeader(expiry)
                    .orElse(LeaseTiming.UNCONFIRMED_KEEP_ALIVE.since(last.sent(), last.call.completion())));
            return Optional.empty();
        }
        return earlyExpiry.checkUnless(exemption(expiry, binding.get()))
                ? Optional.of(describe(expiry, binding.get()))
                : Optional.empty();
    }

    /** Returns whether {@link #decide} would now report a violation, without counting a case. */
    boolean seemsEarly(Expiry expiry) {
        return expiry.revokes.stream().allMatch(StoreCall::failed)
                && binding(expiry)
                        .filter(binding -> exemption(expiry, binding).isEmpty())
                        .isPresent();
    }

    /** Returns the grant or keep-alive that guarantees the longest life beyond an expiration. */
    private Optional<Extension> binding(Expiry expiry) {
        boolean atFormerLeader = terms.formerLeader(expiry).isPresent();
        return Stream.concat(
                        Stream.of(expiry.grant).filter(grant -> covers(grant, expiry.observedAt())),
                        expiry.keepAlives.stream()
                                .filter(keepAlive -> atFormerLeader
                                        ? terms.bindsEveryLeader(expiry.grant, keepAlive)
                                        : terms.confirmed(keepAlive, expiry.revision.number())))
                .max(Comparator.comparingLong(Extension::until));
    }

    private Optional<Exemption> exemption(Expiry expiry, Extension binding) {
        return timing.mayEndEarly(expiry.grant, binding.sent(), expiry.observedAt())
                .or(() -> retriedRevoke(expiry));
    }

    /** A proxy repeats a revoke if its member is unreachable or has lost the leader, although it may be applied. */
    private Optional<Exemption> retriedRevoke(Expiry expiry) {
        return expiry.revokes.stream()
                .filter(revoke -> revoke.completion().errorKind() == ErrorKind.NOT_FOUND && !revoke.direct())
                .flatMap(revoke -> faults
                        .exemption(
                                RETRIED_REVOKE,
                                fault -> true,
                                revoke.invocation().time(),
                                revoke.completion().time())
                        .stream())
                .findFirst();
    }

    private PendingViolation describe(Expiry expiry, Extension binding) {
        Revision revision = expiry.revision;
        return PendingViolation.ofChange(
                        Anomaly.LEASE_EXPIRED_EARLY,
                        revision,
                        "Lease expired early at revision " + revision.number() + ": "
                                + revision.describeDelivery(violations, revision.changes()) + ", when lease "
                                + expiry.lease
                                + " had at least " + Formats.duration(binding.until - expiry.observedAt())
                                + " of its TTL left",
                        revision.changes().get(0))
                .withLease(expiry.lease, expiry.witnesses)
                .withRevision(expiry.lastChange)
                .withCall(binding.call);
    }

    /**
     * Finds the first grants of the {@link #repeatedGrants} in the archive, and reports them. Call once, at the end.
     */
    void reportRepeatedGrants(HistoryArchive archive, long end) {
        if (repeatedGrants.isEmpty()) {
            return;
        }
        Map<Long, List<StoreCall>> first = new HashMap<>();
        StoreCall.reread(archive, end, (call, completion) -> {
            if (completion.type() == Operation.Type.OK
                    && completion.value() instanceof Map<?, ?> response
                    && response.get("lease") instanceof Long id
                    && repeatedGrants.containsValue(id)) {
                first.putIfAbsent(id, List.of(call));
            }
        });
        repeatedGrants.forEach((call, id) -> violations.add(grantedTwice(call, id, first.getOrDefault(id, List.of()))));
    }

    private PendingViolation grantedTwice(StoreCall call, long id, List<StoreCall> witnesses) {
        return PendingViolation.of(
                        Anomaly.LEASE_GRANTED_TWICE,
                        call,
                        "Lease granted twice: " + call.request() + " "
                                + call.completion().origin() + " returned lease " + id
                                + violations.at(call.completion()) + ", which an earlier grant had returned",
                        null,
                        call.revision())
                .withLease(id, witnesses);
    }

    // ---- forgetting

    /** Forgets the leases that have no keys and that nothing has named since a history index. */
    void forget(long horizon) {
        Set<Long> inUse = new HashSet<>();
        log.leased(log.floor()).forEach(entry -> inUse.add(entry.lease()));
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
