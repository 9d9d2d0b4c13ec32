package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Network;
import io.schism.api.environment.Environment;
import io.schism.api.environment.provider.EnvironmentRequest;
import io.schism.api.environment.provider.EnvironmentRequest.Compose;
import io.schism.api.spi.image.ImageStore.NodeOptions;
import io.schism.api.spi.storage.Mounts;
import io.schism.api.spi.system.ComposeServers;
import io.schism.api.spi.system.ComposeSettings.ServerOption;
import io.schism.api.system.DatabaseProvider;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.docker.internal.TrialStartResult.Replica;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.spec.TestSpec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** Starts an {@linkplain ComposeIsolation#isolated isolated} instance of a Compose file with the user's Compose. */
final class ComposeProject implements UserContainers {
    /** One container of a service. */
    private record Instance(Replica replica, OptionalInt clientPort) {}

    private final ComposeModel model;
    private final ComposeCommand compose;
    private final NodeSelection.Result selection;
    private final List<ServerOption> options;
    private final Consumer<String> progress;
    private final Map<Node, Instance> instances = new LinkedHashMap<>();
    private final Map<Node, StartScript> scripts = new ConcurrentHashMap<>();
    private volatile Optional<ComposeServices> started = Optional.empty();

    private ComposeProject(
            NodeSelection.Result selection, List<ServerOption> options, List<Node> nodes, Consumer<String> progress) {
        this.model = selection.model();
        this.compose = new ComposeCommand(model.file());
        this.selection = selection;
        this.options = options;
        this.progress = progress;
        selection.ports().forEach((service, port) -> {
            for (int number = 1; number <= model.replicas(service); number++) {
                instances.put(
                        nodes.get(instances.size()), new Instance(new Replica(service, number), OptionalInt.of(port)));
            }
        });
        List<String> others = new ArrayList<>(model.services());
        others.removeIf(service -> selection.ports().containsKey(service) || !isTarget(service));
        for (String service : others) {
            for (int number = 1; number <= model.replicas(service); number++) {
                instances.put(
                        UserContainers.serviceName(number == 1 ? service : service + "-" + number),
                        new Instance(new Replica(service, number), OptionalInt.empty()));
            }
        }
    }

    /** Implements {@link io.schism.api.spi.image.ImageStore.Provider#readCompose}. */
    static Compose resolve(
            Path file,
            List<String> named,
            DatabaseProvider system,
            Optional<String> helperImage,
            Map<String, String> variables,
            List<ServerOption> options,
            List<String> without) {
        // The first connection loads many classes, for which there is time while Compose reads the file.
        var _ = DaemonThread.start("schism-connect", () -> {
            var _ = DockerEngine.unsupportedReason();
        });
        ComposeNetworks networks = ComposeNetworks.of(
                read(file, named, system, variables),
                () -> ComposeNetworks.inUse(DockerEngine.connect().client()));
        ComposeModel model = networks.model();
        List<String> declared = DeclaredNodes.of(model, named, system, options).named();
        NodeSelection.Result whole =
                TrialStart.select(model, declared, system, helperImage).withNotes(networks.notes());
        Map<String, Integer> ports = whole.ports();
        NodeSelection.Result selection = whole.withModel(
                        new SharedOptions(whole.model(), ports.keySet(), system).without(without))
                .withNotes(without.stream()
                        .filter(id -> !id.startsWith(TestSpec.SETTING))
                        .map(id -> "the nodes run without the file's " + id.replace(':', ' '))
                        .toList());
        return new Compose(
                file.toAbsolutePath().normalize(),
                ports.entrySet().stream()
                        .map(node -> node.getKey() + ":" + node.getValue())
                        .toList(),
                model.containers(ports.keySet()),
                model.image(ports.keySet().iterator().next()),
                variables,
                selection
                        .observation(new Replica(ports.keySet().iterator().next(), 1))
                        .identity()
                        .map(identity -> identity.member().settings())
                        .orElseGet(() -> DeclaredNodes.of(selection.model(), declared, system, options)
                                .settings()),
                new ComposeIsolation(selection.model()).isolated(Map.of(), "").hashCode(),
                request -> createEnvironment(
                        request.containers().image().map(selection::withImage).orElse(selection), options, request));
    }

    /** Implements {@link io.schism.api.spi.image.ImageStore.Provider#nodeOptions}. */
    static NodeOptions nodeOptions(Compose compose, DatabaseProvider system) {
        ComposeModel model = read(compose.file(), compose.services(), system, compose.variables());
        return new SharedOptions(model, model.namedNodes(compose.services()).keySet(), system).list();
    }

    /** Reads a file with the profiles that its nodes need. */
    static ComposeModel read(Path file, List<String> named, DatabaseProvider system, Map<String, String> variables) {
        return ComposeCommand.read(file, variables, read -> {
            Set<String> nodes = read.namedNodes(named).keySet();
            if (!nodes.isEmpty()) {
                return nodes;
            }
            return system instanceof ComposeServers
                    ? DeclaredNodes.servers(read, system).keySet()
                    : read.namedAfter(system.name());
        });
    }

    private static Environment createEnvironment(
            NodeSelection.Result selection, List<ServerOption> options, EnvironmentRequest request) {
        // The engine must not give one of the file's subnets to the network of the helpers, which is created first.
        DockerEngine engine = DockerEngine.connect();
        String reservation = "reserved-" + UUID.randomUUID().toString().substring(0, 8);
        try {
            ComposeNetworks.subnets(selection.model()).forEach(subnet -> reserve(engine.client(), reservation, subnet));
            return AttachedEnvironment.create(
                    engine, request, new ComposeProject(selection, options, request.nodes(), request.progress()));
        } finally {
            new DockerCleanup(engine).removeOwn(reservation);
        }
    }

    private static void reserve(DockerClient client, String reservation, String subnet) {
        try {
            client.createNetworkCmd()
                    .withName("schism-reserved-" + UUID.randomUUID())
                    .withIpam(new Network.Ipam().withConfig(new Network.Ipam.Config().withSubnet(subnet)))
                    .withLabels(DockerCleanup.labels(reservation))
                    .exec();
        } catch (DockerException taken) {
            return; // Compose reports it
        }
    }

    @Override
    public List<Node> services() {
        return instances.keySet().stream()
                .filter(node -> clientPort(node).isEmpty())
                .toList();
    }

    @Override
    public OptionalInt clientPort(Node node) {
        return Objects.requireNonNull(instances.get(node)).clientPort;
    }

    private List<Node> nodes() {
        return instances.keySet().stream()
                .filter(node -> clientPort(node).isPresent())
                .toList();
    }

    private String service(Node node) {
        return replica(node).service();
    }

    private Replica replica(Node node) {
        return Objects.requireNonNull(instances.get(node)).replica;
    }

    @Override
    public Map<Node, NodeDefinition> definitions() {
        DockerClient client = DockerEngine.connect().client();
        return nodes().stream()
                .collect(Collectors.toMap(node -> node, node -> model.definition(client, service(node))));
    }

    @Override
    public Optional<String> holdersUnsupportedReason() {
        return model.linkingService().map(name -> "service " + name + " has links; use network aliases instead");
    }

    @Override
    public boolean alwaysUsesHolders() {
        return true;
    }

    @Override
    public Optional<String> replaceUnsupportedReason() {
        return holdersUnsupportedReason();
    }

    @Override
    public Optional<ComposeServices> composeServices() {
        return started;
    }

    @Override
    public boolean hasGateways() {
        return holdersUnsupportedReason().isEmpty()
                && model.services().stream().filter(model::hasOwnNetworks).allMatch(this::isTarget);
    }

    private boolean isTarget(String service) {
        return model.canBeTarget(service) && !selection.jobs().contains(service);
    }

    @Override
    public Optional<String> diskUnsupportedReason(Node node, String directory) {
        if (new ComposeMounts(model).hasCopiedFiles(service(node), directory)) {
            return Optional.of("a disk would hide the files that " + node + " mounts at " + directory
                    + "; keep its data in an empty directory or a named volume");
        }
        return new ComposeMounts(model)
                .otherUserOf(
                        service(node),
                        directory,
                        nodes().stream().map(this::service).collect(Collectors.toSet()),
                        selection.jobs())
                .map(other -> node + " shares the volume of " + directory + " with service " + other
                        + "; give it one of its own");
    }

    @Override
    public String dataHint() {
        return "with x-schism: {data: PATH}";
    }

    @Override
    public List<String> createdFiles(Node node) {
        return selection.observation(replica(node)).data().added();
    }

    @Override
    public Optional<String> likeliestData(Node node) {
        return selection.observation(replica(node)).data().likeliest();
    }

    @Override
    public Mounts mounts(Node node) {
        return new ComposeMounts(model).declaredBy(service(node));
    }

    @Override
    public boolean serves(Node node, String container, BooleanSupplier accepts) {
        OptionalInt expected = selection.observation(replica(node)).processes();
        return expected.isEmpty()
                ? accepts.getAsBoolean()
                : scripts.computeIfAbsent(node, any -> new StartScript(expected, System::nanoTime))
                        .serves(() -> ProcessTree.of(DockerEngine.connect().client(), container), accepts);
    }

    @Override
    public boolean isNeeded(Node service) {
        return selection.needed().contains(service(service));
    }

    @Override
    public List<String> notes() {
        return selection.notes();
    }

    @Override
    public Map<Node, String> start(Preparation preparation) {
        progress.accept(instances.entrySet().stream()
                .map(entry -> entry.getKey()
                        + (entry.getValue().clientPort.isPresent()
                                ? " is " + service(entry.getKey()) + ":"
                                        + entry.getValue().clientPort.getAsInt()
                                : " is another service"))
                .collect(Collectors.joining(", ")));
        ObjectNode prepared = new ComposeIsolation(model)
                .isolated(DockerCleanup.labels(preparation.run()), preparation.helperImage());
        SetUp.runOnce(prepared, selection.jobs()::contains);
        for (String service : selection.ports().keySet()) {
            options.forEach(option -> ServiceOptions.override(
                    prepared.withObjectProperty("services").withObjectProperty(service), option));
        }
        ComposeOverlay overlay = new ComposeOverlay(prepared);
        if (hasGateways()) {
            overlay.addGateways();
        }
        Map<Node, String> services = new LinkedHashMap<>();
        Map<Node, String> holders = new LinkedHashMap<>();
        instances.forEach((node, instance) -> {
            String service = overlay.separate(instance.replica.service(), instance.replica.number());
            services.put(node, service);
            preparation.disk(node).ifPresent(disk -> {
                Set<String> earlier = model.withDependencies(List.of(instance.replica.service()));
                earlier.retainAll(selection.jobs());
                Set<String> later = new TreeSet<>(selection.jobs());
                later.removeAll(earlier);
                overlay.mount(service, disk, earlier, later, preparation.helperImage());
            });
            if (holdersUnsupportedReason().isEmpty()) {
                String name = Helpers.sidecarName(preparation.run(), node);
                holders.put(node, overlay.addHolder(service, name, preparation.helperImage()));
            }
        });
        if (!holders.isEmpty()) {
            up(prepared, holders.values());
            holders.replaceAll((node, holder) -> compose.container(holder));
            preparation.hold(holders);
            started = Optional.of(new ComposeServices(compose, prepared, services, selection.jobs()));
        }
        up(prepared, List.of());
        services.replaceAll((node, service) -> compose.container(service));
        for (Node node : nodes()) {
            // The nodes are awaited in turn, but their scripts can be timed together.
            var _ = serves(node, Objects.requireNonNull(services.get(node)), () -> false);
        }
        return services;
    }

    @Override
    public void awaitSetUp() {
        new SetUp(DockerEngine.connect().client(), model, compose, selection.jobs()::contains).await(selection.jobs());
    }

    /** Starts the given services, or all if none is given. */
    private void up(ObjectNode prepared, Collection<String> services) {
        compose.run(prepared, ComposeCommand.TIMEOUT, ComposeCommand.Action.UP, services)
                .ifPresent(error -> {
                    throw compose.cannotStart(error);
                });
    }
}
