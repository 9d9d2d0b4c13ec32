package io.schism.docker.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.system.ClusterIdentity.Member;
import io.schism.docker.internal.ComposeMounts.Substitute;
import io.schism.docker.internal.TrialStartResult.Connection;
import io.schism.docker.internal.TrialStartResult.Replica;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which services of a Compose file are the nodes. The file only suggests where to look. The evidence comes from
 * a {@link TrialStart}: what the servers report about their cluster or, if they cannot be asked, which containers
 * listen on the client port and connect to each other. Not thread-safe.
 */
final class NodeSelection {
    private static final String HINT = "name the nodes with --compose-nodes or x-schism: {nodes: [a, b]}";
    private static final String CLIENT = "is a client of the nodes, and could write to them";
    private static final String UNFINISHED = "; it did not finish in the trial start, so any users that it creates are"
            + " missing; if it only needs longer, give it restart: \"no\"";

    /**
     * The decision.
     *
     * @param model the file without the services that are left out
     * @param ports the services that are nodes, in order, with their client ports
     * @param needed those services, and all that they depend on or connect to
     * @param jobs the services that have {@linkplain SetUp finished}
     */
    record Result(
            ComposeModel model,
            Map<String, Integer> ports,
            Set<String> needed,
            Set<String> jobs,
            List<TrialStartResult> seen,
            List<String> notes) {
        Result withNotes(List<String> further) {
            return new Result(
                    model,
                    ports,
                    needed,
                    jobs,
                    seen,
                    Stream.concat(notes.stream(), further.stream()).toList());
        }

        /** Gives the nodes another image, unless the first has it already. */
        Result withImage(String image) {
            return image.equals(model.image(ports.keySet().iterator().next()))
                    ? this
                    : withModel(model.withImage(ports.keySet(), image));
        }

        Result withModel(ComposeModel changed) {
            return new Result(changed, ports, needed, jobs, seen, notes);
        }

        TrialStartResult observation(Replica replica) {
            return seen.stream()
                    .filter(it -> it.replica().equals(replica))
                    .findFirst()
                    .orElseThrow();
        }
    }

    final LeftOut leftOut;

    /** The services that have finished. They run again before each workload. */
    final Set<String> jobs = new TreeSet<>();

    private final ComposeModel model;
    private final String system;
    private final Map<String, OptionalInt> named;
    private final OptionalInt defaultPort;
    private final boolean askable;

    /** The services that the file suggests as nodes. */
    private final List<String> expected;

    /**
     * Prepares the decision.
     *
     * @param option the value of {@code --compose-nodes}
     * @param askable whether the system implements {@link io.schism.api.spi.system.ClusterIdentity}
     * @throws io.schism.checkers.UsageException if the file alone shows that there can be no run
     */
    NodeSelection(ComposeModel model, List<String> option, String system, OptionalInt defaultPort, boolean askable) {
        this.model = model;
        this.system = system;
        this.named = model.namedNodes(option);
        this.defaultPort = defaultPort;
        this.askable = askable;
        this.leftOut = new LeftOut(model);
        List<String> recognized = named.isEmpty()
                ? model.namedAfter(system).stream().filter(this::isEligible).toList()
                : List.copyOf(named.keySet());
        this.expected = recognized.isEmpty() ? mostAlike() : recognized;
        model.refuseIf(
                expected.isEmpty(),
                "no service can be a node; scale one up, or enable its profile with COMPOSE_PROFILES");
        requireExpected();
        named.keySet().forEach(model::requireTarget);
        if (!askable) {
            for (String service : expected) {
                model.refuseIf(
                        ports(service, Set.of()).isEmpty(),
                        "cannot tell the client port of " + service + "; name it with --compose-nodes " + service
                                + ":PORT or x-schism: {port: PORT}");
            }
        } else if (!recognized.isEmpty()) {
            // These would be left out as clients later, so do not pull, build or await them.
            leaveOutClients(
                    expected,
                    service -> !hasExpectedImage(service) && dependsOnAny(service, expected) && !mayBeJob(service));
        }
    }

