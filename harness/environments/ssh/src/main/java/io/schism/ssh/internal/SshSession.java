package io.schism.ssh.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.file.ResourceText;
import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.LineSplitter;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.linux.spi.machine.ProgramSession;
import io.schism.nemesis.FaultException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A root bash session on a host, with the functions of {@code machine.sh} loaded. It may exec another program. */
final class SshSession extends ProgramSession {
    private static final String READY = "--schism-shell-is-ready";
    /**
     * The shell command that makes a session root. It runs in bash, so it works with any login shell. It calls sudo
     * once and non-interactively, so that a password prompt never reads later commands as the password.
     */
    private static final String BECOME_ROOT = "exec 2>&1; connection=${1:-$SSH_CONNECTION}; [ \"$(id -u)\" = 0 ]"
            + " || exec sudo -n bash --norc --noprofile -s \"$SSH_CONNECTION\"\n";

    private static final long EXIT_TIMEOUT_SECONDS = 5;

    private static final int MAX_DIAGNOSTICS = 200;

    private final Process process;

    /** The first lines that ssh itself printed. They can arrive at any time, so they must not mix with the output. */
    private final List<String> diagnostics = new CopyOnWriteArrayList<>();

    private final Thread diagnosticsReader;
    private volatile @Nullable OutputStream sink;

    private SshSession(String host, Process process, Runnable onExit) {
        super(host, onExit);
        this.process = process;
        this.diagnosticsReader = DaemonThread.of("ssh " + host + " stderr", this::readDiagnostics);
        diagnosticsReader.start();
        DaemonThread.of("ssh " + host, this::read).start();
    }

    /**
     * Opens a session.
     *
     * @param onExit called when the session ends for any reason; must not block
     * @throws EnvironmentException if the login fails; the message includes a hint
     */
    static SshSession open(SshClient ssh, String host, Runnable onExit) {
        SshSession session;
        try {
            session = new SshSession(host, ssh.start(host), onExit);
        } catch (IOException e) {
            throw new EnvironmentException(
                    "cannot run ssh (" + e.getMessage() + "); install it (Debian: apt-get install openssh-client)", e);
        }
        session.send(BECOME_ROOT + BECOME_ROOT + script() + "\necho " + READY + "\n");
        List<String> lines = new ArrayList<>();
        try {
            session.readUntil("log in", READY::equals, lines::add);
            return session;
        } catch (FaultException e) {
            session.close();
            lines.addAll(0, session.awaitDiagnostics());
            throw new EnvironmentException(SshErrors.explain(host, lines, e), e);
        }
    }

    private static String script() {
        return ResourceText.read(SshSession.class, "machine.sh");
    }

    private void readDiagnostics() {
        try (Reader errors = process.errorReader(StandardCharsets.UTF_8)) {
            LineSplitter.split(errors, InputLimit.NODE_LOG_LINE.value(), line -> {
                if (diagnostics.size() < MAX_DIAGNOSTICS) {
                    diagnostics.add(line);
                }
            });
        } catch (IOException ignored) {
            // The process was destroyed, and the lines so far remain.
        }
    }

    private List<String> awaitDiagnostics() {
        try {
            TimeUnit.SECONDS.timedJoin(diagnosticsReader, EXIT_TIMEOUT_SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return diagnostics;
    }

    private void read() {

        try (Reader output = new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8)) {
            for (String text = LineSplitter.nextPiece(output); text != null; text = LineSplitter.nextPiece(output)) {
                OutputStream file = sink;
                if (file == null) {
                    handleOutput(text);
                } else {
                    file.write(text.getBytes(StandardCharsets.UTF_8));
                }
            }
        } catch (IOException ignored) {
            // The finally block wakes up any waiting reader.
        } finally {
            handleExit();
        }
    }

    @Override
    public void send(String text) {
        try {
            process.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
        } catch (IOException ignored) {
            return; // the next readLine reports that the session has ended
        }
    }

    /**
     * Runs a command with the file as its stdin, and then closes the session.
     *
     * @throws FaultException if the command fails
     */
    void runWithInput(Path file, String command) {
        send("{ " + command + "\n} && echo " + READY + "\n");
        List<String> lines = new ArrayList<>();
        try {
            Files.copy(file, process.getOutputStream());
            process.getOutputStream().close();
            readUntil(command, READY::equals, lines::add);
        } catch (IOException | FaultException e) {
            throw new FaultException(
                    "cannot send " + file.getFileName() + " to " + location() + ": "
                            + (lines.isEmpty() ? e.getMessage() : String.join(" ", lines)),
                    e);
        } finally {
            close();
        }
    }

    /** Runs a command and copies its output to the stream as it arrives. The session can run no further commands. */
    void follow(String command, OutputStream file) {
        sink = file;
        send(command + "\n");
    }

    @Override
    public void close() {
        try {
            process.getOutputStream().close();
            if (!process.waitFor(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                process.destroy();
            }
        } catch (IOException ignored) {
            process.destroy();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            process.destroy();
        }
    }
}
