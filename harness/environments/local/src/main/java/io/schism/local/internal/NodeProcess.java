package io.schism.local.internal;

import io.schism.api.environment.LaunchSpec;
import io.schism.api.spi.process.CrashReport;
import io.schism.api.spi.process.ExitWatch;
import io.schism.api.spi.process.Signals;
import io.schism.base.spi.file.Owned;
import io.schism.base.spi.process.JvmOptions;
import io.schism.base.spi.process.ProcessTable;
import io.schism.base.spi.process.SearchPath;
import io.schism.base.spi.process.Shell;
import io.schism.base.spi.process.Subprocess;
import io.schism.base.spi.thread.Deadline;
import io.schism.linux.spi.clock.LocalSeize;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.spi.thread.Uninterrupted;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The process of one node, across exits and restarts. Thread-safe; operations run one at a time. */
final class NodeProcess {
    /** A marker in the command line of the launcher shell. It disappears when the shell execs the program. */
    private static final String LAUNCHER_MARKER = "schism-launch";
    /**
     * The launcher script. It waits for {@code go} on stdin before the exec, so that no process leaks if the harness
     * dies before the {@link Reaper} knows the PID.
     */
    private static final String SCRIPT = "read -r word && [ \"$word\" = go ] || exit 125; exec \"$@\"";
    /** The launcher script for programs that do not read stdin. */
    private static final String NO_STDIN_SCRIPT = SCRIPT + " </dev/null";

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final int CRASH_LOG_LINES = 2_000;
    private static final int KILLED = 128 + 9;

    /** The time that a {@link LaunchSpec#stdioHandler} gets to copy the last output of a process to the log. */
    private static final Duration LOG_COPY_TIME = Duration.ofMillis(500);

    /** Two, because scenarios crash a node again as soon as it has recovered, long before a new spare is warm. */
    private static final int MAX_SPARES = 2;

    private final Node node;
    private final Shell shell;
    private final Reaper reaper;
    private final ProcessTable table;
    private final Path log;
    private volatile @Nullable Process process;
    /** Whether {@link #pause} stopped the process, as opposed to a brief stop for CPU throttling. */
    private volatile boolean paused;

    private volatile boolean throttled;

    /** The waiting spares, warmest first. */
    private final Deque<Spare> spares = new ArrayDeque<>();

    private int sparesStarted;
    private @Nullable Owned spareFiles;

    // Facts about the latest start, for termination().
    private long logOffset;
    private String oomKillsAtStart = "";
    private boolean logIsCopied;

    NodeProcess(Node node, Shell shell, Reaper reaper, ProcessTable table, Path log) {
        this.node = node;
        this.shell = shell;
        this.reaper = reaper;
        this.table = table;
        this.log = log;
    }

    /** Returns the state of the process. Not synchronized, because callers may hold other locks. */
    State state() {
        Process current = process;
        if (current == null || !current.isAlive()) {
            return State.DEAD;
        }
        char letter = table.state(current.pid());
        // Check isAlive() again: the process may have exited in between, and its PID may have been reused.
        if (letter == ProcessTable.GONE || letter == 'Z' || !current.isAlive()) {
            return State.DEAD;
        }
        boolean stopped = letter == 'T' || letter == 't';
        return stopped && (paused || !throttled) ? State.PAUSED : State.RUNNING;
    }

    OptionalLong pid() {
        Process current = process;
        return current == null || state() == State.DEAD ? OptionalLong.empty() : OptionalLong.of(current.pid());
    }

    /**
     * Starts the program, unless it is already running.
     *
     * @param onSpawn runs once the process exists, even if it exits immediately
     * @param onExit runs on an unspecified thread when the process exits
     */
    synchronized void start(LaunchSpec launch, Runnable onSpawn, Runnable onExit) {
        if (state() != State.DEAD) {
            return;
        }
        requireProgram(launch.command().get(0));
        logOffset = log.toFile().length();
        oomKillsAtStart = oomKills();
        logIsCopied = launch.stdioHandler().isPresent();
        Spare waiting = spares.poll();
        Process started;
        if (waiting != null && waiting.become(launch)) {
            started = waiting.process();
        } else {
            if (waiting != null) {
                Subprocess.kill(waiting.process());
            }
            started = spawn(launch, logIsCopied);
            launch.stdioHandler().ifPresent(handler -> handler.accept(started));
        }
        process = started;
        paused = false;
        var _ = started.onExit().thenRun(onExit);
        onSpawn.run();
        await(10 * SECOND, () -> !started.isAlive() || hasExecedProgram(started.pid()));
        if (!started.isAlive()) {
            throw new FaultException(node + " exited immediately with status " + started.exitValue()
                    + CrashReport.clause(Directories.tail(log, CRASH_LOG_LINES)) + "; see " + log);
        }
    }

