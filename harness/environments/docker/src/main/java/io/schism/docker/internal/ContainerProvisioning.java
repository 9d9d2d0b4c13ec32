package io.schism.docker.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.Launcher;
import io.schism.api.environment.NodeConfig;
import io.schism.api.environment.Provisioning;
import io.schism.api.spi.tap.Tappable;
import io.schism.api.system.NodeRequirements;
import io.schism.api.system.Packaged;
import io.schism.base.spi.thread.Deadline;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Creates the containers of initial and added nodes, and recreates a container when its image or command line changes.
 * The node keeps its sidecar and its data. Thread-safe, provided that each node has one operation at a time.
 */
final class ContainerProvisioning implements Provisioning, ContainerReplacement.Owner {
    private final DockerEnvironment environment;
    private final DockerOptions options;
    private final ContainerFactory factory;
    private final Map<Node, Sidecar> sidecars;
    private final Consumer<Node> beforeRemoval;
    private final Map<Node, ContainerSpec> specs = new ConcurrentHashMap<>();

    /** The images that replacements have named. */
    private final Map<Node, String> images = new ConcurrentHashMap<>();

    private final Deque<Node> removed = new ArrayDeque<>();
    private final ReentrantLock startLock = new ReentrantLock();
    /** The earliest time at which the next container may start. Guarded by {@link #startLock}. */
    private Deadline nextStart = Deadline.after(Duration.ZERO);

    private volatile @Nullable Launcher launcher;
    private volatile Optional<String> addedImage = Optional.empty();

    /**
     * Creates the provisioning control of a Docker environment.
     *
     * @param sidecars the sidecar of each node; this class adds an entry for every node added during the run
     * @param beforeRemoval called before a node's container is removed
     */
    ContainerProvisioning(
            DockerEnvironment environment,
            DockerOptions options,
            ContainerFactory factory,
            Map<Node, Sidecar> sidecars,
            Consumer<Node> beforeRemoval) {
        this.environment = environment;
        this.options = options;
        this.factory = factory;
        this.sidecars = sidecars;
        this.beforeRemoval = beforeRemoval;
    }

    private record ContainerSpec(String image, LaunchSpec launch) {}

    void launcher(Launcher newLauncher) {
        launcher = newLauncher;
    }

    /** Prevents further starts, so that a fault that heals late cannot restart a node after the run has ended. */
    void shutdown() {
        launcher = null;
    }

    /**
     * Creates and starts a new container if the node has none or its specification has changed. Returns whether it did.
     */
    boolean recreateIfNeeded(Node node) {
        Launcher current = launcherFor(node);
        ContainerSpec spec = spec(node, current);
        if (spec.equals(specs.get(node))) {
            return false;
        }
        beforeRemoval.accept(node);
        specs.remove(node);
        sidecars.computeIfPresent(
                node, (name, sidecar) -> sidecar.withContainer("")); // no container until the new one starts
        sidecars.computeIfPresent(
                node,
                (name, sidecar) ->
                        launchNode(sidecar, spec, NodeRequirements.of(current).startInterval()));
        specs.put(node, spec);
        return true;
    }

    @Override
    public void useForAddedNodes(String image) {
        addedImage = Optional.of(image);
    }

    /** Returns the image that an upgrade has selected for a node, if that is an added one. */
    private Optional<String> imageIfAdded(Node node) {
        return addedImage.filter(any -> !environment.nodes().contains(node));
    }

    @Override
    public void replace(Node node, Optional<String> image) {
        image.ifPresent(name -> images.put(node, name));
        ContainerSpec spec = spec(node, launcherFor(node));
        specs.remove(node);
        environment.removeContainer(node);
        Sidecar sidecar = environment.sidecar(node);
        sidecars.put(node, sidecar.withContainer(factory.createNode(sidecar, spec.image(), spec.launch())));
        specs.put(node, spec);
    }

    private Launcher launcherFor(Node node) {
        Launcher current = launcher;
        if (current == null) {
            throw new FaultException("cannot start " + node + ": the environment is not running");
        }
        return current;
    }

    private ContainerSpec spec(Node node, Launcher current) {
        LaunchSpec localLaunch = current.launch(environment.nodeConfig(node), configsIncluding(node));
        Optional<String> installed = current instanceof Packaged packaged ? packaged.image(node) : Optional.empty();
        String image = Optional.ofNullable(images.get(node))
                .or(() -> installed)
                .or(() -> imageIfAdded(node))
                .or(() -> options.images()
                        .map(built -> built.apply(localLaunch.command().get(0))))
                .orElse(options.image());
        return new ContainerSpec(image, options.inImage().apply(localLaunch));
    }

