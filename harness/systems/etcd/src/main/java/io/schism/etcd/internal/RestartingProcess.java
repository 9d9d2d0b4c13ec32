package io.schism.etcd.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.api.spi.process.ExitWatch;
import io.schism.base.spi.process.LineProcess;
import io.schism.base.spi.process.Shell;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessExit;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A local program that runs beside the nodes, such as a proxy. If it exits, it is restarted after a second, as a
 * service manager would do. The process and its directory are removed when the harness exits, even if the harness is
 * killed. Thread-safe.
 */
public final class RestartingProcess implements AutoCloseable {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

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
              wait $!
              status=$?
              echo "the process exited with status $status"
              echo "$status" $(wc -c <"$log") >>"$dir/exits"
              sleep 1
            done >>"$log" 2>&1 &
            while read -r line; do :; done
            rm -rf "$dir"
            kill -KILL 0
            """;

    private final LineProcess process;
    private final Path directory;
    private final Path log;

    /** Has one line per exit: the status, and the size of the log at that time. */
    private final Path exitsFile;

    private final long startedAt = System.nanoTime();
    private int exitsTaken;
    private long logOffset;

    /**
     * Starts the program.
     *
     * @param name the name of the supervising shell in {@code ps}
     * @param directory a {@linkplain ScratchFiles#directory temporary directory}, which is deleted with the process
     * @param log the file that output is appended to
     * @throws EnvironmentException if this machine cannot start process groups
     */
    public RestartingProcess(String name, List<String> command, Path directory, Path log) throws IOException {
        Shell shell = Shell.ofThisMachine();
        if (!shell.usesProcessGroups()) {
            ScratchFiles.remove(directory);
            throw new EnvironmentException(
                    "running " + command.get(0) + " needs setsid (Debian: apt-get install util-linux)");
        }
        this.directory = directory;
        this.log = log;

        this.exitsFile = directory.resolve("exits");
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
        return readExits().size() >= MAX_EXITS;
    }

    /** Returns the exits since the previous call, as those of a node's {@linkplain ProcessExit#companion companion}. */
    public synchronized List<ProcessExit> takeExits(Node node, String companion) {
        List<ProcessExit> exits = new ArrayList<>();
        for (List<String> lines = readExits(); exitsTaken < lines.size(); exitsTaken++) {
            String[] fields = lines.get(exitsTaken).split(" ", 2);
            long logSize = Long.parseLong(fields[1]);
            exits.add(new ProcessExit(
                    node,
                    companion,
                    startedAt,
                    System.nanoTime(),
                    Integer.valueOf(fields[0]),
                    false,
                    ExitWatch.readLog(log, logOffset, logSize)));
            logOffset = logSize;
        }
        return exits;
    }

    private List<String> readExits() {
        return ExitWatch.readLog(exitsFile, 0, exitsFile.toFile().length());
    }

    @Override
    public void close() {
        process.stop(STOP_TIMEOUT);
        ScratchFiles.removeQuietly(directory);
    }
}
