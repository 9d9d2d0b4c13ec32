package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HostConfig;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.system.ClientAccess;
import io.schism.checkers.UsageException;
import io.schism.docker.internal.image.LocalImages;
import io.schism.docker.internal.owned.OwnedResources;
import io.schism.docker.internal.sidecar.PortForwarder;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Verification;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.output.FrameConsumerResultCallback;
import org.testcontainers.containers.output.OutputFrame;

/** The container of one instance of the user's application, during one test. Not thread-safe. */
public final class InstanceContainer implements AutoCloseable {
    /**
     * The name under which the container reaches its gateway, a helper whose ports lead to the instance's addresses.
     */
    public static final String GATEWAY = ClientAccess.GATEWAY;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final DockerEngine engine = DockerEngine.ofTestcontainers();
    private final DockerClient client = engine.client();
    private final Freezer freezer = new Freezer(client);
    private final GenericContainer<?> container;
    private final String run;
    private final Consumer<OutputFrame> output;

    /** What to release, latest first. */
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    public InstanceContainer(GenericContainer<?> container, Path runDirectory, Consumer<String> lines) {
        this.container = container;
        this.run = DockerCleanup.id(runDirectory);
        this.output = frame -> frame.getUtf8String().lines().forEach(lines);
    }

    /**
     * Starts the container, and a gateway on its network that forwards the ports to this machine's loopback interface.
     */
    public void start(Set<Integer> ports) {
        if (container.getContainerId() != null) {
            throw new UsageException(
                    "the container has been started; leave that to Schism, or use ApplicationContainer.running");
        }
        Ryuk.requireImage(client);
        container.withExtraHost(GATEWAY, startGateway(ports));
        container.withLabels(DockerCleanup.labels(run));
        container.withLogConsumer(output);
        resources.push(() -> OwnedResources.stop(container));
        container.start();
    }

    private String startGateway(Set<Integer> ports) {
        Network shared = container.getNetwork();
        String network =
                shared == null ? Objects.requireNonNullElse(container.getNetworkMode(), "bridge") : shared.getId();
        if (network.matches("host|none|container:.*")) {
            throw new UsageException(
                    "the container's network mode (" + network + ") is not supported; use withNetwork");
        }
        String id = client.createContainerCmd(engine.sidecarImage(Optional.empty(), line -> {}))
                .withLabels(DockerCleanup.labels(run))
                .withEntrypoint("sleep", "infinity")
                .withHostConfig(HostConfig.newHostConfig()
                        .withNetworkMode(network)
                        .withReadonlyRootfs(true)
                        .withSecurityOpts(List.of("no-new-privileges"))
                        .withCapDrop(Capability.ALL))
                .exec()
                .getId();
        resources.push(() -> new OwnedResources(client).removeOwnContainer(id));
        client.startContainerCmd(id).exec();
        CompletableFuture<Boolean> exited = new CompletableFuture<>();
        PortForwarder tunnel = new PortForwarder(client, id, LocalImages.tunnel(), ports, () -> exited.complete(true));
        resources.push(tunnel);
        tunnel.awaitStart();
        resources.push(() -> {
            if (exited.isDone()) {
                throw new EnvironmentException("its gateway to the nodes exited during the test");
            }
        });
        var networks =
                client.inspectContainerCmd(id).exec().getNetworkSettings().getNetworks();
        return Objects.requireNonNull(networks.values().iterator().next().getIpAddress());
    }

    /** Takes over a running container, and ensures that its faults are healed if this process is killed. */
    public void borrow() {
        requireRunning();
        String id = id();
        String marker = DockerCleanup.borrow(client, run, id);
        resources.push(() -> new DockerCleanup(engine).giveBack(run, marker));
        HealingWatchdog watchdog = new HealingWatchdog(engine);
        resources.push(watchdog);
        watchdog.guard(id(), false, container.getCurrentContainerInfo().getHostConfig());
        followOutput();
    }

    /** Passes on what the container prints from now until its next exit. */
    private void followOutput() {
        FrameConsumerResultCallback lines = new FrameConsumerResultCallback();
        lines.addConsumer(OutputFrame.OutputType.STDOUT, output);
        lines.addConsumer(OutputFrame.OutputType.STDERR, output);
        resources.push(lines);
        try {
            client.attachContainerCmd(id())
                    .withStdOut(true)
                    .withStdErr(true)
                    .withFollowStream(true)
                    .exec(lines)
                    .awaitStarted(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Freezes all processes of the container. */
    public ActiveFault pause() {
        requireRunning();
        freezer.freeze(id());
        return ActiveFault.of(() -> verify("paused"), () -> freezer.thaw(id()));
    }

    /** Kills the container. The engine applies no restart policy after that. */
    public ActiveFault kill() {
        requireRunning();
        if (Boolean.TRUE.equals(
                container.getCurrentContainerInfo().getHostConfig().getAutoRemove())) {
            throw new IllegalStateException("the container is removed when it exits; turn auto-remove off");
        }
        client.killContainerCmd(id()).exec();
        return ActiveFault.of(() -> verify("exited"), this::restart);
    }

    private void restart() {
        if (!container.isRunning()) {
            followOutput();
            client.startContainerCmd(id()).exec();
            MappedPorts.restore(container);
        }
    }

    private Verification verify(String expected) {
        String status = Polling.until(expected::equals, this::status, Duration.ofMillis(20), TIMEOUT);
        return new Verification(status.equals(expected), "the container's status is " + status, Map.of());
    }

    private void requireRunning() {
        String status = status();
        if (!status.equals("running")) {
            throw new IllegalStateException(
                    "the container's status is " + status + "; start it, or heal its other fault first");
        }
    }

    private String status() {
        return container.getContainerId() == null
                ? "not started"
                : String.valueOf(container.getCurrentContainerInfo().getState().getStatus());
    }

    private String id() {
        return container.getContainerId();
    }

    /** Releases everything, even if a step fails. */
    @Override
    public void close() {
        if (!resources.isEmpty()) {
            try {
                resources.pop().close();
            } catch (Exception e) {
                throw new EnvironmentException(String.valueOf(e.getMessage()).strip(), e);
            } finally {
                close();
            }
        }
    }
}
