package io.schism.etcd.internal.security;

import io.schism.checkers.UsageException;
import io.schism.etcd.spi.client.Bytes;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.util.Optional;
import java.util.stream.Stream;
import shaded.schism.io.etcd.jetcd.api.AuthGrpc;
import shaded.schism.io.etcd.jetcd.api.AuthRoleGetRequest;
import shaded.schism.io.etcd.jetcd.api.AuthUserGetRequest;
import shaded.schism.io.etcd.jetcd.api.AuthUserListRequest;
import shaded.schism.io.etcd.jetcd.api.DeleteRangeRequest;
import shaded.schism.io.etcd.jetcd.api.KVGrpc;
import shaded.schism.io.etcd.jetcd.api.RangeRequest;
import shaded.schism.io.etcd.jetcd.api.RequestOp;
import shaded.schism.io.etcd.jetcd.api.TxnRequest;

/** Asks a member what its client may do. Changes no key, and creates no revision. */
final class UserRights {
    private final PinnedChannel channel;
    private final String user;

    /** Prepares the questions; {@code user} is the name of the login or the certificate, and empty without either. */
    UserRights(PinnedChannel channel, String user) {
        this.channel = channel;
        this.user = user;
    }

    /**
     * Returns the prefix to which the run must keep: the requested one or, for a user without the root role, one that
     * the user may read and write.
     *
     * @throws UsageException if there is no such user, or no such prefix
     * @throws StoreException if the member cannot tell now
     */
    Optional<String> prefix(Optional<String> requested) {
        if (isRoot()) {
            return requested;
        }
        Optional<String> usable = requested.isPresent()
                ? requested.filter(this::mayUse)
                : Optional.of(EtcdSettings.PREFIX.defaultValue())
                        .filter(this::mayUse)
                        .or(() -> granted().filter(this::mayUse).findFirst());
        if (usable.isEmpty()) {
            throw new UsageException("does not let the user " + user + " read and write "
                    + requested
                            .map(prefix -> "under " + prefix + "; grant that, or change or omit --set prefix")
                            .orElse("under any prefix; grant one, or name another user in ETCDCTL_USER"));
        }
        return usable;
    }

    /** Everyone is root while authentication is off. */
    private boolean isRoot() {
        try {
            return isPermitted(() -> {
                var _ = channel.call(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance());
            });
        } catch (StoreException e) {
            String error = String.valueOf(e.getMessage());
            if (error.endsWith("user name is empty")) {
                throw new UsageException("requires a user; set ETCDCTL_USER and ETCDCTL_PASSWORD", e);
            }
            if (error.endsWith("user name not found")) {
                throw new UsageException(
                        "has no user " + user + ", the common name of ETCDCTL_CERT; use the certificate of a user,"
                                + " or set ETCDCTL_USER and ETCDCTL_PASSWORD",
                        e);
            }
            if (e.kind() == Kind.UNSUPPORTED) {
                return true;
            }
            throw e;
        }
    }

    /** etcd checks the permissions for both branches of a transaction, including the one that it does not take. */
    private boolean mayUse(String prefix) {
        TxnRequest request = TxnRequest.newBuilder()
                .addFailure(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder()
                                .setKey(Bytes.of(prefix))
                                .setRangeEnd(Bytes.prefixEnd(prefix))))
                .addFailure(RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                                .setKey(Bytes.of(prefix))
                                .setRangeEnd(Bytes.prefixEnd(prefix))))
                .build();
        return isPermitted(() -> {
            var _ = channel.call(KVGrpc.getTxnMethod(), request);
        });
    }

    /** Returns the starts of the ranges in the user's own roles, which every user may read. */
    private Stream<String> granted() {
        return channel
                .call(
                        AuthGrpc.getUserGetMethod(),
                        AuthUserGetRequest.newBuilder().setName(user).build())
                .getRolesList()
                .stream()
                .map(role -> AuthRoleGetRequest.newBuilder().setRole(role).build())
                .flatMap(role -> channel.call(AuthGrpc.getRoleGetMethod(), role).getPermList().stream())
                .map(permission -> permission.getKey().toStringUtf8())
                .filter(start -> !start.isEmpty())
                .sorted();
    }

    /** Returns whether a request succeeds, and throws any error but a denial. */
    static boolean isPermitted(Runnable request) {
        try {
            request.run();
            return true;
        } catch (StoreException e) {
            if (String.valueOf(e.getMessage()).endsWith("permission denied")) {
                return false;
            }
            throw e;
        }
    }
}
