package io.schism.api.spi.admin;

import io.schism.api.environment.Environment;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.admin.AdminAttempts.AdminAttempted;
import io.schism.api.spi.event.EventStream;
import io.schism.base.spi.linkage.Linkage;
import io.schism.base.spi.thread.Deadline;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.IndeterminateException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.workloads.client.StoreException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Sends administrative requests to one node, to all nodes, or to a node that can reach a quorum. Thread-safe.
 *
 * @param <C> a connection to one node, whose calls throw {@link StoreException} on failure
 */
public final class OperatorClient<C extends OperatorClient.Connection> {
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(1);
    /**
     * Timeout of one slow request, such as a membership change. It exceeds the node's own timeout for that change,
     * including catch-up of a new member, so that the node reports the outcome before the call times out.
     */
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(8);

    /**
     * Timeout for a node to start serving. Generous, because nodes start slowly on a busy machine. The wait ends early
     * if the node dies.
     */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

    private final Environment environment;
    private final BiFunction<Node, Duration, C> channels;
    private final QuorumFinder<C> quorum;
    private final Map<Node, NodeConfig> added = new ConcurrentHashMap<>();
    private volatile Optional<EventStream> events = Optional.empty();

    /**
     * Creates a client for one cluster.
     *
     * @param channels opens a channel to a node, with the given timeout per call
     */
    public OperatorClient(Environment environment, BiFunction<Node, Duration, C> channels, QuorumFinder<C> quorum) {
        this.environment = environment;
        this.channels = channels;
        this.quorum = quorum;
    }

    /** A connection to one node. */
    public interface Connection extends AutoCloseable {
        @Override
        void close();
    }

    /** Finds a node that can reach a quorum. */
    public interface QuorumFinder<C extends Connection> {
        /**
         * Returns a node that can reach a quorum, or empty if there is none.
         *
         * @param avoided a node to return only if no other node qualifies
         */
        Optional<Node> find(OperatorClient<C> operator, Node avoided);

        /** Returns the message to report when no node is found, such as {@code "no node can reach a quorum"}. */
        String noQuorumMessage();
    }

    /** Returns the environment that the cluster runs in. */
    public Environment environment() {
        return environment;
    }

    /** Counts the attempts of retried requests in the verdict of a run. Call this at most once per run. */
    public void countAttempts(EventStream stream) {
        stream.addChecker(AdminAttempted.class, new AdminAttempts());
        events = Optional.of(stream);
    }

    /** Registers a node that was added to the cluster. */
    public void add(NodeConfig site) {
        added.put(site.node(), site);
    }

    /** Unregisters an added node after its permanent removal. */
    public void forget(Node node) {
        added.remove(node);
    }

    /** Returns the configuration of all nodes, including added ones. */
    public List<NodeConfig> sites() {
        return Stream.concat(
                        environment.nodeConfigs().stream(),
                        added.values().stream().sorted(Comparator.comparing(NodeConfig::node)))
                .toList();
    }

    /**
     * Returns the configuration of a node.
     *
     * @throws FaultException if there is no such node
     */
    public NodeConfig site(Node node) {
        return sites().stream()
                .filter(site -> site.node().equals(node))
                .findFirst()
                .orElseThrow(() -> new FaultException("there is no node " + node + " in this cluster"));
    }

    /**
     * Sends a potentially slow request to one node.
     *
     * @param action the action for error messages, as a verb phrase such as {@code "defragment"}
     * @throws IndeterminateException if the request fails with an error that is not {@linkplain StoreException#definite
     *     definite}
     * @throws FaultException if the request definitely had no effect
     */
    public <T> T call(Node node, String action, Function<C, T> request) {
        return call(node, action, CHANGE_TIMEOUT, request);
    }

    /** Like {@link #call(Node, String, Function)}, with the given timeout for each request. */
    public <T> T call(Node node, String action, Duration timeout, Function<C, T> request) {
        try (C channel = channels.apply(node, timeout)) {
            return request.apply(channel);
        } catch (StoreException e) {
            String message = node + " failed to " + action + ": " + e.getMessage();
            throw e.definite()
                    ? new FaultException(message, e)
                    : new IndeterminateException(message, e.kind() == StoreException.Kind.TIMEOUT, e);
        }
    }

