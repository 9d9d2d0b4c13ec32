package io.schism.ssh.internal;

import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.Launcher;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.process.CrashReport;
import io.schism.api.spi.process.ExitWatch;
import io.schism.linux.spi.clock.VdsoClocks;
import io.schism.linux.spi.image.ImageSpec;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.nemesis.control.ProcessExit;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Controls the node processes on SSH hosts. Thread-safe; operations on the same node are serialized. */
final class SshProcesses implements ProcessControl {
    private static final int GRACE_SECONDS = 10;

    private final Function<Node, SshMachine> machines;
    private final Function<Node, NodeConfig> nodeConfigs;
    private final List<NodeConfig> initialConfigs;
    private final RootDirectories roots;
    private final VdsoClocks clocks;
    private final ExitWatch exits = new ExitWatch(this::withNodeLock, this::termination);
    private final Map<Node, Optional<String>> clockUnsupportedReasons = new ConcurrentHashMap<>();
    /** The root directory from which each node was last started. */
    private final Map<Node, String> rootDirectories = new ConcurrentHashMap<>();

    private volatile @Nullable Launcher launcher;

    /**
     * Creates the process control for the SSH hosts. {@code initialConfigs} describes the nodes that the cluster starts
     * with.
     */
    SshProcesses(
            Function<Node, SshMachine> machines,
            Function<Node, NodeConfig> nodeConfigs,
            List<NodeConfig> initialConfigs,
            RootDirectories roots,
            Optional<String> monotonicUnsupportedReason) {
        this.machines = machines;
        this.nodeConfigs = nodeConfigs;
        this.initialConfigs = List.copyOf(initialConfigs);
        this.roots = roots;
        this.clocks = new VdsoClocks(
                node -> pid(node).map(pid -> new SshProcess(machines.apply(node), pid)),
                this::withNodeLock,
                this::clockUnsupportedReason,
                monotonicUnsupportedReason);
    }

    /** Returns the control for per-process clocks. The system clocks of the hosts are never changed. */
    VdsoClocks clocks() {
        return clocks;
    }

    private void withNodeLock(Node node, Runnable action) {
        synchronized (machines.apply(node)) {
            action.run();
        }
    }

    private Optional<String> clockUnsupportedReason() {
        return initialConfigs.stream()
                .flatMap(config -> clockUnsupportedReasons
                        .computeIfAbsent(config.node(), node -> SshProcess.clockUnsupportedReason(machines.apply(node)))
                        .stream())
                .findFirst();
    }

    void launcher(Launcher newLauncher) {
        launcher = newLauncher;
    }

    /** Prevents further starts, so that a fault that heals late cannot restart a node after the run has ended. */
    void shutdown() {
        launcher = null;
    }

    @Override
    public State state(Node node) {
        return parseState(machines.apply(node).run("state"));
    }

    /**
     * Parses the output of {@code state} in {@code machine.sh}: a state, followed by the PID unless the node is dead.
     */
    private static State parseState(String output) {
        return State.valueOf(output.split(" ")[0]);
    }

    @Override
    public Optional<Long> pid(Node node) {
        String[] output = machines.apply(node).run("state").split(" ");
        return output.length < 2 ? Optional.empty() : Optional.of(Long.parseLong(output[1]));
    }

    @Override
    public List<ProcessExit> takeExits() {
        return exits.take();
    }

    /** Returns the log of a dead node. There is no exit status, because nodes are detached from the shell. */
    private Optional<ExitWatch.Termination> termination(Node node) {
        if (state(node) != State.DEAD) {
            return Optional.empty();
        }
        String log = machines.apply(node).run("process_log", ExitWatch.LOG_LINES);
        return Optional.of(new ExitWatch.Termination(null, false, log.lines().toList()));
    }

    /** Uploads the node's binaries to its host. This is slow, so callers run it for all nodes in parallel. */
    void prepare(Node node) {
        Launcher current = launcher;
        if (current != null) {
            var _ = roots.ensureUploaded(
                    machines.apply(node), launch(current, node).command().get(0));
        }
    }

