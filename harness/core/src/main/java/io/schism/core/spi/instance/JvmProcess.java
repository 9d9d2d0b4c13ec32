package io.schism.core.spi.instance;

import io.schism.api.cluster.ApplicationProcess;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.jvm.ChildJvm;
import io.schism.api.spi.jvm.InstanceJvm;
import io.schism.api.spi.jvm.ObjectLine;
import io.schism.base.spi.process.LineProcess;
import io.schism.base.spi.process.ProcessTable;
import io.schism.base.spi.process.Shell;
import io.schism.checkers.UsageException;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Verification;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An instance of the user's application in a {@link ChildJvm}, which can be paused and killed. Thread-safe. */
public final class JvmProcess implements ApplicationProcess {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    /** Stops a process until its own input closes, so that a killed test leaves no stopped JVM behind. */
    private static final String PAUSE = "trap '' INT TERM HUP; kill -STOP $1; read -r line; kill -CONT $1";

    private final String name;
    private final String program;
    private final ClassLoader loader;
    private final Listener listener;
    private @Nullable Context context;
    private volatile @Nullable ChildJvm running;

    /** Receives what the JVM reports, on one thread per start of the JVM. */
    public interface Listener {
        /** Receives a line from {@link InstanceJvm#report}, with the {@link System#nanoTime} of that call. */
        default void reported(long nanoTime, String text) {}

        /** Learns that the JVM has exited by itself, after all its reports. */
        default void exited(String reason) {}
    }

    /**
     * Prepares an instance.
     *
     * @param loader the class loader of the user's code
     * @throws UsageException if the program captures a value that is not serializable
     */
    public JvmProcess(String name, InstanceJvm.Program program, ClassLoader loader, Listener listener) {
        this.name = name;
        this.program = ObjectLine.encode(program);
        this.loader = loader;
        this.listener = listener;
    }

    @Override
    public synchronized void start(Context given) {
        context = given;
        launch();
    }

    /** Starts the JVM again after it has exited. */
    public synchronized void launch() {
        Context run = Objects.requireNonNull(context);
        List<String> arguments = new ArrayList<>(List.of(name));
        run.addresses().forEach(address -> arguments.add(address.getHostString() + ":" + address.getPort()));
        ProcessBuilder builder = ChildJvm.command(loader, List.of(), arguments);
        builder.environment().putAll(run.variables());
        Shell.withoutProxies(builder.environment());
        try {
            running = new ChildJvm(builder, program, new Output(run, listener));
        } catch (IOException e) {
            throw new EnvironmentException("cannot start the JVM of " + name + ": " + e.getMessage(), e);
        }
    }

    private record Output(Context run, Listener listener) implements ChildJvm.Listener {
        @Override
        public void printed(String line) {
            run.output().accept(line);
        }

        @Override
        public void event(String text) {
            run.events().accept(text);
        }

        @Override
        public void reported(long nanoTime, String text) {
            listener.reported(nanoTime, text);
        }

        @Override
        public void exited(String reason) {
            run.events().accept(reason);
            listener.exited(reason);
        }
    }

    /** Sends a line to {@link InstanceJvm#receive}. It is lost if the JVM has exited. */
    public void send(String line) {
        current().send(line);
    }

    private synchronized ChildJvm current() {
        return Objects.requireNonNull(running, "the JVM has not been started");
    }

    @Override
    public ActiveFault pause() {
        long pid = current().pid();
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
        ChildJvm jvm = current();
        boolean wasAlive = jvm.isAlive();
        jvm.kill();
        return ActiveFault.of(
                () -> new Verification(
                        wasAlive && !jvm.isAlive(),
                        "process " + jvm.pid() + (wasAlive ? " was killed" : " had already exited"),
                        Map.of()),
                () -> {
                    if (jvm.equals(running)) {
                        launch();
                    }
                });
    }

    @Override
    public void close() {
        ChildJvm jvm = running;
        if (jvm != null) {
            jvm.kill();
        }
    }
}
