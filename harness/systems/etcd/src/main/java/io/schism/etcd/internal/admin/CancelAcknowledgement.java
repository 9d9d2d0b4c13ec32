package io.schism.etcd.internal.admin;

import java.time.Duration;
import shaded.schism.io.etcd.jetcd.api.StatusResponse;

/**
 * A successful response to the cancellation of a downgrade. Immutable.
 *
 * @param node the name of the member that responded
 * @param before the member's status before the request
 * @param after its status after the response
 */
public record CancelAcknowledgement(String node, Duration latency, StatusResponse before, StatusResponse after) {
    /** The lower bound of the server's own timeout for a request. */
    private static final Duration SERVER_TIMEOUT = Duration.ofSeconds(5);

    /** The number of unapplied entries above which a member rejects proposals. */
    private static final long MAX_BACKLOG = 5_000;

    /** Returns whether the downgrade has ended. */
    public boolean effective() {
        return !EtcdDowngrade.isInProgress(after);
    }

    /** Returns whether a timeout, an election or a backlog can have kept the member from committing the request. */
    public boolean hindered() {
        return latency.compareTo(SERVER_TIMEOUT) >= 0
                || before.getLeader() == 0
                || before.getLeader() != after.getLeader()
                || before.getRaftTerm() != after.getRaftTerm()
                || after.getRaftIndex() - before.getRaftAppliedIndex() > MAX_BACKLOG;
    }
}
