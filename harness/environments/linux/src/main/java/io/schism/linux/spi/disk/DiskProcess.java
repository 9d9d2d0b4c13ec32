package io.schism.linux.spi.disk;

import io.schism.api.environment.InternalFailure;
import io.schism.base.spi.process.JvmOptions;
import io.schism.base.spi.process.LineProcess;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.DiskControl.FileListener;
import io.schism.nemesis.control.DiskControl.Interest;
import io.schism.nemesis.control.DiskControl.Subscription;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The helper process that mounts and serves the disks of one run. It unmounts them and exits when the harness exits,
 * even after {@code kill -9}. Thread-safe; commands run one at a time.
 */
final class DiskProcess implements AutoCloseable {
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);
    /** Ignores terminal signals, so that Ctrl-C does not unmount the disks before the nodes have stopped. */
    private static final String SCRIPT = "trap '' INT HUP TERM QUIT TSTP; exec \"$@\"";

    private final LineProcess process;
    private final FeedReceiver feed;
    private final Map<Node, Long> reported = new HashMap<>();
    private volatile boolean closed;

    /**
     * Starts the process, without disks, and waits until it is ready.
     *
     * @param sockets the directory in which it listens for a {@link Mounter}, or empty if it mounts by itself
     * @param log the file that receives the server's errors
     * @throws FaultException if it cannot start; nothing is left behind
     */
    DiskProcess(Optional<Path> sockets, Path log) throws IOException {
        feed = new FeedReceiver();
        List<String> command = new ArrayList<>(List.of(
                "sh",
                "-c",
                SCRIPT,
                "schism-disks",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx96m",
                "-Xss512k",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                JvmOptions.ALLOW_NATIVE_ACCESS,
                JvmOptions.ALLOW_UNSAFE,
                // By default the JVM logs warnings to stdout, which carries the responses.
                "-Xlog:disable",
                "-Xlog:all=warning:stderr",
                DiskServer.class.getName(),
                feed.socket().toString()));
        sockets.ifPresent(directory -> command.add(directory.toString()));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
        JvmOptions.withoutInherited(builder);
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        try {
            process = new LineProcess(builder);
        } catch (IOException e) {
            feed.close();
            throw new FaultException("cannot start the disk server: " + e.getMessage(), e);
        }
        try {
            readResponse("ready");
        } catch (FaultException e) {
            close();
            throw e;
        }
    }

    /**
     * Sends a command to the {@link DiskServer} and waits for the response.
     *
     * @return the command's result, such as an impairment ID
     * @throws FaultException if the command failed
     */
    synchronized String execute(String line) {
        try {
            process.send(line);
        } catch (IOException e) {
            throw new FaultException("the disk server has exited; see nodes/disks.log in the run directory", e);
        }
        return readResponse("ok").strip();
    }

    /** See {@link io.schism.nemesis.control.DiskControl#listen}. */
    Subscription listen(Node node, Interest interest, FileListener listener) {
        Runnable remove = feed.add(node, interest, listener);
        selectReported(node);
        return () -> {
            remove.run();
            selectReported(node);
        };
    }

    private synchronized void selectReported(Node node) {
        long mask = feed.mask(node);
        if (!closed && mask != reported.getOrDefault(node, 0L)) {
            execute("report " + node + " " + mask);
            reported.put(node, mask);
        }
    }

    Optional<InternalFailure> feedFailure() {
        return feed.failure();
    }

    private String readResponse(String expectedPrefix) {
        try {
            String line = process.receive();
            if (line == null) {
                throw new FaultException("the disk server has exited; see nodes/disks.log in the run directory");
            }
            if (!line.startsWith(expectedPrefix)) {
                throw new FaultException(line.startsWith("failed ") ? line.substring("failed ".length()) : line);
            }
            return line.substring(expectedPrefix.length());
        } catch (IOException e) {
            throw new FaultException("the disk server does not respond: " + e.getMessage(), e);
        }
    }

    /** Stops the process, which first heals and unmounts the disks. */
    @Override
    public void close() {
        closed = true;
        process.stop(EXIT_TIMEOUT);
        feed.close();
    }
}
