package io.schism.etcd.spi.client;

import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.util.Objects;
import java.util.Set;
import shaded.schism.io.etcd.jetcd.api.WatchResponse;
import shaded.schism.io.grpc.Status;

/**
 * Classifies etcd's gRPC errors by status code, and by text only where two errors share a code. The classification
 * follows Jepsen's etcd tests.
 *
 * <p>"too many requests" means that the request was rejected before it was proposed; etcd declares it as
 * {@code RESOURCE_EXHAUSTED} but sends {@code UNKNOWN}. With "database space exceeded", the write may have been
 * applied. Unexpected codes map to {@link Kind#OTHER}, which is indeterminate.
 */
public final class EtcdErrors {
    private static final String FUTURE_REVISION = "etcdserver: mvcc: required revision is a future revision";

    /**
     * The errors of a put with ignore_value or ignore_lease, a lock, a proclaim and a leader request whose key does not
     * exist. None has the code {@code NOT_FOUND}.
     */
    private static final Set<String> MISSING_KEY = Set.of(
            "etcdserver: key not found", "mutex: session is expired", "election: not leader", "election: no leader");

    private EtcdErrors() {}

    public static Kind kindOf(Status status) {
        String text = Objects.requireNonNullElse(status.getDescription(), "");
        if (text.equals("etcdserver: rpc not supported for learner")) {
            return Kind.NOT_LEADER; // rejected before it was proposed; the status code changed in 3.6
        }
        if (text.endsWith("revision of auth store is old") || text.endsWith("revision in header is old")) {
            return Kind.UNAVAILABLE; // the token has just become outdated, perhaps between the steps of a lock request
        }
        if (MISSING_KEY.contains(text)) {
            return Kind.NOT_FOUND;
        }
        if (text.equals("etcdserver: lease already exists")) {
            return Kind.CONFLICT;
        }
        if (status.getCode() == Status.Code.UNKNOWN && text.equals("channel closed")) {
            return Kind.UNAVAILABLE; // grpc-java's Netty transport reports a lost connection this way
        }
        return switch (status.getCode() == Status.Code.UNKNOWN ? codeOf(text) : status.getCode()) {
            case UNIMPLEMENTED -> Kind.UNSUPPORTED;
            case DEADLINE_EXCEEDED -> Kind.TIMEOUT;
            case UNAVAILABLE -> text.equals("etcdserver: leader changed") ? Kind.LEADER_CHANGED : Kind.UNAVAILABLE;
            case RESOURCE_EXHAUSTED, UNKNOWN ->
                text.equals("etcdserver: too many requests") ? Kind.TOO_MANY_REQUESTS : Kind.OTHER;
            case FAILED_PRECONDITION -> text.equals("etcdserver: not leader") ? Kind.NOT_LEADER : Kind.OTHER;
            case INVALID_ARGUMENT ->
                text.startsWith("etcdserver: unsupported") ? Kind.UNSUPPORTED : Kind.INVALID_REQUEST;
            case OUT_OF_RANGE -> text.contains("compacted") ? Kind.COMPACTED : Kind.INVALID_REQUEST;
            case NOT_FOUND -> Kind.NOT_FOUND;
            case UNAUTHENTICATED, PERMISSION_DENIED -> Kind.REFUSED;
            default -> Kind.OTHER;
        };
    }

    /** Maps "future revision" to {@link Kind#NOT_FOUND}: a lagging member serves serializable reads from old state. */
    static StoreException ofSerializableRead(StoreException error) {
        return String.valueOf(error.getMessage()).endsWith(FUTURE_REVISION)
                ? new StoreException(Kind.NOT_FOUND, FUTURE_REVISION, error)
                : error;
    }

    /**
     * Restores the status code of an error that arrived as {@code UNKNOWN}. The gRPC proxy drops the code of every
     * error (etcd #13409), and kine has none for the calls that it lacks.
     */
    private static Status.Code codeOf(String text) {
        if (text.startsWith("etcdserver: request timed out")) {
            return Status.Code.UNAVAILABLE;
        }
        return switch (text) {
            case "etcdserver: leader changed",
                    "etcdserver: no leader",
                    "etcdserver: server stopped",
                    "raft proposal dropped",
                    "not a primary lessor" -> Status.Code.UNAVAILABLE;
            case "etcdserver: not leader" -> Status.Code.FAILED_PRECONDITION;
            case "etcdserver: requested lease not found" -> Status.Code.NOT_FOUND;
            case "etcdserver: mvcc: required revision has been compacted", FUTURE_REVISION -> Status.Code.OUT_OF_RANGE;
            case "etcdserver: duplicate key given in txn request",
                    "etcdserver: too many operations in txn request",
                    "etcdserver: request is too large",
                    "etcdserver: key not found" -> Status.Code.INVALID_ARGUMENT;
            case "etcdserver: permission denied" -> Status.Code.PERMISSION_DENIED;
            case "context deadline exceeded" -> Status.Code.DEADLINE_EXCEEDED;
            default -> text.matches("[a-z ]+ is not supported") ? Status.Code.UNIMPLEMENTED : Status.Code.UNKNOWN;
        };
    }

    /** Returns the error of a response with which a member has canceled a watch. */
    public static StoreException ofCanceledWatch(WatchResponse message) {
        if (message.getCompactRevision() > 0) {
            return StoreException.compactedAt(message.getCompactRevision());
        }
        if (message.getCancelReason().endsWith("required revision is a future revision")) {
            return new StoreException(Kind.UNSUPPORTED, "watch from a future revision", null); // etcd would wait
        }
        // A token expires, and a restarted member forgets it.
        Kind kind = message.getCancelReason().endsWith("invalid auth token") ? Kind.UNAVAILABLE : Kind.OTHER;
        return new StoreException(kind, "the watch was cancelled: " + message.getCancelReason(), null);
    }
}
