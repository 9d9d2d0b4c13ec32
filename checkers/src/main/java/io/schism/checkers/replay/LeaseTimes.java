package io.schism.checkers.replay;

import io.schism.checkers.history.Operation;
import io.schism.checkers.replay.StoreResponse.LeaseResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Tracks the grants, keep-alives and revocations of all leases, to bound when each may expire. Not thread-safe. */
final class LeaseTimes {
    private final Map<Long, List<Extension>> extensions = new HashMap<>();
    private final Map<Long, Long> revocations = new HashMap<>();
    /** Maps each lease to the history index at which its revocation was acknowledged. */
    private final Map<Long, Integer> revoked = new HashMap<>();
    /** Pairs of a term and the time at which it was first observed, in ascending order. */
    private final List<long[]> terms = new ArrayList<>();

    /** Maps each lease to the time at which its last grant or keep-alive completed, successfully or not. */
    private final Map<Long, Long> lastActivity = new HashMap<>();

    /** Maps each Raft term to the time of the first response to a lease grant in that term. */
    private final Map<Long, Long> firstGrantTime = new HashMap<>();

    private boolean clocksUnreliable;

    /** An acknowledged grant or keep-alive. The lease must live for one TTL from the time the request was sent. */
    private record Extension(int index, long observedAt, long until, long seconds, long term, long leader) {}

    /** Maps each Raft term to the highest revision in any grant or keep-alive response of that term. */
    private final Map<Long, Long> highestRevision = new HashMap<>();

    /**
     * Maps each Raft term to the time at which its last acknowledged lease grant was sent. A grant needs a quorum, so
     * the term's leader still had one at that time.
     */
    private final Map<Long, Long> quorumUntil = new HashMap<>();

    /** Records a fault. After a clock fault, lease timing cannot be checked. */
    void fault(Operation operation) {
        clocksUnreliable |= operation.f().equals("clock");
    }

    /** Records a grant or keep-alive that completed at this history index. */
    void recordExtension(int index, Operation invocation, Operation completion, LeaseResponse response) {
        if (invocation.time() < 0) {
            clocksUnreliable = true;
            return;
        }
        highestRevision.merge(response.leader(), response.revision(), Math::max);
        if (invocation.f().equals("grant")) {
            quorumUntil.merge(response.leader(), invocation.time(), Math::max);
            firstGrantTime.putIfAbsent(response.leader(), completion.time());
        }
        if (terms.isEmpty() || response.term() > terms.get(terms.size() - 1)[0]) {
            terms.add(new long[] {response.term(), completion.time()});
        }
        lastActivity.merge(response.lease(), completion.time(), Math::max);
        long until = invocation.time() + TimeUnit.SECONDS.toNanos(response.seconds());
        extensions
                .computeIfAbsent(response.lease(), lease -> new ArrayList<>())
                .add(new Extension(
                        index, completion.time(), until, response.seconds(), response.term(), response.leader()));
    }

    /**
     * Records the invocation of a keep-alive.
     *
     * @param ended the time of its completion, with any outcome; {@link Long#MAX_VALUE} if it never completed
     */
    void recordKeepAliveSent(Operation invocation, long ended) {
        if (invocation.value() instanceof Map<?, ?> request && request.get("lease") instanceof Long lease) {
            lastActivity.merge(lease, ended, Math::max);
        }
    }

    /**
     * Checks whether a lease should have expired by the time the grant of another lease was sent. If so, returns how
     * long the lease had gone without anything that could restart its TTL, in nanoseconds; otherwise returns 0.
     *
     * <p>A new leader restarts the TTL of all leases, and etcd extends it by an election timeout, which is shorter than
     * the TTL. Therefore only time under a single leader and without faults counts. Stores that do not report the
     * leader's term are not checked.
     *
     * @param sent the time at which the other lease's grant was sent
     * @param leader the term in which that grant was acknowledged
     * @param healed the time at which the last fault was healed
     */
    long overdue(long lease, long sent, long leader, long healed) {
        List<Extension> all = extensions.getOrDefault(lease, List.of());
        if (clocksUnreliable || all.isEmpty() || leader == 0) {
            return 0;
        }
        long since = Math.max(
                healed, Math.max(firstGrantTime.getOrDefault(leader, sent), lastActivity.getOrDefault(lease, sent)));
        long ttl = TimeUnit.SECONDS.toNanos(all.get(0).seconds());
        return sent - since > 2 * ttl + Replay.LEASE_SLACK.toNanos() ? sent - since : 0;
    }

