package io.schism.checkers.store;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Finds keep-alives that succeed although the revocation of their lease was acknowledged before they were sent. A
 * stale leader may not know of the revocation (etcd-io/etcd#18428). A keep-alive therefore counts only if a grant shows
 * that its leader still had a quorum after the revocation. Not thread-safe.
 */
final class RevokedLeases {
    static final Anomaly RENEWED = Anomaly.of("renewed-after-revocation");

    private final LeaseCheck leases;
    private final Violations violations;
    private final GuaranteeTally tally;

    /** The keep-alives whose leader a later grant may still confirm, oldest first. */
    private final Queue<Suspect> suspects = new ArrayDeque<>();

    private record Suspect(StoreCall keepAlive, LeaseResponse response, Operation revoked, List<StoreCall> witnesses) {}

    RevokedLeases(LeaseCheck leases, Violations violations) {
        this.leases = leases;
        this.violations = violations;
        this.tally = violations.guarantee(LeaseTiming.REVOCATION);
    }

    /** Records the outcome of a call, whose response is null unless it succeeded. */
    void completed(StoreCall call, @Nullable StoreResponse response) {
        if (!(call.request() instanceof KeepAlive keepAlive)) {
            return;
        }
        StoreCall revoke = leases.revocationBefore(keepAlive.lease(), call);
        if (revoke == null) {
            return;
        }
        if (response instanceof LeaseResponse renewed) {
            suspects.add(new Suspect(call, renewed, revoke.completion(), leases.witnesses(keepAlive.lease(), call)));
        } else if (call.completion().errorKind() == ErrorKind.NOT_FOUND) {
            tally.checked();
        }
    }

    /** Reports the suspects whose leader is confirmed, and excuses the others that had completed by a time. */
    void decideUntil(long time) {
        while (!suspects.isEmpty()) {
            Suspect oldest = suspects.element();
            Operation renewed = oldest.keepAlive.completion();
            if (leases.terms().hadQuorumAfter(oldest.response.leader(), oldest.revoked.time())) {
                report(oldest);
            } else if (renewed.time() <= time) {
                tally.excuse(LeaseTiming.UNCONFIRMED_KEEP_ALIVE.since(oldest.revoked.time(), renewed));
            } else {
                return;
            }
            suspects.remove();
        }
    }

    private void report(Suspect suspect) {
        StoreCall call = suspect.keepAlive;
        tally.checked();
        String message = "Keep-alive after revocation: " + call + " succeeded" + violations.at(call.completion())
                + ", but was sent " + Formats.duration(call.invocation().time() - suspect.revoked.time())
                + " after the revoke " + suspect.revoked.origin() + " had been acknowledged; the leader of term "
                + suspect.response.leader() + " still had a quorum";
        violations.add(PendingViolation.of(RENEWED, call, message, null, call.revision())
                .withLease(suspect.response.lease(), suspect.witnesses));
    }
}
