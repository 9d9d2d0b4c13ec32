package io.schism.harness.environment.ssh;

import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.Provisioning;
import io.schism.harness.environment.Site;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.ProcessControl.State;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Adds nodes on spare hosts and manipulates the data of dead nodes. Thread-safe. */
final class SshProvisioning implements Provisioning {
    private final Function<Node, SshMachine> machines;
    private final Function<Node, Site> sites;
    private final Deque<Node> free;
    private final int spare;
    private final SshProcesses processes;
    private final Consumer<String> send;

    /**
     * @param free the nodes assigned to spare hosts
     * @param send uploads a binary to all hosts
     */
    SshProvisioning(
            Function<Node, SshMachine> machines,
            Function<Node, Site> sites,
            Collection<Node> free,
            SshProcesses processes,
            Consumer<String> send) {
        this.machines = machines;
        this.sites = sites;
        this.free = new ArrayDeque<>(free);
        this.spare = free.size();
        this.processes = processes;
        this.send = send;
    }

    @Override
    public Optional<String> addRefusal() {
        return spare > 0
                ? Optional.empty()
                : Optional.of("no spare host for a new node; list more hosts in --hosts than --nodes");
    }

    @Override
    public synchronized Site addNode() {
        Node node = free.poll();
        if (node == null) {
            throw new FaultException(addRefusal().orElse("all spare hosts are in use"));
        }
        return sites.apply(node);
    }

    @Override
    public synchronized void removeNode(Node added) {
        if (!free.contains(added)) {
            processes.kill(added);
            wipe(added);
            free.add(added);
        }
    }

    @Override
    public long wipe(Node dead) {
        requireDead(dead);
        return Long.parseLong(machines.apply(dead).run("wipe"));
    }

    @Override
    public String run(Node node, Path file, Function<String, List<String>> command) {
        return processes.once(node, file, command);
    }

    @Override
    public void put(Node node, Path file, String folder, String name) {
        machines.apply(node).feed(file, "put_data_file", folder, name);
    }

    @Override
    public boolean replaceData(Node dead, String folder) {
        requireDead(dead);
        return machines.apply(dead).run("replace", folder).equals("replaced");
    }

    private void requireDead(Node node) {
        if (processes.state(node) != State.DEAD) {
            throw new FaultException("cannot modify the data of " + node + " while it is running; kill it first");
        }
    }

    @Override
    public Optional<String> programRefusal(String program) {
        try {
            send.accept(program);
            return Optional.empty();
        } catch (EnvironmentException | FaultException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