    private LaunchSpec launch(Launcher current, Node node) {
        NodeConfig config = nodeConfigs.apply(node);
        List<NodeConfig> all = new ArrayList<>(initialConfigs);
        if (!initialConfigs.contains(config)) {
            all.add(config);
        }
        return current.launch(config, all);
    }

    @Override
    public void start(Node node) {
        Launcher current = launcher;
        if (current == null) {
            throw new FaultException("cannot start " + node + ": the environment is not running");
        }
        SshMachine machine = machines.apply(node);
        synchronized (machine) {
            if (state(node) != State.DEAD) {
                return;
            }
            exits.release(node);
            LaunchSpec localLaunch = launch(current, node);
            String root = roots.ensureUploaded(machine, localLaunch.command().get(0));
            rootDirectories.put(node, root);
            localLaunch.files().forEach(file -> machine.runWithInput(file, "receive", root + file));
            State launched = parseState(machine.run(command("launch", root, localLaunch)));
            exits.watch(node);
            if (launched == State.DEAD) {
                throw new FaultException(node + " exited immediately on " + machine.host()
                        + CrashReport.clause(machine.run("log_tail", ExitWatch.LOG_LINES)) + "; its log ends with: "
                        + machine.run("log_tail", 3).replace('\n', ' '));
            }
            clocks.started(node);
        }
    }

    /** Builds a call to a {@code machine.sh} function that runs a program in the given root directory. */
    private static Object[] command(String function, String root, LaunchSpec localLaunch) {
        LaunchSpec remoteLaunch = ImageSpec.inImage(localLaunch);
        List<Object> command = new ArrayList<>(
                List.of(function, root, remoteLaunch.environment().size()));
        remoteLaunch.environment().forEach((name, value) -> command.add(name + "=" + value));
        command.addAll(remoteLaunch.command());
        return command.toArray();
    }

    /**
     * Runs a tool to completion with the node's root and data directories, and returns its output. The node must have
     * been started at least once.
     */
    String runTool(Node node, Path file, Function<String, List<String>> command) {
        SshMachine machine = machines.apply(node);
        String root = rootDirectories.get(node);
        if (root == null) {
            throw new FaultException(node + " has never been started, so its host has no binaries yet");
        }
        String remotePath = "/tmp/" + file.getFileName();
        machine.runWithInput(file, "receive", root + remotePath);
        return machine.run(command("run_tool", root, new LaunchSpec(command.apply(remotePath), Map.of())));
    }

    @Override
    public void kill(Node node) {
        withNodeLock(node, () -> {
            exits.release(node);
            signal(node, "KILL", State.DEAD);
        });
    }

    @Override
    public void terminate(Node node) {
        SshMachine machine = machines.apply(node);
        synchronized (machine) {
            exits.release(node);
            machine.run("signal_node", "TERM");
            machine.run("signal_node", "CONT"); // a stopped process handles only KILL and CONT
            if (parseState(machine.run("await", State.DEAD, GRACE_SECONDS)) != State.DEAD) {
                kill(node);
            }
        }
    }

    @Override
    public void pause(Node node) {
        signal(node, "STOP", State.PAUSED);
    }

    @Override
    public void resume(Node node) {
        withNodeLock(node, () -> {
            if (state(node) == State.PAUSED) {
                signal(node, "CONT", State.RUNNING);
            }
        });
    }

    private void signal(Node node, String signal, State expected) {
        SshMachine machine = machines.apply(node);
        synchronized (machine) {
            machine.run("signal_node", signal);
            State actual = parseState(machine.run("await", expected, GRACE_SECONDS));
            if (actual != expected) {
                throw new FaultException(
                        "expected " + node + " to be " + expected + " after SIG" + signal + ", but it is " + actual);
            }
        }
    }
}
