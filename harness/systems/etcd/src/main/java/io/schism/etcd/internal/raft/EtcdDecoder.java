package io.schism.etcd.internal.raft;

import io.schism.api.system.RaftProtocol;
import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftRule;
import io.schism.checkers.raft.RaftRule.Circumstance;
import io.schism.checkers.raft.RaftRule.Deviation;
import io.schism.nemesis.control.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Decodes the Raft messages and log records of one etcd cluster. */
public final class EtcdDecoder implements RaftProtocol.Decoder {
    private final RaftPb raft;

    /** Creates a decoder that learns the names of members from their connections. */
    public EtcdDecoder() {
        this(new RaftPb(description -> Optional.empty()));
    }

    EtcdDecoder(RaftPb raft) {
        this.raft = raft;
    }

    /**
     * Returns the known deviations of etcd, with or without {@code --unsafe-no-fsync}.
     *
     * @param knownRelease whether the binary is a release that is known to have etcd's protocol bugs
     */
    public static List<Deviation> deviations(boolean unsafeNoFsync, boolean knownRelease) {
        if (unsafeNoFsync) {
            return Deviation.of(
                    "etcd-unsafe-no-fsync",
                    Circumstance.ANY,
                    RaftRule.TERM_SYNCED,
                    RaftRule.VOTE_SYNCED,
                    RaftRule.ACK_SYNCED,
                    RaftRule.LEADER_SYNCED);
        }
        List<Deviation> bugs = new ArrayList<>(Deviation.of(
                "etcd-unsynced-recovery",
                Circumstance.RECOVERED,
                RaftRule.TERM_SYNCED,
                RaftRule.VOTE_SYNCED,
                RaftRule.ACK_SYNCED));
        bugs.addAll(Deviation.of("etcd-resurrected-entries", Circumstance.RESURRECTED, RaftRule.ACK_SURVIVES_RESTART));
        return knownRelease ? bugs : bugs.stream().map(Deviation::suspected).toList();
    }

    @Override
    public Quorums quorums() {
        return Quorums.majorities(Quorums.Changes.ON_APPLY);
    }

    @Override
    public String member(Node node) {
        return raft.member(node);
    }

    @Override
    public RaftProtocol.ConnectionDecoder connection(Node client, Node server, Consumer<RaftMessage> messages) {
        return new RaftHttpConnection(raft, client, server, messages);
    }

    /** The directory and each segment are first written under temporary names. */
    @Override
    public Pattern files() {
        return Pattern.compile("member/wal.*\\.(wal|tmp)");
    }

    @Override
    public RaftProtocol.FileDecoder file(Node node, String path, RaftProtocol.FileContent content) {
        return new WalSegment(raft, node, content);
    }
}
