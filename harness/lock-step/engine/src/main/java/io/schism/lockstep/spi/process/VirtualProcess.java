package io.schism.lockstep.spi.process;

import io.schism.base.spi.linkage.Linkage;
import io.schism.base.spi.linkage.LinkageLog;
import io.schism.linux.spi.disk.InProcessDisk;
import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's threads, clock and files inside this JVM. Its classes come from a {@link RewritingLoader}, so each of its
 * threads is a {@link Strand}.
 *
 * <p>Either one strand runs, or the engine does. A strand runs until it blocks, and then passes the turn to the strand
 * that has waited longest among those that can continue. The same input therefore has the same effect, and the process
 * is idle exactly when no strand can continue. Passing the turn orders all accesses, so the fields need no locks.
 */
public final class VirtualProcess implements ControlledProcess {
    static final long NEVER = Long.MAX_VALUE;

    /** Generous, because the first step also loads the library. */
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(60);

    /** How long an {@linkplain #overdue overdue} strand gets to pass the turn. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    final Preemption preemption = new Preemption();
    final RewritingLoader loader;
    final CarrierPool carriers = new CarrierPool();

    final Map<String, String> properties = new HashMap<>();
    final IdentityHashMap<Thread, Strand> threads = new IdentityHashMap<>();

    /** The strands that have not ended, except the running one, in the order in which they began to wait. */
    final List<Strand> waiting = new ArrayList<>();

    /** The read lock of each write lock. */
    final Map<Lock, Lock> readLocks = new HashMap<>();

    /** The channels on its disk, by the descriptors of their streams. */
    final Map<FileDescriptor, FileChannel> channels = new HashMap<>();

    /** The channels and descriptors of the files that it has opened outside its disk. Empty if it has no disk. */
    final Set<Object> outsideDisk = new HashSet<>();

    @Nullable InProcessDisk disk;

    /** See {@link #setApplicationClasses}. */
    List<String> applicationClasses = List.of();

    /** How many of the waiting strands hold a monitor. */
    int monitorHolders;

    /** Counts the calls of {@link #awaitIdle}. */
    long inputs;

    /** Counts the releases of queued synchronizers, after which their waiters try again. */
    long releases;

    long now;

    /** Whether the running strand must stop in its next loop, so that it cannot disturb later episodes. */
    volatile boolean overdue;

    private final Supplier<BooleanSupplier> syncGate;
    private final Path logFile;
    private final ByteArrayOutputStream logged = new ByteArrayOutputStream();
    private final PrintStream log = new PrintStream(logged, false, StandardCharsets.UTF_8);
    private final long slack;
    private final Queue<Alarm> alarms =
            new PriorityQueue<>(Comparator.comparingLong(Alarm::time).thenComparingLong(Alarm::number));
    private final IdentityHashMap<Object, Object> attachments = new IdentityHashMap<>();
    private final List<AutoCloseable> resources = new ArrayList<>();
    private final Map<String, Thread> spawned = new HashMap<>();
    private final Thread engine = Thread.currentThread();
    private @Nullable Object node;
    private final TurnLimit turns = new TurnLimit();

    /** The conditions under which the pending syncs may proceed. */
    private final List<BooleanSupplier> syncs = new ArrayList<>();

    private long horizon;
    private long alarmCount;
    private OptionalInt exitStatus = OptionalInt.empty();
    private volatile State state = State.RUNNING;
    private volatile boolean busy;
    private volatile @Nullable Throwable abortCause;
    private volatile @Nullable String uncontrolled;

    private enum State {
        RUNNING,
        STOPPED,
        UNWINDING
    }

    private record Alarm(long time, long number, Runnable action) {}

    /** The body of a thread. */
    public interface Task {
        /** Runs the thread. An exception is logged. */
        void run() throws Exception;
    }

    /**
     * Creates a process without threads.
     *
     * @param nanos the first reading of its clock, which also seeds its random numbers
     * @param slack how far the clock may run ahead of the last {@link #advanceTo}, so that a short sleep needs no step
     * @param syncGate is called before each sync, and returns the condition under which the sync may proceed. Once a
     *     disk is {@linkplain #mount mounted}, files outside it are exempt.
     */
    public VirtualProcess(
            RewritingLoader loader, Path logFile, long nanos, Duration slack, Supplier<BooleanSupplier> syncGate) {
        this.loader = loader;
        this.logFile = logFile;
        this.slack = slack.toNanos();
        this.syncGate = syncGate;
        advanceTo(nanos);
    }

    /** Adds a thread, which runs in the next {@link #awaitIdle}. */
    public void spawn(String name, Task task) {
        // Creating a Thread walks the caller's stack, so one that has ended is reused, as in a pool.
        Thread identity = spawned.get(name);
        if (identity == null || threads.containsKey(identity)) {
            identity = new Thread(name);
            identity.setContextClassLoader(loader);
            spawned.put(name, identity);
        }
        start(identity, task, null);
    }

