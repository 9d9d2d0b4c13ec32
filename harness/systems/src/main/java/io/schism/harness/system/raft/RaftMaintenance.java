package io.schism.harness.system.raft;

import io.schism.harness.system.OperatorClient;
import io.schism.harness.system.channel.PinnedChannel;
import io.schism.harness.system.raft.store.Request;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.AdminControl;
import io.schism.nemesis.target.Node;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Admin operations on running Ratis nodes: snapshots and leadership transfer. */
final class RaftMaintenance implements AdminControl {
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final OperatorClient<PinnedChannel> operator;

    RaftMaintenance(OperatorClient<PinnedChannel> operator) {
        this.operator = operator;
    }

    @Override
    public Optional<String> refusal(Action action) {
        return switch (action) {
            case COMPACT ->
                Optional.of("ratis does not support key compaction; use maintenance:snapshot, which truncates its log,"
                        + " or another system");
            case DEFRAGMENT ->
                Optional.of("ratis has no database file to defragment; use maintenance:snapshot or another system");
            case SNAPSHOT -> Optional.empty();
        };
    }

    @Override
    public String perform(Action action, Node node) {
        return operator.ask(node, action.word(), channel -> {
            long before = NodeCall.inspect(channel, 0).snapshotIndex();
            long index = NodeCall.operate(channel, new Request.TakeSnapshot());
            return String.format(Locale.ROOT, "took a snapshot at index %,d (previous snapshot: %,d)", index, before);
        });
    }

    @Override
    public void transferLeadership(Node to) {
        AtomicBoolean asked = new AtomicBoolean();
        var unused = operator.agree("transfer leadership to " + to, PATIENCE, channel -> {
            if (!NodeCall.inspect(channel, 0).node().equals(to.name())) {
                asked.set(true);
                return NodeCall.operate(channel, new Request.MoveLeader(to.name()));
            }
            if (!asked.get()) {
                throw new FaultException(to + " is already the leader");
            }
            return 0L; // an earlier attempt succeeded, but its response was lost
        });
    }
}
