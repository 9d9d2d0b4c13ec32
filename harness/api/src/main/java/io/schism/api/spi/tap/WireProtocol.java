package io.schism.api.spi.tap;

import io.schism.api.system.RaftDecoder;
import io.schism.checkers.raft.Dialect;
import io.schism.checkers.raft.RaftMessage;
import io.schism.nemesis.control.Node;
import java.io.IOException;

/**
 * The peer protocol of a Raft library. Schism finds implementations with {@link java.util.ServiceLoader}, and offers
 * them every connection between two nodes, whatever the system under test. The first decoded message identifies the
 * library.
 *
 * <p>All decoders of a run are called on one thread, with copies of the bytes. If one throws, its Raft groups are
 * reported as not checked from then on; links and disks are not affected.
 */
public interface WireProtocol {
    /** The number of bytes that {@link #matches} receives. No Raft message may be shorter. */
    int OPENING_BYTES = 16;

    /** Returns the library's name as a system, such as {@code ratis}, which selects its known bugs. */
    String id();

    /** Returns the name that reports use, such as {@code Ratis over gRPC}. */
    String name();

    /**
     * Returns whether a connection has this protocol's framing, given the first {@value #OPENING_BYTES} bytes of its
     * client. Such a connection may still carry no Raft message.
     */
    boolean matches(byte[] opening);

    /**
     * Returns whether the decoder leaves out the reads that a leader lease may serve, so that a quorum must confirm
     * every read index that it reports. False by default.
     */
    default boolean omitsLeaseReads() {
        return false;
    }

    /** Returns a decoder for a new cluster: at the start of the run, and after each restore. */
    Decoder decoder();

    /** Decodes the connections and files of one cluster, whose nodes may run several Raft groups. */
    interface Decoder extends RaftDecoder {
        /** Returns a decoder for a new TCP connection, which passes on each message as soon as it is complete. */
        ConnectionDecoder connection(Node client, Node server, Sink sink);

        /** Returns how the messages differ from those of the Raft paper; by default, they do not. */
        default Dialect dialect() {
            return Dialect.STANDARD;
        }

        /** Returns the group that owns one of the {@link #files}. */
        default String group(String path) {
            return "";
        }

        /**
         * Returns whether each new leader appends an entry that lists the voters; true by default. The decoder then
         * leaves the library's peer IDs in configurations and votes, and {@linkplain Sink#identify identifies} their
         * nodes. Otherwise it names the members itself, and the initial voters are the nodes that exchange messages.
         */
        default boolean announcesVoters() {
            return true;
        }
    }

    /** Receives what a connection carries. A group is named as in the library, or empty if it has only one. */
    interface Sink {
        /** Receives a message, whose sender and receiver are {@linkplain RaftDecoder#member member names}. */
        void message(String group, RaftMessage message);

        /** Reports the name of the node on which a peer runs, before the message that shows it. Idempotent. */
        default void identify(String group, String peerId, String node) {}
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
}
