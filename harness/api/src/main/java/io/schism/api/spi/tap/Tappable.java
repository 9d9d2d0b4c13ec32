package io.schism.api.spi.tap;

import io.schism.api.environment.Environment;
import io.schism.api.environment.InternalFailure;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;

/** An environment that carries the traffic between its nodes, and can show it to a tap. */
public interface Tappable {
    /** Returns the environment if it carries the traffic of this run. */
    static Optional<Tappable> of(Environment environment) {
        return environment instanceof Tappable tappable
                        && tappable.tapUnsupportedReason().isEmpty()
                ? Optional.of(tappable)
                : Optional.empty();
    }

    /** Returns why the traffic of this run cannot be shown, with a hint, or empty if it can. */
    default Optional<String> tapUnsupportedReason() {
        return Optional.empty();
    }

    /** Returns whether a tap can be installed. One that sees no traffic can still set variables and follow restarts. */
    default boolean acceptsTap() {
        return tapUnsupportedReason().isEmpty();
    }

    /**
     * Looks for open connections between nodes that do not pass through the proxy, and returns all that any call has
     * found. A connection that opens and closes between two calls is missed. Takes milliseconds. Thread-safe.
     */
    default List<Bypass> bypasses() {
        return List.of();
    }

    /**
     * A connection between two nodes that no tap can read. If it is direct, no fault affects it either.
     *
     * @param message names the nodes and the port, with a hint
     * @param partial whether the proxy may carry other traffic of the same protocol, so that a tap sees only a part
     */
    record Bypass(String message, boolean partial) {}

    /** Installs the tap. Call this before the first node starts. */
    void tap(Tap tap);

    /** Makes the proxy terminate TLS between the nodes, where it can. Call this before the first node starts. */
    default void terminateTls(PeerTls system) {}

    /**
     * Returns why the proxy has passed TLS through despite {@link #terminateTls}, if it has. The result is partial if
     * it has also terminated some. Takes milliseconds. Thread-safe.
     */
    default Optional<Bypass> tlsPassedThrough() {
        return Optional.empty();
    }

    /**
     * Starts recording the writes and syncs of the nodes that have mounted disks. Call this once, before they start.
     *
     * @param files matches the paths to record, relative to the data directory
     * @throws IOException if the journal cannot be created
     */
    Journal journal(Pattern files) throws IOException;

    /** A TCP proxy in this process for nodes that run elsewhere. It impairs and shows their traffic. Thread-safe. */
    interface Relay extends NetworkControl, AutoCloseable {
        /** An {@code EnvironmentProvider} that lends its proxy to other environments. */
        interface Lender {
            /** Returns a relay that has no ports yet. */
            Relay relay();
        }

        /** Shows all later connections between two nodes to the tap. */
        void tap(Tap tap);

        /** See {@link Tappable#terminateTls}. */
        void terminateTls(PeerKeys.Source keys);

        /** See {@link Tappable#tlsPassedThrough}. */
        Optional<Bypass> tlsPassedThrough();

        /** Opens a port on the loopback interface through which clients reach a node, and returns it. */
        InetSocketAddress openClientPort(Node node, InetSocketAddress target);

        /** Sends the later connections to a node's {@linkplain #openClientPort client port} to another address. */
        void moveClientPort(Node node, InetSocketAddress target);

        /** A node that connects to another, and the DSCP value of the packets with which the relay does so for it. */
        record Sender(Node node, int dscp) {}

        /**
         * Opens a port on all local addresses through which the other nodes reach a node, and returns it.
         *
         * @param targets returns the real destination of a connection, given the local address that accepted it
         * @param senders returns the node that has a remote address; connections from any other are reset
         */
        int openPeerPort(
                Node node,
                Function<InetAddress, InetSocketAddress> targets,
                Function<InetAddress, Optional<Sender>> senders);

        /** Records whether a node is running. While it is not, its client port refuses connections. */
        void reachable(Node node, boolean running);

