package io.schism.nemesis.internal.network;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Impact;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.LinkImpairment.Drop;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProbeResults;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.internal.network.Shape.Order;
import io.schism.nemesis.plan.PlannedFault;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Cuts directed links. All traffic is blocked, including that of established connections, which are not reset.
 *
 * <h2>Phases</h2>
 * All links are cut together and restored after the hold time. TCP backs off during the cut, so recovery lags behind
 * healing.
 *
 * <h2>Failure modes</h2>
 * The fault cannot be verified if the links carry no traffic. Where probes are supported, a successful probe fails the
 * verification.
 */
record Partition(Cut cut, NetworkControl network) implements Fault {
    static FaultFamily family() {
        return new FaultFamily(
                "partition",
                "Cuts links: no data passes, and connections are not reset.",
                Arrays.stream(Shape.values()).map(Partition::variant).toList());
    }

    private static FaultVariant variant(Shape shape) {
        return FaultVariant.of(shape.describe(""))
                .causes(Effect.CUTS_LINKS)
                .verifiedBy("the amount of traffic blocked; where probes are supported, all must fail")
                .minIntensity(shape.intensity())
                .minNodes(shape.minNodes())
                .aimsAtRole(shape.aimsAtRole())
                .forcesElection(shape.forcesElection())
                .needs(Control.LINKS, links -> links.unsupportedReason(new Drop()))
                .parameters(PlannedFault.NODES)
                .named(
                        shape.id(),
                        (planned, nodes, controls, random) -> new Partition(
                                shape.cut(ordered(shape, planned, controls, random)), controls.network()));
    }

    /** Returns the nodes in the order that the partition shape requires, with any nodes that the plan names first. */
    static List<Node> ordered(Shape shape, PlannedFault planned, Controls controls, Random random) {
        List<Node> named = controls.namedNodes(planned);
        List<Node> nodes = new ArrayList<>(controls.nodes());
        if (shape.order() != Order.BY_NAME) {
            Collections.shuffle(nodes, random);
        }
        if (shape.aimsAtRole()) {
            Optional<Node> leader = named.isEmpty() ? Optional.of(controls.leaderFor(planned)) : controls.leader();
            if (leader.filter(nodes::remove).isPresent()) {
                nodes.add(shape.order() == Order.LEADER_FIRST ? 0 : nodes.size(), leader.get());
            } else if (named.isEmpty() && shape.order() == Order.LEADER_FIRST) {
                throw new FaultSkippedException("the leader is a member that has joined temporarily");
            }
        }
        nodes.removeAll(named);
        nodes.addAll(0, named);
        controls.recordChoice(planned, nodes);
        return nodes;
    }

    @Override
    public String name() {
        return "partition " + cut.description();
    }

    @Override
    public Impact impact() {
        return Impact.cut(cut.targets(), cut.links());
    }

    @Override
    public Optional<ProbeResults> probeBefore() {
        return network.probe(cut.links());
    }

    @Override
    public ActiveFault inject() {
        return new ImpairedLinks(
                network.impair(new Drop(), cut.links()),
                "blocked",
                cut.links(),
                network,
                ImpairedLinks.Probing.MUST_FAIL);
    }
}
