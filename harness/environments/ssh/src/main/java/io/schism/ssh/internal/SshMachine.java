package io.schism.ssh.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.linux.spi.machine.Machine;
import io.schism.linux.spi.machine.MachineShell;
import io.schism.linux.spi.machine.ProgramSession;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One SSH host. Connecting changes nothing on it; {@link #acquire} acquires it for a run, and {@link #close} cleans it
 * up. Thread-safe.
 */
final class SshMachine implements Machine, AutoCloseable {
    /** A port on which nothing listens. Like the run's other ports, it is below the ephemeral port range. */
    static final int PROBE_PORT = 27378;

    static final int CLIENT_PORT = 27379;
    static final int PEER_PORT = 27380;

    private final SshClient ssh;
    private final String host;
    private final Node node;
    private final Runnable onLoss;
    private final MachineShell control;
    private final MachineFacts facts;
    private final List<SshSession> sessions = new CopyOnWriteArrayList<>();
    private volatile @Nullable SshSession reaper;
    private volatile @Nullable MachineShell shell;

    /**
     * Connects to the host.
     *
     * @param onLoss called when the connection or the reaper ends, including at the end of the run; must not block
     * @throws EnvironmentException if the connection fails
     */
    SshMachine(SshClient ssh, String host, Node node, Runnable onLoss) {
        this.ssh = ssh;
        this.host = host;
        this.node = node;
        this.onLoss = onLoss;
        this.control = new MachineShell(SshSession.open(ssh, host, onLoss));
        this.facts = new MachineFacts(host, run("facts", PROBE_PORT, CLIENT_PORT, PEER_PORT));
    }

    MachineFacts facts() {
        return facts;
    }

    String host() {
        return host;
    }

    @Override
    public Node node() {
        return node;
    }

    @Override
    public String address() {
        return facts.address();
    }

    /**
     * Acquires the host for a run by starting the reaper. The reaper process first removes the resources that earlier
     * runs left on the host, and later cleans up this run if the harness's heartbeats stop.
     *
     * @throws EnvironmentException if the reaper does not start
     */
    void acquire(String run) {
        SshSession session = session(onLoss);
        reaper = session;
        session.send(quote("reaper", run, PROBE_PORT + ", " + PEER_PORT, CLIENT_PORT) + "\n");
        String response = session.readLine("reaper");
        if (!response.equals("ready")) {
            throw new EnvironmentException(host + ": cannot start the reaper: " + response);
        }
        shell = new MachineShell(session(onLoss));
    }

    /** Sends a heartbeat to the reaper. */
    void sendHeartbeat() {
        SshSession session = reaper;
        if (session != null) {
            session.send("heartbeat\n");
        }
    }

    @Override
    public MachineShell shell() {
        MachineShell open = shell;
        if (open == null) {
            throw new FaultException(host + " is not part of this run");
        }
        return open;
    }

    @Override
    public ProgramSession open(String... program) {
        SshSession session = session(() -> {});
        session.send("exec " + String.join(" ", program) + "\n");
        return session;
    }

    /** Opens a session that is closed at the end of the run. */
    private SshSession session(Runnable onExit) {
        try {
            SshSession session = SshSession.open(ssh, host, onExit);
            sessions.add(session);
            return session;
        } catch (EnvironmentException e) {
            throw new FaultException("cannot open another SSH session to " + host + ": " + e.getMessage(), e);
        }
    }

    /**
     * Runs a {@code machine.sh} function or a program, and returns its output.
     *
     * @throws FaultException if the command fails
     */
    String run(Object... arguments) {
        return control.run(quote(arguments));
    }

    /** Runs a command with a local file as its stdin. */
    void runWithInput(Path file, Object... arguments) {
        session(() -> {}).runWithInput(file, quote(arguments));
    }

    /** Streams the node's log to the given stream until the returned session is closed. */
    SshSession followLog(OutputStream file) {
        SshSession session = session(() -> {});
        session.follow("follow", file);
        return session;
    }

    /** Quotes the arguments and joins them into a shell command. */
    private static String quote(Object... arguments) {
        return Stream.of(arguments)
                .map(argument -> "'" + argument.toString().replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    /**
     * Cleans up the host if the run acquired it, and disconnects.
     *
     * @throws FaultException if the host does not confirm the cleanup
     */
    @Override
    public void close() {
        SshSession session = reaper;
        try {
            if (session != null) {
                release(session);
            }
        } finally {
            sessions.forEach(SshSession::close);
            control.close(); // last, because the other sessions share its connection
        }
    }

    private void release(SshSession session) {
        try {
            session.send("end\n");
            session.readUntil("end", "clean"::equals, outputOfEarlierCommands -> {});
        } catch (FaultException e) {
            run("clean_up"); // the reaper is gone; use the control shell if the host is still reachable
        }
    }
}
