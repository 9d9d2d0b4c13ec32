package io.schism.checkers.store;

import io.schism.checkers.history.Exemption;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.FaultTimeline;
import io.schism.checkers.store.LeaseCheck.Expiry;
import io.schism.checkers.store.LeaseCheck.Extension;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Tracks what lease responses show about Raft terms, and so which keep-alives guarantee a TTL. Not thread-safe. */
final class LeaseTerms {
    /** How long after an expiration a new term may become visible and still excuse it. */
    private static final long TERM_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** For how long after an election or a fault the revocations of a former leader may still arrive. */
    private static final Duration FORMER_LEADER_PERIOD = Duration.ofSeconds(30);

    private static final ExemptionRule FORMER_LEADER = new ExemptionRule(
            "former-leader-revokes", "in this version, a former leader revokes leases that its successor has renewed");

    private final FaultTimeline faults;
    private final Map<Long, Term> terms = new HashMap<>();

    /** Maps each term to the time at which it was first observed, if no higher term had been. */
    private final NavigableMap<Long, Long> termStarts = new TreeMap<>();

    /** What the lease responses of one Raft term have shown. */
    private static final class Term {
        /**
         * The highest revision of a grant. Keep-alives do not count: a member that has just installed a snapshot
         * reports the snapshot's revision together with the term of the last entry that it applied before.
         */
        long highestRevision;

        /** When the last acknowledged grant was sent. A grant needs a quorum, so the leader still had one then. */
        long quorumUntil = -1;

        /** Maps each node to the history index at which it first acknowledged a grant, and so knew the leader. */
        final Map<@Nullable String, Long> followedSince = new HashMap<>();
    }

    LeaseTerms(FaultTimeline faults) {
        this.faults = faults;
    }

    /** Records an acknowledged grant or keep-alive. */
    void observe(StoreCall call, LeaseResponse response) {
        Operation completion = call.completion();
        Term term = terms.computeIfAbsent(response.leader(), each -> new Term());
        if (call.request() instanceof Grant) {
            term.highestRevision = Math.max(term.highestRevision, response.revision());
            term.quorumUntil = Math.max(term.quorumUntil, call.invocation().time());
            term.followedSince.putIfAbsent(completion.node(), completion.index());
        }
        if (termStarts.isEmpty() || response.term() > termStarts.lastKey()) {
            termStarts.put(response.term(), completion.time());
        }
    }

    /** Returns the history index since which a node has known the leader of a term, or {@link Long#MAX_VALUE}. */
    long followedSince(long leader, @Nullable String node) {
        return terms.getOrDefault(leader, new Term()).followedSince.getOrDefault(node, Long.MAX_VALUE);
    }

    /** Returns whether a grant shows that the leader of a term had a quorum after a time. False for term 0. */
    boolean hadQuorumAfter(long leader, long time) {
        Term term = terms.get(leader);
        return leader != 0 && term != null && term.quorumUntil > time;
    }

    /**
     * In some etcd versions, a leader that resumes after a pause revokes leases that its successor has kept alive
     * (etcd-io/etcd#15247). For those versions the history records the term of each lease response. If the term has
     * changed since the grant, then shortly after an election only the grant and the keep-alives that
     * {@linkplain #bindsEveryLeader bind every leader} guarantee a TTL.
     */
    Optional<Exemption> formerLeader(Expiry expiry) {
        long observed = expiry.observedAt();
        return termStarts.tailMap(expiry.grant().response().term(), false).values().stream()
                .filter(start -> start <= observed + TERM_DELAY_NANOS)
                .max(Comparator.naturalOrder())
                .flatMap(elected -> formerLeader(elected, observed));
    }

    /**
     * Returns whether no leader may revoke a lease within the TTL of a keep-alive. That holds if one leader served both
     * the grant and the keep-alive, and still had a quorum afterwards: earlier leaders never timed the lease, and later
     * ones restarted its TTL. A grant that was sent before its term was observed may belong to an earlier one.
     */
    boolean bindsEveryLeader(Extension grant, Extension keepAlive) {
        long term = grant.response().term();
        return termStarts.getOrDefault(term, Long.MAX_VALUE) < grant.sent()
                && keepAlive.response().term() == term
                && hadQuorumAfter(keepAlive.response().leader(), keepAlive.observedAt());
    }

    /** A fault can hold up the former leader's revocations only if it begins while they may still be pending. */
    private Optional<Exemption> formerLeader(long elected, long observed) {
        Exemption latest = FORMER_LEADER.between(elected - TERM_DELAY_NANOS, elected + FORMER_LEADER_PERIOD.toNanos());
        for (FaultPeriod fault : faults.overlapping(elected, observed)) {
            if (latest.to() >= observed || fault.from() > latest.to()) {
                break;
            }
            Exemption extended = fault.exemption(FORMER_LEADER, FORMER_LEADER_PERIOD);
            latest = extended.to() > latest.to() ? extended : latest;
        }
        return latest.to() >= observed ? Optional.of(latest) : Optional.empty();
    }

    /**
     * Returns whether a keep-alive guarantees a TTL. A partitioned leader keeps acknowledging keep-alives from memory
     * (etcd-io/etcd#18428). One therefore counts only if its term lasted until the lease's keys were deleted, or if a
     * later grant in that term proves that the leader still had a quorum. Any new leader was then elected after the
     * keep-alive, and restarted the TTL.
     */
    boolean confirmed(Extension extension, long revision) {
        Term term = terms.getOrDefault(extension.response().leader(), new Term());
        return extension.response().leader() == 0
                || term.highestRevision >= revision
                || term.quorumUntil > extension.observedAt();
    }
}
