package io.schism.nemesis.internal.network;

import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Impact;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.SharedProcesses;
import io.schism.nemesis.internal.process.ProcessFaults;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.Target;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Disrupts a service that is not a node, such as a database or a load balancer, or the links between it and nodes.
 *
 * <h2>Phases</h2>
 * The same as for a kill, pause, partition or delay of nodes.
 *
 * <h2>Failure modes</h2>
 * Nodes that lose a service count as out of service, because they may depend on it. A service that is not running is
 * skipped. No variant declares an effect: it would describe the nodes, which are not killed, suspended or isolated from
 * each other, and could excuse their violations.
 */
record ServiceFault(String name, Impact impact, Supplier<ActiveFault> injection) implements Fault {
    private static final Parameter<String> SERVICE =
            Parameter.text("service", "", "the name of the service; any one by default");
    private static final Parameter<Duration> DELAY =
            Parameter.duration("delay", "50ms", "the delay added in each direction");

    static FaultFamily family() {
        return new FaultFamily(
                "service",
                "Disrupts a container that is not a node, such as a database.",
                List.of(
                        stopping(
                                "kill",
                                "Kills a service with SIGKILL and restarts it with its existing data.",
                                ProcessFaults::kill),
                        stopping("pause", "Pauses a service with SIGSTOP.", ProcessFaults::pause),
                        builder("Cuts the links between the target and a service.")
                                .verifiedBy("the number of packets dropped, and the failure of probes")
                                .needs(Control.LINKS, network -> network.unsupportedReason(new LinkImpairment.Drop()))
                                .parameters(SERVICE)
                                .targets(Target.values())
                                .named("partition", ServiceFault::partition),
                        builder("Delays packets between the target and a service.")
                                .verifiedBy("the number of packets delayed")
                                .needs(
                                        Control.PACKETS,
                                        network -> network.unsupportedReason(impairment(PlannedFault.DEFAULTS)))
                                .parameters(SERVICE, DELAY)
                                .targets(Target.values())
                                .named("delay", ServiceFault::delay)));
    }

    private static FaultVariant.Builder builder(String summary) {
        return FaultVariant.of(summary)
                .onlyOnDemand("few clusters under test have other services")
                .needs(
                        Control.SERVICES,
                        services -> services.names().isEmpty()
                                ? Optional.of("the cluster has only nodes; define other services with --compose")
                                : Optional.empty());
    }

    private static FaultVariant stopping(String name, String summary, BiFunction<Node, SharedProcesses, Fault> stop) {
        return builder(summary)
                .verifiedBy("the state of the process")
                .parameters(SERVICE)
                .named(name, (planned, nodes, controls, random) -> {
                    Node service = choose(planned, controls, random);
                    return new ServiceFault(name + " " + service, Impact.down(controls.nodes()), () -> {
                        if (controls.processes().pid(service).isEmpty()) {
                            throw new FaultSkippedException(service + " was not running");
                        }
                        return stop.apply(service, controls.processes()).inject();
                    });
                });
    }

    private static Fault partition(PlannedFault planned, List<Node> nodes, Controls controls, Random random) {
        Node service = choose(planned, controls, random);
        Set<Link> links = links(nodes, service);
        NetworkControl network = controls.network();
        return new ServiceFault(
                "partition " + Node.names(nodes) + " from " + service,
                Impact.down(nodes),
                () -> new ImpairedLinks(
                        network.impair(new LinkImpairment.Drop(), links),
                        "dropped",
                        links,
                        network,
                        ImpairedLinks.Probing.MUST_FAIL));
    }

    private static Fault delay(PlannedFault planned, List<Node> nodes, Controls controls, Random random) {
        Node service = choose(planned, controls, random);
        Fault delay = new PacketFault(impairment(planned), "delayed", nodes, links(nodes, service), controls.network());
        return new ServiceFault(
                "delay between " + Node.names(nodes) + " and " + service, delay.impact(), delay::inject);
    }

    private static LinkImpairment impairment(PlannedFault planned) {
        return new LinkImpairment.Delay(planned.get(DELAY), Duration.ZERO, 0);
    }

    private static Node choose(PlannedFault planned, Controls controls, Random random) {
        List<Node> services = controls.get(Control.SERVICES).names();
        String name = planned.get(SERVICE);
        if (name.isEmpty()) {
            return services.get(random.nextInt(services.size()));
        }
        return services.stream()
                .filter(service -> service.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new FaultException("there is no service " + name + "; use one of " + Node.names(services)));
    }

    private static Set<Link> links(List<Node> nodes, Node service) {
        return nodes.stream()
                .flatMap(node -> Stream.of(new Link(node, service), new Link(service, node)))
                .collect(Collectors.toSet());
    }

    @Override
    public ActiveFault inject() {
        return injection.get();
    }
}
