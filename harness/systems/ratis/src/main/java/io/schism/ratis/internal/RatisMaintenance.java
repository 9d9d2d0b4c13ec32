package io.schism.ratis.internal;

import io.schism.api.spi.admin.OperatorClient;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.AdminControl;
import io.schism.nemesis.control.Node;
import io.schism.ratis.spi.store.Request;
import io.schism.workloads.client.StoreException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Admin operations on running Ratis nodes: snapshots, empty membership changes and leadership transfer. */
final class RatisMaintenance implements AdminControl {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final OperatorClient<PinnedChannel> operator;

    RatisMaintenance(OperatorClient<PinnedChannel> operator) {
        this.operator = operator;
    }

    @Override
    public Optional<String> unsupportedReason(Action action) {
        return switch (action) {
            case COMPACT ->
                Optional.of("ratis does not support key compaction; use maintenance:snapshot, which truncates its log,"
                        + " or another system");
            case DEFRAGMENT ->
                Optional.of("ratis has no database file to defragment; use maintenance:snapshot or another system");
            case ROLL_LOG ->
                Optional.of("ratis rolls its log often by itself; lower --set segment-size for smaller segments");
            case SNAPSHOT, RECONFIGURE -> Optional.empty();
        };
    }

    @Override
    public String perform(Action action, Node node) {
        if (action == Action.RECONFIGURE) {
            return reconfigure(node);
        }
        return operator.call(node, action.id(), channel -> {
            long previousIndex = StoreException.beforeWrite(() -> NodeRpc.inspect(channel, 0))
                    .snapshotIndex();
            long index = NodeRpc.admin(channel, new Request.TakeSnapshot());
            return String.format(
                    Locale.ROOT, "took a snapshot at index %,d (previous snapshot: %,d)", index, previousIndex);
        });
    }

    /** Sends the change to the leader that the node knows, which may be a stale one. */
    private String reconfigure(Node node) {
        String leader = operator.query(
                        node, channel -> NodeRpc.inspect(channel, 0).leader())
                .filter(name -> !name.isEmpty())
                .orElseThrow(() -> new FaultException(node + " knows no leader"));
        long index = operator.call(
                new Node(leader), "reconfigure", channel -> NodeRpc.admin(channel, new Request.Reconfigure()));
        if (index < 0) {
            return leader + " refused the change, because another is in progress";
        }
        return index == 0
                ? leader + " has appended the change, but not yet committed it"
                : String.format(Locale.ROOT, "%s committed the change at index %,d", leader, index);
    }

    @Override
    public void transferLeadership(Node to) {
        AtomicBoolean requestSent = new AtomicBoolean();
        var _ = operator.callWithQuorum("transfer leadership to " + to, TIMEOUT, channel -> {
            if (!NodeRpc.inspect(channel, 0).node().equals(to.name())) {
                requestSent.set(true);
                return NodeRpc.admin(channel, new Request.TransferLeadership(to.name()));
            }
            if (!requestSent.get()) {
                throw new FaultException(to + " is already the leader");
            }
            return 0L; // an earlier attempt succeeded, but its response was lost
        });
    }
}