    void start(Thread identity, Task task, @Nullable Carrier reserved) {
        Strand strand = new Strand(this, identity, task, reserved);
        threads.put(identity, strand);
        waiting.add(strand);
    }

    /** Blocks the calling thread, which is one of this process, until a condition holds. */
    public void await(BooleanSupplier condition) {
        Strand.require().awaitUninterruptibly(condition);
    }

    /** Ends the process. The calling thread, which is one of its own, does not continue. */
    public void exit(int status) {
        if (state == State.RUNNING) {
            exitStatus = OptionalInt.of(status);
            state = State.STOPPED;
        }
        await(() -> false);
    }

    /** Stops the process for a reason that does not count against the node. Allocates nothing. */
    void abort(Throwable cause) {
        if (state == State.RUNNING) {
            abortCause = cause;
            state = State.STOPPED;
        }
    }

    /** Makes {@link #awaitIdle} fail with the first such reason. Any thread may call this. */
    void loseControl(String reason) {
        // The engine runs the node's code only to close its resources, and to evaluate conditions.
        if (uncontrolled == null && !Thread.currentThread().equals(engine)) {
            uncontrolled = reason;
        }
    }

    /**
     * Stops the process after an error that must not count against the node. The heap is shared, so the node that fails
     * to allocate need not be the one that filled it. And a build that lacks a method which Schism calls is only
     * incompatible.
     */
    public void abortIfNotAtFault(Throwable thrown) {
        Throwable error = thrown instanceof Error || thrown.getCause() == null ? thrown : thrown.getCause();
        if (error instanceof OutOfMemoryError || thrown.getCause() instanceof OutOfMemoryError) {
            abort(thrown);
        } else if (isIncompatibility(error)) {
            abort(error);
        }
    }

    private static boolean isIncompatibility(Throwable error) {
        boolean missing = error instanceof IncompatibleClassChangeError
                || (error instanceof NoClassDefFoundError && error.getCause() instanceof ClassNotFoundException);
        // Libraries probe for optional classes, so only Schism's own calls count,
        // and calls of a method that its classes lack.
        return error instanceof AbstractMethodError
                || (missing
                        && Stream.of(error.getStackTrace())
                                .limit(1)
                                .anyMatch(frame -> frame.getClassName().startsWith("io.schism.")));
    }

    /** Returns the control that parks and resumes its threads. */
    public Preemption preemption() {
        return preemption;
    }

    /** Redirects the changes of the files on a disk. Call this before the first thread runs. */
    public void mount(InProcessDisk newDisk) {
        disk = newDisk;
    }

    /** Sets the prefixes of the names of the classes that belong to a user's state machine. */
    public void setApplicationClasses(List<String> prefixes) {
        applicationClasses = prefixes;
    }

    /** Sets the object that the node's interceptors receive. */
    public void setNode(Object node) {
        this.node = node;
    }

    @Nullable Object node() {
        return node;
    }

    /** Returns the standard output and error of the process. */
    public PrintStream log() {
        return log;
    }

    /** Closes a resource when the process is killed. */
    public void own(AutoCloseable resource) {
        resources.add(resource);
    }

    /** Returns this process's state for an object that a static field may share with other processes. */
    <T> T attachment(Object owner, Class<T> type, Supplier<T> initial) {
        return type.cast(attachments.computeIfAbsent(owner, _ -> initial.get()));
    }

    /** Returns the time after a delay in nanoseconds, without overflow. */
    long after(long delay) {
        return delay >= NEVER - now ? NEVER : now + Math.max(0, delay);
    }

    /** Runs an action between two turns, once the clock has reached a time. It must not block. */
    void setAlarm(long time, Runnable action) {
        alarms.add(new Alarm(time, alarmCount++, action));
    }

    /** Begins a sync, and returns the condition under which it may proceed. */
    BooleanSupplier beginSync() {
        BooleanSupplier released = syncGate.get();
        syncs.removeIf(BooleanSupplier::getAsBoolean);
        syncs.add(released);
        return released;
    }

    /** Returns whether the schedule keeps a strand from continuing. */
    private boolean holdsStrand() {
        return !preemption.parked().isEmpty() || !syncs.stream().allMatch(BooleanSupplier::getAsBoolean);
    }

    boolean unwinding() {
        return state == State.UNWINDING;
    }

    /** Removes and returns the strand whose turn it is, or returns null if it is the engine's. */
    @Nullable Strand next() {
        if (unwinding()) {
            waiting.removeIf(strand -> !strand.begun());
            // Latest first: a strand that crashed in a file operation may hold the real lock of a stream.
            return waiting.isEmpty() ? null : waiting.removeLast();
        }
        while (state == State.RUNNING && turns.allowsTurn(this::holdsStrand, logged.size())) {
            while (!alarms.isEmpty() && alarms.element().time() <= now) {
                alarms.remove().action().run();
            }
            long earliest = alarms.isEmpty() ? NEVER : alarms.element().time();
            for (int i = 0; i < waiting.size(); i++) {
                Strand strand = waiting.get(i);
                if (strand.canContinue()) {
                    return waiting.remove(i);
                }
                earliest = Math.min(earliest, strand.deadline());
            }
            if (earliest > horizon) {
                turns.idle();
                break;
            }
            now = earliest;
        }
        return null;
    }