    /**
     * Returns the history indexes of a lease's grant, last keep-alive and revocation. The keep-alive and the revocation
     * are included only if they completed before index {@code before}.
     */
    List<Integer> witnesses(long lease, int before) {
        List<Integer> indexes = new ArrayList<>();
        List<Extension> all = extensions.getOrDefault(lease, List.of());
        all.stream().findFirst().ifPresent(grant -> indexes.add(grant.index()));
        all.stream()
                .mapToInt(Extension::index)
                .filter(index -> index < before)
                .max()
                .ifPresent(indexes::add);
        if (revokedBefore(lease, before)) {
            indexes.add(revoked.get(lease));
        }
        return indexes;
    }

    /**
     * Returns the history index of the grant or keep-alive that guarantees the latest expiry, as a list of at most one
     * element; see {@link #early}.
     */
    List<Integer> binding(long lease, long revision, long observedAt) {
        return longest(lease, revision, observedAt).map(Extension::index).stream()
                .toList();
    }

    /** Returns whether the lease has been granted. */
    boolean known(long lease) {
        return extensions.containsKey(lease);
    }

    /** Records that the revocation of a lease was acknowledged at a history index. */
    void revoked(long lease, int index) {
        revoked.putIfAbsent(lease, index);
    }

    /** Returns whether the revocation of a lease was acknowledged before a history index. */
    boolean revokedBefore(long lease, int index) {
        return revoked.getOrDefault(lease, Integer.MAX_VALUE) < index;
    }

    /** Records the invocation of a revoke, regardless of its outcome. */
    void recordRevokeSent(Operation invocation) {
        if (invocation.value() instanceof Map<?, ?> request && request.get("lease") instanceof Long lease) {
            revocations.merge(lease, invocation.time(), Math::min);
        }
    }

    /**
     * Returns by how many nanoseconds a lease expired early, or 0 if its expiration is legal.
     *
     * <p>In some etcd versions, a leader that resumes after a pause revokes leases that its successor has kept alive
     * (etcd-io/etcd#15247). For those versions the history records the term of each lease response. Once the term has
     * changed, keep-alives are ignored and only the grant guarantees a TTL, because every leader knows of the grant.
     *
     * <p>In all versions, a partitioned leader keeps acknowledging keep-alives from memory (etcd-io/etcd#18428). A
     * keep-alive therefore guarantees a TTL only if its term lasted until the lease's keys were deleted, or if a later
     * grant in that term proves that the leader still had a quorum. Any new leader was then elected after the
     * keep-alive, and restarted the TTL.
     *
     * @param revision the revision that deleted the keys of the lease
     * @param observedAt the time at which a client observed the deletion
     */
    long early(long lease, long revision, long observedAt) {
        Long revoked = revocations.get(lease);
        List<Extension> all = extensions.getOrDefault(lease, List.of());
        if (clocksUnreliable || all.isEmpty() || (revoked != null && revoked <= observedAt)) {
            return 0;
        }
        return longest(lease, revision, observedAt)
                .map(extension -> Math.max(0, extension.until() - observedAt))
                .orElse(0L);
    }

    private Optional<Extension> longest(long lease, long revision, long observedAt) {
        List<Extension> all = extensions.getOrDefault(lease, List.of());
        if (all.isEmpty()) {
            return Optional.empty();
        }
        Extension grant = all.get(0);
        boolean sameTerm = terms.stream()
                .noneMatch(term -> term[0] > grant.term() && term[1] <= observedAt + TimeUnit.SECONDS.toNanos(1));
        return all.stream()
                .filter(extension -> extension.observedAt() <= observedAt)
                .filter(extension -> extension.equals(grant) || (sameTerm && confirmed(extension, revision)))
                .max(Comparator.comparingLong(Extension::until));
    }

    private boolean confirmed(Extension extension, long revision) {
        return extension.leader() == 0
                || highestRevision.getOrDefault(extension.leader(), 0L) >= revision
                || quorumUntil.getOrDefault(extension.leader(), -1L) > extension.observedAt();
    }
}