    /** Returns whether the trial start must wait to see if a service finishes. */
    boolean mayBeJob(String service) {
        return model.mayBeJob(service) || mayConfigure(service);
    }

    /** Returns whether a service would be left out as a client, with all that it sets up, unless it is seen to finish. */
    boolean mayConfigure(String service) {
        return askable
                && model.mayConfigure(service, system)
                && !model.withDependencies(expected).contains(service);
    }

    /** Returns whether the file, with the services that are left out, says that a service ends by itself. */
    boolean isDeclaredJob(String service) {
        return model.isDeclaredJob(service) && mayBeJob(service);
    }

    /** A service with obstacles is eligible, so that the error names them. */
    private boolean isEligible(String service) {
        return model.replicas(service) > 0 && (model.canBeTarget(service) || leftOut.contains(service));
    }

    /** Returns the services with the most common image that run its most common program. */
    private List<String> mostAlike() {
        List<String> eligible =
                model.services().stream().filter(this::isEligible).toList();
        List<String> sameImage = mostCommon(eligible, model::repository);
        model.refuseIf(
                model.clientPort().isEmpty()
                        && defaultPort.isEmpty()
                        && sameImage.stream().map(model::repository).distinct().count() > 1,
                "cannot tell which of " + sameImage + " are the nodes; " + HINT);
        List<String> withPorts = sameImage.stream()
                .filter(name -> !model.declaredPorts(name).isEmpty())
                .toList();
        boolean portsTell = model.clientPort().isEmpty() && defaultPort.isEmpty() && !withPorts.isEmpty();
        return mostCommon(portsTell ? withPorts : sameImage, model::program);
    }

    /** Returns the services whose key is shared by the most containers, including ties. */
    private List<String> mostCommon(List<String> services, Function<String, String> key) {
        Map<String, Integer> sizes =
                services.stream().collect(Collectors.groupingBy(key, Collectors.summingInt(model::replicas)));
        int largest = sizes.values().stream().max(Comparator.naturalOrder()).orElse(0);
        return services.stream()
                .filter(service -> sizes.getOrDefault(key.apply(service), 0) == largest)
                .toList();
    }

    /** Throws if a named node is left out, or so many expected ones that the rest cannot be the cluster meant. */
    void requireExpected() {
        int missing =
                model.containers(expected.stream().filter(leftOut::contains).toList());
        if (!named.isEmpty() || 2 * missing >= model.containers(expected)) {
            leftOut.requireNoneOf(expected);
        }
    }

    private boolean hasExpectedImage(String service) {
        return expected.stream().map(model::repository).anyMatch(model.repository(service)::equals);
    }

    private boolean dependsOnAny(String service, Collection<String> others) {
        return model.withDependencies(List.of(service)).stream().anyMatch(others::contains);
    }

    /** Returns the ports on which a service may serve clients, the likeliest first, given those that it listens on. */
    List<Integer> ports(String service, Set<Integer> listening) {
        OptionalInt own = named.getOrDefault(service, OptionalInt.empty());
        OptionalInt given = own.isPresent() ? own : model.clientPort();
        if (given.isPresent()) {
            return List.of(given.getAsInt());
        }
        List<Integer> ports = new ArrayList<>(defaultPort.stream().boxed().toList());
        if (askable && expected.contains(service)) {
            Stream.concat(
                            model.declaredPorts(service).stream(),
                            listening.stream().sorted())
                    .forEach(ports::add);
        } else if (!askable && hasExpectedImage(service)) {
            // Often only one node publishes the port on which all listen.
            Stream.concat(Stream.of(service), expected.stream())
                    .map(model::declaredPorts)
                    .filter(declared -> declared.size() == 1)
                    .forEach(ports::addAll);
        }
        return ports.stream().distinct().toList();
    }

    /** Returns the port on which a container serves clients, or empty if it does not. */
    Optional<Integer> clientPort(TrialStartResult container) {
        return container
                .identity()
                .map(TrialStartResult.Identity::port)
                .or(() -> ports(container.service(), Set.of()).stream()
                        .filter(container.listening()::contains)
                        .findFirst());
    }

