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

/** The processes of nodes, each on its own machine. Safe for several threads, one operation a node at a time. */
final class SshProcesses implements ProcessControl {
    private static final int GRACE_SECONDS = 10;

    private final Function<Node, SshMachine> machines;
    private final Function<Node, Site> sites;
    private final List<Site> founders;
    private final RootFolders roots;
    private final SshGroups groups;
    private final VdsoClocks clocks;
    private final Map<Node, Optional<String>> clockRefusals = new ConcurrentHashMap<>();
    /** Where the programs are that each node has now. */
    private final Map<Node, String> rootFolders = new ConcurrentHashMap<>();

    private volatile @Nullable Launcher launcher;

    /** {@code founders} are the sites of the nodes with which the run begins. */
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

    /** The clocks of the processes; those of the machines never change. */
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

    /** From now on no node starts: a fault that heals late must not bring one back after the end of the run. */
    void end() {
        launcher = null;
    }

    @Override
    public State state(Node node) {
        return stateIn(machines.apply(node).run("state"));
    }

    /** {@code answer} is a state, and a process identifier unless it is dead. */
    private static State stateIn(String answer) {
        return State.valueOf(answer.split(" ")[0]);
    }

    @Override
    public Optional<Long> pid(Node node) {
        String[] answer = machines.apply(node).run("state").split(" ");
        return answer.length < 2 ? Optional.empty() : Optional.of(Long.parseLong(answer[1]));
    }

    /** Sends a machine what its node needs, which takes long and can be done on all side by side. */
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
            throw new FaultException("cannot start " + node + ": the environment does not run");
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
                throw new FaultException(node + " ended at once on " + machine.host() + ": "
                        + machine.run("recent", 3).replace('\n', ' '));
            }
            clocks.started(node);
        }
    }

    /** How machine.sh starts a program in this root folder. */
    private static Object[] words(String way, String root, Launch here) {
        Launch there = LocalImages.inImage(here);
        List<Object> words =
                new ArrayList<>(List.of(way, root, there.environment().size()));
        there.environment().forEach((name, value) -> words.add(name + "=" + value));
        words.addAll(there.command());
        return words.toArray();
    }

    /** Runs a tool to its end with the root folder and the data of a node that was started before; returns what it printed. */
    String once(Node node, Path file, Function<String, List<String>> command) {
        SshMachine machine = machines.apply(node);
        String root = rootFolders.get(node);
        if (root == null) {
            throw new FaultException(node + " was never started, so its machine has no programs yet");
        }
        String place = "/tmp/" + file.getFileName();
        machine.feed(file, "receive", root + place);
        return machine.run(words("once", root, new Launch(command.apply(place), Map.of())));
    }

    @Override
    public void kill(Node node) {
        signal(node, "KILL", State.DEAD);
    }

    @Override
    public void terminate(Node node) {
        SshMachine machine = machines.apply(node);
        synchronized (machine) {
            machine.run("tell", "TERM");
            machine.run("tell", "CONT"); // a stopped process acts on no signal but KILL and CONT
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
            machine.run("tell", signal);
            if (wanted == State.DEAD) {
                groups.thaw(node);
            }
            State seen = stateIn(machine.run("await", wanted, GRACE_SECONDS));
            if (seen != wanted) {
                throw new FaultException(node + " should be " + wanted + " after SIG" + signal + " and is " + seen);
            }
        }
    }
}
