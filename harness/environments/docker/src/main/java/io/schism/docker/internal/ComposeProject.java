package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.provider.EnvironmentRequest.Compose;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.api.spi.process.SearchPath;
import io.schism.api.spi.process.Subprocess;
import io.schism.checkers.UsageException;
import io.schism.docker.internal.ComposeModel.NodeService;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.testcontainers.DockerClientFactory;
import shaded.schism.com.fasterxml.jackson.databind.ObjectMapper;
import shaded.schism.com.fasterxml.jackson.databind.node.ObjectNode;

/** Starts an {@linkplain ComposeModel#isolated isolated} instance of a Compose file with the user's Compose. */
final class ComposeProject implements UserContainers {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Duration TRIAL_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final String LABEL = "com.docker.compose.";

    /** One container of a service; numbers start at 1. */
    private record Instance(String service, int number, OptionalInt clientPort) {}

    private final Path file;
    private final ComposeModel model;
    private final Consumer<String> progress;
    private final Map<Node, Instance> instances = new LinkedHashMap<>();

    ComposeProject(Compose compose, List<Node> nodes, Consumer<String> progress) {
        this.file = compose.file();
        this.model = read(file, compose.variables());
        this.progress = progress;
        List<String> others = new ArrayList<>(model.services());
        for (NodeService service : model.nodes(compose.services(), "", OptionalInt.empty())) {
            others.remove(service.name());
            for (int number = 1; number <= model.replicas(service.name()); number++) {
                instances.put(
                        nodes.get(instances.size()),
                        new Instance(service.name(), number, OptionalInt.of(service.port())));
            }
        }
        others.removeIf(service -> !model.canBeTarget(service));
        for (String service : others) {
            for (int number = 1; number <= model.replicas(service); number++) {
                instances.put(
                        UserContainers.serviceName(number == 1 ? service : service + "-" + number),
                        new Instance(service, number, OptionalInt.empty()));
            }
        }
    }

