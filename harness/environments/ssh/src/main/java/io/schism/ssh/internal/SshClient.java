package io.schism.ssh.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.file.ScratchFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs the user's own {@code ssh} client, so that their configuration, agent, jump hosts, hardware keys and host key
 * checking all apply. All sessions to a host are multiplexed over one connection. Thread-safe.
 */
final class SshClient implements AutoCloseable {
    /**
     * Disables prompts, sends a keep-alive every three seconds, and overrides any configured forwarding and commands.
     */
    private static final List<String> OPTIONS = List.of(
            "BatchMode=yes",
            "ConnectTimeout=10",
            "ServerAliveInterval=3",
            "ServerAliveCountMax=3",
            "ControlPersist=no",
            "ClearAllForwardings=yes",
            "ForwardAgent=no",
            "ForwardX11=no",
            "PermitLocalCommand=no",
            "RemoteCommand=none");

    private final String program;
    private final Path socketDirectory;
    private final Map<String, Path> controlSockets = new ConcurrentHashMap<>();
    private final AtomicInteger nextId = new AtomicInteger();

    /** Creates a client that runs the given {@code ssh} executable. {@link #ofThisMachine} selects the default one. */
    SshClient(String program) {
        this.program = program;
        try {
            this.socketDirectory = ScratchFiles.directory("ssh");
        } catch (IOException e) {
            throw new EnvironmentException("cannot create a directory for SSH control sockets: " + e.getMessage(), e);
        }
    }

    /** Returns the client named by {@code $SCHISM_SSH}, or else {@code ssh} on the PATH. */
    static SshClient ofThisMachine() {
        return new SshClient(Optional.ofNullable(System.getenv("SCHISM_SSH")).orElse("ssh"));
    }

    /**
     * Starts bash on a host. The first session to a host is the control master: it must be ready before the next
     * session starts, and must outlive all others.
     */
    Process start(String host) throws IOException {
        boolean[] first = {false};
        Path socket = controlSockets.computeIfAbsent(host, name -> {
            first[0] = true;
            return socketDirectory.resolve(Integer.toString(nextId.incrementAndGet()));
        });
        List<String> command = new ArrayList<>(List.of(program, "-T", "-S", socket.toString()));
        command.addAll(List.of("-o", "ControlMaster=" + (first[0] ? "yes" : "no")));
        OPTIONS.forEach(option -> command.addAll(List.of("-o", option)));
        command.addAll(List.of(host, "bash", "--norc", "--noprofile"));
        return new ProcessBuilder(command).start();
    }

    /** Removes the control sockets. All sessions must have ended. */
    @Override
    public void close() {
        try {
            if (Files.exists(socketDirectory)) {
                ScratchFiles.remove(socketDirectory);
            }
        } catch (IOException e) {
            throw new EnvironmentException("cannot remove " + socketDirectory + ": " + e.getMessage(), e);
        }
    }
}