        /** Returns the first internal error, whose effect could be mistaken for a fault. */
        Optional<InternalFailure> defect();

        @Override
        void close();
    }

    /** The completed writes and syncs of all nodes. Each is recorded before its system call returns. */
    interface Journal {
        /** Stays empty. */
        Journal NONE = new Journal() {};

        /** Waits until the file operations and the traffic that another process has recorded so far have arrived. */
        default void catchUp() {}

        /** Returns the position after all that has been recorded. Cheap and thread-safe. */
        default long position() {
            return 0;
        }

        /** Returns the share of the journal's room that unread operations take, from 0 to 1. Cheap and thread-safe. */
        default double usage() {
            return 0;
        }

        /** Passes on the unread operations before a position. Returns false if some were lost for lack of room. */
        default boolean readTo(long position, Handler handler) throws IOException {
            return true;
        }

        /** Receives operations. */
        interface Handler {
            /** Receives an operation that completed the given number of nanoseconds ago. */
            void accept(long ageNanos, FileOperation operation) throws IOException;
        }
    }

    /** Observes the nodes. Called on the environment's threads, so it must be thread-safe, and never block or throw. */
    interface Tap {
        /** Observes nothing. */
        Tap NONE = new Tap() {};

        /** Returns variables to add to the environment of every node. */
        default Map<String, String> variables() {
            return Map.of();
        }

        /** Reports a change before the node can act on it. */
        default void changed(Node node, NodeChange change) {}

        /**
         * Passes the value of {@link Flow#intercepts} to a proxy in another process, now and whenever it may have
         * changed. The change waits for the listener.
         */
        default void watchInterception(Consumer<Boolean> listener) {}

        /**
         * Runs calls to this tap and its flows as if they had been made at an earlier {@link System#nanoTime}. A proxy
         * in another process uses this to report in batches. The order of the calls takes precedence over their times.
         */
        default void backdate(long nanoTime, Runnable reports) {
            reports.run();
        }

        /** Reports a connection attempt, and returns the observer of what the client sends. */
        default Flow connecting(Node client, Node server) {
            return Flow.NONE;
        }
    }

    /** What happened to a node that is not running. */
    enum NodeChange {
        STARTING,
        POWER_LOST,
        /** Its files were deleted or corrupted. */
        DATA_LOST,
        /** Its files were replaced with those of a new cluster. */
        RESTORED
    }

    /**
     * Observes one direction of a connection, on one thread. Sending and delivery are separate steps, between which a
     * link may hold the bytes for any time, or lose them.
     */
    interface Flow {
        /** Observes nothing. */
        Flow NONE = new Flow() {};

        /** Reports that the server has accepted the connection, and returns the observer of the opposite direction. */
        default Flow accepted() {
            return NONE;
        }

        /** Reports the next bytes of the sender. The observer must neither change nor keep the buffer. */
        default void sent(ByteBuffer bytes) {}

        /** Returns whether the next bytes must be passed to {@link #intercepted} instead of {@link #sent}. */
        default boolean intercepts() {
            return false;
        }

        /** Takes the next bytes of the sender. Called for all bytes until every piece has been handed back. */
        default void intercepted(Piece piece) {
            piece.forward();
        }

        /**
         * Reports that the first {@code total} bytes of the flow may reach the receiver from now on. Intercepted bytes
         * count in the order in which they were forwarded.
         */
        default void delivering(long total) {}
    }

    /**
     * Bytes that were taken out of a connection. Exactly one of the three actions hands them back, from any thread;
     * the actions of one flow take effect in the order of their calls.
     */
    interface Piece {
        /** Returns the bytes, which must not be changed. */
        byte[] bytes();

        /** Sends the bytes on over the link. */
        void forward();

        /** Leaves the bytes out of the stream. */
        void discard();

        /** Resets the connection after what has been forwarded so far. */
        void resetConnection();
    }
}
