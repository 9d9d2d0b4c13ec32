package io.schism.linux.spi.network;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import io.schism.nemesis.control.Node;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** The addresses and shells of a run's machines, as used by network faults. Thread-safe. */
final class Machines {
    /** The prefix of error messages from {@code tc} and {@code ip}. */
    private static final String ERROR = "Error: ";

    /** The maximum number of attempts to roll back a partially applied impairment. */
    private static final int MAX_ROLLBACK_ATTEMPTS = 5;

    private final List<Node> nodes;
    private final Function<Node, List<String>> addresses;
    private final Shells shells;

    private final Executor executor;

    /**
     * Creates a view of a run's machines.
     *
     * @param addresses maps a node to the address at which its peers reach it
     * @param gateway the source address of clients on the host
     * @param executor runs commands on several machines concurrently
     */
    Machines(List<Node> nodes, Function<Node, String> addresses, Shells shells, String gateway, Executor executor) {
        this(nodes, node -> List.of(node.equals(Node.CLIENTS) ? gateway : addresses.apply(node)), shells, executor);
    }

    /** Creates a view in which each node, and {@link Node#CLIENTS}, can have several addresses. */
    Machines(List<Node> nodes, Function<Node, List<String>> addresses, Shells shells, Executor executor) {
        this.nodes = List.copyOf(nodes);
        this.addresses = addresses;
        this.shells = shells;
        this.executor = executor;
    }

    /** Runs commands in the network namespaces of nodes. Thread-safe. */
    @FunctionalInterface
    public interface Shells {
        /**
         * Runs a command and returns its output.
         *
         * @throws FaultException if the command fails or times out
         */
        String run(Node node, String command);
    }

    /**
     * A link, as seen from the machine that filters its packets.
     *
     * @param outgoing true to filter outgoing packets, false to filter incoming ones
     * @param remote the node at the other end of the link, or {@link Node#CLIENTS}
     * @param address the address of the remote end
     */
    public record LinkEnd(boolean outgoing, Node remote, String address) {}

    /** Returns all nodes, sorted by name. */
    List<Node> nodes() {
        return nodes;
    }

    /**
     * Groups links by the node that filters their packets. Packets are filtered at the receiver, so that each direction
     * can be impaired independently. Packets to clients are filtered at the sender instead, because clients use the
     * host's network.
     */
    Map<Node, List<LinkEnd>> ends(Collection<Link> links) {
        Map<Node, List<LinkEnd>> ends = new TreeMap<>();
        for (Link link : links) {
            boolean toClients = link.to().equals(Node.CLIENTS);
            Node filterNode = toClients ? link.from() : link.to();
            Node remote = toClients ? link.to() : link.from();
            for (String address : addresses.apply(remote)) {
                ends.computeIfAbsent(filterNode, node -> new ArrayList<>())
                        .add(new LinkEnd(toClients, remote, address));
            }
        }
        return ends;
    }

    /** Returns the address of a node, or of the clients, on the run's network. */
    String address(Node node) {
        return addresses.apply(node).get(0);
    }

    /** Runs a command on a node's machine and returns its output. */
    String run(Node node, String command) {
        return shells.run(node, command);
    }

    /** Extracts the error message from the last line of a failed command's output. */
    static String reason(FaultException failure) {
        String message = String.valueOf(failure.getMessage())
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("Command failed"))
                .reduce((first, last) -> last)
                .orElse("no reason given")
                .strip()
                .replaceFirst("^fi: (no )?", ""); // "fi" ends the script that starts the shaper
        int reason = message.lastIndexOf(ERROR);
        return reason < 0 ? message : message.substring(reason + ERROR.length());
    }

    /**
     * Runs a step on several machines in parallel and waits for all of them.
     *
     * @throws FaultException the first failure, if any step fails
     */
    void forEachInParallel(Collection<Node> targets, Consumer<Node> step) {
        try {
            CompletableFuture.allOf(targets.stream()
                            .map(node -> CompletableFuture.runAsync(() -> step.accept(node), executor))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof FaultException fault ? fault : e;
        }
    }

    /**
     * Applies an impairment to all of the given machines in parallel, or to none.
     *
     * @param apply applies the impairment to one machine
     * @param packetCount returns the number of affected packets on one machine
     * @param remove removes the impairment from one machine; must be idempotent, because it is retried after a failure
     *     and also called where {@code apply} failed or never ran
     * @throws FaultException if any machine fails; the impairment is then rolled back on all of them
     */
    ActiveLinkImpairment impose(
            Collection<Node> targets, Consumer<Node> apply, ToLongFunction<Node> packetCount, Consumer<Node> remove) {
        MultiNodeImpairment handle = new MultiNodeImpairment(List.copyOf(targets), packetCount, remove);
        try {
            forEachInParallel(handle.targets, apply);
        } catch (FaultException e) {
            FaultException.rollBack(e, () -> rollBack(handle));
            throw e;
        }
        return handle;
    }

    /**
     * Rolls back a partially applied impairment. Retries, because no caller holds a handle to heal the impairment
     * later, and a shell that timed out often responds on the next attempt.
     */
    private static void rollBack(ActiveLinkImpairment handle) {
        for (int attempt = 1; true; attempt++) {
            try {
                handle.close();
                return;
            } catch (FaultException e) {
                if (attempt == MAX_ROLLBACK_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private final class MultiNodeImpairment implements ActiveLinkImpairment {
        private final List<Node> targets;
        private final ToLongFunction<Node> packetCount;
        private final Consumer<Node> remove;
        private boolean closed;

        MultiNodeImpairment(List<Node> targets, ToLongFunction<Node> packetCount, Consumer<Node> remove) {
            this.targets = targets;
            this.packetCount = packetCount;
            this.remove = remove;
        }

        @Override
        public synchronized long affected() {
            return closed ? 0 : targets.stream().mapToLong(packetCount).sum();
        }

        @Override
        public String unit() {
            return "packets";
        }

        @Override
        public synchronized void close() {
            if (!closed) {
                forEachInParallel(targets, remove);
                closed = true;
            }
        }
    }
}
