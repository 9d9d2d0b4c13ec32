package io.schism.etcd.internal.bugs;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.Effect;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.results.spi.cluster.CauseContext;
import io.schism.results.spi.cluster.LeaseRenewal;
import io.schism.results.spi.cluster.Roles;
import io.schism.results.spi.cluster.Roles.LeaderInterval;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.Cause.Rule;
import io.schism.results.spi.run.NodeEvent;
import io.schism.results.spi.run.RunRecord;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Detects that a former leader revoked a lease that its successor kept alive. Two things must hold at that node:
 *
 * <ol>
 *   <li>The lease expired by its clock while it still believed that it led, given the keep-alives that it served.
 *   <li>It was sending revocations when the lease ended: either it logged some although it had stepped down, or it had
 *       just learned that it had been replaced.
 * </ol>
 *
 * <p>The faults do not select the node.
 */
public final class LeaseExpiryCause {
    /** How long a node may keep expiring leases after it has logged that it steps down. */
    private static final long DEMOTION = TimeUnit.MILLISECONDS.toNanos(250);

    /** The error of the time of a log line. */
    private static final long LOG_ERROR = TimeUnit.MILLISECONDS.toNanos(100);

    /** How long a batch of revocations takes in an undisturbed cluster. */
    private static final long COMMIT = TimeUnit.SECONDS.toNanos(2);

    /** How long a revocation can be pending. Servers typically give up after a few seconds plus two elections. */
    private static final long TIMEOUT = TimeUnit.SECONDS.toNanos(16);

    private final CauseContext context;
    private final List<LeaseRenewal> renewals;
    private final long observed;

    /** Returns the cause of an early expiry; empty unless the run shows all of its preconditions. */
    public static Optional<Cause> of(RunRecord run, Evidence evidence) {
        return evidence.anomaly().equals(Anomaly.LEASE_EXPIRED_EARLY)
                ? CauseContext.of(run, evidence)
                        .flatMap(context -> new LeaseExpiryCause(context).revokedByFormerLeader())
                : Optional.empty();
    }

    private LeaseExpiryCause(CauseContext context) {
        this.context = context;
        this.renewals =
                LeaseRenewal.of(context.violation().evidence(), context.run().history());
        this.observed = context.violation().offending().end();
    }

    /**
     * A leader by whose clock the lease expired.
     *
     * @param steppedDown when it logged that it no longer led
     * @param demoted when it had acted on that, which a stall delays
     * @param expiry the earliest time at which the lease expired by its clock
     */
    private record Suspect(LeaderInterval old, LeaderInterval next, long steppedDown, long demoted, long expiry) {}

