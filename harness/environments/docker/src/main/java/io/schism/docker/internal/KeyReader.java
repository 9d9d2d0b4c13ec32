package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Container;
import io.schism.api.spi.tap.PeerTls;
import io.schism.base.spi.file.ResourceText;
import io.schism.docker.internal.owned.OwnedResources;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.linux.spi.machine.MachineShell;
import io.schism.nemesis.FaultException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.StampedLock;
import java.util.stream.Collectors;

/**
 * Hands the agent the keys with which a running node talks to its peers. A short-lived helper in the node's PID
 * namespace reads them as the node's process sees them, whatever their mount and owner, and sends them over the
 * agent's loopback interface. So only their paths leave the engine. Thread-safe.
 */
final class KeyReader implements AutoCloseable {
    /** An entry point may replace its server between two steps of an attempt. */
    private static final int ATTEMPTS = 3;

    private static final PeerTls.Setup NO_TLS = new PeerTls.Setup(Set.of(), "", "", "", "");

    private final DockerClient client;
    private final Helpers helpers;
    private final String agentNamespace;
    private final PeerTls system;

    /** Makes {@link #close} wait for the helpers, so that none is created after the run's cleanup. */
    private final StampedLock use = new StampedLock();

    private volatile boolean closed;

    KeyReader(DockerClient client, Helpers helpers, String agentNamespace, PeerTls system) {
        this.client = client;
        this.helpers = helpers;
        this.agentNamespace = agentNamespace;
        this.system = system;
    }

    /**
     * Sends the files of a node to a port of the agent, and returns their paths, or empty if the node is not running.
     *
     * @throws FaultException if they cannot be read
     */
    Optional<PeerTls.Setup> send(Sidecar node, int port) {
        long stamp = use.readLock();
        try {
            for (int attempt = 1; !closed; attempt++) {
                List<String> containers = containers(node);
                try {
                    return containers.isEmpty() ? Optional.empty() : Optional.of(send(node, containers, port));
                } catch (IOException | FaultException | DockerException e) {
                    if (attempt >= ATTEMPTS && containers(node).equals(containers)) {
                        throw new FaultException(String.valueOf(e.getMessage()).strip(), e);
                    }
                }
            }
            return Optional.empty();
        } finally {
            use.unlockRead(stamp);
        }
    }

    /** Finds the node by its network namespace, because the command that starts it may wait for a working cluster. */
    private List<String> containers(Sidecar node) {
        return client.listContainersCmd().exec().stream()
                .filter(container -> container.getHostConfig() != null
                        && ("container:" + node.sidecarId())
                                .equals(container.getHostConfig().getNetworkMode()))
                .map(Container::getId)
                .sorted()
                .toList();
    }

    private PeerTls.Setup send(Sidecar node, List<String> containers, int port) throws IOException {
        for (String container : containers) {
            String helper = helpers.tracer(node.node() + "-keys", container, "container:" + agentNamespace);
            try (MachineShell shell = helpers.shell(helper, "the reader of certificates", () -> {}, "true")) {
                shell.run(Tracers.functions() + ResourceText.read(KeyReader.class, "key-reader.sh"));
                for (String pid : largestFirst(shell)) {
                    PeerTls.Setup setup = system.peerTls(
                            strings(shell, pid, "cmdline"),
                            variables(strings(shell, pid, "environ")),
                            path -> decode(shell.run("print_file " + pid + " " + quote(path))));
                    if (!setup.ports().isEmpty() || !setup.clientCertificate().isEmpty()) {
                        shell.run("send_files " + port + " " + pid + " "
                                + setup.paths().stream().map(KeyReader::quote).collect(Collectors.joining(" ")));
                        return setup;
                    }
                }
            } finally {
                new OwnedResources(client).removeOwnContainer(helper);
            }
        }
        return NO_TLS;
    }

    /** Returns PIDs. A server is larger than the scripts that start it, which may share some of its variables. */
    private static List<String> largestFirst(MachineShell shell) {
        return shell.run("list_processes")
                .lines()
                .map(line -> line.split(" ", 2))
                .sorted(Comparator.comparingLong(fields -> -Long.parseLong(fields[0])))
                .map(fields -> fields[1])
                .toList();
    }

    /** Returns nothing for a process that has exited. */
    private static List<String> strings(MachineShell shell, String pid, String file) {
        byte[] content = decode(shell.run("base64 -w0 /proc/%1$s/%2$s 2>/dev/null; echo".formatted(pid, file)));
        return List.of(new String(content, StandardCharsets.UTF_8).split("\0", -1));
    }

    private static Map<String, String> variables(List<String> entries) {
        Map<String, String> variables = new HashMap<>();
        entries.stream()
                .map(entry -> entry.split("=", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> variables.put(parts[0], parts[1]));
        return variables;
    }

    private static String quote(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    private static byte[] decode(String base64) {
        return Base64.getMimeDecoder().decode(base64);
    }

    @Override
    public void close() {
        closed = true;
        use.unlockWrite(use.writeLock());
    }
}
