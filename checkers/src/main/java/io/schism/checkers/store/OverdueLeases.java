package io.schism.checkers.store;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.history.Exemption;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.store.LeaseCheck.IdleLease;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import shaded.schism.com.carrotsearch.hppc.LongHashSet;

/**
 * Finds keys that outlive their lease. Grants are the reference points, because their responses carry both a revision
 * and the leader's term. A new leader restarts every TTL, and etcd extends it by an election timeout, which is shorter
 * than the TTL. The slack is therefore one TTL plus that of the {@link StoreChecker}. Not thread-safe.
 */
final class OverdueLeases {
    private static final ExemptionRule UNKNOWN_TERM =
            new ExemptionRule("unknown-term", "the store does not report whether a new leader restarted the TTL");

    /** The shortest time between two reference points, each of which costs a scan of all keys. */
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ChangeLog log;
    private final LeaseCheck leases;
    private final LeaseTiming timing;
    private final Violations violations;
    private final GuaranteeTally tally;

    /** The overdue leases that a fault may still excuse when it is recorded, by ID and oldest first. */
    private final Map<Long, Suspect> suspects = new LinkedHashMap<>();

    private final LongHashSet excused = new LongHashSet();
    private final LongHashSet reported = new LongHashSet();
    private long nextReference;

    /** A key that still existed at the revision of a grant. */
    private record Suspect(Entry key, IdleLease lease, StoreCall grant, boolean termKnown, List<StoreCall> witnesses) {
        long observed() {
            return grant.invocation().time();
        }
    }

    OverdueLeases(ChangeLog log, LeaseCheck leases, LeaseTiming timing, Violations violations) {
        this.log = log;
        this.leases = leases;
        this.timing = timing;
        this.violations = violations;
        this.tally = violations.guarantee(LeaseTiming.NO_LATE_EXPIRY);
    }

    /** Checks the leased keys at the revision of a grant, which the log must have reached. */
    void check(StoreCall grant, LeaseResponse response) {
        long sent = grant.invocation().time();
        if (sent < nextReference) {
            return;
        }
        nextReference = sent + INTERVAL_NANOS;
        for (Entry key : log.leased(grant.revision())) {
            IdleLease lease = leases.idleAt(key.lease(), sent);
            if (lease == null || sent <= lease.end() + lease.slack() || reported.contains(key.lease())) {
                continue;
            }
            Suspect earlier = suspects.get(key.lease());
            if (earlier == null || excuse(earlier)) {
                suspects.remove(key.lease());
                suspects.put(
                        key.lease(),
                        new Suspect(key, lease, grant, response.leader() != 0, leases.witnesses(key.lease(), grant)));
            }
        }
    }

    /** Decides the suspects up to a time, by which all faults that had begun must have been recorded. */
    void decideUntil(long time) {
        while (!suspects.isEmpty()) {
            Suspect oldest = suspects.values().iterator().next();
            if (oldest.observed() > time) {
                return;
            }
            suspects.remove(oldest.key.lease());
            if (!excuse(oldest)) {
                report(oldest);
            }
        }
    }

    /** Returns whether a suspect is excused, and counts that once per lease. */
    private boolean excuse(Suspect suspect) {
        IdleLease lease = suspect.lease;
        Optional<Exemption> exemption = suspect.termKnown
                ? timing.mayOutlive(lease.end(), lease.ttl(), lease.slack(), suspect.observed())
                : Optional.of(UNKNOWN_TERM.between(lease.end(), suspect.observed()));
        if (exemption.isPresent() && excused.add(suspect.key.lease())) {
            tally.excuse(exemption.get());
        }
        return exemption.isPresent();
    }

    private void report(Suspect suspect) {
        Entry key = suspect.key;
        StoreCall grant = suspect.grant;
        tally.checked();
        reported.add(key.lease());
        String message = "Lease never expired: lease " + key.lease() + " had no keep-alive for "
                + Formats.duration(suspect.observed() - suspect.lease.since()) + ", but its key " + key.key()
                + " still existed at revision " + grant.revision() + violations.at(grant.completion())
                + "; no fault or leader change explains the delay";
        violations.add(
                PendingViolation.of(Anomaly.of("lease-never-expired"), grant, message, key.key(), grant.revision())
                        .withLease(key.lease(), suspect.witnesses)
                        .secondary());
    }
}
