package io.schism.harness.environment.ssh;

import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.local.cgroup.GroupSweeping;
import io.schism.harness.environment.machine.ProgramSession;
import io.schism.nemesis.DaemonThread;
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
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A root bash session on a host, with the functions of {@code machine.sh} loaded. It may exec another program. */
final class SshSession extends ProgramSession {
    private static final String READY = "--schism-shell-is-ready";
    /**
     * Switches to root. The login shell, whatever it is, only starts bash. sudo runs once and non-interactively, so
     * that a password prompt never consumes commands.
     */
    private static final String BECOME_ROOT = "exec 2>&1; connection=${1:-$SSH_CONNECTION}; [ \"$(id -u)\" = 0 ]"
            + " || exec sudo -n bash --norc --noprofile -s \"$SSH_CONNECTION\"\n";

    private static final long PATIENCE_SECONDS = 5;

    private final Process process;
    private volatile @Nullable OutputStream copy;

    private SshSession(String host, Process process, Runnable onEnd) {
        super(host, onEnd);
        this.process = process;
        DaemonThread.of("ssh " + host, this::read).start();
    }

    /**
     * Opens a session.
     *
     * @param onEnd called when the session ends for any reason; must not block
     * @throws EnvironmentException if the login fails; the message includes a hint
     */
    static SshSession open(SshProgram ssh, String host, Runnable onEnd) {
        SshSession session;
        try {
            session = new SshSession(host, ssh.start(host), onEnd);
        } catch (IOException e) {
            throw new EnvironmentException(
                    "cannot run ssh (" + e.getMessage() + "); install it (Debian: apt-get install openssh-client)", e);
        }
        session.send(BECOME_ROOT + BECOME_ROOT + script() + "\necho " + READY + "\n");
        List<String> heard = new ArrayList<>();
        try {
            while (!heard.contains(READY)) {
                heard.add(session.readLine("log in"));
            }
            return session;
        } catch (FaultException e) {
            session.close();
            throw new EnvironmentException(SshTrouble.explained(host, heard, e), e);
        }
    }

    private static String script() {
        try {
            return GroupSweeping.functions() + GroupSweeping.text(SshSession.class, "machine.sh");
        } catch (IOException e) {
            throw new EnvironmentException("cannot read machine.sh: " + e.getMessage(), e);
        }
    }

    private void read() {
        char[] some = new char[8192];
        try (Reader output = new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8)) {
            for (int count = output.read(some); count >= 0; count = output.read(some)) {
                String text = new String(some, 0, count);
                OutputStream file = copy;
                if (file == null) {
                    printed(text);
                } else {
                    file.write(text.getBytes(StandardCharsets.UTF_8));
                }
            }
        } catch (IOException gone) {
            // The finally block wakes up any waiting reader.
        } finally {
            ended();
        }
    }

    @Override
    public void send(String text) {
        try {
            process.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
        } catch (IOException gone) {
            return; // the next readLine reports that the session has ended
        }
    }

    /**
     * Runs a final command with the file as its stdin, and closes the session.
     *
     * @throws FaultException if the command fails
     */
    void feed(Path file, String command) {
        send("{ " + command + "\n} && echo " + READY + "\n");
        List<String> heard = new ArrayList<>();
        try {
            Files.copy(file, process.getOutputStream());
            process.getOutputStream().close();
            while (!heard.contains(READY)) {
                heard.add(readLine(command));
            }
        } catch (IOException | FaultException e) {
            throw new FaultException(
                    "cannot send " + file.getFileName() + " to " + where() + ": "
                            + (heard.isEmpty() ? e.getMessage() : String.join(" ", heard)),
                    e);
        } finally {
            close();
        }
    }

    /** Runs a final command and copies its output to the stream as it arrives. */
    void follow(String command, OutputStream file) {
        copy = file;
        send(command + "\n");
    }

    @Override
    public void close() {
        try {
            process.getOutputStream().close();
            if (!process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                process.destroy();
            }
        } catch (IOException gone) {
            process.destroy();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            process.destroy();
        }
    }
}
