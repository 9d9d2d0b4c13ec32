package io.schism.harness.environment.ssh;

import io.schism.harness.clock.VdsoClocks;
import io.schism.harness.environment.Launch;
import io.schism.harness.environment.Launcher;
import io.schism.harness.environment.Site;
import io.schism.harness.environment.docker.image.LocalImages;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.ProcessControl;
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
    private final Function<Node, Site> sites;
    private final List<Site> founders;
    private final RootFolders roots;
    private final SshGroups groups;
    private final VdsoClocks clocks;
    private final Map<Node, Optional<String>> clockRefusals = new ConcurrentHashMap<>();
    /** The root directory from which each node was last started. */
    private final Map<Node, String> rootFolders = new ConcurrentHashMap<>();

    private volatile @Nullable Launcher launcher;

    /** {@code founders} holds the configurations of the initial nodes. */
    SshProcesses(
            Function<Node, SshMachine> machines,
            Function<Node, Site> sites,
            List<Site> founders,
            RootFolders roots,
            SshGroups groups,
            Optional<String> monotonicRefusal) {
        this.machines = machines;
        this.sites = sites;
        this.founders = List.copyOf(founders);
        this.roots = roots;
        this.groups = groups;
        this.clocks = new VdsoClocks(
                node -> pid(node).map(pid -> new SshProcess(machines.apply(node), pid, () -> groups.frozen(node))),
                this::undisturbed,
                this::clockRefusal,
                monotonicRefusal);
    }

    /** Returns the control for per-process clocks. The system clocks of the hosts are never changed. */
    VdsoClocks clocks() {
        return clocks;
    }

    private void undisturbed(Node node, Runnable work) {
        synchronized (machines.apply(node)) {
            work.run();
        }
    }

    private Optional<String> clockRefusal() {
        return founders.stream()
                .flatMap(site ->
                        clockRefusals
                                .computeIfAbsent(site.node(), node -> SshProcess.clockRefusal(machines.apply(node)))
                                .stream())
                .findFirst();
    }

    void launcher(Launcher starter) {
        launcher = starter;
    }

    /** Prevents further starts, so that a fault that heals late cannot restart a node after the run has ended. */
    void end() {
        launcher = null;
    }

    @Override
    public State state(Node node) {
        return stateIn(machines.apply(node).run("state"));
    }

    /**
     * Parses the output of {@code state} in {@code machine.sh}: a state, followed by the PID unless the node is dead.
     */
    private static State stateIn(String answer) {
        return State.valueOf(answer.split(" ")[0]);
    }

    @Override
    public Optional<Long> pid(Node node) {
        String[] answer = machines.apply(node).run("state").split(" ");
        return answer.length < 2 ? Optional.empty() : Optional.of(Long.parseLong(answer[1]));
    }

    /** Uploads the node's binaries to its host. This is slow, so callers run it for all nodes in parallel. */
    void prepare(Node node) {
        Launcher current = launcher;
        if (current != null) {
            var unused = roots.on(
                    machines.apply(node), launch(current, node).command().get(0));
        }
    }

    private Launch launch(Launcher current, Node node) {
        Site site = sites.apply(node);
        List<Site> all = new ArrayList<>(founders);
        if (!founders.contains(site)) {
            all.add(site);
        }
        return current.launch(site, all);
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
            Launch here = launch(current, node);
            groups.ready(node);
            String root = roots.on(machine, here.command().get(0));
            rootFolders.put(node, root);
            here.files().forEach(file -> machine.feed(file, "receive", root + file));
            if (stateIn(machine.run(words("launch", root, here))) == State.DEAD) {
                throw new FaultException(node + " exited immediately on " + machine.host() + ": "
                        + machine.run("log_tail", 3).replace('\n', ' '));
            }
            clocks.started(node);
        }
    }

    /** Builds a call to a {@code machine.sh} function that runs a program in the given root directory. */
    private static Object[] words(String way, String root, Launch here) {
        Launch there = LocalImages.inImage(here);
        List<Object> words =
                new ArrayList<>(List.of(way, root, there.environment().size()));
        there.environment().forEach((name, value) -> words.add(name + "=" + value));
        words.addAll(there.command());
        return words.toArray();
    }

    /**
     * Runs a tool to completion with the node's root and data directories, and returns its output. The node must have
     * been started at least once.
     */
    String once(Node node, Path file, Function<String, List<String>> command) {
        SshMachine machine = machines.apply(node);
        String root = rootFolders.get(node);
        if (root == null) {
            throw new FaultException(node + " has never been started, so its host has no binaries yet");
        }
        String place = "/tmp/" + file.getFileName();
        machine.feed(file, "receive", root + place);
        return machine.run(words("run_tool", root, new Launch(command.apply(place), Map.of())));
    }

    @Override
    public void kill(Node node) {
        signal(node, "KILL", State.DEAD);
    }

    @Override
    public void terminate(Node node) {
        SshMachine machine = machines.apply(node);
        synchronized (machine) {
            machine.run("signal_node", "TERM");
            machine.run("signal_node", "CONT"); // a stopped process handles only KILL and CONT
            groups.thaw(node);
            if (stateIn(machine.run("await", State.DEAD, GRACE_SECONDS)) != State.DEAD) {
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
        if (state(node) == State.PAUSED) {
            signal(node, "CONT", State.RUNNING);
        }
    }

    private void signal(Node node, String signal, State wanted) {
        SshMachine machine = machines.apply(node);
        synchronized (machine) {
            machine.run("signal_node", signal);
            if (wanted == State.DEAD) {
                groups.thaw(node);
            }
            State seen = stateIn(machine.run("await", wanted, GRACE_SECONDS));
            if (seen != wanted) {
                throw new FaultException(
                        "expected " + node + " to be " + wanted + " after SIG" + signal + ", but it is " + seen);
            }
        }
    }
}
