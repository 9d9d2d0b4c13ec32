package io.schism.checkers.store;

import io.schism.checkers.history.Effect;
import io.schism.checkers.history.Exemption;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.FaultTimeline;
import io.schism.checkers.store.LeaseCheck.Extension;
import io.schism.checkers.store.StoreRequest.Grant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides when faults and elections allow a lease to end early or late. Faults and terms are recorded after they
 * began, so an empty result is final only {@link #RECORDING_DELAY} later, or at the end of the history. Times
 * are in nanoseconds. Not thread-safe.
 */
final class LeaseTiming {
    /** The guarantee that a lease lasts for its TTL. */
    static final String NO_EARLY_EXPIRY = "no-early-expiry";

    /** The guarantee that a lease without keep-alives ends. */
    static final String NO_LATE_EXPIRY = "no-late-expiry";

    /** The guarantee that the keys of a revoked lease are gone, and stay so. */
    static final String REVOCATION = "lease-revocation";

    /** The longest time until a fault is recorded, which happens when its injection has ended. */
    static final Duration RECORDING_DELAY = Duration.ofSeconds(35);

    /** The time within which a clock fault is normally recorded. A run need not wait longer to announce a violation. */
    static final Duration USUAL_RECORDING_DELAY = Duration.ofSeconds(2);

    /** A partitioned leader keeps acknowledging keep-alives from memory (etcd-io/etcd#18428). */
    static final ExemptionRule UNCONFIRMED_KEEP_ALIVE =
            new ExemptionRule("unconfirmed-keep-alive", "a stale leader may have acknowledged the keep-alive");

    private static final ExemptionRule CLOCK_SKEW =
            new ExemptionRule("clock-skew", "the clock of a possible leader was skewed during the TTL");
    private static final ExemptionRule NEW_LEADER =
            new ExemptionRule("ttl-restarted", "a new leader restarted the TTL");
    private static final ExemptionRule FAULT =
            new ExemptionRule("expiry-delayed", "a fault may have kept the leader from revoking the lease");
    private static final ExemptionRule OVERLOAD =
            new ExemptionRule("slow-commits", "writes took over a second, so the revocation may have been queued");

    /** The time after healing in which a fault can still cause an election, when a node rejoins with a higher term. */
    private static final long RECOVERY = Duration.ofSeconds(10).toNanos();

    /** For how long a revocation that a skewed clock has triggered may be in flight while keep-alives succeed. */
    private static final long REVOCATION_DELAY = Duration.ofSeconds(2).toNanos();

    /** The highest commit latency at which a leader revokes hundreds of leases within seconds. */
    private static final long PROMPT_LATENCY = Duration.ofMillis(100).toNanos();

    /** The commit latency that shows a backlog, behind which a leader applies its own revocations too. */
    private static final long SLOW_LATENCY = Duration.ofSeconds(1).toNanos();

    /** The longest time between two prompt commits in which the leader counts as working. */
    private static final long PROMPT_INTERVAL = Duration.ofMillis(1_500).toNanos();

    private final FaultTimeline faults;
    private final TermLeaders leaders;

    /** The terms, by the time of their first response. */
    private final NavigableMap<Long, Term> terms = new TreeMap<>();

    /** Maps the end of each period of prompt commits to its start. */
    private final NavigableMap<Long, Long> promptPeriods = new TreeMap<>();

    /** Maps the end of each period in which a slow commit was pending to its start. */
    private final NavigableMap<Long, Long> slowPeriods = new TreeMap<>();

    /**
     * A term of a leader.
     *
     * @param notBefore the last time at which the previous term was current
     * @param currentAt the last time at which this one was
     */
    private record Term(long number, long notBefore, long currentAt) {}

    /** Creates the rules for the faults and leaders of a history, which may still grow. */
    LeaseTiming(FaultTimeline faults, TermLeaders leaders) {
        this.faults = faults;
        this.leaders = leaders;
    }

    /** Records an acknowledged grant or keep-alive, in the order of completion. */
    void observe(long term, boolean grant, long sent, long received) {
        observeTerm(term, sent, received);
        leaders.observe(term, grant, sent, received);
        if (grant) {
            observeCommit(sent, received);
        }
    }

    /** Records a response that reports the leader's term. Ignores terms below 1. */
    private void observeTerm(long term, long sent, long received) {
        Term latest = terms.isEmpty() ? new Term(0, 0, 0) : terms.lastEntry().getValue();
        if (term > latest.number) {
            terms.put(received, new Term(term, latest.currentAt, sent));
        } else if (term > 0 && term == latest.number && sent > latest.currentAt) {
            terms.put(terms.lastKey(), new Term(term, latest.notBefore, sent));
        }
    }

    /** Records an acknowledged request that needed a quorum, in the order of completion. */
    private void observeCommit(long sent, long received) {
        if (received - sent <= PROMPT_LATENCY) {
            boolean continues = !promptPeriods.isEmpty() && received - promptPeriods.lastKey() <= PROMPT_INTERVAL;
            long start = continues ? promptPeriods.pollLastEntry().getValue() : sent;
            promptPeriods.put(received, start);
        } else if (received - sent > SLOW_LATENCY) {
            boolean continues = !slowPeriods.isEmpty() && sent <= slowPeriods.lastKey();
            slowPeriods.put(
                    received,
                    continues ? Math.min(sent, slowPeriods.pollLastEntry().getValue()) : sent);
        }
    }

    /**
     * Returns why a lease may have ended early: a clock fault began, lasted or was healed while its TTL ran. Every
     * leader since the grant counts, because a former one may have proposed the revocation or a checkpoint of the TTL.
     *
     * @param first the first acknowledged grant or keep-alive. If it is a keep-alive, the lease's age is unknown.
     * @param renewed when the grant or keep-alive that guarantees the TTL was sent
     * @param observed when a client saw that the lease had ended
     */
    Optional<Exemption> mayEndEarly(Extension first, long renewed, long observed) {
        long granted = first.call().request() instanceof Grant ? first.sent() : Long.MIN_VALUE;
        long from = Math.max(first.sent(), renewed - REVOCATION_DELAY);
        return faults.exemption(CLOCK_SKEW, skewsLeader(granted, observed), from, observed);
    }

    /**
     * Returns why a key may outlive its lease by more than the slack. Each fault, election or backlog that begins
     * before the key is overdue postpones that deadline. None does if one leader kept committing promptly meanwhile.
     *
     * @param end when the TTL of the last grant or keep-alive ran out
     * @param observed a time at which the key still existed, later than {@code end + slack}
     */
    Optional<Exemption> mayOutlive(long end, long ttl, long slack, long observed) {
        // An expiry time that was read from a skewed clock stays wrong after the clock is reset.
        Optional<Exemption> skew = faults.exemption(CLOCK_SKEW, skewsLeader(end - ttl, observed), end - ttl, end);
        if (skew.isPresent() || promptTime(end, ttl, observed) > slack) {
            return skew;
        }
        long deadline = end + slack;
        for (Exemption delay : delays(end, ttl + slack, observed)) {
            if (delay.from() > deadline) {
                break;
            }
            if (delay.to() >= observed) {
                return Optional.of(delay);
            }
            deadline = Math.max(deadline, delay.to());
        }
        return Optional.empty();
    }

    /**
     * Returns the faults, elections and backlogs near an interval, ordered by start and extended by a new TTL with
     * slack.
     */
    private List<Exemption> delays(long from, long extension, long to) {
        Duration recovery = Duration.ofNanos(Math.max(RECOVERY, extension));
        List<Exemption> delays = new ArrayList<>();
        faults.overlapping(from - recovery.toNanos(), to)
                .forEach(fault -> delays.add(fault.exemption(FAULT, recovery)));
        terms.subMap(from - extension, true, Objects.requireNonNullElse(terms.higherKey(to), to), true)
                .forEach((seen, term) -> delays.add(NEW_LEADER.between(term.notBefore, seen + extension)));
        slowPeriods.tailMap(from, true).forEach((end, start) -> delays.add(OVERLOAD.between(start, end + extension)));
        delays.sort(Comparator.comparingLong(Exemption::from));
        return delays;
    }

    /** Returns for how long the leader at a time had committed promptly since the lease had expired by its clock. */
    private long promptTime(long end, long ttl, long time) {
        Map.Entry<Long, Term> term = terms.floorEntry(time);
        if (term == null) {
            return 0;
        }
        long from = Math.max(end, term.getKey() + ttl);
        long to = Math.min(time, term.getValue().currentAt);
        long total = 0;
        for (Map.Entry<Long, Long> period : promptPeriods.tailMap(from, false).entrySet()) {
            if (period.getValue() >= to) {
                break;
            }
            total += Math.min(to, period.getKey()) - Math.max(from, period.getValue());
        }
        return total - faults.nanosDuring(skewsLeader(end - ttl, time), from - ttl, to);
    }

    /**
     * Matches the clock faults on any node that may have led between two times. Only a leader measures TTLs: followers
     * forward keep-alives, and a new leader restarts each TTL by its own clock.
     */
    private Predicate<FaultPeriod> skewsLeader(long from, long to) {
        return fault -> fault.has(Effect.SKEWS_CLOCK)
                && (fault.targets().isEmpty()
                        || leaders.between(from, to)
                                .map(nodes -> nodes.stream().anyMatch(fault::affects))
                                .orElse(true));
    }
}