    private Process spawn(LaunchSpec launch, boolean readsInput) {
        List<String> command = new ArrayList<>(launch.command());
        command.set(0, SearchPath.withOwnJava(command.getFirst()));
        List<String> arguments = new ArrayList<>(List.of(LAUNCHER_MARKER));
        arguments.addAll(JvmOptions.withClassData(command, launch.environment()));
        ProcessBuilder builder = LocalSeize.traceable(shell.prepare(readsInput ? SCRIPT : NO_STDIN_SCRIPT, arguments));
        if (launch.stdioHandler().isEmpty()) {
            builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        }
        Shell.withoutProxies(builder.environment());
        JvmOptions.withoutInherited(builder);
        builder.environment().putAll(launch.environment());
        Process started = null;
        try {
            started = builder.start();
            long pid = started.pid();
            reaper.watch(pid);
            var _ = started.onExit().thenRun(() -> reaper.forget(pid));
            started.getOutputStream().write("go\n".getBytes(StandardCharsets.US_ASCII));
            if (readsInput) {
                started.getOutputStream().flush();
            } else {
                started.getOutputStream().close();
            }
            return started;
        } catch (IOException e) {
            if (started != null) {
                started.destroyForcibly();
            }
            throw new FaultException("cannot start " + node + " (" + e.getMessage() + ")", e);
        }
    }

    /**
     * Starts a spare for a later {@link #start}, unless there are enough. Returns whether there is room for another.
     */
    synchronized boolean prepareSpare(List<String> command, Map<String, String> environment) {
        if (spares.size() < MAX_SPARES) {
            List<String> arguments = new ArrayList<>(command);
            arguments.add(scratch().resolve(String.valueOf(++sparesStarted)).toString());
            spares.add(new Spare(spawn(new LaunchSpec(arguments, environment), true), command, environment));
        }
        return spares.size() < MAX_SPARES;
    }

    /** Kills the spares, and deletes their files. */
    synchronized void discardSpares() throws IOException {
        while (!spares.isEmpty()) {
            Process waiting = spares.remove().process();
            Subprocess.kill(waiting);
            await(10 * SECOND, () -> !waiting.isAlive());
        }
        if (spareFiles != null) {
            spareFiles.delete();
        }
    }

    private Path scratch() {
        if (spareFiles == null) {
            try {
                spareFiles = Owned.reserve(log.resolveSibling("spares"));
            } catch (IOException e) {
                throw new FaultException("cannot prepare a spare for " + node + " (" + e.getMessage() + ")", e);
            }
        }
        return spareFiles.path();
    }

    /**
     * Returns whether the launcher shell has exec'd the program. The process's memory, such as its vDSO, must not be
     * patched before that.
     */
    private boolean hasExecedProgram(long pid) {
        String command = table.command(pid);
        return !command.isEmpty() && !command.contains(LAUNCHER_MARKER);
    }

    private void requireProgram(String program) {
        if (SearchPath.resolve(program).isEmpty()) {
            throw new FaultException("program " + program + " of " + node + " is "
                    + (program.contains(File.separator) ? "not an executable file" : "not on PATH")
                    + "; install it or give its full path");
        }
    }

    /** Returns how the latest process ended, or empty if it is alive. */
    synchronized Optional<ExitWatch.Termination> termination() {
        Process current = process;
        if (current == null || state() != State.DEAD) {
            return Optional.empty();
        }
        // The kernel reports an exit before the JVM has the status.
        Uninterrupted.run(() -> exitsWithin(2 * SECOND));
        Integer status = current.isAlive() ? null : current.exitValue();
        if (logIsCopied) {
            Polling.sleep(LOG_COPY_TIME);
        }
        boolean oomKilled = status != null && status == KILLED && !oomKills().equals(oomKillsAtStart);
        return Optional.of(new ExitWatch.Termination(
                status,
                oomKilled,
                ExitWatch.readLog(log, logOffset, log.toFile().length())));
    }