    /** Gives the turn to a strand, or to the engine. The caller must not touch the process afterwards. */
    void passTurn(@Nullable Strand strand) {
        if (strand == null) {
            busy = false;
            LockSupport.unpark(engine);
        } else {
            strand.resume();
        }
    }

    @Override
    public void awaitIdle() throws IOException {
        turns.complete(this::react);
    }

    private void react(Duration clockJump) throws IOException {
        if (!clockJump.isZero()) {
            advanceTo(after(clockJump.toNanos()));
        }
        loader.lastActive = this;
        inputs++;
        LinkageLog linkage;
        try {
            runStrands();
            linkage = scanLog();
        } finally {
            flushLog();
        }
        if (uncontrolled != null) {
            throw new IOException(uncontrolled + "; test it in real time");
        }
        Optional<String> unlinked = abortCause == null ? linkage.explain(loader) : Linkage.explain(abortCause, loader);
        if (unlinked.isPresent()) {
            throw new IOException(unlinked.get(), abortCause);
        }
        if (abortCause != null) {
            throw new IOException("a thread failed with " + abortCause, abortCause);
        }
    }

    /** Returns the name and the stack of each thread that could continue, line by line. */
    public List<String> busyThreads() {
        List<String> lines = new ArrayList<>();
        waiting.stream().filter(Strand::canContinue).forEach(strand -> lines.addAll(describe(strand, strand.stack())));
        return lines;
    }

    private static List<String> describe(Strand strand, List<StackTraceElement> frames) {
        List<String> lines = new ArrayList<>(List.of('"' + strand.identity.getName() + '"'));
        frames.forEach(frame -> lines.add("    at " + frame));
        return lines;
    }

    /** Searches the output since the last input for a linkage error, which must not count against the node. */
    private LinkageLog scanLog() {
        String output = logged.toString(StandardCharsets.UTF_8);
        return LinkageLog.of(output.contains("java.lang.") ? output.lines().toList() : List.of());
    }

    private void flushLog() throws IOException {
        if (logged.size() > 0 || inputs == 1) {
            Files.write(logFile, logged.toByteArray(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            logged.reset();
        }
    }

    @Override
    public List<String> threadStates() {
        List<String> lines = new ArrayList<>();
        Carrier.stacksOf(this).forEach((strand, frames) -> lines.addAll(describe(strand, frames)));
        return lines;
    }

    private void runStrands() throws IOException {
        Strand first = next();
        if (first == null) {
            return;
        }
        busy = true;
        first.resume();
        if (!awaitTurn(IDLE_TIMEOUT)) {
            String place = Carrier.locate(this).map(frame -> ", in " + frame).orElse("");
            state = State.STOPPED;
            overdue = true;
            var _ = awaitTurn(STOP_TIMEOUT);
            throw new IOException("it was not idle after " + IDLE_TIMEOUT.toSeconds() + " s" + place);
        }
    }

    /** Returns whether the engine got the turn back in time. */
    private boolean awaitTurn(Duration timeout) {
        long start = System.nanoTime();
        while (busy && System.nanoTime() - start < timeout.toNanos()) {
            LockSupport.parkNanos(timeout.toNanos() / 10);
        }
        return !busy;
    }

    @Override
    public void advanceTo(long nanos) {
        now = Math.max(now, nanos);
        horizon = nanos + slack;
    }

    @Override
    public OptionalInt exitStatus() {
        return exitStatus;
    }

    /** Leaves the threads blocked, because the code that unwinding them runs could still write to the node's files. */
    @Override
    public void kill() {
        state = State.STOPPED;
        while (!busy && !resources.isEmpty()) {
            try {
                resources.removeLast().close();
            } catch (Exception e) {
                // The node may have closed it already.
            }
        }
    }

    /**
     * Kills the process and ends its threads. Call this only when its files no longer matter.
     *
     * @return false if they were left behind, because one is stuck in code that was not rewritten
     */
    public boolean dispose() {
        kill();
        boolean ended = !busy && unwind();
        if (ended) {
            kill();
            // A static field of the library may still refer to this process.
            threads.clear();
            alarms.clear();
            attachments.clear();
            channels.clear();
            outsideDisk.clear();
            disk = null;
            node = null;
        }
        carriers.clear();
        return ended;
    }

    private boolean unwind() {
        state = State.UNWINDING;
        preemption.clear();
        try {
            runStrands();
            return true;
        } catch (IOException stuck) {
            return false;
        }
    }
}
