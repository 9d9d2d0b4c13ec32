package io.schism.harness.environment.docker;

import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.Launch;
import io.schism.harness.environment.Launcher;
import io.schism.harness.environment.Provisioning;
import io.schism.harness.environment.Site;
import io.schism.harness.environment.docker.pod.Pod;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.ProcessControl.State;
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
final class ContainerProvisioning implements Provisioning {
    private final DockerEnvironment environment;
    private final DockerOptions options;
    private final ContainerFactory factory;
    private final Map<Node, Pod> pods;
    private final Consumer<Node> beforeRemoval;
    private final Map<Node, Made> made = new ConcurrentHashMap<>();
    private final Deque<Node> removed = new ArrayDeque<>();
    private final ReentrantLock turn = new ReentrantLock();
    /** The earliest {@link System#nanoTime} at which the next container may start. Guarded by {@link #turn}. */
    private long nextTurn = System.nanoTime();

    private volatile @Nullable Launcher launcher;

    /**
     * @param pods the sidecars of all nodes; this class inserts those of added nodes
     * @param beforeRemoval called before a node's container is removed
     */
    ContainerProvisioning(
            DockerEnvironment environment,
            DockerOptions options,
            ContainerFactory factory,
            Map<Node, Pod> pods,
            Consumer<Node> beforeRemoval) {
        this.environment = environment;
        this.options = options;
        this.factory = factory;
        this.pods = pods;
        this.beforeRemoval = beforeRemoval;
    }

    private record Made(String image, Launch launch) {}

    void launcher(Launcher starter) {
        launcher = starter;
    }

    /** Prevents further starts, so that a fault that heals late cannot restart a node after the run has ended. */
    void end() {
        launcher = null;
    }

    /**
     * Creates and starts a new container if the node has none or its specification has changed. Returns whether it did.
     */
    boolean renewed(Node node) {
        Launcher current = launcher;
        if (current == null) {
            throw new FaultException("cannot start " + node + ": the environment is not running");
        }
        Launch here = current.launch(environment.site(node), withAdded(node));
        String image = options.images()
                .map(images -> images.apply(here.command().get(0)))
                .orElse(options.image());
        Made wanted = new Made(image, options.inImage().apply(here));
        if (wanted.equals(made.get(node))) {
            return false;
        }
        beforeRemoval.accept(node);
        made.remove(node);
        pods.computeIfPresent(node, (name, pod) -> pod.in("")); // no container until the new one starts
        pods.computeIfPresent(node, (name, pod) -> launched(pod, wanted, current.startsApart()));
        made.put(node, wanted);
        return true;
    }

    /**
     * Creates containers concurrently but starts them one at a time, because startup time varies by more than the start
     * interval.
     */
    private Pod launched(Pod pod, Made wanted, Duration apart) {
        try {
            return factory.launched(
                    pod, wanted.image(), wanted.launch(), apart.isZero() ? () -> {} : () -> awaitTurn(apart));
        } finally {
            if (turn.isHeldByCurrentThread()) {
                turn.unlock();
            }
        }
    }

    private void awaitTurn(Duration apart) {
        try {
            turn.lockInterruptibly();
            Thread.sleep(Math.max(0, nextTurn - System.nanoTime()) / 1_000_000);
            nextTurn = System.nanoTime() + apart.toNanos();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EnvironmentException("interrupted while starting the nodes", e);
        }
    }

    /** Returns the configurations of the initial nodes, plus that of the given node if it was added later. */
    private List<Site> withAdded(Node node) {
        List<Site> all = new ArrayList<>(environment.sites());
        if (!environment.nodes().contains(node)) {
            all.add(environment.site(node));
        }
        return all;
    }

    @Override
    public synchronized Site addNode() {
        Node free = removed.poll();
        if (free != null) {
            return environment.site(free);
        }
        Node node = new Node("n" + (pods.size() + 1));
        try {
            pods.put(node, factory.pod(node));
            return environment.site(node);
        } catch (EnvironmentException e) {
            throw new FaultException("cannot add a node: " + e.getMessage(), e);
        }
    }

    @Override
    public synchronized void removeNode(Node added) {
        if (removed.contains(added)) {
            return;
        }
        environment.processes().kill(added);
        wipe(added);
        removed.add(added);
    }

    @Override
    public long wipe(Node dead) {
        requireDead(dead);
        String printed = onData(dead, "du -sb " + ContainerFactory.DATA + " && rm -rf " + ContainerFactory.DATA + "/*");
        try {
            return Long.parseLong(printed.split("\\s")[0]);
        } catch (NumberFormatException e) {
            throw new FaultException(
                    "deleted the data of " + dead + ", but cannot parse its size from the output of du: " + printed, e);
        }
    }

    @Override
    public String run(Node node, Path file, Function<String, List<String>> command) {
        Launch inImage = options.inImage().apply(new Launch(command.apply("/" + file.getFileName()), Map.of()));
        String image = Optional.ofNullable(made.get(node)).map(Made::image).orElse(options.image());
        return factory.runOnce(node, image, inImage.command(), List.of(file));
    }

    @Override
    public void put(Node node, Path file, String folder, String name) {
        String to = ContainerFactory.DATA + "/" + folder;
        var unused = onData(node, "mkdir " + to + " && cp /" + file.getFileName() + " " + to + "/" + name, file);
    }

    @Override
    public boolean replaceData(Node dead, String folder) {
        requireDead(dead);
        String others = "for each in *; do [ \"$each\" = " + folder + " ] || rm -rf \"$each\" || exit; done";
        return onData(
                        dead,
                        "cd " + ContainerFactory.DATA + "; if [ -d " + folder + " ]; then " + others + " && mv "
                                + folder + "/* . && rmdir " + folder + " && echo replaced; fi")
                .contains("replaced");
    }

    /** Runs a shell command with the node's data mounted. The given files are copied to {@code /}. */
    private String onData(Node node, String line, Path... files) {
        return factory.runOnce(
                node, options.podImage(), List.of("bash", "-c", "shopt -s dotglob; " + line), List.of(files));
    }

    private void requireDead(Node node) {
        if (environment.processes().state(node) != State.DEAD) {
            throw new FaultException("cannot modify the data of " + node + " while it is running; kill it first");
        }
    }

    @Override
    public Optional<String> programRefusal(String program) {
        if (options.images().isEmpty()) {
            return Optional.of("--image fixes the image of every node; omit it, or use --env local");
        }
        try {
            var unused = options.images().get().apply(program);
            return Optional.empty();
        } catch (EnvironmentException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
