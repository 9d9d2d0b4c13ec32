package io.schism.core.spi.instance;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.schism.api.cluster.ApplicationProcess;
import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.process.JvmOptions;
import io.schism.base.spi.process.LineProcess;
import io.schism.base.spi.process.ProcessTable;
import io.schism.base.spi.process.Shell;
import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.LineSplitter;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.UsageException;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Verification;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.ObjectOutputStream;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An instance of the user's application in a child JVM, whose main class is {@link InstanceJvm}. Thread-safe. */
public final class JvmProcess implements ApplicationProcess {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    /** Stops a process until its own input closes, so that a killed test leaves no stopped JVM behind. */
    private static final String PAUSE = "trap '' INT TERM HUP; kill -STOP $1; read -r line; kill -CONT $1";

    private final String name;
    private final String program;
    private final String classPath;
    private final Listener listener;
    private @Nullable Context context;
    private volatile @Nullable Running running;

    /** Receives what the JVM reports, on one thread per start of the JVM. */
    public interface Listener {
        /** Receives a line from {@link InstanceJvm#report}, with the {@link System#nanoTime} of that call. */
        default void reported(long nanoTime, String text) {}

        /** Learns that the JVM has exited by itself, after all its reports. */
        default void exited(String reason) {}
    }

    private static final class Running {
        final Process process;
        volatile boolean killed;
        volatile @Nullable Thread reader;

        Running(Process process) {
            this.process = process;
        }
    }

    /**
     * Prepares an instance.
     *
     * @param loader the class loader of the user's code
     * @throws UsageException if the program captures a value that is not serializable
     */
    public JvmProcess(String name, InstanceJvm.Program program, ClassLoader loader, Listener listener) {
        this.name = name;
        this.program = encode(program);
        this.classPath = classPath(loader);
        this.listener = listener;
    }

    /**
     * Returns a program as one line.
     *
     * @throws UsageException if it captures a value that is not serializable
     */
    public static String encode(InstanceJvm.Program program) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(program);
        } catch (NotSerializableException e) {
            throw new UsageException(
                    "a lambda that runs in an instance's JVM captures an instance of " + e.getMessage()
                            + ", which is not serializable; create it inside the lambda, or make the field or method static",
                    e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static String classPath(ClassLoader loader) {
        List<String> entries = new ArrayList<>(List.of(System.getProperty("java.class.path")));
        if (loader instanceof URLClassLoader own) {
            Stream.of(own.getURLs())
                    .forEach(url ->
                            entries.add(Path.of(URI.create(url.toString())).toString()));
        }
        return String.join(File.pathSeparator, entries);
    }

    @Override
    public synchronized void start(Context given) {
        context = given;
        launch();
    }

    /** Starts the JVM again after it has exited. */
    public synchronized void launch() {
        Context run = Objects.requireNonNull(context);
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-Dstdout.encoding=UTF-8",
                "-Dstderr.encoding=UTF-8",
                JvmOptions.ALLOW_NATIVE_ACCESS,
                JvmOptions.ALLOW_UNSAFE));
        command.addAll(JvmOptions.moduleOptions());
        command.addAll(List.of(InstanceJvm.class.getName(), name));
        run.addresses().forEach(address -> command.add(address.getHostString() + ":" + address.getPort()));
        ProcessBuilder builder = JvmOptions.withoutInherited(new ProcessBuilder(command).redirectErrorStream(true));
        builder.environment().putAll(run.variables());
        builder.environment().put("CLASSPATH", classPath);
        Shell.withoutProxies(builder.environment());
        try {
            Running started = new Running(builder.start());
            running = started;
            send(program);
            started.reader = DaemonThread.start("schism-instance-" + name, () -> read(started, run));
        } catch (IOException e) {
            throw new EnvironmentException("cannot start the JVM of " + name + ": " + e.getMessage(), e);
        }
    }

    private void read(Running jvm, Context run) {
        StringBuilder failure = new StringBuilder();
        try (Reader output = jvm.process.inputReader(UTF_8)) {
            LineSplitter.split(output, InputLimit.MESSAGE_LENGTH.value(), line -> {
                // The application may have printed part of a line.
                int marker = line.indexOf(InstanceJvm.MARKER);
                String[] words = line.substring(marker + 1).split(" ", 4);
                if (marker < 0 || words.length < 4 || !words[2].matches("-?\\d{1,19}")) {
                    run.output().accept(line);
                } else if (words[1].equals(InstanceJvm.REPORT)) {
                    listener.reported(Long.parseLong(words[2]), words[3]);
                } else if (words[1].equals(InstanceJvm.FAILURE)) {
                    failure.replace(0, failure.length(), " after " + words[3]);
                } else {
                    run.events().accept(words[3]);
                }
            });
        } catch (IOException closed) {
            // The process has ended.
        }
        int status = jvm.process.onExit().join().exitValue();
        if (!jvm.killed) {
            String reason = "exited with status " + status + failure;
            run.events().accept(reason);
            listener.exited(reason);
        }
    }

    /** Sends a line to {@link InstanceJvm#receive}. It is lost if the JVM has exited. */
    public void send(String line) {
        Process process = current().process;
        try {
            process.getOutputStream().write((line + "\n").getBytes(UTF_8));
            process.getOutputStream().flush();
        } catch (IOException exited) {
            // The listener learns of that.
        }
    }

    private Running current() {
        return Objects.requireNonNull(running, "the JVM has not been started");
    }

    @Override
    public ActiveFault pause() {
        long pid = current().process.pid();
        LineProcess shell;
        try {
            shell = new LineProcess(Shell.ofThisMachine()
                    .prepare(PAUSE, List.of("schism-pause", Long.toString(pid)))
                    .redirectError(ProcessBuilder.Redirect.DISCARD));
        } catch (IOException e) {
            throw new EnvironmentException("cannot start a shell that pauses " + name + ": " + e.getMessage(), e);
        }
        return ActiveFault.of(
                () -> {
                    char state = Polling.until(
                            letter -> letter == 'T',
                            () -> ProcessTable.ofThisMachine().state(pid),
                            POLL_INTERVAL,
                            TIMEOUT);
                    return new Verification(state == 'T', "process " + pid + " is in state " + state, Map.of());
                },
                () -> shell.stop(TIMEOUT));
    }

    @Override
    public ActiveFault kill() {
        Running jvm = current();
        boolean wasAlive = jvm.process.isAlive();
        destroy(jvm);
        return ActiveFault.of(
                () -> new Verification(
                        wasAlive && !jvm.process.isAlive(),
                        "process " + jvm.process.pid() + (wasAlive ? " was killed" : " had already exited"),
                        Map.of()),
                () -> {
                    if (jvm.equals(running)) {
                        launch();
                    }
                });
    }

    /** Kills the JVM and its children, and waits until its last report has been delivered. */
    private static void destroy(Running jvm) {
        jvm.killed = true;
        List<ProcessHandle> children = jvm.process.descendants().toList();
        jvm.process.toHandle().destroyForcibly(); // unlike Process.destroyForcibly, this leaves its output readable
        children.forEach(ProcessHandle::destroyForcibly);
        Thread reader = jvm.reader;
        var unused = Polling.until(
                alive -> !alive,
                () -> jvm.process.isAlive() || (reader != null && reader.isAlive()),
                POLL_INTERVAL,
                TIMEOUT);
    }

    @Override
    public void close() {
        Running jvm = running;
        if (jvm != null) {
            destroy(jvm);
        }
    }
}