    private boolean isCandidate(TrialStartResult container) {
        return clientPort(container).isPresent() && (named.isEmpty() || named.containsKey(container.service()));
    }

    /** Returns whether some container may be a node. */
    boolean hasCandidates(List<TrialStartResult> seen) {
        return seen.stream().anyMatch(this::isCandidate);
    }

    /** Returns whether a service depends on what may be a node, or has connected to it. */
    boolean usesNodes(String service, List<TrialStartResult> seen) {
        List<TrialStartResult> servers = seen.stream().filter(this::isCandidate).toList();
        return dependsOnAny(service, services(servers))
                || containersOf(List.of(service), seen).stream()
                        .anyMatch(other -> servers.stream().anyMatch(other::connectsTo));
    }

    /** Returns whether the file suggests that a service is a node. */
    boolean isExpected(String service) {
        return expected.contains(service);
    }

    /** Returns whether the servers can be asked, and no cluster of theirs has responded with all its members. */
    boolean lacksMembers(List<TrialStartResult> seen) {
        return askable
                && clusters(seen).stream().noneMatch(it -> declaredSize(it) > 0 && it.size() >= declaredSize(it));
    }

    /** Returns whether waiting longer is unlikely to change the decision. */
    boolean isSettled(List<TrialStartResult> seen) {
        if (seen.stream().anyMatch(container -> container.running() && isAwaited(container))) {
            return false;
        }
        List<TrialStartResult> unidentified = containersOf(expected, seen).stream()
                .filter(container -> askable
                        && isCandidate(container)
                        && container.identity().isEmpty())
                .toList();
        if (!unidentified.isEmpty()) {
            return unidentified.stream()
                    .allMatch(container -> container.refusal().isPresent());
        }
        List<List<TrialStartResult>> clusters = clusters(seen);
        if (clusters.isEmpty()) {
            return seen.stream().noneMatch(container -> container.running() && hasExpectedImage(container.service()));
        }
        return !named.isEmpty()
                || (askable ? clusters.stream().allMatch(it -> it.size() >= declaredSize(it)) : clusters.size() == 1);
    }

    /** Returns the containers that have yet to serve, or else all servers, which may have yet to find each other. */
    List<Replica> awaited(List<TrialStartResult> seen) {
        List<TrialStartResult> silent =
                seen.stream().filter(it -> it.running() && isAwaited(it)).toList();
        return (silent.isEmpty() ? seen.stream().filter(this::isCandidate) : silent.stream())
                .map(TrialStartResult::replica)
                .toList();
    }

    private boolean isAwaited(TrialStartResult container) {
        String service = container.service();
        if (askable) {
            return container.identity().isEmpty() && (expected.contains(service) || isCandidate(container));
        }
        boolean mayServe = named.isEmpty()
                ? hasExpectedImage(service) && !ports(service, Set.of()).isEmpty()
                : named.containsKey(service);
        return mayServe && !isCandidate(container);
    }

    /**
     * Returns the containers that the file describes like the nodes, but that do not serve clients yet. Servers that
     * cannot be asked do not reveal that a member is missing.
     */
    List<TrialStartResult> starting(List<TrialStartResult> seen) {
        if (askable || !named.isEmpty()) {
            return List.of();
        }
        List<TrialStartResult> servers = seen.stream().filter(this::isCandidate).toList();
        return seen.stream()
                .filter(container -> container.running() && isAwaited(container))
                .filter(container ->
                        expected.stream().map(model::program).anyMatch(model.program(container.service())::equals))
                .filter(container -> !isOnlyClient(container, servers))
                .toList();
    }

    private boolean isOnlyClient(TrialStartResult container, List<TrialStartResult> servers) {
        return servers.stream().noneMatch(server -> server.connectsTo(container))
                && servers.stream()
                        .anyMatch(server -> clientPort(server)
                                .filter(port ->
                                        container.connections().contains(new Connection(server.replica(), port)))
                                .isPresent());
    }

    private static int declaredSize(List<TrialStartResult> cluster) {
        return cluster.stream()
                .flatMap(container -> member(container).stream())
                .mapToInt(Member::clusterSize)
                .max()
                .orElse(0);
    }

