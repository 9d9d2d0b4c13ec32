package io.schism.lockstep;

import io.schism.api.application.Application;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.spi.application.ApplicationProvider;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.ElectionTimeout;
import io.schism.api.system.RaftDecoder;
import io.schism.api.system.RaftProtocol;
import io.schism.api.system.SettingSpace;
import io.schism.api.system.SystemOptions;
import io.schism.checkers.UsageException;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.plan.Parameter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Runs the servers of a system in lock-step, for {@code schism explore} and {@code schism replay}. Either the system's
 * {@link DatabaseProvider} implements this interface, or a separate module supplies it as a {@link LockStepProvider}.
 *
 * <p>Schism starts the servers with frozen clocks, waits until they are idle, and chooses what happens next. The system
 * supplies the wire protocol: a {@link Driver} stands in for the peers and the clients of every node. It must have no
 * threads or timers, and use only connections that wake their receiver before a write returns, such as Unix sockets.
 * A Java library needs no driver; see {@link EmbeddedLibrary}.
 */
public interface LockStep {

    /**
     * Returns how a system runs in lock-step: the provider itself if it implements this interface, and otherwise what
     * an installed {@link LockStepProvider} has for it. Empty if there is neither.
     */
    static Optional<LockStep> of(DatabaseProvider system) {
        if (system instanceof LockStep own) {
            return Optional.of(own);
        }
        return ServiceLoader.load(LockStepProvider.class, system.getClass().getClassLoader()).stream()
                .flatMap(provider -> provider.get().forSystem(system).stream())
                .findFirst();
    }

    /**
     * Like {@link #of}, for a system that must run in lock-step.
     *
     * @throws UsageException if it cannot; the message is one line
     */
    static LockStep require(DatabaseProvider system) {
        return of(system).orElseThrow(() -> {
            String library = system instanceof ApplicationProvider provider
                    ? provider.application().library().name()
                    : system.name();
            return new UsageException(system.name() + " cannot run in lock-step, because no driver for " + library
                    + " is installed; add its module, such as schism-ratis-driver for Ratis, or use schism test");
        });
    }

    /** Returns what {@code --set} accepts only in lock-step, beside {@link DatabaseProvider#parameters}. None by default. */
    default List<Parameter<?>> lockStepParameters() {
        return List.of();
    }

    /**
     * Returns the settings that each episode of {@code explore} draws from. None by default. List only values that the
     * system documents as safe, because a failure under them counts against it. A reference build runs with the drawn
     * settings alone, so they must also be valid without the user's.
     *
     * @param explicit the user's {@code --set} values, which override the draws and must be compatible with each
     */
    default SettingSpace lockStepSettings(Map<String, String> explicit) {
        return SettingSpace.EMPTY;
    }

    /** Like {@link DatabaseProvider#deviations}, for nodes that run in lock-step. Empty by default. */
    default List<String> lockStepDeviations(Map<String, String> settings) {
        return List.of();
    }

    /** Returns the user's state machine, if the nodes run one instead of Schism's own. Empty by default. */
    default Optional<Application<?>> steppedApplication() {
        return this instanceof ApplicationProvider provider ? Optional.of(provider.application()) : Optional.empty();
    }

    /**
     * Selects the servers without starting one. A search calls this for most episodes, so it should be fast.
     *
     * @throws UsageException if the options are invalid or rule out lock-step; the message is one line
     */
    Servers lockStep(SystemOptions options);

    /** One build with one combination of settings. Thread-safe. */
    interface Servers extends RaftProtocol, ElectionTimeout {
        /** See {@link Database#description}. */
        Map<String, String> description();

        /** Returns a decoder for the files of a new cluster. */
        RaftDecoder raftDecoder();

        /** Returns the period of the servers' shortest Raft timer, by which a tick advances a clock. */
        Duration tick();

        /** Returns whether the servers count any jump of their clock as one tick, instead of timing out. */
        default boolean skipsMissedTicks() {
            return false;
        }

        /** Returns what the servers guarantee beyond Raft, which is then checked. Nothing by default. */
        default Set<Guarantee> guarantees() {
            return Set.of();
        }

        /** Returns whether the servers are correct only if their clocks run at the same rate, as with leader leases. */
        default boolean needsSharedClock() {
            return false;
        }

        /**
         * Returns what {@link Driver#store} supports; empty, the default, if the system lacks the {@code store}
         * workload.
         */
        default Optional<SteppedStore.Support> storeSupport() {
            return Optional.empty();
        }

        /** Returns the operations of {@link Request.Maintain}, in lowercase letters and dashes. None by default. */
        default List<String> maintenance() {
            return List.of();
        }

