package io.schism.docker.internal;

import io.schism.api.spi.system.ComposeServers;
import io.schism.api.spi.system.ComposeServers.Server;
import io.schism.api.spi.system.ComposeSettings.ServerOption;
import io.schism.api.system.DatabaseProvider;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/**
 * The nodes of a Compose file as far as they are known before anything starts: those that the user has named, or that
 * the system {@linkplain ComposeServers recognizes by their variables}.
 *
 * @param named each {@code SERVICE} or {@code SERVICE:PORT}; empty to leave the choice to the file and the trial start
 * @param settings the system's settings to which the variables of the first node amount
 */
record DeclaredNodes(List<String> named, Map<String, String> settings) {
    private static final String HINT = "name the nodes with --compose-nodes SERVICE:PORT";

    /**
     * Chooses the nodes.
     *
     * @param option the value of {@code --compose-nodes}
     * @param options what the nodes are to get in place of the file's own options
     * @throws io.schism.checkers.UsageException if they are not one whole cluster that can be tested
     */
    static DeclaredNodes of(
            ComposeModel model, List<String> option, DatabaseProvider system, List<ServerOption> options) {
        if (!(system instanceof ComposeServers reader)) {
            return new DeclaredNodes(option, Map.of());
        }
        Map<String, Server> servers = servers(model, system);
        Map<String, OptionalInt> chosen = model.namedNodes(option);
        List<String> recognized = model.services().stream()
                .filter(service -> model.replicas(service) > 0
                        && reader.serverOf(model.variables(service)).isPresent())
                .toList();
        // What rules a node out, such as the host's network, is the cause of whatever else would be missing.
        new LeftOut(model).requireNoneOf(chosen.isEmpty() ? recognized : List.copyOf(chosen.keySet()));
        chosen.keySet().forEach(model::requireTarget);
        if (chosen.isEmpty()) {
            if (servers.isEmpty()) {
                recognized.forEach(model::requireTarget);
            }
            model.refuseIf(
                    servers.isEmpty(), "no service has the variables of a node of " + system.name() + "; " + HINT);
            servers.keySet().forEach(service -> chosen.put(service, OptionalInt.empty()));
        }
        if (chosen.keySet().stream().noneMatch(servers::containsKey)) {
            model.refuseIf(!servers.isEmpty(), chosen.keySet() + " are no nodes; choose from " + servers.keySet());
            model.refuseIf(
                    !options.isEmpty(),
                    "a setting may not reach " + chosen.keySet() + ", because no variables configure them;"
                            + " change their own configuration instead");
            return new DeclaredNodes(option, Map.of());
        }
        Map<String, Server> all = new LinkedHashMap<>(servers);
        servers.keySet().retainAll(chosen.keySet());
        List<String> named = new ArrayList<>();
        chosen.forEach((service, port) -> {
            model.refuseIf(!servers.containsKey(service), "service " + service + " is no node; do not name it");
            named.add(service + ":" + port(model, service, Objects.requireNonNull(servers.get(service)), port));
        });
        requireOneCluster(model, servers, all);
        servers.forEach((service, server) -> options.forEach(each -> requireEffect(model, service, server, each)));
        return new DeclaredNodes(named, servers.values().iterator().next().settings());
    }

    /** Returns the services that the system recognizes as nodes, in order. */
    static Map<String, Server> servers(ComposeModel model, DatabaseProvider system) {
        Map<String, Server> servers = new LinkedHashMap<>();
        if (system instanceof ComposeServers reader) {
            for (String service : model.services()) {
                reader.serverOf(model.variables(service))
                        .filter(any -> model.replicas(service) > 0 && model.canBeTarget(service))
                        .ifPresent(server -> servers.put(service, server));
            }
        }
        return servers;
    }

    private static int port(ComposeModel model, String service, Server server, OptionalInt named) {
        server.unsupportedReason().ifPresent(reason -> model.refuseIf(true, "service " + service + " " + reason));
        OptionalInt given = named.isPresent() ? named : model.clientPort();
        OptionalInt port = server.port().isPresent() ? server.port() : given;
        model.refuseIf(port.isEmpty(), "cannot tell the port of " + service + "; " + HINT);
        model.refuseIf(
                given.isPresent() && !given.equals(port),
                "service " + service + " is a node on port " + port.orElseThrow() + "; name no other port");
        return port.orElseThrow();
    }

    /** Otherwise the run would report a setting that the node does not have. */
    private static void requireEffect(ComposeModel model, String service, Server server, ServerOption option) {
        model.refuseIf(
                !server.takesOptions(),
                "service " + service + " has variables of a kind that Schism cannot set; put " + option.flag()
                        + " in the file instead");
        model.refuseIf(
                model.commandLine(service).contains(option.flag()),
                "the command of service " + service + " sets " + option.flag() + "; move it to the variable "
                        + option.variable());
    }

    private static void requireOneCluster(ComposeModel model, Map<String, Server> servers, Map<String, Server> all) {
        Collection<List<String>> clusters = servers.entrySet().stream()
                .collect(Collectors.groupingBy(
                        server -> server.getValue().cluster(),
                        LinkedHashMap::new,
                        Collectors.mapping(Map.Entry::getKey, Collectors.toList())))
                .values();
        model.refuseIf(
                clusters.size() > 1,
                clusters.stream().map(List::toString).collect(Collectors.joining(" and "))
                        + " are separate clusters; name the members of one with --compose-nodes");
        // The votes of the other members would be invisible, so a correct leader would seem to lack a quorum.
        Server first = servers.values().iterator().next();
        int size = first.clusterSize()
                .orElseGet(() -> model.containers(all.entrySet().stream()
                        .filter(server -> server.getValue().cluster().equals(first.cluster()))
                        .map(Map.Entry::getKey)
                        .toList()));
        model.refuseIf(
                model.containers(servers.keySet()) < size,
                "the cluster has " + size + " members, but only " + servers.keySet()
                        + " would be nodes; define and name them all");
    }
}