    /** Returns the line in which Linux counts the OOM kills of the whole machine; empty elsewhere. */
    private static String oomKills() {
        try (Stream<String> counters = Files.lines(Path.of("/proc/vmstat"))) {
            return counters.filter(line -> line.startsWith("oom_kill "))
                    .findFirst()
                    .orElse("");
        } catch (IOException | UncheckedIOException e) {
            return "";
        }
    }

    synchronized void kill() {
        if (state() == State.DEAD) {
            return;
        }
        signal("KILL");
        awaitExit(10 * SECOND);
    }

    synchronized void terminate() {
        if (state() == State.DEAD) {
            return;
        }
        paused = false;
        // Wait for descendants too: the node may be a wrapper script that exits before the program it started.
        List<ProcessHandle> descendants =
                process == null ? List.of() : process.descendants().toList();
        signal("TERM");
        // A stopped process handles only SIGKILL and SIGCONT.
        signal("CONT");
        if (!exitsWithin(5 * SECOND)
                || !await(5 * SECOND, () -> descendants.stream().noneMatch(ProcessHandle::isAlive))) {
            kill();
            descendants.forEach(ProcessHandle::destroyForcibly);
        }
    }

    synchronized void pause() {
        if (state() == State.DEAD) {
            throw new FaultException("cannot pause " + node + ": it is dead");
        }
        paused = true;
        signal("STOP");
        if (!await(5 * SECOND, () -> state() != State.RUNNING) || state() == State.DEAD) {
            paused = false;
            throw new FaultException(node + " did not stop after SIGSTOP; it is " + state());
        }
    }

    synchronized void resume() {
        if (state() != State.PAUSED) {
            return;
        }
        paused = false;
        signal("CONT");
        if (!await(5 * SECOND, () -> state() != State.PAUSED)) {
            throw new FaultException(node + " did not resume after SIGCONT");
        }
    }

    /**
     * Stops the process for CPU throttling. {@link #state} does not report this as paused.
     *
     * @return false if the process is dead or paused
     */
    synchronized boolean stopBriefly(Signals signals) {
        if (paused || state() == State.DEAD) {
            return false;
        }
        throttled = true;
        send(signals, "STOP");
        return true;
    }

    /** Sends SIGCONT to a process that CPU throttling has stopped, unless {@link #pause} has also stopped it. */
    synchronized void runBriefly(Signals signals) {
        if (throttled && !paused) {
            send(signals, "CONT");
        }
    }

    /** Ends throttling. From now on, {@link #state} reports a stopped process as paused. */
    synchronized void endThrottling(Signals signals) {
        runBriefly(signals);
        OptionalLong pid = pid();
        if (throttled && !paused && pid.isPresent()) {
            await(5 * SECOND, () -> table.state(pid.getAsLong()) != 'T');
        }
        throttled = false;
    }

    private void send(Signals signals, String name) {
        pid().ifPresent(pid -> signals.send(name, pid));
    }

    private void signal(String name) {
        Process current = process;
        if (current == null) {
            return;
        }
        try {
            shell.signal(name, current.pid());
        } catch (IOException e) {
            throw new FaultException("cannot signal " + node + ": " + e.getMessage(), e);
        }
    }

    private void awaitExit(long nanos) {
        if (!exitsWithin(nanos)) {
            throw new FaultException(
                    node + " is still alive " + TimeUnit.NANOSECONDS.toSeconds(nanos) + " s after SIGKILL");
        }
    }

    private boolean exitsWithin(long nanos) {
        Process current = process;
        try {
            return current == null || current.waitFor(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FaultException("interrupted while waiting for " + node + " to exit", e);
        }
    }

    /**
     * Returns whether the condition holds within the timeout. Polls every millisecond, because the JVM is not notified
     * when a process stops.
     */
    private boolean await(long nanos, BooleanSupplier condition) {
        Deadline deadline = Deadline.after(Duration.ofNanos(nanos));
        boolean held = deadline.await(condition, Duration.ofMillis(1));
        if (!held && !deadline.passed()) {
            throw new FaultException("interrupted while waiting for " + node);
        }
        return held;
    }

    @Override
    public String toString() {
        return node.name();
    }
}
