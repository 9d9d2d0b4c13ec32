package io.schism.api.spi.jvm;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.schism.api.cluster.InstanceProgram;
import io.schism.base.spi.file.TemporaryDirectory;
import io.schism.nemesis.Polling;
import java.io.BufferedReader;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.Serializable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The main class of a {@link ChildJvm}. It reads its program and further messages from standard input, and halts when
 * that closes, which also happens if the test is killed. Thread-safe.
 */
public final class InstanceJvm implements InstanceProgram.Self {
    /** Begins a line for the parent, which continues with a kind, {@link System#nanoTime} and a text. */
    static final String MARKER = "schism-instance ";

    static final String EVENT = "event";
    static final String REPORT = "report";
    static final String FAILURE = "failure";

    private static final String SCRATCH = "schism.scratch";
    private static final Duration PATIENCE = Duration.ofSeconds(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private final PrintStream parent = new PrintStream(new FileOutputStream(FileDescriptor.out), true, UTF_8);
    private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();
    private final String name;
    private final List<String> addresses;
    private volatile boolean receiving;

    /** Like an {@link InstanceProgram}, but can also exchange messages with the test. */
    @FunctionalInterface
    public interface Program extends Serializable {
        /** Starts the application. The JVM keeps running after this returns, and exits if it throws. */
        void run(InstanceJvm jvm) throws Exception;
    }

    private InstanceJvm(String name, List<String> addresses) {
        this.name = name;
        this.addresses = addresses;
    }

    /**
     * Returns the option with which a JVM removes temporary directories of its parent if that is killed. A program that
     * writes to them should do so only between its calls of {@link #receive}.
     */
    public static String removing(List<Path> directories) {
        return directories.stream()
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator, "-D" + SCRATCH + "=", ""));
    }

    /** Runs an instance, given its name and its addresses. */
    public static void main(String[] arguments) throws IOException {
        InstanceJvm jvm = new InstanceJvm(arguments[0], List.of(arguments).subList(1, arguments.length));
        List<TemporaryDirectory> scratch = Stream.ofNullable(System.getProperty(SCRATCH))
                .flatMap(paths -> Stream.of(paths.split(File.pathSeparator)))
                .flatMap(path -> TemporaryDirectory.around(Path.of(path)).stream())
                .toList();
        // Ctrl-C ends the parent and this JVM at once.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> jvm.remove(scratch)));
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        String program = input.readLine();
        if (program != null) {
            new Thread(() -> jvm.run(program), "application").start();
            input.lines().forEach(jvm.messages::add);
        }
        jvm.remove(scratch);
        Runtime.getRuntime().halt(0);
    }

    private void remove(List<TemporaryDirectory> scratch) {
        if (!scratch.isEmpty()) {
            var unused = Polling.until(done -> done, () -> receiving && messages.isEmpty(), POLL_INTERVAL, PATIENCE);
            // The parent's end of the input closes just before it is gone.
            unused = Polling.until(
                    done -> done, () -> scratch.stream().allMatch(InstanceJvm::removed), POLL_INTERVAL, PATIENCE);
        }
    }

    private static boolean removed(TemporaryDirectory directory) {
        try {
            return directory.delete();
        } catch (IOException stillWritten) {
            return false;
        }
    }

    @SuppressWarnings("CatchAndPrintStackTrace") // standard error is the log of the instance
    private void run(String encoded) {
        try {
            ObjectLine.decode(encoded, Program.class).run(this);
        } catch (Exception | Error e) {
            e.printStackTrace();
            send(FAILURE, e.toString());
            Runtime.getRuntime().halt(1);
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<String> addresses() {
        return addresses;
    }

    @Override
    public void event(String text) {
        send(EVENT, text);
    }

    /** Sends a line to the {@link ChildJvm.Listener}, with the current time. */
    public void report(String text) {
        send(REPORT, text);
    }

    /** Waits for the next line from {@link ChildJvm#send}. */
    public String receive() throws InterruptedException {
        receiving = true;
        try {
            return messages.take();
        } finally {
            receiving = false;
        }
    }

    private synchronized void send(String kind, String text) {
        byte[] line =
                (MARKER + kind + " " + System.nanoTime() + " " + text.replaceAll("\\R", " ") + "\n").getBytes(UTF_8);
        parent.write(line, 0, line.length);
    }
}
