package io.schism.api.spi.jvm;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.schism.base.spi.process.JvmOptions;
import io.schism.base.spi.process.SearchPath;
import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.LineSplitter;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.nemesis.Polling;
import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.net.URI;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The parent's side of one JVM whose main class is {@link InstanceJvm}. Thread-safe. */
public final class ChildJvm {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    private final Process process;
    private final Thread reader;
    private volatile boolean killed;

    /** Receives what the JVM writes, on one thread. */
    public interface Listener {
        /** Receives a line that the user's code has printed. */
        default void printed(String line) {}

        /** Receives a line from {@link InstanceJvm#event}. */
        default void event(String text) {}

        /** Receives a line from {@link InstanceJvm#report}, with the {@link System#nanoTime} of that call. */
        default void reported(long nanoTime, String text) {}

        /** Learns that the JVM has exited by itself, after all its reports. */
        default void exited(String reason) {}
    }

    /**
     * Starts a JVM.
     *
     * @param builder from {@link #command}
     * @param program an {@link InstanceJvm.Program}, as {@link ObjectLine#encode} returns it
     */
    public ChildJvm(ProcessBuilder builder, String program, Listener listener) throws IOException {
        process = builder.start();
        reader = DaemonThread.start("schism-jvm-" + process.pid(), () -> read(listener));
        send(program);
    }

    /**
     * Returns the command for a JVM with this one's class path, {@code --add-opens} and {@code --add-exports}.
     *
     * @param loader the class loader of the user's code
     * @param options further options of the JVM
     * @param arguments the name of the instance, and then its addresses
     */
    public static ProcessBuilder command(ClassLoader loader, List<String> options, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(
                SearchPath.JAVA,
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-Dstdout.encoding=UTF-8",
                "-Dstderr.encoding=UTF-8",
                JvmOptions.ALLOW_NATIVE_ACCESS,
                JvmOptions.ALLOW_UNSAFE));
        command.addAll(JvmOptions.moduleOptions());
        command.addAll(options);
        command.add(InstanceJvm.class.getName());
        command.addAll(arguments);
        ProcessBuilder builder = JvmOptions.withoutInherited(new ProcessBuilder(command).redirectErrorStream(true));
        builder.environment().put("CLASSPATH", classPath(loader));
        return builder;
    }

    /** The entries are absolute, because the child may have another working directory. */
    private static String classPath(ClassLoader loader) {
        List<Path> entries = new ArrayList<>(JvmOptions.classPathEntries(System.getProperty("java.class.path")));
        if (loader instanceof URLClassLoader own) {
            Stream.of(own.getURLs()).forEach(url -> entries.add(Path.of(URI.create(url.toString()))));
        }
        return entries.stream()
                .map(entry -> entry.toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator));
    }

    private void read(Listener listener) {
        StringBuilder failure = new StringBuilder();
        try (Reader output = process.inputReader(UTF_8)) {
            LineSplitter.split(output, InputLimit.MESSAGE_LENGTH.value(), line -> {
                // The application may have printed part of a line.
                int marker = line.indexOf(InstanceJvm.MARKER);
                String[] words = line.substring(Math.max(0, marker)).split(" ", 4);
                if (marker < 0 || words.length < 4 || !words[2].matches("-?\\d{1,19}")) {
                    listener.printed(line);
                } else if (words[1].equals(InstanceJvm.REPORT)) {
                    listener.reported(Long.parseLong(words[2]), words[3]);
                } else if (words[1].equals(InstanceJvm.FAILURE)) {
                    failure.replace(0, failure.length(), " after " + words[3]);
                } else {
                    listener.event(words[3]);
                }
            });
        } catch (IOException closed) {
            // The process has ended.
        }
        int status = process.onExit().join().exitValue();
        if (!killed) {
            listener.exited("exited with status " + status + failure);
        }
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Sends a line to {@link InstanceJvm#receive}. It is lost if the JVM has exited. */
    public void send(String line) {
        try {
            process.getOutputStream().write((line + "\n").getBytes(UTF_8));
            process.getOutputStream().flush();
        } catch (IOException exited) {
            // The listener learns of that.
        }
    }

    /** Kills the JVM and its children, and waits until its last report has been delivered. Idempotent. */
    public void kill() {
        killed = true;
        List<ProcessHandle> children = process.descendants().toList();
        process.toHandle().destroyForcibly(); // unlike Process.destroyForcibly, this leaves its output readable
        children.forEach(ProcessHandle::destroyForcibly);
        var _ = Polling.until(alive -> !alive, () -> process.isAlive() || reader.isAlive(), POLL_INTERVAL, TIMEOUT);
    }
}
