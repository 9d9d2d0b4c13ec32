package io.schism.ssh.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Streams node logs into the run directory, so that they are available even if a host is lost. Not thread-safe. */
final class NodeLogs implements AutoCloseable {
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);

    private final Path directory;
    private final List<Copy> copies = new ArrayList<>();

    private record Copy(SshMachine machine, Path file, OutputStream out, SshSession session) {}

    /** Starts streaming each node's log to {@code NODE/output.log} in the given directory. */
    NodeLogs(List<SshMachine> machines, Path directory) {
        this.directory = directory;
        for (SshMachine machine : machines) {
            Path file = file(machine.node());
            try {
                Files.createDirectories(file.getParent());
                OutputStream out = Files.newOutputStream(file);
                copies.add(new Copy(machine, file, out, machine.followLog(out)));
            } catch (IOException e) {
                throw new EnvironmentException("cannot write " + file + ": " + e.getMessage(), e);
            }
        }
    }

    /** Returns the local copy of a node's log. */
    Path file(Node node) {
        return directory.resolve(node.name()).resolve("output.log");
    }

    /** Kills the nodes and waits for the rest of their logs from each host that still responds. */
    @Override
    public void close() {
        for (Copy copy : copies) {
            try {
                copy.machine.run("signal_node", "KILL");
                copy.machine.run("await", "DEAD", 5);
                long size = Long.parseLong(copy.machine.run("log_size"));
                var _ = Polling.until(
                        copiedBytes -> copiedBytes >= size,
                        () -> copy.file.toFile().length(),
                        Duration.ofMillis(10),
                        DRAIN_TIMEOUT);
            } catch (FaultException ignored) {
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
