package io.schism.lockstep;

import io.schism.checkers.UsageException;
import io.schism.checkers.raft.RaftMessage;
import io.schism.lockstep.LockStep.Request;
import io.schism.statemachine.KeyValueStateMachine;
import io.schism.statemachine.Replicator;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One run of a Raft member in lock-step, from its start to its crash. An implementation is public, has a public
 * constructor without parameters, and connects the library's transport and storage to its {@link Context}.
 *
 * <p>The clock needs no wiring. Schism loads this class and the library with a class loader of its own, which redirects
 * their use of time, threads, executors, locks, queues and random numbers. One thread runs at a time, until it blocks,
 * and time passes only in steps. Every method is called on such a thread, and may block.
 *
 * <p>A crash stops all threads where they are, without running any {@code catch} or {@code finally} block, and closes
 * the node's files without flushing them. Static fields may be shared with other nodes, and survive a crash; see {@link
 * NodeIsolation}. A node must open no socket. A node that was added, or whose removal was requested, may leave the
 * cluster by calling {@link System#exit} with 0, and may then be started again. Any other exit counts as a crash.
 */
public interface EmbeddedNode extends Replicator {
    /** Starts the member, and recovers whatever is in its data directory. An exception counts as a crash. */
    void start(Context context) throws Exception;

    /**
     * Hands the library a message from a peer. An exception is logged.
     *
     * @param message what the peer passed to {@link Context#send}, or a {@link Call} if it used {@link Context#call}
     */
    void receive(String from, Object message) throws Exception;

    /**
     * Reports that the connections to and from a peer have broken, so that the transport can fail its open streams.
     * Messages that were sent earlier may still arrive. Does nothing by default.
     */
    default void disconnected(String peer) {}

    /**
     * Replicates a command that its client may send again, to any member. By default, this is an ordinary write.
     *
     * @param callId positive, and the same only for the attempts of one command, which must take effect at most once
     * @see EmbeddedLibrary#retryWindow
     */
    default CompletableFuture<byte[]> write(byte[] command, long callId) {
        return write(command);
    }

    /**
     * Serves a request from this member's own state, which may be stale, with {@link KeyValueStateMachine#read}.
     * Watches of that state machine also call it from outside the node's threads, while those are idle, so it must not
     * block for them.
     */
    byte[] readLocal(byte[] request);

    /** Returns the names of all members, including learners, in this member's configuration. */
    Collection<String> members() throws Exception;

    /**
     * Returns the state that two builds of the library should agree on, such as the term and the commit index, by name
     * and in a fixed order. It is empty by default, so that only messages, responses and files are compared. Schism
     * calls this after each input from outside the node's threads, while those are idle; it must neither block nor
     * change anything.
     */
    default Map<String, String> state() {
        return Map.of();
    }

    /**
     * Changes the membership, transfers the leadership or compacts the log. An exception leaves the outcome open.
     *
     * @param request a request that the system {@linkplain EmbeddedLibrary#supports supports}; never a read or a write
     */
    CompletableFuture<?> administer(Request request) throws Exception;

    /** An incoming {@linkplain Context#call remote procedure call}. Use it only on the node's own threads. */
    interface Call {
        /** Returns the caller's request. */
        Object request();

        /** Returns what the request means for the rules of Raft, as the caller described it. */
        Optional<RaftMessage> raft();

        /**
         * Sends the response, whose kind is that of the request followed by {@code -response}. The caller ignores it
         * after a timeout or a restart.
         */
        void respond(Object response, Optional<RaftMessage> raft);
    }

    /** What Schism provides to a node. Use it only on the node's own threads. */
    interface Context {
        /** Returns the node's name, such as {@code n1}. */
        String name();

        /** Returns the names of the initial voters. Any other node waits until a leader adds it. */
        List<String> voters();

        /** Returns the directory that survives a crash. It exists, and is empty at the first start. */
        Path data();

        /**
         * Returns the value of one of the system's settings in this episode.
         *
         * @throws UsageException if there is no such setting
         */
        String setting(String name);

        /**
         * Sends a message, which Schism may deliver late, out of order or never.
         *
         * @param kind names the message in schedules, such as {@code vote-response}; lowercase letters and dashes
         * @param message what the receiver gets. It must not change afterwards. To be copied between {@linkplain
         *     NodeIsolation isolated} nodes, it must consist of serializable objects and records.
         * @param raft what the message means for the rules of Raft, or empty if they do not concern it
         */
        void send(String to, String kind, Object message, Optional<RaftMessage> raft);

        /**
         * Makes a remote procedure call. The request and the response are messages as for {@link #send}.
         *
         * @param timeout measured on this node's clock
         * @return the response; fails with a {@link java.util.concurrent.TimeoutException} if none arrives in time
         */
        CompletableFuture<Object> call(
                String to, String kind, Object request, Optional<RaftMessage> raft, Duration timeout);

        /**
         * Reports the configuration that the node uses, to be compared with that of its peers. Optional.
         *
         * @param applied an index that the node has applied
         * @param index the log index of the configuration; may be 0 if the node has applied that entry
         * @param oldVoters the outgoing voters of a joint configuration, otherwise empty
         */
        void configured(long applied, long index, List<String> voters, List<String> oldVoters);

        /**
         * Reports that the state machine has loaded a snapshot up to an index. Optional, like the next three methods,
         * whose reports decide no verdict. They become the facts by which a known bug is recognized.
         */
        default void loadedSnapshot(long index) {}

        /** Reports that the node, as the leader of a term, has taken a write with a call ID for a new one. */
        default void proposed(long callId, long term) {}

        /** Reports that the state machine has applied the log entry of a write with a call ID. */
        default void applied(long callId, long term, long index) {}

        /** Reports that the node takes a read while it is the only voter, and has yet to commit an entry as leader. */
        default void readAsUnreadySoleVoter() {}

        /** Reports an error or a delay that the node injects on its own, so that a failure's report can mention it. */
        void injected(String description);

        /** Closes a resource of native code, such as a database connection, at the crash. It must not flush. */
        void closeOnCrash(AutoCloseable resource);
    }

    /**
     * Marks a public static method of a node's class that replaces the library's calls of an instance method, for a
     * library whose transport cannot be replaced otherwise. It has the name of that method. Its parameters are the
     * receiver, the arguments of the call, and the node that makes it.
     */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.METHOD)
    @interface Intercepts {
        /** The class of the replaced method if that is static. The parameters then lack the receiver. */
        Class<?> value() default void.class;
    }
}
