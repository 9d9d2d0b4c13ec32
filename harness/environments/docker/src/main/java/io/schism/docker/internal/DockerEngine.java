package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.PullImageResultCallback;
import com.github.dockerjava.api.exception.BadRequestException;
import com.github.dockerjava.api.exception.DockerClientException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.MountType;
import com.github.dockerjava.api.model.PullResponseItem;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.provider.EnvironmentRequest;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.api.system.DataLayout;
import io.schism.docker.internal.image.LocalImages;
import io.schism.linux.spi.disk.NodeDisks;
import io.schism.nemesis.FaultException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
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
    private static final Duration PULL_TIMEOUT = Duration.ofMinutes(5);
    private static final int CONNECT_TIMEOUT_MILLIS = 3000;
    private static final String NO_MOUNTS =
            "the container engine does not see this machine's files; use a local engine or --env local";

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

    /** Returns the image of the helper containers, building it if necessary, on top of {@code --helper-image} if given. */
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
        return EngineLimits.of(
                DockerClientFactory.instance().getTransportConfig().getDockerHost(),
                Optional.ofNullable(info.getSecurityOptions()).orElse(List.of()),
                driver == null ? "" : driver.toString());
    }

    /** Returns why nodes cannot use this machine's mounts, or empty if they can. Tries it with the given image. */
    Optional<String> mountsUnsupportedReason(String image) {
        return limits().mounts().or(() -> tryMount(image));
    }

    private Optional<String> tryMount(String image) {
        try {
            Path file = ScratchFiles.file("mount", "");
            try {
                return sees(file, image) ? Optional.empty() : Optional.of(NO_MOUNTS);
            } finally {
                Files.delete(file);
            }
        } catch (IOException e) {
            return Optional.of(NO_MOUNTS);
        }
    }

    private boolean sees(Path file, String image) {
        // The engine checks the source when it creates the container.
        Mount mount =
                new Mount().withType(MountType.BIND).withSource(file.toString()).withTarget("/probe");
        try {
            OneShotContainers.removeIfExists(
                    client,
                    client.createContainerCmd(image)
                            .withEntrypoint("sleep")
                            .withLabels(DockerCleanup.labels("mount-probe"))
                            .withHostConfig(HostConfig.newHostConfig().withMounts(List.of(mount)))
                            .exec()
                            .getId());
            return true;
        } catch (DockerException e) {
            return false;
        }
    }

    /**
     * Mounts a disk for each node of a run, or returns disks that say why that is not possible.
     *
     * @param image any image that the engine has
     * @param onlyMounted whether plain directories, which can only be corrupted, are of no use
     */
    NodeDisks disks(EnvironmentRequest request, String image, boolean onlyMounted) {
        Optional<String> limit = limits().mounts();
        if (limit.isPresent()) {
            return NodeDisks.unsupported(limit.get());
        }
        NodeDisks disks = NodeDisks.create(request.nodes(), request.directory(), true);
        Optional<String> problem = disks.lossUnsupportedReason()
                .filter(reason -> onlyMounted)
                .or(() -> disks.data(request.nodes().get(0))
                        .filter(directory -> !seesContentOf(directory, image))
                        .map(hidden -> NO_MOUNTS));
        if (problem.isPresent()) {
            disks.discard();
            return NodeDisks.unsupported(problem.get());
        }
        request.nodes().forEach(disks::commit);
        // Knowing the kinds of data files now rejects a fault that would corrupt another kind before the run.
        disks.files(DataLayout.of(request.database()));
        return disks;
    }

    /** An engine in another mount namespace may see a mount point, but not what is mounted on it. */
    private boolean seesContentOf(Path directory, String image) {
        try {
            Path marker = Files.createFile(directory.resolve("schism-probe"));
            try {
                return sees(marker, image);
            } finally {
                Files.delete(marker);
            }
        } catch (IOException e) {
            return false;
        }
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
        pullIfMissing(reference, PULL_TIMEOUT).ifPresent(reason -> {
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
        return contains(reference) ? Optional.empty() : pull(reference, responseTimeout);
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

    private Optional<String> pull(String reference, Duration responseTimeout) {
        try (PullCallback pull = client.pullImageCmd(reference).exec(new PullCallback())) {
            if (!pull.firstResponse.await(responseTimeout.toMillis(), TimeUnit.MILLISECONDS)) {
                return Optional.of("the registry did not respond within " + responseTimeout.toSeconds() + " s");
            }
            return pull.awaitCompletion(PULL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    ? Optional.empty()
                    : Optional.of("the pull timed out after " + PULL_TIMEOUT.toMinutes() + " min");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EnvironmentException("interrupted while pulling image " + reference, e);
        } catch (DockerException | DockerClientException | IOException e) {
            return Optional.of(String.valueOf(e.getMessage()).strip());
        }
    }

    /** A pull callback that signals the registry's first response, including an error. */
    private static final class PullCallback extends PullImageResultCallback {
        private final CountDownLatch firstResponse = new CountDownLatch(1);

        @Override
        public void onNext(PullResponseItem item) {
            super.onNext(item);
            firstResponse.countDown();
        }

        @Override
        public void onError(Throwable error) {
            super.onError(error);
            firstResponse.countDown();
        }

        @Override
        public void onComplete() {
            super.onComplete();
            firstResponse.countDown();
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
     * @param mounts why nodes cannot use file systems mounted on this host
     * @param control why containers cannot be frozen or resource-limited
     */
    public record EngineLimits(Optional<String> mounts, Optional<String> control) {
        /**
         * Derives the limitations from the engine's address and {@code docker info}.
         *
         * @param host the engine's address
         * @param security the engine's security options, such as {@code name=rootless}
         * @param cgroupDriver the engine's cgroup driver, or {@code none} if it cannot limit resources
         */
        static EngineLimits of(URI host, List<String> security, String cgroupDriver) {
            boolean remote = remote(host);
            Optional<String> userNamespace = security.stream()
                    .filter(option -> option.contains("rootless") || option.contains("userns"))
                    .findFirst();
            return new EngineLimits(
                    remote
                            ? Optional.of("the container engine at " + host
                                    + " runs on another machine and cannot see local mounts; use a local engine")
                            : userNamespace.map(option -> "the container engine runs in a user namespace (" + option
                                    + ") and cannot access this host's FUSE mounts; use an engine that runs as root"),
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

        private static boolean remote(URI host) {
            String name = host.getHost();
            if (name == null || "unix".equals(host.getScheme()) || "npipe".equals(host.getScheme())) {
                return false; // a local socket or named pipe
            }
            try {
                return !InetAddress.getByName(name).isLoopbackAddress();
            } catch (UnknownHostException unknown) {
                return true;
            }
        }
    }
}