        /**
         * Returns the settings that scenarios override, such as thresholds that a short episode should exceed. None by
         * default. A scenario is a scripted episode; a search plays those whose steps the system supports. Some repeats
         * of a scenario override only the settings that they have drawn.
         */
        default Map<String, String> scenarioSettings() {
            return Map.of();
        }

        /**
         * Returns the settings for the scenario that repairs a torn log. With them, a large write must not fill a log
         * file. Empty, the default, if a member may refuse to start from a torn log.
         */
        default Optional<Map<String, String>> logRepairSettings() {
            return Optional.empty();
        }

        /**
         * Returns the settings with which a few writes overflow the queues, buffers and batches in front of a disk.
         * One scenario combines them with a slow disk, and is skipped if there are none, which is the default. For a
         * store, another scenario uses them to crash a node after each transaction.
         */
        default Map<String, String> backpressureSettings() {
            return Map.of();
        }

        /**
         * Returns the settings with which a server syncs its log in the background, and still acknowledges only what is
         * durable. One scenario combines them with power failures, and is skipped if there are none, the default.
         */
        default Map<String, String> backgroundSyncSettings() {
            return Map.of();
        }

        /** Returns the features that no episode uses, in a few words each, for the result's scope. None by default. */
        default List<String> outOfReach() {
            return List.of();
        }

        /** Returns the driver of a new cluster. */
        Driver drive(List<Node> voters, Host host) throws IOException;
    }

    /** A property that not every system has. */
    enum Guarantee {
        /** A member responds to every request within 100 ticks, if only with an error, even if messages were lost. */
        ANSWERS_EVERY_REQUEST,
        /** A {@link Request.Transfer} succeeds only once its target has become the leader. */
        AWAITS_TRANSFERS,
        /** A voter that follows a stable leader serves linearizable reads. */
        FOLLOWERS_SERVE_READS,
        /** A voter that follows a stable leader serves writes, by forwarding them. */
        FOLLOWERS_SERVE_WRITES,
        /** A stable leader acknowledges a retried write, whatever became of its earlier attempts. */
        COMPLETES_RETRIES,

        /** A stable leader completes a transfer, an addition, a promotion and a removal if all members are current. */
        COMPLETES_ADMINISTRATION,
        /** Every voter that has caught up starts an election within 80 election timeouts if its leader is silent. */
        FOLLOWERS_CAMPAIGN,
        /** An election begins with a pre-vote, unless the candidate has received a {@code timeout-now} message. */
        PRE_VOTES,
        /** A leader steps down without a quorum, and members that hear from their leader reject pre-votes. */
        CHECKS_QUORUM,
        /** Any majority of the voters elects a leader as soon as its timeouts allow, and serves writes on its own. */
        FAILS_OVER,
        /**
         * A member loses nothing if a read fails while it restarts. It may exit. Only then does a search fail reads.
         */
        SURVIVES_READ_ERRORS
    }

    /** What Schism provides to a {@link Driver}. */
    interface Host {
        /** Returns the working directory of all nodes, which is empty at first and has a short path. */
        Path directory();

        /** Returns the directory for a node's durable state. */
        Path dataDirectory(Node node);

        /**
         * Starts a program with frozen clocks, for {@link Driver#start}. This needs Linux.
         *
         * @param variables new values for 64-bit global variables that no flag sets, by their initial values. A value
         *     is replaced only if exactly one variable has it.
         */
        void launch(Node node, LaunchSpec program, Map<Long, Long> variables) throws IOException;

        /** Returns a driver that runs the nodes inside this JVM. */
        Driver embed(EmbeddedServers servers, List<Node> voters);

        /** Takes a message that a node has sent. It reaches its receiver only through {@link Driver#deliver}. */
        void sent(Message message);

        /** Returns the node that is reacting during a {@link Driver#poll}, and so has sent whatever arrives. */
        Node reacting();

        /** Returns when the node has reacted to all input, and the driver has been {@linkplain Driver#poll polled}. */
        void settle(Node node) throws IOException;
    }

    /** Connects Schism to the nodes of one cluster. Called on one thread. Only {@link Host#settle} may block. */
    interface Driver extends AutoCloseable {
        /** Returns the decoder of the cluster's files, which must name members as the messages do. */
        RaftDecoder decoder();

        /**
         * Starts or restarts a node with {@link Host#launch}. Returns false if the node cannot start, because it is no
         * initial voter and none of the running nodes knows it as a member yet.
         */
        boolean start(Node node, List<Node> running) throws IOException;

        /**
         * Returns whether a node can run without being a member. It is then started before the request that adds it,
         * and again by a {@code join} step after it has exited with status 0.
         */
        default boolean startsBeforeAddition() {
            return false;
        }