    private static Optional<Member> member(TrialStartResult container) {
        return container.identity().map(TrialStartResult.Identity::member);
    }

    /** Groups the candidates into clusters, the largest first. */
    private List<List<TrialStartResult>> clusters(List<TrialStartResult> seen) {
        List<TrialStartResult> candidates =
                seen.stream().filter(this::isCandidate).toList();
        List<TrialStartResult> identified = candidates.stream()
                .filter(container -> container.identity().isPresent())
                .toList();
        List<List<TrialStartResult>> clusters =
                identified.isEmpty() ? byConnections(candidates, seen) : byIdentity(identified, seen);
        return clusters.stream()
                .sorted(Comparator.comparingInt(cluster -> -cluster.size()))
                .toList();
    }

    private static List<List<TrialStartResult>> byIdentity(
            List<TrialStartResult> identified, List<TrialStartResult> seen) {
        List<TrialStartResult> members = identified.stream()
                .filter(container -> !isProxy(container, seen))
                .toList();
        return components(
                        members,
                        (a, b) ->
                                member(a).map(Member::cluster).equals(member(b).map(Member::cluster)))
                .stream()
                // Servers with the same configuration may derive the same IDs without ever having met.
                .flatMap(group -> group.stream()
                                .anyMatch(container ->
                                        twins(container, group).findAny().isPresent())
                        ? components(group, TrialStartResult::connectsTo).stream()
                        : Stream.of(group))
                .toList();
    }

    /** A proxy responds in the name of the member that it forwards to, and has fewer files than that member. */
    private static boolean isProxy(TrialStartResult container, List<TrialStartResult> seen) {
        return seen.stream().anyMatch(container::isClientOf)
                && twins(container, seen)
                        .anyMatch(twin -> seen.stream().noneMatch(twin::isClientOf)
                                || twin.data().added().size()
                                        > container.data().added().size());
    }

    /** Returns the other containers that report the same IDs. */
    private static Stream<TrialStartResult> twins(TrialStartResult container, List<TrialStartResult> all) {
        Function<TrialStartResult, Optional<List<String>>> ids =
                it -> member(it).map(member -> List.of(member.cluster(), member.id()));
        return all.stream()
                .filter(other -> !other.equals(container) && ids.apply(other).equals(ids.apply(container)));
    }

    private List<List<TrialStartResult>> byConnections(List<TrialStartResult> candidates, List<TrialStartResult> seen) {
        List<TrialStartResult> alike = candidates.stream()
                .filter(container -> hasExpectedImage(container.service()))
                .toList();
        List<TrialStartResult> servers = alike.isEmpty() ? candidates : alike;
        List<List<TrialStartResult>> connected = components(servers, TrialStartResult::connectsTo);
        // Servers that never connect to each other are one cluster if they share a backend, such as a database.
        return connected.size() < servers.size()
                ? connected
                : components(
                        servers,
                        (a, b) -> seen.stream().anyMatch(backend -> a.connectsTo(backend) && b.connectsTo(backend)));
    }

    /** Returns the connected components of a graph, whose edges count in both directions. */
    private static List<List<TrialStartResult>> components(
            List<TrialStartResult> all, BiPredicate<TrialStartResult, TrialStartResult> edge) {
        List<List<TrialStartResult>> components = new ArrayList<>();
        for (TrialStartResult next : all) {
            List<List<TrialStartResult>> adjacent = components.stream()
                    .filter(component ->
                            component.stream().anyMatch(other -> edge.test(next, other) || edge.test(other, next)))
                    .toList();
            components.removeAll(adjacent);
            components.add(Stream.concat(adjacent.stream().flatMap(List::stream), Stream.of(next))
                    .toList());
        }
        return components;
    }

