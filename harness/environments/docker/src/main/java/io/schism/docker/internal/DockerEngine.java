package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.BadRequestException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HostConfig;
import io.schism.api.environment.EnvironmentException;
import io.schism.docker.internal.image.ImagePull;
import io.schism.docker.internal.image.LocalImages;
import io.schism.nemesis.FaultException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.dockerclient.DockerClientProviderStrategy;
import org.testcontainers.dockerclient.TransportConfig;
import org.testcontainers.utility.TestcontainersConfiguration;

/**
 * A connection to the container engine. Testcontainers locates the engine through {@code DOCKER_HOST}, the local socket
 * or a rootless socket. Thread-safe.
 */
public final class DockerEngine {
    /** The label whose value names the run that a container, network or volume belongs to. */
    static final String RUN_LABEL = "io.schism.run";

    private static final String RYUK_DISABLED = "TESTCONTAINERS_RYUK_DISABLED";

    private static final int CONNECT_TIMEOUT_MILLIS = 3000;

    private final DockerClient client;

    private DockerEngine(DockerClient client) {
        this.client = client;
    }

    /**
     * Connects to the engine.
     *
     * @throws EnvironmentException if no engine is available, or if Testcontainers would have to pull its Ryuk image
     */
    public static DockerEngine connect() {
        Optional<String> unsupportedReason = unsupportedReason();
        if (unsupportedReason.isPresent()) {
            throw new EnvironmentException("--env docker: " + unsupportedReason.get());
        }
        return new DockerEngine(DockerClientFactory.lazyClient());
    }

    /** Returns why no engine is usable, with a hint, or empty if one is. */
    public static Optional<String> unsupportedReason() {
        // Try the address first: Testcontainers retries an unreachable one for minutes.
        Optional<String> remote =
                Optional.ofNullable(System.getenv("DOCKER_HOST")).flatMap(EngineLimits::checkAddress);
        if (remote.isPresent()) {
            return remote;
        }
        try {
            Optional<String> ryukProblem =
                    ryukUnsupportedReason(System.getenv(RYUK_DISABLED), ryukImage(), DockerEngine::hasImage);
            if (ryukProblem.isPresent()) {
                return ryukProblem;
            }
            if (DockerClientFactory.instance().isDockerAvailable()) {
                return Optional.empty();
            }
        } catch (IllegalStateException notFound) {
            return Optional.of(noEngine(String.valueOf(notFound.getMessage())));
        }
        return Optional.of(noEngine("the engine is not responding"));
    }

    private static String noEngine(String reason) {
        return "no container engine is available (" + reason.lines().findFirst().orElse("")
                + "); start one (Debian: apt-get install docker.io; dockerd) or point DOCKER_HOST at it";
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

    /** Points a Docker command at the engine that Testcontainers has found, whatever the current Docker context is. */
    static ProcessBuilder selectFor(ProcessBuilder command) {
        URI host = DockerClientFactory.instance().getTransportConfig().getDockerHost();
        command.environment().remove("DOCKER_CONTEXT");
        command.environment().putIfAbsent("DOCKER_HOST", host.toString());
        return command;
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
        var version = client.versionCmd().exec();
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
     * @throws EnvironmentException if the command cannot be started, fails, or times out
     */
    public String runCommand(String image, List<String> command) {
        String run = "query-" + ProcessHandle.current().pid() + "-" + System.nanoTime();
        try {
            return new OneShotContainers(client, run)
                    .run(
                            "image",
                            image,
                            command,
                            () -> HostConfig.newHostConfig()
                                    .withCapDrop(Capability.ALL)
                                    .withReadonlyRootfs(true),
                            List.of());
        } catch (FaultException e) {
            throw new EnvironmentException("image " + image + " cannot be used: " + e.getMessage(), e);
        }
    }

    /**
     * Returns an error message if Testcontainers would have to pull the image of its Ryuk reaper, or empty otherwise.
     *
     * <p>That pull happens silently on first use and can block for minutes. Only an environment variable disables it
     * (see {@code ResourceReaper.instance}), so the harness cannot do so at run time.
     *
     * @param disabled the value of {@code TESTCONTAINERS_RYUK_DISABLED}
     * @param image the Ryuk image
     * @param hasImage tests whether the engine has an image
     */
    static Optional<String> ryukUnsupportedReason(@Nullable String disabled, String image, Predicate<String> hasImage) {
        if (Boolean.parseBoolean(disabled) || hasImage.test(image)) {
            return Optional.empty();
        }
        return Optional.of("Testcontainers needs the Ryuk image " + image + ", which the engine does not have; set "
                + RYUK_DISABLED + "=true (the default of the schism command), since Schism does its own cleanup");
    }

    private static String ryukImage() {
        return TestcontainersConfiguration.getInstance()
                .getEnvVarOrProperty("ryuk.container.image", "testcontainers/ryuk:0.14.0");
    }

    /** Checks for an image with a separate client, because the Testcontainers client would start Ryuk first. */
    private static boolean hasImage(String image) {
        TransportConfig transport = DockerClientFactory.instance().getTransportConfig();
        try (DockerClient separateClient = DockerClientProviderStrategy.getClientForConfig(transport)) {
            separateClient.inspectImageCmd(image).exec();
            return true;
        } catch (NotFoundException e) {
            return false;
        } catch (DockerException | IOException e) {
            throw new IllegalStateException("the engine is not responding: " + e.getMessage(), e);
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

        /**
         * Returns why a {@code DOCKER_HOST} address is malformed, unsupported or unreachable, or else empty.
         */
        static Optional<String> checkAddress(String address) {
            try {
                URI host = new URI(address);
                if ("ssh".equals(host.getScheme())) {
                    return Optional.of("DOCKER_HOST (" + address
                            + ") uses SSH; forward the engine's socket with ssh -L, and use unix:///PATH");
                }
                // If the socket is missing, Testcontainers silently uses the default engine instead.
                if ("unix".equals(host.getScheme())
                        && (host.getPath() == null || !Files.exists(Path.of(host.getPath())))) {
                    return Optional.of(noEngine(address + " does not exist"));
                }
                if ("tcp".equals(host.getScheme())) {
                    try (Socket socket = new Socket()) {
                        socket.connect(new InetSocketAddress(host.getHost(), host.getPort()), CONNECT_TIMEOUT_MILLIS);
                    }
                }
                return Optional.empty();
            } catch (IOException unreachable) {
                return Optional.of(noEngine(address + ": " + unreachable.getMessage()));
            } catch (IllegalArgumentException | URISyntaxException malformed) {
                return Optional.of("DOCKER_HOST (" + address
                        + ") is not a valid address; use unix:///PATH or tcp://127.0.0.1:PORT");
            }
        }
    }
}
