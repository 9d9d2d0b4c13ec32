package io.schism.etcd.internal;

import io.schism.api.environment.Environment;
import io.schism.api.spi.admin.NodePoll;
import io.schism.api.system.ClientContext;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.UsageException;
import io.schism.etcd.internal.admin.EtcdReplica;
import io.schism.etcd.internal.security.ContainerTls;
import io.schism.etcd.internal.security.UserAccess;
import io.schism.etcd.spi.client.Bytes;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.control.Node;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import shaded.schism.io.etcd.jetcd.api.KVGrpc;
import shaded.schism.io.etcd.jetcd.api.RangeRequest;

/** Probes members that the user has configured, with no more rights than the user has. Thread-safe. */
final class UserCluster {
    /** How long a member may refuse the user, whom another container may still be creating. */
    private static final Duration REFUSAL_GRACE = Duration.ofSeconds(5);

    private final UserAccess access;
    private final Map<Node, Refusal> refusals = new ConcurrentHashMap<>();

    private record Refusal(String reason, Deadline grace) {}

    UserCluster(UserAccess access) {
        this.access = access;
    }

    /** Returns whether a member admits the user, and throws unless it then serves a linearizable read. */
    boolean ready(ClientContext context) {
        try {
            access.enter(context.address());
        } catch (UsageException e) {
            refusals.merge(
                    context.node(),
                    new Refusal(context.node() + " " + e.getMessage(), Deadline.after(REFUSAL_GRACE)),
                    (first, last) -> new Refusal(last.reason, first.grace));
            return false;
        }
        refusals.remove(context.node());
        try (PinnedChannel channel = access.open(context.address(), context.timeout())) {
            return revision(channel) > 0;
        }
    }

    /** Returns the revision from a linearizable read of a key that the user may read. */
    long revision(PinnedChannel channel) {
        RangeRequest read = RangeRequest.newBuilder()
                .setKey(Bytes.of(access.prefix().orElse("") + "health"))
                .build();
        return channel.call(KVGrpc.getRangeMethod(), read).getHeader().getRevision();
    }

    /** Returns why a member keeps refusing the user. */
    Optional<String> refusal(Node node) {
        return Optional.ofNullable(refusals.get(node))
                .filter(refusal -> refusal.grace.passed())
                .map(Refusal::reason);
    }

    /** Returns the member that leads the highest term, from a source that needs no role. */
    Optional<Node> leader(Environment environment, Duration timeout) {
        return NodePoll.query(environment.nodes(), node -> {
                    InetSocketAddress address = environment.clientAddress(node);
                    return EtcdReplica.termLed(address, access.tls(address).map(ContainerTls::sockets), timeout);
                })
                .entrySet()
                .stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey);
    }
}
