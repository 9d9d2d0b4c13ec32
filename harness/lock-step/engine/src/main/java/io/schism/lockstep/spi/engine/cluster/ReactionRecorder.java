package io.schism.lockstep.spi.engine.cluster;

import io.schism.api.spi.process.CrashReport;
import io.schism.api.system.RaftDecoder;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.core.spi.protocol.DiskEvents;
import io.schism.lockstep.LockStep.Message;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.workspace.Workspace;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Records the writes, messages and responses with which a node has reacted to an input. Not thread-safe. */
final class ReactionRecorder {
    private final ClusterState state;
    private final EpisodeLog log;
    private final Workspace workspace;
    private final RaftDecoder decoder;
    private final DiskEvents diskEvents = new DiskEvents();

    /** The messages of the node that is reacting, which are recorded after the writes and syncs that preceded them. */
    private final List<Message> sent = new ArrayList<>();

    ReactionRecorder(ClusterState state, Workspace workspace, RaftDecoder decoder) {
        this.state = state;
        this.workspace = workspace;
        this.decoder = decoder;
        log = state.log();
    }

    void started(Node node) {
        log.traced(new RaftEvent.Started(log.now(), node.name()));
        diskEvents.restarted(node);
    }

    void sent(Message message) {
        sent.add(message);
    }

    /** Records the output in an order that does not depend on which of the node's threads was first. */
    void recordOutput() throws IOException {
        readJournal();
        sent.sort(Comparator.comparing((Message message) -> message.to().name()).thenComparing(Message::kind));
        for (Message message : sent) {
            state.messages().add(message, log.sent(message));
            SteppedNode sender = state.node(message.from());
            if (message.raft().isPresent()) {
                follow(sender, message.raft().get());
            } else if (!sender.leads()) {
                // A follower's message without a description may forward its open reads to the leader.
                state.clients().askedForReadIndex(sender.name());
            }
        }
        sent.clear();
        state.store().ifPresent(all -> all.history().flush());
        state.application().ifPresent(ApplicationClients::flush);
        state.clients().flush(node -> state.node(node).impaired());
    }

    private void follow(SteppedNode sender, RaftMessage message) {
        SteppedNode.RaftState before = sender.state();
        sender.role().sent(message);
        SteppedNode.RaftState after = sender.state();
        if (before.role() != after.role() || before.term() != after.term()) {
            log.changedRole(sender.name(), after.role(), after.term());
        }
        if (message.type() == MessageType.VOTE) {
            sender.output().beginCampaign();
        }
        if (message.type() == MessageType.READ_INDEX
                && message.from().equals(sender.name().name())) {
            state.clients().askedForReadIndex(sender.name());
        }
    }

    void readJournal() throws IOException {
        if (state.shape().disks()) {
            workspace.disks().readJournal((age, operation) -> decode(operation));
        }
    }

    /** The format may have changed on purpose, so the episode continues. A restart shows whether the node reads it. */
    private void decode(FileOperation operation) {
        try {
            if (log.undecodable().isEmpty()) {
                diskEvents.decode(log.now(), decoder, operation).ifPresent(log::traced);
            }
        } catch (IOException e) {
            log.cannotDecode(CrashReport.printable("cannot decode what " + operation.node() + " wrote to "
                    + operation.path() + ": " + e.getMessage()));
        }
    }
}