    /** Calls {@link #callWithQuorum(String, Node, Duration, Function)} with no node to avoid. */
    public <T> T callWithQuorum(String action, Duration timeout, Function<C, T> request) {
        return callWithQuorum(action, Node.CLIENTS, timeout, request);
    }

    /**
     * Sends a request to a node that can reach a quorum, retrying until it succeeds. The request must be idempotent,
     * because a response can be lost.
     *
     * @param action the action for error messages, as a verb phrase such as {@code "remove n2"}
     * @param avoided used only if no other node qualifies
     * @throws FaultException if the request does not succeed within the timeout
     */
    public <T> T callWithQuorum(String action, Node avoided, Duration timeout, Function<C, T> request) {
        return callWithQuorum(action, avoided, timeout, Duration.ZERO, request);
    }

    /** Retries for a further {@code extension} after the timeout, as long as some node can reach a quorum. */
    <T> T callWithQuorum(String action, Node avoided, Duration timeout, Duration extension, Function<C, T> request) {
        Deadline deadline = Deadline.after(timeout);
        Deadline extended = Deadline.after(timeout.plus(extension));
        while (true) {
            String lastError = quorum.noQuorumMessage();
            Optional<Node> target = quorum.find(this, avoided);
            if (target.isPresent()) {
                long sent = events.map(EventStream::nanos).orElse(0L);
                try (C channel = channels.apply(target.get(), CHANGE_TIMEOUT)) {
                    T response = request.apply(channel);
                    publishAttempt(target.get(), sent, true);
                    return response;
                } catch (StoreException e) {
                    publishAttempt(target.get(), sent, false);
                    lastError = target.get() + " returned " + e.getMessage();
                }
            }
            if ((target.isPresent() ? extended : deadline).passed()) {
                Duration limit = target.isPresent() ? timeout.plus(extension) : timeout;
                throw new FaultException(
                        "the cluster failed to " + action + " within " + limit.toSeconds() + " s: " + lastError);
            }
            sleepBeforeRetry("to " + action);
        }
    }

    private void publishAttempt(Node node, long sent, boolean succeeded) {
        events.ifPresent(stream -> stream.publish(new AdminAttempted(stream.nanos(), sent, node, succeeded)));
    }

    /** Sends a quick, node-local request to all nodes and returns the responses of those that succeeded. */
    public <T> Map<Node, T> queryAll(Function<C, T> request) {
        return NodePoll.query(sites().stream().map(NodeConfig::node).toList(), node -> query(node, request));
    }

    /** Sends a quick, node-local request to one node. Returns empty if it fails. */
    public <T> Optional<T> query(Node node, Function<C, T> request) {
        return query(node, QUERY_TIMEOUT, request);
    }

    /** Sends a node-local request with the given timeout. Returns empty if it fails. */
    public <T> Optional<T> query(Node node, Duration deadline, Function<C, T> request) {
        try {
            return Optional.of(send(node, deadline, request));
        } catch (StoreException e) {
            Linkage.rethrow(e);
            return Optional.empty(); // dead, paused, partitioned, starting, or not yet a member
        }
    }

    /**
     * Sends a node-local request with the given timeout.
     *
     * @throws StoreException if it fails
     */
    public <T> T send(Node node, Duration deadline, Function<C, T> request) {
        try (C channel = channels.apply(node, deadline)) {
            return request.apply(channel);
        }
    }

    /** Polls a starting node until {@code request} returns true. Returns false if the node dies or a minute passes. */
    public boolean awaitServing(Node node, Function<C, Boolean> request) {
        Deadline end = Deadline.after(START_TIMEOUT);
        while (!query(node, request).orElse(false)) {
            if (environment.processes().state(node) == State.DEAD || end.passed()) {
                return false;
            }
            sleepBeforeRetry("for " + node);
        }
        return true;
    }

    private static void sleepBeforeRetry(String action) {
        if (!Polling.sleep(RETRY_INTERVAL)) {
            throw new FaultException("interrupted while waiting " + action);
        }
    }
}
