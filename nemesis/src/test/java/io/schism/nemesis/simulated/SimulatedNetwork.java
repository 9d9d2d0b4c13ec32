package io.schism.nemesis.simulated;

import io.schism.nemesis.target.Link;
import io.schism.nemesis.target.LinkImpairment;
import io.schism.nemesis.target.NetworkControl;
import io.schism.nemesis.target.NetworkControl.Imposed;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.ProcessControl.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Simulates links. On each read of a traffic counter, every running node and the clients send a heartbeat to every
 * node.
 */
public final class SimulatedNetwork implements NetworkControl {
    private static final int HEARTBEAT_BYTES = 100;

    private final List<Node> nodes;
    private final SimulatedProcesses processes;
    private final List<Imposition> impositions = new CopyOnWriteArrayList<>();
    private Set<String> refused = Set.of();

    SimulatedNetwork(List<Node> nodes, SimulatedProcesses processes) {
        this.nodes = nodes;
        this.processes = processes;
    }

    /** Marks the given impairment kinds as unsupported. */
    public void refuse(Set<String> kinds) {
        refused = kinds;
    }

    @Override
    public Optional<String> refusal(LinkImpairment impairment) {
        return refused.contains(impairment.kind())
                ? Optional.of("this network has no " + impairment.kind() + "; use --env docker")
                : Optional.empty();
    }

    @Override
    public Imposed impose(LinkImpairment impairment, Collection<Link> links) {
        Imposition imposition = new Imposition(impairment, Set.copyOf(links));
        impositions.add(imposition);
        return imposition;
    }

    /** Returns whether the link currently carries traffic. */
    public boolean passes(Link link) {
        return impositions.stream()
                .noneMatch(imposition -> imposition.impairment() instanceof LinkImpairment.Drop
                        && imposition.links().contains(link));
    }

    /** Returns whether no impairment is active. */
    public boolean clean() {
        return impositions.isEmpty();
    }

    private void heartbeat() {
        List<Link> spoken = new ArrayList<>();
        for (Node from : nodes) {
            if (processes.state(from) == State.RUNNING) {
                nodes.stream().filter(to -> !to.equals(from)).forEach(to -> spoken.add(new Link(from, to)));
            }
            spoken.add(new Link(Node.CLIENTS, from));
        }
        for (Imposition imposition : impositions) {
            long hit = spoken.stream().filter(imposition.links()::contains).count();
            imposition.affectedBytes().addAndGet(hit * HEARTBEAT_BYTES);
        }
    }

    private final class Imposition implements Imposed {
        private final LinkImpairment impairment;
        private final Set<Link> links;
        private final AtomicLong affected = new AtomicLong();

        Imposition(LinkImpairment impairment, Set<Link> links) {
            this.impairment = impairment;
            this.links = links;
        }

        LinkImpairment impairment() {
            return impairment;
        }

        Set<Link> links() {
            return links;
        }

        AtomicLong affectedBytes() {
            return affected;
        }

        @Override
        public long affected() {
            heartbeat();
            return affected.get();
        }

        @Override
        public String unit() {
            return "bytes";
        }

        @Override
        public void close() {
            impositions.remove(this);
        }
    }
}