    /**
     * Launches a node's container, at least {@code interval} after the previous node's start. Containers are created
     * concurrently but started one at a time, because their startup times vary by more than that interval.
     */
    private Sidecar launchNode(Sidecar sidecar, ContainerSpec spec, Duration interval) {
        try {
            return factory.launchNode(
                    sidecar,
                    spec.image(),
                    spec.launch(),
                    interval.isZero() ? () -> {} : () -> awaitStartSlot(interval));
        } finally {
            if (startLock.isHeldByCurrentThread()) {
                startLock.unlock();
            }
        }
    }

    private void awaitStartSlot(Duration interval) {
        try {
            startLock.lockInterruptibly();
            Thread.sleep(nextStart.remaining().toMillis());
            nextStart = Deadline.after(interval);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EnvironmentException("interrupted while starting the nodes", e);
        }
    }

    /** Returns the configurations of the initial nodes, plus that of the given node if it was added later. */
    private List<NodeConfig> configsIncluding(Node node) {
        List<NodeConfig> all = new ArrayList<>(environment.nodeConfigs());
        if (!environment.nodes().contains(node)) {
            all.add(environment.nodeConfig(node));
        }
        return all;
    }

    @Override
    public synchronized NodeConfig addNode() {
        Node reusable = removed.poll();
        if (reusable != null) {
            return environment.nodeConfig(reusable);
        }
        Node node = new Node("n" + (sidecars.size() + 1));
        try {
            environment.addSidecar(node);
            environment.redirectPeers();
            return environment.nodeConfig(node);
        } catch (FaultException e) {
            throw new FaultException("cannot add a node: " + e.getMessage(), e);
        }
    }

    @Override
    public synchronized void removeNode(Node node) {
        if (removed.contains(node)) {
            return;
        }
        environment.processes().kill(node);
        wipe(node);
        removed.add(node);
    }

    @Override
    public long wipe(Node node) {
        requireDead(node);
        environment.changed(node, Tappable.NodeChange.DATA_LOST);
        String output =
                runOnData(node, "du -sb " + ContainerFactory.DATA + " && rm -rf " + ContainerFactory.DATA + "/*");
        try {
            return Long.parseLong(output.split("\\s")[0]);
        } catch (NumberFormatException e) {
            throw new FaultException(
                    "deleted the data of " + node + ", but cannot parse its size from the output of du: " + output, e);
        }
    }

    /** Like {@link #wipe}, but unnoticed by the tap. Returns whether the node had data. */
    boolean erase(Node node) {
        return !runOnData(node, "ls -A " + ContainerFactory.DATA + " && rm -rf " + ContainerFactory.DATA + "/*")
                .isBlank();
    }

    @Override
    public String run(Node node, Path file, Function<String, List<String>> command) {
        LaunchSpec inImage = options.inImage().apply(new LaunchSpec(command.apply("/" + file.getFileName()), Map.of()));
        String image = Optional.ofNullable(specs.get(node))
                .map(ContainerSpec::image)
                .or(() -> imageIfAdded(node))
                .orElse(options.image());
        return factory.runOnce(node, image, inImage.command(), List.of(file));
    }

    @Override
    public void put(Node node, Path file, String directory, String name) {
        String to = ContainerFactory.DATA + "/" + directory;
        var _ = runOnData(node, "mkdir " + to + " && cp /" + file.getFileName() + " " + to + "/" + name, file);
    }

    @Override
    public boolean replaceData(Node node, String directory) {
        requireDead(node);
        String deleteOthers = "for each in *; do [ \"$each\" = " + directory + " ] || rm -rf \"$each\" || exit; done";
        boolean replaced = runOnData(
                        node,
                        "cd " + ContainerFactory.DATA + "; if [ -d " + directory + " ]; then " + deleteOthers
                                + " && mv " + directory + "/* . && rmdir " + directory + " && echo replaced; fi")
                .contains("replaced");
        if (replaced) {
            environment.changed(node, Tappable.NodeChange.RESTORED);
        }
        return replaced;
    }

    /** Runs a shell command with the node's data mounted. The given files are copied to {@code /}. */
    private String runOnData(Node node, String line, Path... files) {
        return factory.runOnce(
                node, options.sidecarImage(), List.of("bash", "-c", "shopt -s dotglob; " + line), List.of(files));
    }

    private void requireDead(Node node) {
        if (environment.processes().state(node) != State.DEAD) {
            throw new FaultException("cannot modify the data of " + node + " while it is running; kill it first");
        }
    }

    @Override
    public Optional<String> binaryUnsupportedReason(String program) {
        if (options.images().isEmpty()) {
            return Optional.of(
                    "the nodes run an image, so they cannot change to a program; name another image as the target");
        }
        try {
            var _ = options.images().get().apply(program);
            return Optional.empty();
        } catch (EnvironmentException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
