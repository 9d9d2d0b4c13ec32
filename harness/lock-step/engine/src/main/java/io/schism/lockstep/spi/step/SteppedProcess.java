package io.schism.lockstep.spi.step;

import io.schism.api.environment.LaunchSpec;
import io.schism.base.spi.process.JvmOptions;
import io.schism.base.spi.process.Shell;
import io.schism.base.spi.thread.Deadline;
import io.schism.linux.spi.clock.FrozenClock;
import io.schism.lockstep.spi.step.Tracer.Event;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An unmodified program whose clocks stand still from its first instruction on, so that it acts only on input or when
 * its clocks are advanced. It must read the time through the vDSO, and wait for its timers in {@code epoll}, as Go
 * does. Its monotonic clock still {@linkplain FrozenClock gains a nanosecond with each reading}. A timer of a few
 * nanoseconds can therefore expire while the clocks are not advanced, but {@link #awaitIdle} does not wait for that.
 *
 * <p>All calls must come from the thread that started the process. The kernel kills the process when that thread ends,
 * also after a {@code kill -9} of the harness. The thread can no longer start set-user-ID programs afterwards.
 */
public final class SteppedProcess implements AutoCloseable {
    /**
     * The program runs in a subshell, because the JVM would take a ptrace stop of its own child for an exit. It waits
     * for a line, so that it runs only if it is traced.
     */
    private static final String SCRIPT = """
            log=$1; shift
            (read -r pid rest </proc/self/stat && echo "$pid" && read -r go && exec "$@" </dev/null >>"$log" 2>&1)
            exit $?""";

    /** Runtimes poll with sleeps of microseconds, which cost CPU time and reorder their threads. */
    private static final Duration TIMER_SLACK = Duration.ofSeconds(1);

    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    /** The CPU time after which a process may be spinning. It is far more than a reaction takes. */
    private static final Duration BUSY_TIME = Duration.ofSeconds(1);

    /** Go preempts a goroutine only after 10 ms by its clock. */
    private static final Duration TIME_SLICE = Duration.ofMillis(11);

    /** How far the clocks of a busy process may get ahead of {@link #advanceTo}. They keep that lead. */
    private static final Duration MAX_LEAD = TIME_SLICE.multipliedBy(8);

    /** A process that has exceeded its CPU limit gets this many jumps of its clocks, in case it polls for a timeout. */
    private static final int JUMPS = 20;

    private static final Duration JUMP = Duration.ofSeconds(30);

    /** The CPU time after a jump. It is far more than the expired timers take. */
    private static final Duration CPU_PER_JUMP = Duration.ofMillis(50);

    private static final long FIRST_POLL_NANOS = 20_000;
    private static final long MAX_POLL_NANOS = 1_000_000;
    private static final Shell SHELL = Shell.ofThisMachine();
    private static final ThreadLocal<Boolean> PREPARED = ThreadLocal.withInitial(() -> false);

    private final Tracer tracer;
    private final ThreadStates threads;
    private @Nullable FrozenClock clock;
    private long nanos;
    private long leadNanos;
    private boolean clockMoved;
    private long cpuLimitNanos = Long.MAX_VALUE;
    private int pinnedBits = Byte.SIZE;
    private Map<Long, Long> variables = Map.of();
    private OptionalInt exitStatus = OptionalInt.empty();
    private @Nullable Runnable exitHook;

    /** Set at the exit stop. From then on, {@code /proc} shows a stale system call, which would look like idleness. */
    private boolean exiting;

    private SteppedProcess(Tracer tracer, long nanos) {
        this.tracer = tracer;
        this.nanos = nanos;
        threads = new ThreadStates(tracer);
    }

    /** Returns why this machine cannot run such processes, or empty. Starting one can still fail. */
    public static Optional<String> unsupportedReason() {
        String system = System.getProperty("os.name");
        String architecture = System.getProperty("os.arch");
        return system.equals("Linux") && Set.of("amd64", "aarch64").contains(architecture)
                ? Optional.empty()
                : Optional.of("lock-step of a native program needs Linux on x86-64 or AArch64, not " + system + " on "
                        + architecture);
    }

    /**
     * Confines the calling thread, and all that it starts, to a core of its own. A thread and its processes take turns,
     * and waking one on another core costs about as much as a step. Does nothing unless there is exactly one such
     * thread for each core that this process may use, since idle cores would then stay unused.
     *
     * <p>On that core, none preempts another when it wakes up. A poll of {@link #awaitIdle} that comes too early then
     * waits until the process is done, instead of interrupting it and sleeping for longer.
     *
     * @param index the number of this thread, from 0
     * @param threads the number of threads that step processes
     */
    public static void pinThread(int index, int threads) {
        if (unsupportedReason().isEmpty()) {
            int[] cores = Tracer.affinity().stream().toArray();
            if (cores.length == threads) {
                Tracer.setAffinity(cores[index]);
                Tracer.waitForTurns();
            }
        }
    }

    /**
     * Makes the preallocation of files fail as unsupported in the calling thread and all that it starts, because it
     * would take longer than many steps, and fill the memory on a tmpfs. Irreversible. Does nothing on an unsupported
     * machine.
     */
    public static void rejectPreallocation() {
        if (!PREPARED.get() && unsupportedReason().isEmpty()) {
            Tracer.rejectPreallocation();
            PREPARED.set(true);
        }
    }

    /**
     * Starts a program, which {@linkplain #rejectPreallocation cannot preallocate files}.
     *
     * @param directory the working directory
     * @param log the file to which its output is appended
     * @param nanos the first reading of its clocks, in nanoseconds since the epoch
     * @throws IOException if it cannot be started or traced; nothing is left behind
     */
    public static SteppedProcess start(LaunchSpec launch, Path directory, Path log, long nanos) throws IOException {
        rejectPreallocation();
        List<String> arguments = new ArrayList<>(List.of("schism-step", log.toString()));
        arguments.addAll(launch.command());
        ProcessBuilder builder = SHELL.prepare(SCRIPT, arguments)
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        Shell.withoutProxies(builder.environment());
        JvmOptions.withoutInherited(builder);
        builder.environment().putAll(launch.environment());
        Process shell;
        Tracer.setTimerSlack(TIMER_SLACK);
        try {
            shell = builder.start();
        } finally {
            Tracer.setTimerSlack(Duration.ZERO);
        }
        try (BufferedReader output = shell.inputReader(StandardCharsets.US_ASCII);
                OutputStream input = shell.getOutputStream()) {
            String pid = output.readLine();
            if (pid == null) {
                throw new IOException("cannot start a shell that reads /proc/self/stat; mount /proc");
            }
            SteppedProcess process = new SteppedProcess(new Tracer(Integer.parseInt(pid)), nanos);
            input.write('\n');
            return process;
        }
    }

    /**
     * Waits until the process has reacted to all input, or has ended. After a second of CPU time, its clocks advance by
     * up to 88 ms in total.
     *
     * @param heldSyncs returns how many of its syncs are being held, and so do not count as work
     * @throws BusyLoopException if it exceeds its {@linkplain #limitCpuTime CPU limit}, and never becomes idle
     * @throws IOException if it is still busy after 30 s, becomes idle only beyond its CPU limit, or its clocks cannot
     *     be frozen
     */
    public void awaitIdle(IntSupplier heldSyncs) throws IOException {
        Deadline deadline = Deadline.after(IDLE_TIMEOUT);
        if (awaitIdle(heldSyncs, cpuLimitNanos, deadline)) {
            return;
        } else if (heldSyncs.getAsInt() > 0) {
            throw new IOException("it exceeded its CPU limit while a sync was held");
        }
        String limit =
                "it exceeded its limit of " + Duration.ofNanos(cpuLimitNanos).toSeconds() + " CPU seconds";
        for (int jump = 0; jump < JUMPS; jump++) {
            moveAhead(JUMP);
            threads.interruptPolls();
            if (awaitIdle(heldSyncs, CPU_PER_JUMP.toNanos(), deadline)) {
                String reaction = exitStatus.isPresent() ? "exited" : "stopped";
                throw new IOException(limit + " for one input, but " + reaction + " once its clock was advanced");
            }
        }
        throw new BusyLoopException(limit + " for one input, and did not stop while its clock advanced by "
                + JUMP.multipliedBy(JUMPS).toMinutes() + " minutes");
    }

    /** Returns true once the process is idle or has ended, and false once it has used more CPU time than this. */
    private boolean awaitIdle(IntSupplier heldSyncs, long cpuNanos, Deadline deadline) throws IOException {
        long pause = FIRST_POLL_NANOS;
        long cpuStart = tracer.cpuNanos();
        long sliceEnd = cpuStart + BUSY_TIME.toNanos();
        if (clockMoved && threads.unchanged(cpuStart)) {
            threads.interruptPolls();
            clockMoved = false;
        }
        // The process has just had an input, so a scan would find it busy.
        LockSupport.parkNanos(pause);
        while (exitStatus.isEmpty()) {
            boolean idle = clock != null && !exiting && threads.idle(heldSyncs.getAsInt());
            // Look for a stop last, because a stopped thread seems to be in its last system call.
            if (!handle(tracer.poll(false))) {
                if (idle && !clockMoved) {
                    return true;
                } else if (idle) {
                    // Only now is it certain which threads poll, and that none is about to with the old reading.
                    threads.interruptPolls();
                    clockMoved = false;
                } else if (pause == MAX_POLL_NANOS && tracer.cpuNanos() - cpuStart > cpuNanos) {
                    return false;
                } else if (pause == MAX_POLL_NANOS && tracer.cpuNanos() > sliceEnd) {
                    endTimeSlice();
                    sliceEnd = tracer.cpuNanos() + TIME_SLICE.toNanos();
                }
                if (deadline.passed()) {
                    throw new IOException("it was not idle after " + IDLE_TIMEOUT.toSeconds() + " s"
                            + threads.describeBusy()
                                    .map(thread -> ": " + thread)
                                    .orElse(""));
                }
                LockSupport.parkNanos(pause);
                pause = Math.min(pause + pause / 2, MAX_POLL_NANOS);
            }
        }
        return true;
    }

    /** Lets the runtime preempt a retry loop, which would otherwise starve the very thread that it waits for. */
    private void endTimeSlice() throws IOException {
        if (leadNanos < MAX_LEAD.toNanos()) {
            moveAhead(TIME_SLICE);
        }
    }

    /** Advances the clocks of a busy process, and wakes the threads that watch them. */
    private void moveAhead(Duration time) throws IOException {
        if (clock != null) {
            leadNanos += time.toNanos();
            clock.set(nanos + leadNanos);
            clockMoved = true;
            threads.interruptSleeps();
        }
    }

    /**
     * Limits the CPU time of each later {@link #awaitIdle}. Beyond it, the clocks advance by ten minutes during one
     * more CPU second, which distinguishes an endless loop from one that polls the frozen clock. The call then throws a
     * {@link BusyLoopException} for the former, and a plain {@link IOException} for the latter.
     */
    public void limitCpuTime(Duration limit) {
        cpuLimitNanos = limit.toNanos();
    }

    /** Returns the CPU time that the process has used since its start. It must not have ended. */
    public Duration cpuTime() {
        return Duration.ofNanos(tracer.cpuNanos());
    }

    /**
     * Sends {@code SIGQUIT}, on which Go prints the stacks of its goroutines and exits. Returns when the process has
     * ended, is idle, or has computed for another second.
     *
     * @throws IOException if none of this happens within 30 s
     */
    public void quit() throws IOException {
        if (exitStatus.isEmpty()) {
            tracer.quit();
            var _ = awaitIdle(() -> 0, BUSY_TIME.toNanos(), Deadline.after(IDLE_TIMEOUT));
        }
    }

    /** Returns a copy of a part of the program's memory; empty if it is not running, or has not mapped that part. */
    public Optional<byte[]> readMemory(long address, int length) {
        if (clock == null || exitStatus.isPresent()) {
            return Optional.empty();
        }
        return tracer.readMemory(address, length);
    }

    /** Describes what each thread is doing, in one line each. */
    public List<String> threadStates() {
        return threads.describe();
    }

    /** Leaves its randomized timeouts random, so that runs differ. Call this before the first {@link #awaitIdle}. */
    public void keepRandomTimeouts() {
        pinnedBits = 0;
    }

    /** Pins only the bits of a random byte that choose among so many ticks. Call this before {@link #awaitIdle}. */
    public void pinTimeouts(long ticks) {
        pinnedBits = Math.min(Byte.SIZE, Math.max(2, Long.SIZE - Long.numberOfLeadingZeros(ticks - 1)));
    }

    /**
     * Gives 64-bit global variables new values before the program starts. Call this before the first
     * {@link #awaitIdle}.
     *
     * @param replacements by initial value; one is ignored unless exactly one variable has that value
     */
    public void replaceVariables(Map<Long, Long> replacements) {
        variables = Map.copyOf(replacements);
    }

    /**
     * Sets an action that runs within {@link #awaitIdle} when the process is about to end, and can still
     * {@linkplain #readMemory read its memory}. It may not run after a kill. Call this before the first
     * {@link #awaitIdle}.
     */
    public void beforeExit(Runnable action) {
        exitHook = action;
    }

    /** Returns whether anything happened. */
    private boolean handle(Event event) throws IOException {
        if (event instanceof Event.Exit exit) {
            exitStatus = OptionalInt.of(exit.status());
        } else if (event instanceof Event.Exiting) {
            exiting = true;
            try {
                if (exitHook != null) {
                    exitHook.run();
                }
            } finally {
                tracer.resume();
            }
        } else if (event instanceof Event.Exec) {
            closeFiles();
            clock = new FrozenClock(tracer.pid(), nanos, pinnedBits);
            for (Map.Entry<Long, Long> variable : variables.entrySet()) {
                GlobalVariables.replace(tracer.pid(), variable.getKey(), variable.getValue());
            }
            if (exitHook != null) {
                tracer.stopAtExit();
            }
            tracer.resume();
        }
        return !(event instanceof Event.None);
    }

    /**
     * Sets the clocks to a later time, in nanoseconds since the epoch. The next {@link #awaitIdle} wakes its timers.
     */
    public void advanceTo(long newNanos) throws IOException {
        nanos = newNanos;
        if (clock != null && exitStatus.isEmpty()) {
            clock.set(nanos + leadNanos);
            clockMoved = true;
        }
    }

    /** Returns the exit status once {@link #awaitIdle} has seen the process end; 128 plus the number of a signal. */
    public OptionalInt exitStatus() {
        return exitStatus;
    }

    /** Sends {@code SIGTERM}, unless the process has ended. The next {@link #awaitIdle} waits for its reaction. */
    public void terminate() {
        if (exitStatus.isEmpty()) {
            tracer.terminate();
        }
    }

    /** Kills the process without waiting for its end. Unlike the other methods, any thread may call this one. */
    public void signalKill() {
        tracer.kill();
    }

    /** Kills the process and waits for its end. Idempotent. */
    @Override
    public void close() throws IOException {
        if (exitStatus.isEmpty()) {
            tracer.kill();
        }
        while (exitStatus.isEmpty()) {
            Event event = tracer.poll(true);
            if (event instanceof Event.Exit exit) {
                exitStatus = OptionalInt.of(exit.status());
            } else if (event instanceof Event.Exiting) {
                tracer.resume();
            }
        }
        closeFiles();
    }

    private void closeFiles() throws IOException {
        threads.close();
        if (clock != null) {
            clock.close();
            clock = null;
        }
    }
}