    /**
     * Decides.
     *
     * @param logs returns {@link ContainerLogs#forError} of a container
     * @throws io.schism.checkers.UsageException if the evidence is ambiguous
     * @throws EnvironmentException if a node does not serve clients
     */
    Result decide(List<TrialStartResult> seen, Function<Replica, String> logs) {
        requireExpected();
        requireAdmission(seen);
        List<List<TrialStartResult>> clusters = clusters(seen);
        List<TrialStartResult> starting = starting(seen);
        if (!clusters.isEmpty() && !starting.isEmpty()) {
            TrialStartResult late = starting.get(0);
            throw notServing(late.service(), "; if it is not a node, " + HINT + logs.apply(late.replica()));
        }
        List<String> notes = new ArrayList<>();
        List<String> nodes = named.isEmpty() && !clusters.isEmpty() ? choose(clusters, notes) : expected;
        model.refuseIf(
                !named.isEmpty() && clusters.size() > 1 && declaredSize(clusters.get(0)) > 0,
                "the named nodes form separate clusters, " + describe(clusters) + "; name the members of one");
        leftOut.requireNoneOf(nodes);
        Map<String, Integer> ports = new LinkedHashMap<>();
        for (String node : nodes) {
            for (TrialStartResult container : containersOf(List.of(node), seen)) {
                ports.put(
                        node,
                        clientPort(container).orElseThrow(() -> notServing(node, logs.apply(container.replica()))));
            }
        }
        List<TrialStartResult> containers = containersOf(nodes, seen);
        // The votes of the other members would be invisible, so a correct leader would seem to lack a quorum.
        model.refuseIf(
                containers.size() < declaredSize(containers),
                "the cluster has " + declaredSize(containers) + " members, but only " + nodes
                        + " are named as nodes; name them all");
        containers.forEach(this::refuseOldData);
        Set<String> needed = model.withDependencies(Stream.concat(
                        nodes.stream(),
                        containers.stream()
                                .flatMap(node -> node.connections().stream())
                                .map(connection -> connection.to().service()))
                .toList());
        leftOut.requireNoneOf(needed);
        if (askable) {
            leaveOutClients(
                    Stream.concat(needed.stream(), jobs.stream()).toList(),
                    service -> dependsOnAny(service, nodes)
                            || containersOf(List.of(service), seen).stream()
                                    .anyMatch(other -> containers.stream().anyMatch(other::isClientOf)));
        }
        for (String service : needed) {
            new ComposeMounts(model)
                    .mounts(service, Substitute.COPY)
                    .forEach(target ->
                            notes.add(target + " of service " + service + " starts with a copy of the mounted files"
                                    + "; old data among them can make a correct system invalid"));
            new ComposeMounts(model)
                    .mounts(service, Substitute.NOT_COPIED)
                    .forEach(target ->
                            notes.add(target + " of service " + service + " is too large to copy, and starts empty"));
        }
        List<String> others = leftOut.rest().services().stream()
                .filter(service -> !needed.contains(service) && !jobs.contains(service) && model.replicas(service) > 0)
                .toList();
        if (!others.isEmpty()) {
            notes.add("other services run beside the nodes: " + String.join(", ", others)
                    + "; their writes are missing from the history and can make a correct system invalid;"
                    + " to leave one out, give it profiles: [manual]");
        }
        jobs.removeIf(leftOut::contains);
        if (!jobs.isEmpty()) {
            notes.add("set-up services finish before the workload starts: " + String.join(", ", jobs));
        }
        notes.addAll(leftOut.notes());
        return new Result(
                leftOut.rest(),
                ports,
                needed,
                Collections.unmodifiableSet(new TreeSet<>(jobs)),
                seen,
                List.copyOf(notes));
    }

    /** Throws if a server refuses the credentials, unless it is outside of a complete cluster that accepts them. */
    private void requireAdmission(List<TrialStartResult> seen) {
        boolean complete = named.isEmpty()
                && clusters(seen).stream()
                        .limit(1)
                        .anyMatch(cluster -> declaredSize(cluster) > 0
                                && cluster.size()
                                        >= Math.max(
                                                declaredSize(cluster),
                                                seen.stream()
                                                        .filter(container -> container
                                                                .refusal()
                                                                .isPresent())
                                                        .count()));
        for (TrialStartResult container : containersOf(expected, seen)) {
            container
                    .refusal()
                    .ifPresent(reason -> model.refuseIf(!complete, "service " + container.service() + " " + reason));
        }
    }

