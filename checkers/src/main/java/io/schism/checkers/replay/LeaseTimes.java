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

/** How long every lease was promised to live, and who began to end one. For one thread. */
final class LeaseTimes {
    private final Map<Long, List<Promise>> promises = new HashMap<>();
    private final Map<Long, Long> revocations = new HashMap<>();
    /** By lease: where in the history its revocation was acknowledged. */
    private final Map<Long, Integer> revoked = new HashMap<>();
    /** When each term was first told of, by its number; terms only grow. */
    private final List<long[]> terms = new ArrayList<>();

    /** By lease: when its last grant or renewal ended, whatever came of it. */
    private final Map<Long, Long> touched = new HashMap<>();

    /** By term of a leader: when the first grant was answered in it. */
    private final Map<Long, Long> led = new HashMap<>();

    private boolean clocksMoved;

    /** A lease has so much time from the sending of its grant or renewal on. */
    private record Promise(int index, long told, long until, long seconds, long term, long leader) {}

    /** By term of a leader: the highest position at which an answer was given in it. */
    private final Map<Long, Long> reached = new HashMap<>();

    /** By term of a leader: when the last grant that was answered in it had been sent. Until then, a majority followed that leader. */
    private final Map<Long, Long> followed = new HashMap<>();

    /** Takes note of a fault: with the clocks of nodes moved, nothing can be said about the time of leases. */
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
     * Somebody began to renew it.
     *
     * @param ended when that call ended, whatever came of it; {@link Long#MAX_VALUE} when it never did
     */
    void renewing(Operation invocation, long ended) {
        if (invocation.value() instanceof Map<?, ?> request && request.get("lease") instanceof Long lease) {
            touched.merge(lease, ended, Math::max);
        }
    }

    /**
     * For how long nothing can have prolonged a lease when a grant was sent, in nanoseconds, if that is too long; otherwise 0.
     *
     * <p>Every new leader begins the time of all leases anew, and etcd adds an election time-out, which is less than the time of a lease. So time counts
     * only under one leader and without faults. Stores whose answers name no leader are not judged.
     *
     * @param leader the term in which that grant was answered
     * @param healed when the last fault was over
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

    /** Whether it was granted before. */
    boolean known(long lease) {
        return promises.containsKey(lease);
    }

    /** Its revocation was acknowledged at this place of the history. */
    void revoked(long lease, int place) {
        revoked.putIfAbsent(lease, place);
    }

    /** Whether its revocation had been acknowledged before this place of the history. */
    boolean revokedBefore(long lease, int place) {
        return revoked.getOrDefault(lease, Integer.MAX_VALUE) < place;
    }

    /** Somebody began to revoke it, whatever came of that. */
    void revoking(Operation invocation) {
        if (invocation.value() instanceof Map<?, ?> request && request.get("lease") instanceof Long lease) {
            revocations.merge(lease, invocation.time(), Math::min);
        }
    }

    /**
     * How much too early a lease ended, in nanoseconds; 0 when it may have.
     *
     * <p>In some versions of etcd, a leader that was paused and wakes up ends leases that were renewed at its successor (etcd-io/etcd#15247). Their
     * answers name the term, and once it has changed, only the first promise counts, which every leader knows.
     *
     * <p>In every version a leader that was cut off goes on renewing from memory (etcd-io/etcd#18428). So a renewal counts only if its own term lasted
     * until the keys went, or a later grant proves that its leader was not cut off. Every later leader then begins the lease's time anew.
     *
     * @param position where its keys went
     * @param told when somebody was told that its keys are gone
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
