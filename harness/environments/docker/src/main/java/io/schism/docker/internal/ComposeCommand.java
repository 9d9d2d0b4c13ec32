package io.schism.docker.internal;

import com.github.dockerjava.api.model.Container;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.base.InputException;
import io.schism.base.spi.input.YamlText;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.process.SearchPath;
import io.schism.base.spi.process.Subprocess;
import io.schism.base.spi.text.TextFiles;
import io.schism.base.spi.text.Texts;
import io.schism.checkers.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.MissingNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** Runs the user's Compose on a project with a new name. Thread-safe. */
final class ComposeCommand {
    static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final String LABEL = "com.docker.compose.";

    /** How Compose is started. Empty until it has been found. */
    private static List<String> program = List.of();

    /** The commands that act on the engine. None removes anything, because Compose would go by names. */
    enum Action {
        BUILD("build"),
        PULL("pull --quiet"),
        CREATE("create --no-build --no-recreate"),
        UP("up --detach --no-build --no-recreate"),
        CREATE_ALONE("up --no-start --no-deps --no-build --no-recreate"),
        UP_ALONE("up --detach --no-deps --no-build --no-recreate"),
        STOP("stop");

        private final String words;

        Action(String words) {
            this.words = words;
        }
    }

    private final Path file;
    private final String project = "schism-" + UUID.randomUUID().toString().substring(0, 8);

    ComposeCommand(Path file) {
        this.file = file;
    }

    /**
     * Reads a file. If it lacks the services that are wanted, enables their profiles.
     *
     * @param wanted returns the services that are looked for, whether or not the model has them
     */
    static ComposeModel read(
            Path file, Map<String, String> variables, Function<ComposeModel, Collection<String>> wanted) {
        if (!Files.isRegularFile(file)) {
            throw new UsageException("--compose (" + file + ") is not a file; check the path");
        }
        ComposeModel model = config(file, variables, List.of());
        Collection<String> names = wanted.apply(model);
        if (!names.isEmpty() && model.services().containsAll(names)) {
            return model;
        }
        ComposeModel whole;
        try {
            whole = config(file, variables, List.of("*"));
        } catch (InputException profilesConflict) {
            return model;
        }
        List<String> profiles = whole.withDependencies(wanted.apply(whole)).stream()
                .flatMap(name -> whole.profiles(name).stream().limit(1))
                .toList();
        return profiles.isEmpty() ? model : config(file, variables, profiles);
    }

    private static ComposeModel config(Path file, Map<String, String> variables, List<String> profiles) {
        try {
            ProcessBuilder command = command("--file", file.toAbsolutePath().toString());
            command.environment().putAll(variables);
            profiles.forEach(profile -> command.command().add("--profile=" + profile));
            command.command().addAll(List.of("config", "--format", "json"));
            Subprocess.Result result = Subprocess.run(TIMEOUT, command);
            String error = lastLine(result);
            if (result.exitCode() != 0) {
                // A missing env_file should stop only its own service. Older versions of Compose lack this option.
                command.command().add("--no-env-resolution");
                result = Subprocess.run(TIMEOUT, command);
            }
            ObjectNode model = parse(result)
                    .orElseThrow(() -> new UsageException(file + " is not a valid Compose file: " + error));
            // Compose omits "internal: false" from the model. Without interpolation it keeps that, also from included
            // files, but only since version 2.25, and only if no included or extended path has a variable.
            if (Stream.of("internal", "include", "extends").anyMatch(TextFiles.read(file)::contains)) {
                command.command().add("--no-interpolate");
                parse(Subprocess.run(TIMEOUT, command)).ifPresent(written -> restoreInternal(model, written));
            }
            restoreInternal(model, asWritten(file));
            return new ComposeModel(file, model);
        } catch (IOException e) {
            throw new EnvironmentException("cannot read " + file + " with Compose: " + e.getMessage(), e);
        }
    }

    /** Returns a file's first YAML document, or nothing if only Compose can parse it. */
    static JsonNode asWritten(Path file) {
        String text = TextFiles.read(file);
        try {
            return Json.plainMapper().valueToTree(YamlText.loadUntyped(text)).path(0);
        } catch (InputException | JacksonException unsupported) {
            return MissingNode.getInstance();
        }
    }

