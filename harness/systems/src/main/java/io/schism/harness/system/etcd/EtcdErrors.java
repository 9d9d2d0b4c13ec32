package io.schism.harness.system.etcd;

import io.grpc.Status;
import io.schism.workloads.client.StoreException.Kind;
import java.util.Objects;

/**
 * What etcd's statuses mean, by code, and by text only where two errors share a code. The table is that of Jepsen's etcd tests.
 *
 * <p>A request that gets "too many requests" was refused before it was proposed; etcd declares {@code RESOURCE_EXHAUSTED} for that, and sends
 * {@code UNKNOWN}. With "database space exceeded" the write has been applied. An unexpected code is {@link Kind#OTHER}, never a failure.
 */
final class EtcdErrors {
    private EtcdErrors() {}

    static Kind kindOf(Status status) {
        String text = Objects.requireNonNullElse(status.getDescription(), "");
        if (text.equals("etcdserver: rpc not supported for learner")) {
            return Kind.NOT_LEADER; // refused before it was proposed; the code is another one from 3.6 on
        }
        if (status.getCode() == Status.Code.UNKNOWN && text.equals("channel closed")) {
            return Kind.UNAVAILABLE; // grpc-java's Netty transport reports a lost connection this way
        }
        return switch (status.getCode()) {
            case DEADLINE_EXCEEDED -> Kind.TIMEOUT;
            case UNAVAILABLE -> text.equals("etcdserver: leader changed") ? Kind.LEADER_CHANGED : Kind.UNAVAILABLE;
            case RESOURCE_EXHAUSTED, UNKNOWN ->
                text.equals("etcdserver: too many requests") ? Kind.TOO_MANY_REQUESTS : Kind.OTHER;
            case FAILED_PRECONDITION -> text.equals("etcdserver: not leader") ? Kind.NOT_LEADER : Kind.OTHER;
            case INVALID_ARGUMENT -> Kind.INVALID_REQUEST;
            case OUT_OF_RANGE -> text.contains("compacted") ? Kind.COMPACTED : Kind.INVALID_REQUEST;
            case NOT_FOUND -> Kind.NOT_FOUND;
            case UNAUTHENTICATED, PERMISSION_DENIED -> Kind.REFUSED;
            default -> Kind.OTHER;
        };
    }
}
