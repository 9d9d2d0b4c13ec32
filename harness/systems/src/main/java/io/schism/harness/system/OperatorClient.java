package io.schism.harness.system;

import io.schism.harness.environment.Environment;
import io.schism.harness.environment.Site;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.ProcessControl.State;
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
 * Calls the nodes of a cluster as its operators do: a certain one, all of them, or one that can have the majority agree to a change. Safe for
 * several threads.
 *
 * @param <C> a connection to one node; its calls throw {@link StoreException} when the node does not do what it is asked
 */
public final class OperatorClient<C extends OperatorClient.Connection> {
    private static final Duration QUESTION = Duration.ofSeconds(1);
    /** Longer than a node waits for a change by itself; then it has said whether the change was made. A new member has to catch up first. */
    private static final Duration CHANGE = Duration.ofSeconds(8);

    /** A node that has just been started may take long on a busy machine; one that has died is not waited for. */
    private static final Duration START = Duration.ofSeconds(60);

    private static final Duration REST = Duration.ofMillis(100);

    private final Environment environment;
    private final BiFunction<Node, Duration, C> channels;
    private final QuorumFinder<C> quorum;
    private final Map<Node, Site> added = new ConcurrentHashMap<>();

    /**
     * A client for one cluster.
     *
     * @param channels opens a channel to a node, with this deadline for every call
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

    /** Finds a node that can have the majority agree. */
    public interface QuorumFinder<C extends Connection> {
        /**
         * The node to ask now, or empty when there is none.
         *
         * @param avoided taken only when there is no other
         */
        Optional<Node> find(OperatorClient<C> operator, Node avoided);

        /** Why there is none: {@code "no majority knows a leader"}. */
        String nobody();
    }

    /** Where the cluster lives. */
    public Environment environment() {
        return environment;
    }

    /** From now on this node belongs to the cluster, too. */
    public void add(Site site) {
        added.put(site.node(), site);
    }

    /** A node that was added is gone for good. */
    public void forget(Node node) {
        added.remove(node);
    }

    /** Where all nodes are, those that were added included. */
    public List<Site> sites() {
        return Stream.concat(
                        environment.sites().stream(), added.values().stream().sorted(Comparator.comparing(Site::node)))
                .toList();
    }

    /**
     * Where this node is.
     *
     * @throws FaultException when there is no such node
     */
    public Site site(Node node) {
        return sites().stream()
                .filter(site -> site.node().equals(node))
                .findFirst()
                .orElseThrow(() -> new FaultException("there is no node " + node + " in this cluster"));
    }

    /**
     * Asks this node for something that may take long.
     *
     * @throws FaultException when it does not do it
     */
    public <T> T ask(Node node, String what, Function<C, T> question) {
        try (C channel = channels.apply(node, CHANGE)) {
            return question.apply(channel);
        } catch (StoreException e) {
            throw new FaultException(node + " did not " + what + ": " + e.getMessage(), e);
        }
    }

    /** As {@link #agree(String, Node, Duration, Function)}, with no node to avoid. */
    public <T> T agree(String what, Duration patience, Function<C, T> question) {
        return agree(what, Node.CLIENTS, patience, question);
    }

    /**
     * Asks a node that can have the majority agree, again and again until it is done. An answer may get lost, so the question must allow for
     * having been carried out already.
     *
     * @param avoided asked only when there is no other
     * @throws FaultException when it is not done in time
     */
    public <T> T agree(String what, Node avoided, Duration patience, Function<C, T> question) {
        long end = System.nanoTime() + patience.toNanos();
        while (true) {
            String why = quorum.nobody();
            Optional<Node> able = quorum.find(this, avoided);
            if (able.isPresent()) {
                try (C channel = channels.apply(able.get(), CHANGE)) {
                    return question.apply(channel);
                } catch (StoreException e) {
                    why = able.get() + " said " + e.getMessage();
                }
            }
            if (System.nanoTime() > end) {
                throw new FaultException(
                        "the cluster did not agree to " + what + " within " + patience.toSeconds() + " s: " + why);
            }
            rest(what);
        }
    }

    /** Asks all nodes something that each can answer at once by itself; has the answers of those that did. */
    public <T> Map<Node, T> each(Function<C, T> question) {
        return NodePoll.ask(sites().stream().map(Site::node).toList(), node -> answer(node, question));
    }

    /** Asks a node something that it can answer at once by itself; empty when it does not. */
    public <T> Optional<T> answer(Node node, Function<C, T> question) {
        return answer(node, QUESTION, question);
    }

    /** The same within this deadline. */
    public <T> Optional<T> answer(Node node, Duration deadline, Function<C, T> question) {
        try (C channel = channels.apply(node, deadline)) {
            return Optional.of(question.apply(channel));
        } catch (StoreException silent) {
            return Optional.empty(); // dead, paused, cut off, starting, or not yet a member
        }
    }

    /** Asks a node that was started until it answers with yes; false when it has died or does not within a minute. */
    public boolean serves(Node node, Function<C, Boolean> question) {
        long end = System.nanoTime() + START.toNanos();
        while (!answer(node, question).orElse(false)) {
            if (environment.processes().state(node) == State.DEAD || System.nanoTime() > end) {
                return false;
            }
            rest("waiting for " + node);
        }
        return true;
    }

    private static void rest(String what) {
        if (!Polling.sleep(REST)) {
            throw new FaultException("interrupted while " + what);
        }
    }
}
