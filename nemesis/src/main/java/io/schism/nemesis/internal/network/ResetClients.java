package io.schism.nemesis.internal.network;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.LinkImpairment.Reset;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.Target;
import java.util.List;

/**
 * Resets the connections between the clients and the target nodes, like a load balancer that drops them. It also works
 * on a paused node, which notices only when it resumes.
 *
 * <h2>Phases</h2>
 * Connections are reset. New ones are accepted again as soon as a reset is counted, so that clients can reconnect
 * without a backoff.
 *
 * <h2>Failure modes</h2>
 * The fault cannot be verified if no client is connected.
 */
record ResetClients(List<Node> nodes, Controls controls) implements Fault {
    static FaultVariant variant() {
        return FaultVariant.of("Resets the connections between the clients and the target, even if it is paused.")
                .causes(Effect.DISTURBS_LINKS)
                .verifiedBy("the number of connections reset")
                .instantaneous()
                .needs(Control.LINKS, links -> links.unsupportedReason(new Reset()))
                .targets(Target.values())
                .named("clients", (planned, nodes, controls, random) -> new ResetClients(nodes, controls));
    }

    @Override
    public String name() {
        return "reset client connections of " + Node.names(nodes);
    }

    @Override
    public Impact impact() {
        return Impact.on(nodes);
    }

    @Override
    public boolean maskable() {
        return nodes.stream().noneMatch(node -> controls.processes().state(node) == State.PAUSED);
    }

    @Override
    public ActiveFault inject() {
        ActiveFault reset = new ResetConnections(
                        nodes, LinkScope.CLIENTS.links(nodes, controls.nodes()), controls.network())
                .inject();
        boolean awaitsTraffic = false;
        try {
            Verification verification = reset.verify();
            awaitsTraffic = !verification.verified();
            return awaitsTraffic ? reset : ActiveFault.of(() -> verification, () -> {});
        } finally {
            if (!awaitsTraffic) {
                reset.close();
            }
        }
    }
}
