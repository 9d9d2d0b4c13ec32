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

/** The machines of a run as network faults see them: addresses, and a shell in each. Safe for several threads. */
final class Machines {
    /** What {@code tc} and {@code ip} print before a reason. */
    private static final String ERROR = "Error: ";

    /** How often an impairment is taken away that was put in place only partly. */
    private static final int TRIES = 5;

    private final List<Node> nodes;
    private final Function<Node, String> addresses;
    private final Shells shells;
    private final String gateway;
    private final Executor parallel;

    /**
     * The machines of a run.
     *
     * @param addresses the address at which the other nodes reach a node
     * @param gateway the address from which clients on the host come
     * @param parallel runs the commands of several machines side by side
     */
    Machines(List<Node> nodes, Function<Node, String> addresses, Shells shells, String gateway, Executor parallel) {
        this.nodes = List.copyOf(nodes);
        this.addresses = addresses;
        this.shells = shells;
        this.gateway = gateway;
        this.parallel = parallel;
    }

    /** Runs commands in the network namespaces of nodes. Safe for several threads. */
    @FunctionalInterface
    interface Shells {
        /**
         * Runs a command and returns what it printed.
         *
         * @throws FaultException when it fails or does not end in time
         */
        String run(Node node, String command);
    }

    /**
     * One end of a link, on the machine where its packets are filtered.
     *
     * @param outgoing whether they are filtered when they leave
     * @param other the other end, which may be the clients
     * @param address its address
     */
    record End(boolean outgoing, Node other, String address) {}

    /** All nodes, in order of name. */
    List<Node> nodes() {
        return nodes;
    }

    /**
     * Where to filter the packets of these links: where they arrive, so that one direction can be impaired alone. Only packets to clients are
     * filtered where they leave, because the clients' network is the host's own.
     */
    Map<Node, List<End>> ends(Collection<Link> links) {
        Map<Node, List<End>> ends = new TreeMap<>();
        for (Link link : links) {
            boolean toClients = link.to().equals(Node.CLIENTS);
            Node where = toClients ? link.from() : link.to();
            Node other = toClients ? link.to() : link.from();
            ends.computeIfAbsent(where, node -> new ArrayList<>()).add(new End(toClients, other, address(other)));
        }
        return ends;
    }

    /** The address of a node, or of the clients, on the run's network. */
    String address(Node node) {
        return node.equals(Node.CLIENTS) ? gateway : addresses.apply(node);
    }

    /** Runs a command on the machine of a node and returns what it printed. */
    String run(Node node, String command) {
        return shells.run(node, command);
    }

    /** The last line of what a command said when it failed, which is where programs put the reason. */
    static String reason(FaultException failure) {
        String said = String.valueOf(failure.getMessage())
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("Command failed"))
                .reduce((first, last) -> last)
                .orElse("no reason given")
                .strip()
                .replaceFirst("^fi: (no )?", ""); // the last line of the command that starts the shaper
        int reason = said.lastIndexOf(ERROR);
        return reason < 0 ? said : said.substring(reason + ERROR.length());
    }

    /**
     * Does something in several machines side by side and waits for all.
     *
     * @throws FaultException the first one, when it failed on some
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
     * Impairs all of these machines side by side, or none.
     *
     * @param put impairs one machine
     * @param packets how many packets have been hit on one machine
     * @param remove takes the impairment from one machine; also called where {@code put} failed or never ran, and again after it has failed
     * @throws FaultException when it failed on one machine; it is on none then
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

    /** Nobody else knows what was imposed, so it is tried again; a shell that was too slow often answers the next time. */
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
