package io.schism.api.system;

import io.schism.api.environment.Environment;
import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.RaftEvent.Configured;
import io.schism.checkers.raft.RaftEvent.HardState;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * A {@link Database} whose peer traffic and log files can be decoded, so that the {@linkplain RaftRule rules of Raft}
 * are checked on unmodified servers. A system can instead write the events itself; see {@code
 * docs/reference/raft-trace.md}.
 *
 * <p>All decoders of a run are called on one thread, with copies of the bytes. If one throws, the rest of the run is
 * reported as not checked, and no further message is held or dropped; links and disks are not affected.
 */
public interface RaftProtocol {
    /** Returns why the peer traffic cannot be decoded with the current settings, or empty if it can. */
    default Optional<String> raftUnsupportedReason() {
        return Optional.empty();
    }

    /** Returns whether the settings turn fsync off. A power failure then releases a member from what it has sent. */
    default boolean raftSkipsSyncs() {
        return false;
    }

    /**
     * Asks the nodes which configuration they use, and leaves out those that do not respond. Called every second, on a
     * thread of its own. None by default.
     *
     * @param time the time of the returned events
     */
    default List<Configured> raftConfigurations(Environment environment, long time) {
        return List.of();
    }

    /** Returns a decoder for a new cluster: at the start of the run, and after each restore. */
    Decoder raftDecoder();

    /** Decodes the connections and files of one cluster. It names each initial member after its node. */
    interface Decoder {
        /** Returns how the members form quorums and change the voters. */
        default Quorums quorums() {
            return Quorums.majorities(Quorums.Changes.ON_APPEND);
        }

        /** Returns the name of the member that last ran on a node. */
        default String member(Node node) {
            return node.name();
        }

        /** Returns a decoder for a new TCP connection, which passes on each message as soon as it is complete. */
        ConnectionDecoder connection(Node client, Node server, Consumer<RaftMessage> messages);

        /** Matches the paths, relative to the data directory, that hold log entries, terms or votes. */
        Pattern files();

        /** Returns a decoder for what one process writes to such a file. */
        FileDecoder file(Node node, String path, FileContent content);
    }

    /** Decodes both directions of a connection, from their first bytes on, in pieces of any size. */
    interface ConnectionDecoder {
        /** Decodes the next bytes of the node that opened the connection. */
        void fromClient(byte[] bytes) throws IOException;

        /** Decodes the next bytes of the node that accepted it. */
        void fromServer(byte[] bytes) throws IOException;

        /**
         * Returns whether the piece that was decoded last could be removed from its stream, or swapped with an adjacent
         * piece of this kind, without changing how the receiver reads the rest. Otherwise, holding one of its messages
         * holds the whole connection, and dropping one resets it.
         */
        default boolean lastPieceIsSeparable() {
            return false;
        }
    }

    /** Decodes the writes to one file. */
    interface FileDecoder {
        /** Decodes a write at a byte offset. A record may span consecutive writes. */
        void write(long offset, byte[] bytes) throws IOException;
    }

    /** Receives the records of a file as soon as they are complete. */
    interface FileContent {
        /** Receives a log entry, which replaces those from its index on. */
        void entry(LogEntry entry);

        /** Receives the term and vote. */
        void state(HardState state);

        /** Receives the index of a snapshot. */
        void snapshot(long index);
    }
}