    /** The checkers assume an empty cluster. A copied file is data if the node changes it, or stores data beside it. */
    private void refuseOldData(TrialStartResult node) {
        String service = node.service();
        Optional<String> named = model.namedData().filter(path -> path.startsWith("/"));
        Optional<String> old = named.or(node.data()::likeliest)
                .filter(directory -> new ComposeMounts(model).hasCopiedFiles(service, directory));
        if (old.isEmpty() && named.isEmpty()) {
            old = node.data().added().stream()
                    .filter(file -> DataFinder.mayBeData(file) && new ComposeMounts(model).isCopiedFile(service, file))
                    .findFirst();
        }
        model.refuseIf(
                old.isPresent(),
                "service " + service + " would start with old data in " + old.orElse("")
                        + "; mount an empty directory or a named volume there, and configuration files one by one;"
                        + " if its data is elsewhere, name that with x-schism: {data: PATH}");
    }

    private EnvironmentException notServing(String node, String log) {
        return new EnvironmentException(model.file() + ": service " + node + " accepts no connections on port "
                + ports(node, Set.of()).stream().map(String::valueOf).collect(Collectors.joining(" or "))
                + "; make it listen on 0.0.0.0, or name its port with --compose-nodes " + node + ":PORT"
                + leftOut.besides(Set.of()) + log);
    }

    /** Returns the services of the largest cluster, and says why. */
    private List<String> choose(List<List<TrialStartResult>> clusters, List<String> notes) {
        List<TrialStartResult> cluster = clusters.get(0);
        List<String> services = services(cluster);
        int declared = declaredSize(cluster);
        if (declared == 0 || cluster.size() < declared) {
            leftOut.requireNoneOf(expected);
        }
        model.refuseIf(
                declared > 0 && model.containers(services) != cluster.size(),
                "the replicas of " + services + " are not all in one cluster; make them join one, or scale down");
        boolean rivaled = clusters.stream()
                .skip(1)
                .anyMatch(other -> Math.max(other.size(), declaredSize(other)) >= cluster.size());
        model.refuseIf(
                rivaled || model.containers(services) != cluster.size(),
                "cannot tell which cluster is meant: " + describe(clusters)
                        + (declared > 0 ? " are separate clusters; " : " do not connect to each other; ") + HINT);
        model.refuseIf(
                declared > 0 && cluster.size() != declared,
                "the cluster has " + declared + " members, but " + services + " responded as such; " + HINT);
        model.refuseIf(
                declared == 0
                        && services.stream().map(model::program).distinct().count() > 1
                        && cluster.stream().map(this::clientPort).distinct().count() > 1,
                "cannot tell which of " + services + " are the nodes, because their programs and ports differ; "
                        + HINT);
        if (clusters.size() > 1) {
            notes.add("the file has " + clusters.size() + " clusters, " + describe(clusters)
                    + "; testing the largest; choose another with --compose-nodes");
        }
        if (declared == 0 && cluster.size() > 1) {
            notes.add(
                    "inferred that " + services + " form a cluster, from their ports and connections; if not, " + HINT);
        }
        return services;
    }

    /** Leaves out the nodes' clients, whose writes would be missing from the history. */
    private void leaveOutClients(Collection<String> kept, Predicate<String> isClient) {
        Set<String> needed = model.withDependencies(kept);
        model.services().stream()
                .filter(service -> !needed.contains(service) && isClient.test(service))
                .forEach(service -> leftOut.add(service, mayBeJob(service) ? CLIENT + UNFINISHED : CLIENT, ""));
    }

    private static List<TrialStartResult> containersOf(List<String> services, List<TrialStartResult> seen) {
        return seen.stream()
                .filter(container -> services.contains(container.service()))
                .toList();
    }

    private static List<String> services(List<TrialStartResult> cluster) {
        return cluster.stream()
                .map(TrialStartResult::service)
                .distinct()
                .sorted()
                .toList();
    }

    private static String describe(List<List<TrialStartResult>> clusters) {
        return clusters.stream().map(cluster -> services(cluster).toString()).collect(Collectors.joining(" and "));
    }
}
