package io.schism.nemesis.internal.network;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.Impact;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment.Reset;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Resets the established connections of the target nodes, like a firewall that lost its connection table.
 *
 * <h2>Phases</h2>
 * Connections are reset, and new ones are refused until the first reset is counted.
 *
 * <h2>Failure modes</h2>
 * The fault cannot be verified if the connections carry no traffic, because none is reset.
 */
record ResetConnections(List<Node> nodes, Set<Link> links, NetworkControl network) implements Fault {
    static FaultFamily family() {
        List<FaultVariant> variants = new ArrayList<>(FaultVariant.of("Resets the connections of %s.")
                .causes(Effect.DISTURBS_LINKS)
                .verifiedBy("the number of connections reset")
                .instantaneous()
                .minNodes(2)
                .needs(Control.LINKS, links -> links.unsupportedReason(new Reset()))
                .parameters(LinkScope.LINKS)
                .forEachTarget((planned, nodes, controls, random) -> new ResetConnections(
                        nodes, planned.get(LinkScope.LINKS).links(nodes, controls.nodes()), controls.network())));
        variants.add(ResetClients.variant());
        return new FaultFamily(
                "reset", "Resets the target's connections, like a firewall that lost its connection table.", variants);
    }

    @Override
    public String name() {
        return "reset connections of " + Node.names(nodes);
    }

    @Override
    public Impact impact() {
        return Impact.on(nodes);
    }

    @Override
    public ActiveFault inject() {
        return new ImpairedLinks(
                network.impair(new Reset(), links), "reset", links, network, ImpairedLinks.Probing.NONE);
    }
}