    /** Implements {@link io.schism.api.spi.image.ImageStore.Provider#readCompose}. */
    static Compose resolve(
            Path file, List<String> named, String system, OptionalInt defaultPort, Map<String, String> variables) {
        ComposeModel model = read(file, variables);
        ObjectNode isolated = model.isolated(Map.of());
        List<NodeService> nodes = model.nodes(named, system, defaultPort);
        DockerEngine engine = DockerEngine.connect();
        if (model.services().stream().anyMatch(model::isBuilt)) {
            run(file, "build the images", isolated, "schism", "build");
        }
        // Compose pulls with the user's registry credentials.
        for (String service : model.services()) {
            if (!engine.contains(model.image(service))) {
                run(file, "pull image " + model.image(service), isolated, "schism", "pull", "--quiet", service);
            }
        }
        List<String> names = nodes.stream().map(NodeService::name).toList();
        return new Compose(
                file.toAbsolutePath().normalize(),
                nodes.stream().map(NodeService::toString).toList(),
                model.containers(names),
                model.image(names.get(0)),
                variables,
                isolated.toString().hashCode());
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
        return Objects.requireNonNull(instances.get(node)).service;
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
    public Optional<String> diskUnsupportedReason(Node node, String directory) {
        return model.otherUserOf(
                        service(node),
                        directory,
                        nodes().stream().map(this::service).collect(Collectors.toSet()))
                .map(other -> node + " shares the volume of " + directory + " with service " + other
                        + "; give it one of its own");
    }

    @Override
    public String dataHint() {
        return "with x-schism: {data: PATH}";
    }

    @Override
    public Map<Node, String> findData(String run) {
        progress.accept("starting the services once to find their data; skip this " + dataHint());
        DockerEngine engine = DockerEngine.connect();
        String project = projectName();
        Map<Node, String> found = new HashMap<>();
        try {
            up(model.isolated(DockerCleanup.labels(run)), project, List.of());
            var unused = Polling.until(
                    complete -> complete,
                    () -> {
                        for (Node node : nodes()) {
                            Instance instance = Objects.requireNonNull(instances.get(node));
                            DataFinder.find(engine.client(), container(project, instance.service, instance.number))
                                    .ifPresent(directory -> found.put(node, directory));
                        }
                        return found.size() == nodes().size();
                    },
                    POLL_INTERVAL,
                    TRIAL_TIMEOUT);
            return found;
        } finally {
            new DockerCleanup(engine).removeOwn(run);
        }
    }

    private static String projectName() {
        return "schism-" + UUID.randomUUID().toString().substring(0, 8);
    }

    @Override
    public Map<Node, String> start(Preparation preparation) {
        progress.accept(instances.entrySet().stream()
                .map(entry -> entry.getKey()
                        + (entry.getValue().clientPort.isPresent()
                                ? " is " + entry.getValue().service + ":"
                                        + entry.getValue().clientPort.getAsInt()
                                : " is another service"))
                .collect(Collectors.joining(", ")));
        String project = projectName();
        ObjectNode prepared = model.isolated(DockerCleanup.labels(preparation.run()));
        ComposeOverlay overlay = new ComposeOverlay(prepared);
        Map<Node, String> services = new LinkedHashMap<>();
        Map<Node, String> holders = new LinkedHashMap<>();
        instances.forEach((node, instance) -> {
            String service = overlay.separate(instance.service, instance.number);
            services.put(node, service);
            preparation.disk(node).ifPresent(disk -> overlay.mount(service, disk));
            if (holdersUnsupportedReason().isEmpty()) {
                String name = Helpers.sidecarName(preparation.run(), node);
                holders.put(node, overlay.addHolder(service, name, preparation.helperImage()));
            }
        });
        if (!holders.isEmpty()) {
            up(prepared, project, holders.values());
            holders.replaceAll((node, holder) -> container(project, holder, 1));
            preparation.hold(holders);
        }
        up(prepared, project, List.of());
        services.replaceAll((node, service) -> container(project, service, 1));
        return services;
    }

    /** Starts the given services, or all if none is given. */
    private void up(ObjectNode prepared, String project, Collection<String> services) {
        DockerClient client = DockerEngine.connect().client();
        try {
            run(
                    file,
                    "start the services",
                    prepared,
                    project,
                    Stream.concat(Stream.of("up", "--detach", "--no-build", "--no-recreate"), services.stream())
                            .toArray(String[]::new));
        } catch (EnvironmentException e) {
            String message = String.valueOf(e.getMessage());
            throw new EnvironmentException(
                    message
                            + client
                                    .listContainersCmd()
                                    .withShowAll(true)
                                    .withLabelFilter(Map.of(LABEL + "project", project))
                                    .exec()
                                    .stream()
                                    .filter(container -> message.contains(container.getNames()[0].substring(1)))
                                    .findFirst()
                                    .map(container -> ContainerLogs.forError(client, container.getId()))
                                    .orElse(""),
                    e);
        }
    }

    private static String container(String project, String service, int number) {
        Map<String, String> labels = Map.of(
                LABEL + "project",
                project,
                LABEL + "service",
                service,
                LABEL + "container-number",
                Integer.toString(number));
        return DockerClientFactory.lazyClient()
                .listContainersCmd()
                .withShowAll(true)
                .withLabelFilter(labels)
                .exec()
                .stream()
                .findFirst()
                .orElseThrow(() -> new EnvironmentException("Compose created no container for service " + service))
                .getId();
    }

    private static ComposeModel read(Path file, Map<String, String> variables) {
        if (!Files.isRegularFile(file)) {
            throw new UsageException("--compose (" + file + ") is not a file; check the path");
        }
        try {
            ProcessBuilder config = command("--file", file.toAbsolutePath().toString(), "config", "--format", "json");
            config.environment().putAll(variables);
            Subprocess.Result result = Subprocess.run(TIMEOUT, config);
            int json = ("\n" + result.output()).indexOf("\n{"); // warnings come first
            if (result.exitCode() != 0 || json < 0) {
                throw new UsageException(file + " is not a valid Compose file: " + lastLine(result));
            }
            return new ComposeModel(
                    file, new ObjectMapper().readValue(result.output().substring(json), ObjectNode.class));
        } catch (IOException e) {
            throw new EnvironmentException("cannot read " + file + " with Compose: " + e.getMessage(), e);
        }
    }

    /** Runs a Compose command. The model may contain secrets, so it stays out of the run directory. */
    private static void run(Path file, String purpose, ObjectNode model, String project, String... arguments) {
        try {
            Path copy = ScratchFiles.file("compose", ".json");
            try {
                Files.writeString(copy, model.toString());
                ProcessBuilder command = command(
                        "--file",
                        copy.toString(),
                        "--project-name",
                        project,
                        "--project-directory",
                        String.valueOf(file.toAbsolutePath().getParent()));
                command.command().addAll(List.of(arguments));
                Subprocess.Result result = Subprocess.run(TIMEOUT, DockerEngine.selectFor(command));
                if (result.exitCode() != 0) {
                    throw new EnvironmentException(file + ": cannot " + purpose + ": " + lastLine(result));
                }
            } finally {
                Files.deleteIfExists(copy);
            }
        } catch (IOException e) {
            throw new EnvironmentException("cannot run Compose on " + file + ": " + e.getMessage(), e);
        }
    }

    private static ProcessBuilder command(String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        if (SearchPath.find("docker").isPresent()
                && Subprocess.run(TIMEOUT, "docker", "compose", "version").exitCode() == 0) {
            command.addAll(List.of("docker", "compose"));
        } else {
            command.add(SearchPath.find("docker-compose")
                    .orElseThrow(() -> new EnvironmentException(
                            "--compose needs Docker Compose 2 or later; install docker compose or docker-compose"))
                    .toString());
        }
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).redirectErrorStream(true);
    }

    private static String lastLine(Subprocess.Result result) {
        String output = result.output().strip();
        return output.substring(output.lastIndexOf('\n') + 1)
                .replaceAll("\\p{Cntrl}", " ")
                .strip();
    }
}
