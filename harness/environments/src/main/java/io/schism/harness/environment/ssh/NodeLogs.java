package io.schism.harness.environment.ssh;

import io.schism.harness.environment.EnvironmentException;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.target.Node;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Streams node logs into the run directory, so that they are available even if a host is lost. Not thread-safe. */
final class NodeLogs implements AutoCloseable {
    private static final Duration REST = Duration.ofSeconds(5);

    private final Path folder;
    private final List<Copy> copies = new ArrayList<>();

    private record Copy(SshMachine machine, Path file, OutputStream out, SshSession session) {}

    /** Starts streaming each node's log to {@code NODE/output.log} in the given directory. */
    NodeLogs(List<SshMachine> machines, Path folder) {
        this.folder = folder;
        for (SshMachine machine : machines) {
            Path file = file(machine.node());
            try {
                Files.createDirectories(file.getParent());
                OutputStream out = Files.newOutputStream(file);
                copies.add(new Copy(machine, file, out, machine.follow(out)));
            } catch (IOException e) {
                throw new EnvironmentException("cannot write " + file + ": " + e.getMessage(), e);
            }
        }
    }

    /** Returns the local copy of a node's log. */
    Path file(Node node) {
        return folder.resolve(node.name()).resolve("output.log");
    }

    /** Kills the nodes and waits for the rest of their logs from each host that still responds. */
    @Override
    public void close() {
        for (Copy copy : copies) {
            try {
                copy.machine.run("signal_node", "KILL");
                copy.machine.run("await", "DEAD", 5);
                long size = Long.parseLong(copy.machine.run("log_size"));
                var unused = Polling.until(
                        there -> there >= size, () -> copy.file.toFile().length(), Duration.ofMillis(10), REST);
            } catch (FaultException gone) {
                // The host is unreachable; keep the partial log.
            }
            copy.session.close();
            try {
                copy.out.close();
            } catch (IOException e) {
                throw new FaultException("cannot write " + copy.file + ": " + e.getMessage(), e);
            }
        }
    }
}
