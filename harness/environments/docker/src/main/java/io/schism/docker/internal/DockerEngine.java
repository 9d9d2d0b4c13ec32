package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.BadRequestException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Version;
import io.schism.api.environment.CommandFailedException;
import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.linkage.CauseChain;
import io.schism.base.spi.text.Texts;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.docker.internal.image.ImagePull;
import io.schism.docker.internal.image.LocalImages;
import io.schism.nemesis.FaultException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.testcontainers.dockerclient.DockerClientProviderStrategy;
import org.testcontainers.dockerclient.TransportConfig;

/**
 * A connection to one container engine. If the user has named an engine, no other is tried. Thread-safe.
 *
 * <p>The {@code schism} command chooses the engine as {@code docker} does. In any other JVM, such as that of a JUnit
 * test, Schism is a guest: the configuration of Testcontainers comes first, and is never changed.
 */
public final class DockerEngine {
    /** The launcher sets this property, and the JVMs that a command starts inherit it. */
    private static final boolean GUEST = System.getProperty("schism.launcher") == null;

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);
    private static final Map<EngineAddress, DockerEngine> CONNECTED = new ConcurrentHashMap<>();

    private final EngineAddress address;
    private final DockerClient client;
    private final Version version;

    private DockerEngine(EngineAddress address) {
        this.address = address;
        this.client = DockerClientProviderStrategy.getClientForConfig(transport());
        this.version = client.versionCmd().exec();
    }

    /**
     * Connects to the engine for the containers that Schism and Compose create.
     *
     * @throws EnvironmentException if that engine is unusable
     */
    public static DockerEngine connect() {
        return connect(onlyAsGuest(TestcontainersEngine::configured)
                .or(() -> EngineAddress.named(System.getenv()))
                .or(() -> onlyAsGuest(TestcontainersEngine::found))
                .orElse(EngineAddress.DEFAULT));
    }

    private static Optional<EngineAddress> onlyAsGuest(Supplier<Optional<EngineAddress>> choice) {
        return GUEST ? choice.get() : Optional.empty();
    }

    /**
     * Connects to the engine on which Testcontainers runs the user's containers.
     *
     * @throws EnvironmentException if there is none, or if it is not the one that the user has named
     */
    public static DockerEngine ofTestcontainers() {
        if (!GUEST) {
            TestcontainersEngine.configure(connect().address);
        }
        // If the named engine failed, Testcontainers would silently take the next.
        Optional<DockerEngine> named = TestcontainersEngine.configured().map(DockerEngine::connect);
        EngineAddress found = TestcontainersEngine.found()
                .orElseThrow(() -> new EnvironmentException(unsupportedReason()
                        .orElse("Testcontainers finds no container engine; name one with " + EngineAddress.HOST)));
        DockerEngine engine = connect(found);
        if (named.isPresent() && !named.get().isSameAs(engine)) {
            throw new EnvironmentException("Testcontainers uses " + found.host() + " instead of " + named.get().address
                    + "; start that engine before the tests");
        }
        return engine;
    }

    private boolean isSameAs(DockerEngine other) {
        return address.host().equals(other.address.host())
                || Objects.equals(
                        client.infoCmd().exec().getId(),
                        other.client.infoCmd().exec().getId());
    }

    /** Connects to the engine at an address, and otherwise throws an {@link EnvironmentException} with its answer. */
    static DockerEngine connect(EngineAddress address) {
        return CONNECTED.computeIfAbsent(address, DockerEngine::open);
    }

    private static DockerEngine open(EngineAddress address) {
        address.socketProblem(Files::isWritable).ifPresent(problem -> {
            throw new EnvironmentException(problem);
        });
        // docker-java waits for an answer without a time limit.
        FutureTask<DockerEngine> attempt = new FutureTask<>(() -> new DockerEngine(address));
        var _ = DaemonThread.start("schism-engine", attempt);
        try {
            return attempt.get(CONNECT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw unusable(address, "no answer within " + CONNECT_TIMEOUT.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            Throwable root = CauseChain.root(e);
            throw unusable(address, Objects.requireNonNullElse(root.getMessage(), root.toString()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EnvironmentException("interrupted while connecting to " + address, e);
        }
    }

    private static EnvironmentException unusable(EngineAddress address, String answer, Exception cause) {
        String line = Texts.oneLine(answer).strip();
        // Testcontainers chooses the version of the API.
        String hint = line.matches(".*client version \\S+ is too old.*")
                ? "; upgrade Testcontainers, which is too old for it: Docker 29 needs at least 1.21.4, or 2.0.2 of version 2"
                : "; start or repair it, or name another";
        return new EnvironmentException(
                "cannot use the container engine at " + address + ": " + Texts.truncate(line, 400) + hint, cause);
    }

    /** Returns why {@link #connect()} fails, with a hint, or empty if it does not. */
    public static Optional<String> unsupportedReason() {
        return failureOf(DockerEngine::connect);
    }

    /** Returns why a way to connect fails, with a hint, or empty if it does not. */
    public static Optional<String> failureOf(Supplier<DockerEngine> connection) {
        try {
            var _ = connection.get();
            return Optional.empty();
        } catch (EnvironmentException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns the image of the helper containers, building it if necessary, on top of {@code --helper-image} if given.
     */
    String sidecarImage(Optional<String> helperImage, Consumer<String> progress) {
        LocalImages images = new LocalImages(client, progress);
        Optional<String> base = helperImage.or(() -> Optional.ofNullable(System.getenv("SCHISM_HELPER_IMAGE")));
        base.ifPresent(this::requireImage);
        return base.map(images::sidecar).orElseGet(images::sidecar);
    }

    /** Points a Docker command at this engine. */
    ProcessBuilder selectFor(ProcessBuilder command) {
        address.selectIn(command.environment());
        return command;
    }

    TransportConfig transport() {
        return TestcontainersEngine.transport(address);
    }

    String apiVersion() {
        return version.getApiVersion();
    }

    /** Returns the docker-java client. */
    public DockerClient client() {
        return client;
    }

    /** Returns the features that this engine cannot support because of where and how it runs. */
    public EngineLimits limits() {
        var info = client.infoCmd().exec();
        Object driver = info.getRawValues().get("CgroupDriver");
        return EngineLimits.of(driver == null ? "" : driver.toString());
    }

    /** Returns the engine, API and kernel versions, to be stored with the run. */
    public String description() {
        return "Docker engine " + version.getVersion() + ", API " + version.getApiVersion() + ", kernel "
                + version.getKernelVersion();
    }

    /**
     * Pulls an image if it is missing.
     *
     * @throws EnvironmentException if the pull fails; Testcontainers on its own would retry for minutes
     */
    public void requireImage(String reference) {
        pullIfMissing(reference, ImagePull.TIMEOUT).ifPresent(reason -> {
            throw new EnvironmentException("image " + reference + " is not available locally and cannot be pulled ("
                    + reason + "); check its name, or pull it manually");
        });
    }

    /**
     * Pulls an image if it is missing. Returns why the pull failed, or empty if the image is available.
     *
     * @param responseTimeout the timeout for the registry's first response
     */
    public Optional<String> pullIfMissing(String reference, Duration responseTimeout) {
        return contains(reference) ? Optional.empty() : ImagePull.pull(client, reference, responseTimeout);
    }

    /** Returns whether an image has a digest in the repository of its name, which it gets by a pull or a push. */
    boolean isFromRegistry(String image) {
        return hasDigestIn(
                image,
                Objects.requireNonNullElse(client.inspectImageCmd(image).exec().getRepoDigests(), List.of()));
    }

    static boolean hasDigestIn(String image, List<String> digests) {
        String repository = image.replaceFirst(":[^/]*$", "") + "@";
        // Podman spells out the default registry.
        return digests.stream()
                .anyMatch(digest -> digest.startsWith(repository) || digest.startsWith("docker.io/" + repository));
    }

    /** Returns the ID of an image that the engine has. */
    String imageId(String image) {
        return String.valueOf(client.inspectImageCmd(image).exec().getId());
    }

    /** Returns whether the engine has an image. */
    boolean contains(String image) {
        try {
            client.inspectImageCmd(image).exec();
            return true;
        } catch (NotFoundException e) {
            return false;
        } catch (BadRequestException e) {
            throw new EnvironmentException(
                    "image name (" + image + ") is malformed; use NAME:TAG with a lower-case name", e);
        }
    }

    /**
     * Runs a command to completion in a temporary container that has no network and no capabilities.
     *
     * @return the command's output
     * @throws CommandFailedException if the command exits with a code other than 0
     * @throws EnvironmentException if the command cannot be started, or times out
     */
    public String runCommand(String image, List<String> command) {
        String run = "query-" + ProcessHandle.current().pid() + "-" + System.nanoTime();
        String unusable = "image " + image + " cannot be used: ";
        try {
            return new OneShotContainers(client, run)
                    .attempt(
                            "image",
                            image,
                            command,
                            () -> HostConfig.newHostConfig()
                                    .withCapDrop(Capability.ALL)
                                    .withReadonlyRootfs(true),
                            List.of())
                    .orElseThrow(reason -> new CommandFailedException(unusable + reason));
        } catch (FaultException e) {
            throw new EnvironmentException(unusable + e.getMessage(), e);
        }
    }

    /**
     * The limitations of an engine. Each component is a reason with a hint, or empty if the feature is supported.
     *
     * @param control why containers cannot be frozen or resource-limited
     */
    public record EngineLimits(Optional<String> control) {
        /**
         * Derives the limitations from {@code docker info}.
         *
         * @param cgroupDriver the engine's cgroup driver, or {@code none} if it cannot limit resources
         */
        static EngineLimits of(String cgroupDriver) {
            return new EngineLimits(
                    cgroupDriver.equals("none")
                            ? Optional.of(
                                    "the container engine has no cgroups (rootless on cgroup v1), so it cannot freeze"
                                            + " containers or limit their CPU and memory; use cgroup v2 with systemd, or an engine that"
                                            + " runs as root")
                            : Optional.empty());
        }
    }
}
