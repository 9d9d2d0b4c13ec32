package io.schism.nemesis.internal.network;

import io.schism.base.spi.input.Durations;
import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment.Delay;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.Target;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Delays the inbound peer traffic of a node by less than the election timeout. Such lag is normal between data centers,
 * so unlike other faults it excuses nothing.
 *
 * <h2>Phases</h2>
 * The delay grows in steps of at most a quarter of the election timeout, because the node hears nothing for as long as
 * a step. It is removed at once after the hold time.
 *
 * <h2>Failure modes</h2>
 * The fault cannot be verified if the links carry no traffic.
 */
record Lag(List<Node> nodes, Set<Link> links, Duration step, int steps, NetworkControl network) implements Fault {
    /** The election timeout that is assumed if the system states none, or a longer one. */
    private static final Duration LONGEST_TIMEOUT = Duration.ofSeconds(1);

    private static final double LARGEST_STEP = 0.25;

    private static final Parameter<Double> SHARE = Parameter.number(
                    "share", "0.25", "the delay, as a fraction of the election timeout or of 1 s, whichever is shorter")
            .restrict("more than 0 and at most 0.75", share -> share > 0 && share <= 0.75);

    static FaultFamily family() {
        return new FaultFamily(
                "lag",
                "Delays replication too little to start an election. Excuses nothing.",
                FaultVariant.of("Delays the inbound peer traffic of %s.")
                        .causes(Effect.DISTURBS_LINKS)
                        .verifiedBy("the number of bytes or packets delayed")
                        .minNodes(2)
                        .onlyOnDemand("`packet:delay` includes it")
                        .needs(
                                Control.PACKETS,
                                packets -> packets.unsupportedReason(new Delay(LONGEST_TIMEOUT, Duration.ZERO, 0)))
                        .parameters(SHARE)
                        .forEach(
                                List.of(Target.FOLLOWER),
                                (planned, nodes, controls, random) -> of(nodes, planned.get(SHARE), controls)));
    }

    private static Lag of(List<Node> nodes, double share, Controls controls) {
        Duration timeout = controls.cluster()
                .electionTimeout()
                .filter(stated -> stated.compareTo(LONGEST_TIMEOUT) < 0)
                .orElse(LONGEST_TIMEOUT);
        int steps = (int) Math.ceil(share / LARGEST_STEP);
        Duration step = Duration.ofMillis(Math.max(1, (long) (timeout.toMillis() * share / steps)));
        return new Lag(nodes, LinkScope.PEERS_IN.links(nodes, controls.nodes()), step, steps, controls.network());
    }

    @Override
    public String name() {
        return "lag " + Node.names(nodes) + " by " + Durations.format(step.multipliedBy(steps));
    }

    @Override
    public Impact impact() {
        return Impact.on(nodes);
    }

    @Override
    public boolean takesEffectLate() {
        return false;
    }

    @Override
    public ActiveFault inject() {
        return delay(steps);
    }

    private ActiveFault delay(int remainingSteps) {
        ActiveFault first = new ImpairedLinks(
                network.impair(new Delay(step, Duration.ZERO, 0), links),
                "delayed",
                links,
                network,
                ImpairedLinks.Probing.NONE);
        if (remainingSteps == 1) {
            return first;
        }
        try {
            // A node falls behind by a step only after twice that time, because older messages still arrive.
            Polling.sleep(step.multipliedBy(2));
            ActiveFault rest = delay(remainingSteps - 1);
            return ActiveFault.of(first::verify, () -> {
                rest.close();
                first.close();
            });
        } catch (RuntimeException e) {
            FaultException.rollBack(e, first::close);
            throw e;
        }
    }
}
