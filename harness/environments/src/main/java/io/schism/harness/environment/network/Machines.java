package io.schism.harness.environment.network;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.Link;
import io.schism.nemesis.target.NetworkControl.Imposed;
import io.schism.nemesis.target.Node;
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
    private static final int TRIES = 5;

    private final List<Node> nodes;
    private final Function<Node, String> addresses;
    private final Shells shells;
    private final String gateway;
    private final Executor parallel;

    /**
     * Creates a view of a run's machines.
     *
     * @param addresses maps a node to the address at which its peers reach it
     * @param gateway the source address of clients on the host
     * @param parallel runs commands on several machines concurrently
     */
    Machines(List<Node> nodes, Function<Node, String> addresses, Shells shells, String gateway, Executor parallel) {
        this.nodes = List.copyOf(nodes);
        this.addresses = addresses;
        this.shells = shells;
        this.gateway = gateway;
        this.parallel = parallel;
    }

    /** Runs commands in the network namespaces of nodes. Thread-safe. */
    @FunctionalInterface
    interface Shells {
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
     * @param other the remote end of the link, which may be the clients
     * @param address the address of the remote end
     */
    record End(boolean outgoing, Node other, String address) {}

    /** Returns all nodes, sorted by name. */
    List<Node> nodes() {
        return nodes;
    }

    /**
     * Groups links by the node that filters their packets. Packets are filtered at the receiver, so that each direction
     * can be impaired independently. Packets to clients are filtered at the sender instead, because clients use the
     * host's network.
     */
    Map<Node, List<End>> ends(Collection<Link> links) {
        Map<Node, List<End>> ends = new TreeMap<>();
        for (Link link : links) {
            boolean toClients = link.to().equals(Node.CLIENTS);
            Node filterNode = toClients ? link.from() : link.to();
            Node other = toClients ? link.to() : link.from();
            ends.computeIfAbsent(filterNode, node -> new ArrayList<>()).add(new End(toClients, other, address(other)));
        }
        return ends;
    }

    /** Returns the address of a node, or of the clients, on the run's network. */
    String address(Node node) {
        return node.equals(Node.CLIENTS) ? gateway : addresses.apply(node);
    }

    /** Runs a command on a node's machine and returns its output. */
    String run(Node node, String command) {
        return shells.run(node, command);
    }

    /** Extracts the error message from the last line of a failed command's output. */
    static String reason(FaultException failure) {
        String said = String.valueOf(failure.getMessage())
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("Command failed"))
                .reduce((first, last) -> last)
                .orElse("no reason given")
                .strip()
                .replaceFirst("^fi: (no )?", ""); // "fi" ends the script that starts the shaper
        int reason = said.lastIndexOf(ERROR);
        return reason < 0 ? said : said.substring(reason + ERROR.length());
    }

    /**
     * Runs a step on several machines in parallel and waits for all of them.
     *
     * @throws FaultException the first failure, if any step fails
     */
    void onEach(Collection<Node> where, Consumer<Node> step) {
        try {
            CompletableFuture.allOf(where.stream()
                            .map(node -> CompletableFuture.runAsync(() -> step.accept(node), parallel))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof FaultException fault ? fault : e;
        }
    }

    /**
     * Applies an impairment to all of the given machines in parallel, or to none.
     *
     * @param put applies the impairment to one machine
     * @param packets returns the number of affected packets on one machine
     * @param remove removes the impairment from one machine; must be idempotent, because it is retried after a failure
     *     and also called where {@code put} failed or never ran
     * @throws FaultException if any machine fails; the impairment is then rolled back on all of them
     */
    Imposed impose(Collection<Node> where, Consumer<Node> put, ToLongFunction<Node> packets, Consumer<Node> remove) {
        Everywhere imposed = new Everywhere(List.copyOf(where), packets, remove);
        try {
            onEach(imposed.where, put);
        } catch (FaultException e) {
            FaultException.undo(e, () -> takeAway(imposed));
            throw e;
        }
        return imposed;
    }

    /**
     * Rolls back with retries, because no caller holds a handle to heal it later. A shell that timed out often responds
     * on the next attempt.
     */
    private static void takeAway(Imposed imposed) {
        for (int tries = 1; true; tries++) {
            try {
                imposed.close();
                return;
            } catch (FaultException e) {
                if (tries == TRIES) {
                    throw e;
                }
            }
        }
    }

    private final class Everywhere implements Imposed {
        private final List<Node> where;
        private final ToLongFunction<Node> packets;
        private final Consumer<Node> remove;
        private boolean closed;

        Everywhere(List<Node> where, ToLongFunction<Node> packets, Consumer<Node> remove) {
            this.where = where;
            this.packets = packets;
            this.remove = remove;
        }

        @Override
        public synchronized long affected() {
            return closed ? 0 : where.stream().mapToLong(packets).sum();
        }

        @Override
        public String unit() {
            return "packets";
        }

        @Override
        public synchronized void close() {
            if (!closed) {
                onEach(where, remove);
                closed = true;
            }
        }
    }
}
