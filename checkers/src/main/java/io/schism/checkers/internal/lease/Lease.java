package io.schism.checkers.internal.lease;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Exemption;
import io.schism.checkers.ExemptionRule;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.PairedCheck;
import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.OperationPair;
import io.schism.checkers.internal.lease.LeasedKey.Lifetime;
import io.schism.checkers.spi.Formats;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a leased key does not disappear while its lease is alive, and does not outlive the lease by more than a
 * given slack.
 *
 * <p>The key of each operation is the leased key, and every operation needs a timestamp:
 *
 * <ul>
 *   <li>{@code grant} with {@code {"ttl": milliseconds}} is {@code ok} once the key exists under a new lease. The
 *       completion has its own {@code ttl} if the system granted a different one.
 *   <li>{@code keep-alive} is {@code ok} if the lease was extended, and {@code fail} if not.
 *   <li>{@code revoke} revokes the most recently granted lease.
 *   <li>{@code read} is {@code ok} with whether the key exists; null and false mean that it does not.
 * </ul>
 *
 * <p>An operation may address a group of leases, numbered from 0, with one key each. The {@code grant} then gives their
 * count in {@code "leases"}, and {@code ok} completions list the leases that failed: {@code {"gone": [3]}} for those
 * that were not extended, and {@code {"missing": [3]}} for those whose keys were not found.
 *
 * <p>The key must exist from the completion of an {@code ok} grant until one TTL after the <em>invocation</em> of that
 * grant or of an {@code ok} keep-alive. A revoke or another grant suspends this requirement from its invocation, and
 * permanently if it is indeterminate. The key must be absent one TTL after the <em>completion</em> of the last grant or
 * keep-alive, plus the slack. An {@code info} keep-alive may have extended a live lease once more. After an
 * {@code info} grant, the key is never required to be absent. {@link LeaseTiming} says when faults and elections move
 * these limits. Once a revoke is acknowledged or a read has missed the key, it must stay absent, without any slack.
 *
 * <p>A partitioned leader keeps acknowledging keep-alives from memory, unknown to its successor (etcd-io/etcd#18428).
 * Completions may therefore report their {@code "term"} and their revision ({@code "at"}). A keep-alive then constrains
 * only reads at revisions that were reached in its term.
 *
 * <p>The anomalies are {@code expired-early}, {@code expired-late}, {@code key-survived-revocation},
 * {@code deleted-key-returned}, and {@code renewed-after-revocation}: a leader extended a lease whose revocation was
 * acknowledged in its own term. Incremental; retains about 100 bytes per leased key, and the reads that suggest an
 * early or late expiry. These are decided at the end, because a fault that excuses them may be recorded late. Ignores
 * the time budget.
 */
public final class Lease implements IncrementalChecker {
    private static final String NAME = "lease";

    private static final ExemptionRule INDETERMINATE_RENEWAL =
            new ExemptionRule("indeterminate-renewal", "an indeterminate request may have extended the lease");

    private final Duration slack;

    /**
     * Creates a checker.
     *
     * @param slack how long a key may outlive its lease in the absence of faults and observed elections
     */
    public Lease(Duration slack) {
        if (slack.isNegative()) {
            throw new IllegalArgumentException("slack (" + slack + ") must not be negative");
        }
        this.slack = slack;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public PairedCheck start(Budget budget, HistoryArchive archive) {
        return new Check(budget);
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        return new Check(budget).check(history);
    }

    /** A key that a read found more than the slack after {@code end}, the latest time at which its lease ended. */
    private record Overdue(long end, long ttl, List<Operation> lastRenewal) {}

    private final class Check extends PairedCheck {
        private final TermRevisions terms = new TermRevisions();
        private final LeaseTiming timing = new LeaseTiming(faults);
        private final GuaranteeTally earlyExpiry = findings.guarantee(LeaseTiming.NO_EARLY_EXPIRY);
        private final GuaranteeTally lateExpiry = findings.guarantee(LeaseTiming.NO_LATE_EXPIRY);
        private final GuaranteeTally revocation = findings.guarantee(LeaseTiming.REVOCATION);
        private final Map<@Nullable Object, LeaseGroup> groups = new HashMap<>();
        private final IdentityHashMap<Operation, Long> invocations = new IdentityHashMap<>();
        /** Each reports one suspicious read, unless the rest of the history excuses it. */
        private final List<Runnable> suspects = new ArrayList<>();

        private long position;
        private long present;
        private long absent;
        private boolean untimed;

        Check(Budget budget) {
            super(new ViolationCollector(NAME, budget));
        }

        @Override
        protected void step(Operation operation, OperationPair call) {
            terms.observe(operation);
            untimed |= operation.time() < 0;
            if (untimed) {
                findings.malformed(operation, "it has no timestamp, which the lease checker requires");
                return;
            }
            long invoked = position;
            if (operation.type() == Operation.Type.INVOKE) {
                invocations.put(operation, position);
            } else {
                invoked = Objects.requireNonNull(invocations.remove(call.invocation()));
            }
            LeaseEvent step = new LeaseEvent(position++, invoked, operation, call);
            LeaseGroup group =
                    groups.computeIfAbsent(operation.key(), name -> new LeaseGroup(slack.toNanos(), terms, findings));
            group.apply(step);
            if (operation.type() == Operation.Type.OK) {
                long sent = call.invocation().time();
                timing.observeTerm(TermRevisions.term(operation), sent, operation.time());
                if (operation.f().equals("read")) {
                    checkRead(step, group);
                } else if (operation.f().equals("grant") || operation.f().equals("revoke")) {
                    timing.observeCommit(sent, operation.time());
                }
            }
        }

        private void checkRead(LeaseEvent read, LeaseGroup group) {
            Set<Long> missing = LeaseGroup.missing(read.operation());
            List<LeasedKey> found = new ArrayList<>();
            List<LeasedKey> missed = new ArrayList<>();
            for (int number = 0; number < group.size(); number++) {
                (missing.contains((long) number) ? missed : found).add(group.get(number));
            }
            absent += missed.size();
            present += found.size();
            checkMissed(read, group, missed);
            checkFound(read, group, found);
        }

        private void checkMissed(LeaseEvent read, LeaseGroup group, List<LeasedKey> keys) {
            List<Lifetime> early = new ArrayList<>();
            for (LeasedKey key : keys) {
                boolean firstMiss = key.missedBy(read);
                if (key.mustExist(read.invoked(), read.operation().time())) {
                    early.add(key.lifetime());
                } else if (key.revokedBefore(read)) {
                    revocation.checked();
                } else if (firstMiss && key.neverRevoked()) {
                    lateExpiry.checked();
                }
            }
            if (!early.isEmpty()) {
                suspects.add(() -> reportEarly(read.call(), group, early));
            }
        }

        private void checkFound(LeaseEvent read, LeaseGroup group, List<LeasedKey> keys) {
            long sent = read.call().invocation().time();
            long received = read.operation().time();
            List<LeaseEvent> deletions = new ArrayList<>();
            List<Overdue> late = new ArrayList<>();
            for (LeasedKey key : keys) {
                LeaseEvent deletion = key.deletionBefore(read);
                if (deletion != null) {
                    deletions.add(deletion);
                } else if (key.mustExist(read.invoked(), received)) {
                    Lifetime life = key.lifetime();
                    earlyExpiry.checkUnless(
                            clockSkew(life, Math.max(life.grantedUntil(), life.renewedUntil()), received));
                } else if (key.overdue(read.invoked(), sent)) {
                    long deadline = key.latestExpiry() + slack.toNanos();
                    if (sent > deadline) {
                        late.add(new Overdue(key.latestExpiry(), key.ttl(), key.lastRenewal()));
                    } else {
                        lateExpiry.excuse(INDETERMINATE_RENEWAL.between(sent, deadline));
                    }
                }
            }
            if (!deletions.isEmpty()) {
                reportReturned(read.call(), group, deletions);
            }
            if (!late.isEmpty()) {
                suspects.add(() -> reportLate(read.call(), group, late));
            }
        }

        private Optional<Exemption> clockSkew(Lifetime key, long until, long observed) {
            return timing.mayEndEarly(key.grantedUntil() - key.ttl(), until - key.ttl(), observed);
        }

        private void reportReturned(OperationPair call, LeaseGroup group, List<LeaseEvent> deletions) {
            Operation read = call.response();
            Operation deletion = deletions.get(0).operation();
            boolean revoked = deletion.f().equals("revoke");
            (revoked ? revocation : lateExpiry).checked(deletions.size());
            findings.add(
                    revoked ? "key-survived-revocation" : "deleted-key-returned",
                    (revoked ? "Key survived revocation" : "Deleted key returned") + ": read " + read.origin()
                            + " found " + group.describeKeys(read.key(), deletions.size()) + Formats.at(read.time())
                            + ", but " + deletion.f() + " " + deletion.origin()
                            + (revoked ? " had been acknowledged" : " had already seen the deletion")
                            + Formats.at(deletion.time()),
                    evidence(deletions.get(0).call().operations(), call),
                    Map.of("leases", (long) deletions.size()));
        }

        private void reportEarly(OperationPair call, LeaseGroup group, List<Lifetime> suspected) {
            Operation read = call.response();
            List<Lifetime> early = new ArrayList<>();
            long remaining = Long.MAX_VALUE;
            for (Lifetime key : suspected) {
                long until = key.earliestExpiry(terms, TermRevisions.revision(read));
                if (until <= read.time()) {
                    earlyExpiry.excuse(LeaseTiming.UNCONFIRMED_KEEP_ALIVE.between(
                            key.renewedUntil() - key.ttl(), key.renewedUntil()));
                } else if (earlyExpiry.checkUnless(clockSkew(key, until, read.time()))) {
                    early.add(key);
                    remaining = Math.min(remaining, until - read.time());
                }
            }
            if (!early.isEmpty()) {
                findings.add(
                        "expired-early",
                        "Lease expired early: read " + read.origin() + " did not find "
                                + group.describeKeys(read.key(), early.size()) + Formats.at(read.time())
                                + ", with at least " + millis(remaining) + " ms of the TTL left",
                        evidence(early.get(0).lastRenewal(), call),
                        Map.of("leases", (long) early.size()));
            }
        }

        private void reportLate(OperationPair call, LeaseGroup group, List<Overdue> suspected) {
            Operation read = call.response();
            long sent = call.invocation().time();
            List<Overdue> late = new ArrayList<>();
            long overrun = Long.MAX_VALUE;
            for (Overdue key : suspected) {
                if (lateExpiry.checkUnless(timing.mayOutlive(key.end, key.ttl, slack.toNanos(), sent))) {
                    late.add(key);
                    overrun = Math.min(overrun, sent - key.end);
                }
            }
            if (!late.isEmpty()) {
                findings.add(
                        "expired-late",
                        "Lease expired late: read " + read.origin() + " still found "
                                + group.describeKeys(read.key(), late.size()) + Formats.at(read.time()) + ", at least "
                                + millis(overrun) + " ms after the lease had ended",
                        evidence(late.get(0).lastRenewal, call),
                        Map.of("leases", (long) late.size()));
            }
        }

        @Override
        protected CheckResult result() {
            suspects.forEach(Runnable::run);
            record Details(
                    long present,
                    long absent,
                    long expiredEarly,
                    long expiredLate,
                    long renewedAfterRevocation,
                    long renewedByStaleLeaders) {}
            Details details = new Details(
                    present,
                    absent,
                    findings.count("expired-early"),
                    findings.count("expired-late"),
                    findings.count("renewed-after-revocation"),
                    terms.renewedByOldLeaders());
            return findings.result(
                    details,
                    present + absent == 0 ? "no key was read" : null,
                    "no key expired early or outlived its lease in " + Formats.count(present + absent, "key read"));
        }
    }

    private static List<Operation> evidence(List<Operation> renewal, OperationPair read) {
        return Stream.concat(renewal.stream(), read.operations().stream()).toList();
    }

    private static long millis(long nanos) {
        return nanos / 1_000_000;
    }
}
