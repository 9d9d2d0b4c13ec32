package io.schism.checkers.replay;

import io.schism.checkers.history.Operation;
import io.schism.checkers.replay.StoreAnswer.Leased;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Tracks the grants, keep-alives and revocations of all leases, to bound when each may expire. Not thread-safe. */
final class LeaseTimes {
    private final Map<Long, List<Promise>> promises = new HashMap<>();
    private final Map<Long, Long> revocations = new HashMap<>();
    /** Maps each lease to the history index at which its revocation was acknowledged. */
    private final Map<Long, Integer> revoked = new HashMap<>();
    /** Pairs of a term and the time at which it was first observed, in ascending order. */
    private final List<long[]> terms = new ArrayList<>();

    /** Maps each lease to the time at which its last grant or keep-alive completed, with any outcome. */
    private final Map<Long, Long> touched = new HashMap<>();

    /** Maps each leader term to the time of the first grant response. */
    private final Map<Long, Long> led = new HashMap<>();

    private boolean clocksMoved;

    /** A grant or keep-alive. It guarantees the TTL from the time at which the request was sent. */
    private record Promise(int index, long told, long until, long seconds, long term, long leader) {}

    /** Maps each leader term to the highest revision in any response. */
    private final Map<Long, Long> reached = new HashMap<>();

    /**
     * Maps each leader term to the time at which the last acknowledged grant was sent. The leader had a quorum until
     * then.
     */
    private final Map<Long, Long> followed = new HashMap<>();

    /** Records a fault. After a clock fault, lease timing cannot be checked. */
    void fault(Operation operation) {
        clocksMoved |= operation.f().equals("clock");
    }

    /** Records a grant or renewal that completed at this index of the history. */
    void prolonged(int index, Operation invocation, Operation completion, Leased answer) {
        if (invocation.time() < 0) {
            clocksMoved = true;
            return;
        }
        reached.merge(answer.leader(), answer.position(), Math::max);
        if (invocation.f().equals("grant")) {
            followed.merge(answer.leader(), invocation.time(), Math::max);
            led.putIfAbsent(answer.leader(), completion.time());
        }
        if (terms.isEmpty() || answer.term() > terms.get(terms.size() - 1)[0]) {
            terms.add(new long[] {answer.term(), completion.time()});
        }
        touched.merge(answer.lease(), completion.time(), Math::max);
        long until = invocation.time() + TimeUnit.SECONDS.toNanos(answer.seconds());
        promises.computeIfAbsent(answer.lease(), lease -> new ArrayList<>())
                .add(new Promise(index, completion.time(), until, answer.seconds(), answer.term(), answer.leader()));
    }

    /**
     * Records the invocation of a keep-alive.
     *
     * @param ended the time of its completion, with any outcome; {@link Long#MAX_VALUE} if it never completed
     */
    void renewing(Operation invocation, long ended) {
        if (invocation.value() instanceof Map<?, ?> request && request.get("lease") instanceof Long lease) {
            touched.merge(lease, ended, Math::max);
        }
    }

    /**
     * Returns the nanoseconds for which nothing can have extended a lease when a later grant was sent, if the lease
     * must have expired in that time; otherwise 0.
     *
     * <p>A new leader restarts the TTL of all leases, and etcd adds an election timeout, which is shorter than the TTL.
     * Therefore only time under a single leader and without faults counts. Stores that do not report the leader's term
     * are not checked.
     *
     * @param leader the term in which the later grant was acknowledged
     * @param healed the time at which the last fault was healed
     */
    long overdue(long lease, long sent, long leader, long healed) {
        List<Promise> all = promises.getOrDefault(lease, List.of());
        if (clocksMoved || all.isEmpty() || leader == 0) {
            return 0;
        }
        long since = Math.max(healed, Math.max(led.getOrDefault(leader, sent), touched.getOrDefault(lease, sent)));
        long life = TimeUnit.SECONDS.toNanos(all.get(0).seconds());
        return sent - since > 2 * life + Replay.LEASE_SLACK.toNanos() ? sent - since : 0;
    }

    /** Returns the indexes of a lease's grant, and of its last renewal and its revocation before an index. */
    List<Integer> witnesses(long lease, int before) {
        List<Integer> indexes = new ArrayList<>();
        List<Promise> all = promises.getOrDefault(lease, List.of());
        all.stream().findFirst().ifPresent(grant -> indexes.add(grant.index()));
        all.stream()
                .mapToInt(Promise::index)
                .filter(index -> index < before)
                .max()
                .ifPresent(indexes::add);
        if (revokedBefore(lease, before)) {
            indexes.add(revoked.get(lease));
        }
        return indexes;
    }

    /** Returns the index of the grant or renewal that keeps a lease alive the longest; see {@link #early}. */
    List<Integer> binding(long lease, long position, long told) {
        return longest(lease, position, told).map(Promise::index).stream().toList();
    }

    /** Returns whether the lease has been granted. */
    boolean known(long lease) {
        return promises.containsKey(lease);
    }

    /** Records that the revocation of a lease was acknowledged at a history index. */
    void revoked(long lease, int place) {
        revoked.putIfAbsent(lease, place);
    }

    /** Returns whether the revocation of a lease was acknowledged before a history index. */
    boolean revokedBefore(long lease, int place) {
        return revoked.getOrDefault(lease, Integer.MAX_VALUE) < place;
    }

    /** Records the invocation of a revoke, regardless of its outcome. */
    void revoking(Operation invocation) {
        if (invocation.value() instanceof Map<?, ?> request && request.get("lease") instanceof Long lease) {
            revocations.merge(lease, invocation.time(), Math::min);
        }
    }

    /**
     * Returns by how many nanoseconds a lease expired early, or 0 if its expiration is legal.
     *
     * <p>In some etcd versions, a leader that resumes after a pause revokes leases that its successor has kept alive
     * (etcd-io/etcd#15247). Responses of those versions include the term. Once the term has changed, only the grant
     * counts, because every leader knows of it.
     *
     * <p>In all versions, a partitioned leader keeps acknowledging keep-alives from memory (etcd-io/etcd#18428). A
     * keep-alive therefore counts only if its term lasted until the keys were deleted, or if a later grant proves that
     * its leader still had a quorum. In that case, every later leader restarts the TTL.
     *
     * @param position the revision that deleted the keys of the lease
     * @param told the time at which a client observed the deletion
     */
    long early(long lease, long position, long told) {
        Long revoked = revocations.get(lease);
        List<Promise> all = promises.getOrDefault(lease, List.of());
        if (clocksMoved || all.isEmpty() || (revoked != null && revoked <= told)) {
            return 0;
        }
        return longest(lease, position, told)
                .map(promise -> Math.max(0, promise.until() - told))
                .orElse(0L);
    }

    private Optional<Promise> longest(long lease, long position, long told) {
        List<Promise> all = promises.getOrDefault(lease, List.of());
        if (all.isEmpty()) {
            return Optional.empty();
        }
        Promise grant = all.get(0);
        boolean sameTerm = terms.stream()
                .noneMatch(term -> term[0] > grant.term() && term[1] <= told + TimeUnit.SECONDS.toNanos(1));
        return all.stream()
                .filter(promise -> promise.told() <= told)
                .filter(promise -> promise.equals(grant) || (sameTerm && confirmed(promise, position)))
                .max(Comparator.comparingLong(Promise::until));
    }

    private boolean confirmed(Promise promise, long position) {
        return promise.leader() == 0
                || reached.getOrDefault(promise.leader(), 0L) >= position
                || followed.getOrDefault(promise.leader(), -1L) > promise.told();
    }
}
