package io.schism.nemesis.internal.process;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.Impact;
import io.schism.nemesis.control.ContainerControl;
import io.schism.nemesis.control.ContainerControl.Container;
import io.schism.nemesis.control.ContainerControl.Lookup;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.SharedProcesses;
import io.schism.nemesis.family.SharedProcesses.Hold;
import io.schism.nemesis.internal.verification.Readings;
import io.schism.nemesis.internal.verification.Readings.Reading;
import io.schism.nemesis.spi.family.PerNode;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Replaces the containers of nodes, as a redeployment or the deletion of a pod does.
 *
 * <h2>Phases</h2>
 * Each container is stopped as its definition says, and removed. Its successor is created at once, at a new address
 * unless that is fixed, and starts after the hold time, once no other fault holds the node dead.
 *
 * <h2>Failure modes</h2>
 * A node loses what it has stored outside its declared volumes. That excuses nothing, because the same would happen in
 * production. Neither does a peer that keeps connecting to the old address.
 */
record ReplaceContainer(List<Node> nodes, SharedProcesses processes, ContainerControl containers) implements Fault {
    private static final int SHORT_ID = 12;

    static FaultFamily family() {
        return new FaultFamily(
                "replace",
                "Gives the target a new container, with only its declared volumes and a new address, unless that is fixed.",
                FaultVariant.of("Replaces the container of %s.")
                        .causes(Effect.KILLS, Effect.CHANGES_ADDRESS)
                        .verifiedBy("the container's ID and address, and a peer's lookup of its names")
                        .needs(Control.CONTAINERS, ContainerControl::unsupportedReason)
                        .forEachTarget((planned, nodes, controls, random) ->
                                new ReplaceContainer(nodes, controls.processes(), controls.get(Control.CONTAINERS))));
    }

    @Override
    public String name() {
        return "replace " + Node.names(nodes);
    }

    @Override
    public Impact impact() {
        return Impact.down(nodes);
    }

    @Override
    public Duration extraTimeout() {
        return nodes.stream().map(containers::timeout).reduce(Duration.ZERO, Duration::plus);
    }

    @Override
    public ActiveFault inject() {
        Map<Node, Container> before = nodes.stream().collect(Collectors.toMap(node -> node, containers::inspect));
        PerNode<Hold> holds = PerNode.of(nodes, node -> processes.replaceContainer(node, containers, Optional.empty()));
        // A replacement cannot be undone, but another fault may keep a later lookup from showing it.
        Map<Node, Reading> readings = new ConcurrentHashMap<>();
        return ActiveFault.of(
                () -> Readings.of(
                        nodes,
                        node -> readings.compute(
                                node,
                                (_, last) -> last != null && last.verified()
                                        ? last
                                        : read(node, Objects.requireNonNull(before.get(node))))),
                holds::close);
    }

    private Reading read(Node node, Container old) {
        Container now = containers.inspect(node);
        if (now.id().isEmpty() || now.id().equals(old.id())) {
            return new Reading(false, node + " has no new container", now.id());
        }
        String replaced = node + " was container " + shortId(old) + " and is now " + shortId(now);
        if (now.fixedAddress()) {
            return new Reading(true, replaced + ", at its fixed address", now.id());
        }
        List<String> abandoned = old.addresses().stream()
                .filter(address -> !now.addresses().contains(address))
                .toList();
        if (abandoned.isEmpty()) {
            return new Reading(false, replaced + ", but has kept its address", now.id());
        }
        String moved = replaced + ", and has moved from " + String.join(" and ", old.addresses()) + " to "
                + String.join(" and ", now.addresses());
        List<Lookup> lookups = containers.lookUp(node);
        Optional<Lookup> stale = lookups.stream()
                .filter(lookup -> Collections.disjoint(lookup.addresses(), now.addresses())
                        || !Collections.disjoint(lookup.addresses(), abandoned))
                .findFirst();
        String names = stale.map(lookup -> ", but " + describe(lookup))
                .or(() -> lookups.stream().findFirst().map(lookup -> ", and " + describe(lookup)))
                .orElse("");
        return new Reading(stale.isEmpty(), moved + names, now.id());
    }

    private static String describe(Lookup lookup) {
        return lookup.from() + " resolves " + lookup.name() + " to "
                + (lookup.addresses().isEmpty() ? "nothing" : String.join(" and ", lookup.addresses()));
    }

    private static String shortId(Container container) {
        return container.id().substring(0, Math.min(SHORT_ID, container.id().length()));
    }
}