        /**
         * Begins what a new cluster needs before it serves clients, such as enabling authentication, and returns whether
         * there is any such thing. Schism calls this for each voter, the leader first, and delivers all messages.
         */
        default boolean prepare(Node node) throws IOException {
            return false;
        }

        /** Closes the connections of a node whose process has ended. Its open requests get no response. */
        void stopped(Node node) throws IOException;

        /** Returns whether a node's log says that it exited because it was removed from the cluster. */
        boolean exitedAfterRemoval(String log);

        /**
         * Reads the output of all nodes, and returns whether doing so may have woken one of them.
         *
         * @throws java.net.ProtocolException if the {@linkplain Host#reacting reacting} node has violated a wire format
         *     that it must preserve, which is a failure of the system; any other exception makes the episode unknown
         */
        boolean poll() throws IOException;

        /** Hands a message to its receiver, which is running. */
        void deliver(Message message) throws IOException;

        /**
         * Breaks the connections between the two nodes of a message, at one running end. Schism calls this for the
         * receiver, which may get a part of the message, and then for the sender. By default, the message is only lost.
         */
        default void disconnect(Node end, Message message) throws IOException {}

        /**
         * Returns whether the system has such a request. A step whose request is not supported does not apply. By
         * default, appends, reads, transfers, additions, promotions and removals are.
         */
        default boolean supports(Request request) {
            return !(request instanceof Request.Replace
                    || request instanceof Request.Compact
                    || request instanceof Request.Prefer
                    || request instanceof Request.StepDown
                    || request instanceof Request.ShutDown);
        }

        /** Sends a client request to a running node, once. A later {@link #poll} passes on the response, if any. */
        void invoke(Node node, Request request, Consumer<Response> response) throws IOException;

        /** Returns the client of the {@code store} workload, which is present if {@link Servers#storeSupport} is. */
        default Optional<SteppedStore> store() {
            return Optional.empty();
        }

        /** Returns the members, including learners, in the configuration that a running node has applied. */
        Set<Node> members(Node node) throws IOException;

        /**
         * Asks a running node for its applied index and its voters, which are compared with those of its peers. Empty
         * by default, and if the node does not respond.
         *
         * @param time the time for the event
         */
        default Optional<RaftEvent.Configured> configuration(Node node, long time) throws IOException {
            return Optional.empty();
        }

        @Override
        void close() throws IOException;
    }

    /**
     * A message from one node to another.
     *
     * @param kind names the message in schedules, such as {@code vote-response}; lowercase letters and dashes
     * @param raft the content that the rules of Raft concern, if any
     * @param payload the content for {@link Driver#deliver}
     */
    record Message(String kind, Node from, Node to, Optional<RaftMessage> raft, Object payload) {}

    /** A client request. The data under test is one list of numbers, which starts empty. */
    sealed interface Request {
        /**
         * Appends a number that no other request uses.
         *
         * @param large whether the log entry must be too large to share a message with its successor
         */
        record Append(long element, boolean large) implements Request {}

        /**
         * Reads the list.
         *
         * @param local whether the node reads its own state instead of a linearizable one
         */
        record Read(boolean local) implements Request {}

        /** Hands the leadership to another member. */
        record Transfer(Node member) implements Request {}

        /** Adds a node that has never been a member. */
        record Add(Node member, boolean learner) implements Request {}

        /** Makes a learner a voter. */
        record Promote(Node member) implements Request {}

        /** Removes a member. */
        record Remove(Node member) implements Request {}

        /** Exchanges a member for a voter that has never been one, in a single change. */
        record Replace(Node member, Node replacement) implements Request {}

        /** Makes the node take a snapshot and discard the log before it, so that a lagging peer needs the snapshot. */
        record Compact() implements Request {}

        /** Gives a voter the highest priority in elections, or makes all priorities equal if it has that already. */
        record Prefer(Node member) implements Request {}

        /** Makes a leader give up its leadership without naming a successor. */
        record StepDown() implements Request {}

        /**
         * Leaves the data under test and the members as they are, but may add log entries or rewrite files.
         *
         * @param operation one of {@link Servers#maintenance}
         */
        record Maintain(String operation) implements Request {}

        /**
         * Closes the server gracefully. Schism ends its process after the response, and starts it again. A native
         * program gets {@code SIGTERM} instead of a request.
         */
        record ShutDown() implements Request {}
    }

    /**
     * The response to a request.
     *
     * @param error why the request did not succeed, which leaves its outcome indeterminate; empty on success
     * @param elements the list that a read returned, otherwise empty
     */
    record Response(Optional<String> error, List<Long> elements) {
        public Response {
            elements = List.copyOf(elements);
        }
    }
}