    private Optional<Cause> revokedByFormerLeader() {
        if (renewals.isEmpty()) {
            return Optional.empty();
        }
        List<Suspect> suspects = context.roles().leaderIntervals().stream()
                .flatMap(old -> context.roles().successorOf(old.span()).flatMap(next -> suspect(old, next)).stream())
                .toList();
        return Stream.concat(
                        suspects.stream().map(this::loggedRevocations),
                        suspects.stream().map(this::justReplaced))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private Optional<Suspect> suspect(LeaderInterval old, LeaderInterval next) {
        long replaced = next.span().from();
        long steppedDown = old.span().to();
        long demoted = faults(old.node(), steppedDown, steppedDown + DEMOTION)
                .filter(fault -> fault.has(Effect.SUSPENDS, Effect.STARVES, Effect.FAILS_IO, Effect.STALLS_DISK))
                .mapToLong(fault -> fault.endOr(observed))
                .reduce(steppedDown, Math::max);
        LeaseRenewal grant = renewals.get(0);
        // A leader restarts every TTL when it is elected.
        long expiry = renewals.stream()
                .filter(renewal -> renewal.equals(grant) || renewal.acknowledged() < replaced)
                .mapToLong(LeaseRenewal::earliestExpiry)
                .reduce(old.span().since() + grant.ttl(), Math::max);
        boolean expired = grant.sent() < replaced && expiry < Math.min(observed, demoted + DEMOTION);
        return expired && replaced < observed && recordedSince(Math.max(grant.sent(), steppedDown - grant.ttl()))
                ? Optional.of(new Suspect(old, next, steppedDown, demoted, expiry))
                : Optional.empty();
    }

    /** Returns whether the record has the keep-alives since a time. An excerpt may lack the one that clears a node. */
    private boolean recordedSince(long time) {
        return !context.run().isExcerpt()
                || context.run().history().operations().stream()
                        .anyMatch(operation -> operation.ofClient() && operation.time() <= time);
    }

    /** Finds the failed revocations that made room for the next ones of a batch that began before the step-down. */
    private Optional<Cause> loggedRevocations(Suspect suspect) {
        NodeEvent last = null;
        long pendingUntil = suspect.demoted + TIMEOUT;
        for (NodeEvent event : context.run().events()) {
            if (event.kind() == NodeEvent.Kind.REVOCATION_FAILED
                    && event.node().equals(suspect.old.node())
                    && event.time() > suspect.steppedDown - LOG_ERROR
                    && event.time() < Math.min(pendingUntil, observed + LOG_ERROR)) {
                last = event;
                pendingUntil = event.time() + TIMEOUT;
            }
        }
        return Optional.ofNullable(last)
                .filter(event -> survives(suspect, event.time()) && endedSoonAfter(event.time()))
                .map(event -> cause(
                        suspect,
                        " It was still revoking leases afterwards: it "
                                + event.describe(context.run().info().timeFormat()) + "."));
    }

    private Optional<Cause> justReplaced(Suspect suspect) {
        return suspect.next.span().from() < suspect.demoted + DEMOTION
                        && suspect.steppedDown < observed + LOG_ERROR
                        && survives(suspect, suspect.steppedDown)
                        && endedSoonAfter(suspect.demoted)
                ? Optional.of(cause(suspect, ""))
                : Optional.empty();
    }

    /** Returns whether the process that led, and with it the pending revocations, still existed at a time. */
    private boolean survives(Suspect suspect, long time) {
        long elected = suspect.old.span().from();
        return faults(suspect.old.node(), elected, time)
                .noneMatch(fault -> fault.down().contains(suspect.old.node()) && Roles.mayEnd(fault, elected));
    }

    /** Returns whether the keep-alives stopped succeeding once revocations sent at this time had taken effect. */
    private boolean endedSoonAfter(long sent) {
        long undisturbed = context.activeFaults(sent + LOG_ERROR)
                .mapToLong(fault -> fault.endOr(observed))
                .reduce(sent, Math::max);
        return lastRenewal().sent() < Math.min(undisturbed + COMMIT, sent + TIMEOUT);
    }

    private Cause cause(Suspect suspect, String logged) {
        String node = suspect.old.node();
        long replaced = suspect.next.span().from();
        List<FaultPeriod> faults = faults(node, Math.min(replaced, suspect.steppedDown), suspect.steppedDown + DEMOTION)
                .toList();
        return new Cause(
                rule(suspect, faults),
                node + " believed that it led term " + suspect.old.span().term() + " until "
                        + context.moment(suspect.steppedDown)
                        + "; by the keep-alives that it had served, the lease was due "
                        + context.when(suspect.expiry) + "." + logged + " " + suspect.next.node()
                        + " led term "
                        + suspect.next.span().term() + " from " + context.moment(replaced)
                        + ". The lease was renewed "
                        + context.when(lastRenewal().acknowledged())
                        + " and was gone " + context.when(observed) + ".",
                Math.min(replaced, suspect.expiry),
                List.of(node));
    }

    /** Returns what kept the leader from serving keep-alives. Without a fault, the machine stalled it. */
    private Rule rule(Suspect suspect, List<FaultPeriod> atNode) {
        // A stalled disk comes first, so that an overlapping fault cannot disguise a regression of etcd-io/etcd#15247.
        if (atNode.stream().anyMatch(fault -> fault.has(Effect.FAILS_IO, Effect.STALLS_DISK))) {
            return Rule.LEASES_AFTER_DISK_STALL;
        }
        if (atNode.stream().anyMatch(fault -> fault.has(Effect.SUSPENDS, Effect.STARVES))) {
            return Rule.LEASES_AFTER_PAUSE;
        }
        String node = suspect.old.node();
        boolean partitioned = context.activeFaults(Math.min(suspect.next.span().from(), suspect.steppedDown))
                .anyMatch(fault -> fault.cutsLinkOf(node)
                        || (fault.has(Effect.IMPAIRS_PACKETS, Effect.INTERCEPTS_MESSAGES)
                                && fault.targets().contains(node)));
        return partitioned ? Rule.LEASES_AFTER_PARTITION : Rule.LEASES_AFTER_PAUSE;
    }

    /** Returns the verified faults that targeted a node at some point of an interval. */
    private Stream<FaultPeriod> faults(String node, long from, long to) {
        return context.run().faults().stream()
                .filter(fault -> fault.verified()
                        && fault.begun() != null
                        && fault.targets().contains(node))
                .filter(fault -> fault.start() <= to && fault.endOr(observed) >= from);
    }

    private LeaseRenewal lastRenewal() {
        return renewals.getLast();
    }
}