    /** Gives each network of a model an explicit {@code internal} if it was written with one. */
    static void restoreInternal(ObjectNode model, JsonNode written) {
        written.path("networks").forEachEntry((name, network) -> {
            if (network.hasNonNull("internal") && model.path("networks").path(name) instanceof ObjectNode resolved) {
                resolved.put("internal", resolved.path("internal").asBoolean(false));
            }
        });
    }

    private static Optional<ObjectNode> parse(Subprocess.Result config) throws IOException {
        int json = ("\n" + config.output()).indexOf("\n{"); // warnings come first
        return config.exitCode() != 0 || json < 0
                ? Optional.empty()
                : Optional.of((ObjectNode) Json.tree(config.output().substring(json)));
    }

    /**
     * Runs a command on the given services, or on all if none is given. Returns its error, or empty if there is none.
     * The model may contain secrets, so it stays out of the run directory.
     */
    Optional<String> run(ObjectNode model, Duration timeout, Action action, Collection<String> services) {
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
                command.command().addAll(List.of(action.words.split(" ")));
                command.command().addAll(services);
                Subprocess.Result result =
                        Subprocess.run(timeout, DockerEngine.connect().selectFor(command));
                return result.exitCode() == 0 ? Optional.empty() : Optional.of(lastLine(result));
            } finally {
                ScratchFiles.remove(copy);
            }
        } catch (Subprocess.TimedOutException e) {
            return Optional.of(timeoutError(timeout));
        } catch (IOException e) {
            throw new EnvironmentException("cannot run Compose on " + file + ": " + e.getMessage(), e);
        }
    }

    /** Returns the error of a command that has timed out. */
    static String timeoutError(Duration timeout) {
        return "Compose did not finish within " + timeout.toSeconds() + " s";
    }

    /** Returns the exception for an error of {@link Action#UP}, with the log of the container that it names. */
    EnvironmentException cannotStart(String error) {
        return new EnvironmentException(file + ": cannot start the services: " + error
                + list(Map.of(LABEL + "project", project)).stream()
                        .filter(container -> error.contains(container.getNames()[0].substring(1)))
                        .findFirst()
                        .map(container ->
                                ContainerLogs.forError(DockerEngine.connect().client(), container.getId()))
                        .orElse(""));
    }

    /** Returns the IDs of a service's containers, without those of its hooks, in the order of their numbers. */
    List<String> containers(String service) {
        return list(Map.of(LABEL + "project", project, LABEL + "service", service)).stream()
                .filter(container -> !container.getLabels().containsKey(LABEL + "hook"))
                .sorted(Comparator.comparing(container ->
                        Integer.valueOf(container.getLabels().getOrDefault(LABEL + "container-number", "1"))))
                .map(Container::getId)
                .toList();
    }

    /** Returns the ID of the container of a service that has one replica. */
    String container(String service) {
        return containers(service).stream()
                .findFirst()
                .orElseThrow(() -> new EnvironmentException("Compose created no container for service " + service));
    }

    private static List<Container> list(Map<String, String> labels) {
        return DockerEngine.connect()
                .client()
                .listContainersCmd()
                .withShowAll(true)
                .withLabelFilter(labels)
                .exec();
    }

    private static ProcessBuilder command(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(program());
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).redirectErrorStream(true);
    }

    private static synchronized List<String> program() throws IOException {
        if (program.isEmpty()) {
            boolean plugin = SearchPath.find("docker").isPresent()
                    && Subprocess.run(TIMEOUT, "docker", "compose", "version").exitCode() == 0;
            program = plugin
                    ? List.of("docker", "compose")
                    : List.of(SearchPath.find("docker-compose")
                            .orElseThrow(() -> new EnvironmentException("--compose needs Docker Compose 2 or later;"
                                    + " install docker compose or docker-compose"))
                            .toString());
        }
        return program;
    }

    private static String lastLine(Subprocess.Result result) {
        String output = result.output().strip();
        return Texts.blankControls(output.substring(output.lastIndexOf('\n') + 1))
                .strip();
    }
}
