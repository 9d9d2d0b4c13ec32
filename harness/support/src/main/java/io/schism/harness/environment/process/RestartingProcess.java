package io.schism.harness.environment.process;

import io.schism.harness.environment.EnvironmentException;
import io.schism.nemesis.DirectoryTree;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A local program that runs beside the nodes, such as a proxy. If it exits, it is restarted after a second, as a
 * service manager would do. The process and its directory are removed when the harness exits, even if the harness is
 * killed. Thread-safe.
 */
public final class RestartingProcess implements AutoCloseable {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
    private static final String EXIT_MARKER = "the process exited";

    /** A program that exits this many times without ever becoming ready is considered broken. */
    private static final int MAX_EXITS = 3;

    /**
     * The shell script that restarts the program whenever it exits, until stdin closes. The shell leads a process
     * group, so the last line kills the shell, the restart loop and the program.
     */
    private static final String SCRIPT = """
            dir=$1 log=$2
            shift 2
            while :; do
              "$@" </dev/null &
              echo $! >"$dir/pid"
              wait $!
              echo "%s with status $?"
              sleep 1
            done >>"$log" 2>&1 &
            while read -r line; do :; done
            rm -rf "$dir"
            kill -KILL 0
            """.formatted(EXIT_MARKER);

    private final LineProcess process;
    private final Path log;
    private final Path pidFile;

    /**
     * Starts the program.
     *
     * @param name the name of the supervising shell in {@code ps}
     * @param directory a temporary directory, which is deleted with the process
     * @param log the file that output is appended to
     * @throws EnvironmentException if this machine cannot start process groups
     */
    public RestartingProcess(String name, List<String> command, Path directory, Path log) throws IOException {
        Shell shell = Shell.ofThisMachine();
        if (!shell.usesProcessGroups()) {
            DirectoryTree.remove(directory);
            throw new EnvironmentException(
                    "running " + command.get(0) + " needs setsid (Debian: apt-get install util-linux)");
        }
        this.log = log;
        this.pidFile = directory.resolve("pid");
        Files.createDirectories(log.getParent());
        List<String> arguments = new ArrayList<>(List.of(name, directory.toString(), log.toString()));
        arguments.addAll(command);
        ProcessBuilder builder = shell.prepare(SCRIPT, arguments).redirectError(ProcessBuilder.Redirect.DISCARD);
        Shell.withoutProxies(builder.environment());
        this.process = new LineProcess(builder);
    }

    /** Returns a loopback port that is free now. */
    public static int freePort() throws IOException {
        try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            return probe.getLocalPort();
        }
    }

    /** Returns whether the program has exited so often that, if it was never ready, it never will be. */
    public boolean keepsExiting() {
        try (Stream<String> lines = Files.lines(log)) {
            return lines.filter(line -> line.startsWith(EXIT_MARKER)).count() >= MAX_EXITS;
        } catch (IOException e) {
            return false; // there is no log yet
        }
    }

    /** Returns the PID of the most recently started process, or empty while one is starting. */
    public Optional<Long> pid() {
        try {
            return Optional.of(Files.readString(pidFile).strip())
                    .filter(pid -> !pid.isEmpty())
                    .map(Long::valueOf);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        process.stop(STOP_TIMEOUT);
    }
}
