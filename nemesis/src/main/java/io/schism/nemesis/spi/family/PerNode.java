package io.schism.nemesis.spi.family;

import io.schism.base.spi.thread.DaemonThread;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.spi.thread.Uninterrupted;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Applies an action, such as a kill or a limit, to several nodes concurrently, and rolls all back if one fails. Not
 * thread-safe.
 *
 * @param <T> the handle that undoes the action on one node; must be safe to close repeatedly
 */
public final class PerNode<T extends AutoCloseable> implements AutoCloseable {
    private final Map<Node, T> handles = new ConcurrentSkipListMap<>();

    private PerNode() {}

    /**
     * Applies the action to every node.
     *
     * @throws FaultException if it failed on any node, after rolling back the others
     */
    public static <T extends AutoCloseable> PerNode<T> of(List<Node> nodes, Function<Node, T> action) {
        PerNode<T> result = new PerNode<>();
        runConcurrently(nodes, node -> result.handles.put(node, action.apply(node)))
                .ifPresent(failure -> {
                    FaultException.rollBack(failure, () -> Uninterrupted.run(result::close));
                    throw failure;
                });
        return result;
    }

    /** Returns the handle for a node. */
    public T on(Node node) {
        T handle = handles.get(node);
        if (handle == null) {
            throw new IllegalArgumentException("the action was not applied to " + node);
        }
        return handle;
    }

    /**
     * Undoes the action on every node, even if some fail.
     *
     * @throws FaultException if undoing failed on any node
     */
    @Override
    public void close() {
        runConcurrently(List.copyOf(handles.keySet()), this::undo).ifPresent(failure -> {
            throw failure;
        });
    }

    private void undo(Node node) {
        try {
            on(node).close();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) { // declared by AutoCloseable; no handle throws a checked exception
            throw new FaultException("could not heal " + node + ": " + e, e);
        }
    }

    /**
     * Runs the action on all nodes concurrently and waits for all of them, even after a failure. Killing a majority one
     * node at a time would be a series of smaller faults.
     *
     * @return the first failure in node order, with the others suppressed
     */
    private static Optional<FaultException> runConcurrently(List<Node> nodes, Consumer<Node> action) {
        Map<Node, FaultException> failures = new ConcurrentSkipListMap<>();
        if (nodes.size() == 1) {
            attempt(nodes.get(0), action, failures);
        } else {
            DaemonThread.joinAll(
                    nodes.stream().map(node -> start(node, action, failures)).toList());
        }
        List<FaultException> all = new ArrayList<>(failures.values());
        if (all.isEmpty()) {
            return Optional.empty();
        }
        FaultException first = all.get(0);
        all.subList(1, all.size()).forEach(first::addSuppressed);
        return Optional.of(first);
    }

    private static Thread start(Node node, Consumer<Node> action, Map<Node, FaultException> failures) {
        return DaemonThread.start(Thread.currentThread().getName() + " " + node, () -> attempt(node, action, failures));
    }

    /** Records any exception as the node's failure, so that the caller still waits for the other nodes. */
    private static void attempt(Node node, Consumer<Node> action, Map<Node, FaultException> failures) {
        try {
            action.accept(node);
        } catch (FaultException e) {
            failures.put(node, e);
        } catch (RuntimeException | Error e) {
            failures.put(node, new FaultException(node + ": " + e, e));
        }
    }
}
