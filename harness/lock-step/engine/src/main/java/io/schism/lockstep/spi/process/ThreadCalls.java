package io.schism.lockstep.spi.process;

import static io.schism.lockstep.spi.process.VirtualProcess.NEVER;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** The threads and monitors of a {@link VirtualProcess}. Public only because rewritten classes call it. */
public final class ThreadCalls {
    private ThreadCalls() {}

    private static Optional<Strand> strandOf(@Nullable Thread thread) {
        return Optional.ofNullable(Strand.require().process.threads.get(thread));
    }

    /**
     * A virtual thread gets a new carrier, because that holds its thread-local values. Platform threads share pooled
     * ones, or a node that keeps restarting a thread would take minutes to be recognized as a busy loop.
     */
    @Replaces
    public static void start(Thread thread) {
        startOn(thread.isVirtual() ? new Carrier(null) : null, thread);
    }

    /** Starts a thread on a carrier that has not been started, or on a pooled one. */
    static void startOn(@Nullable Carrier carrier, Thread thread) {
        Runnable body = thread.isVirtual() ? taskOf(thread).get() : thread;
        if (body == null) {
            throw UncontrolledCalls.reject("calls Thread.start on a virtual thread that reflection has created");
        }
        Strand.require().process.start(thread, body::run, carrier);
    }

    @Replaces
    public static Thread start(Thread.Builder builder, Runnable task) {
        Thread thread = unstarted(builder, task);
        start(thread);
        return thread;
    }

    @Replaces(Thread.class)
    public static Thread startVirtualThread(Runnable task) {
        return start(Thread.ofVirtual(), task);
    }

    @Replaces
    public static Thread unstarted(Thread.Builder builder, Runnable task) {
        return newThread(builder::unstarted, task);
    }

    /**
     * Notes the task of a virtual thread, whose {@code run} does nothing. If one factory wraps the task and passes it to
     * another, the inner one returns first, and has the whole task.
     */
    @Replaces
    public static Thread newThread(ThreadFactory factory, Runnable task) {
        Thread thread = factory.newThread(task);
        if (thread != null && thread.isVirtual()) {
            taskOf(thread).compareAndSet(null, task);
        }
        return thread;
    }

    @SuppressWarnings("unchecked") // nothing else is attached to a thread
    private static AtomicReference<@Nullable Runnable> taskOf(Thread thread) {
        return Strand.require().process.attachment(thread, AtomicReference.class, AtomicReference::new);
    }

    @Replaces(Thread.class)
    public static Thread currentThread() {
        Strand strand = Strand.current();
        return strand == null ? Thread.currentThread() : strand.identity;
    }

    /**
     * A strand's own thread never runs, and has no frames. This method takes the place of the replaced one at index 0.
     */
    @Replaces
    public static StackTraceElement[] getStackTrace(Thread thread) {
        return thread.equals(currentThread()) ? new Throwable().getStackTrace() : thread.getStackTrace();
    }

    /** Lists only the threads of the calling node, as its own JVM would. */
    @Replaces(Thread.class)
    public static Map<Thread, StackTraceElement[]> getAllStackTraces() {
        Strand caller = Strand.require();
        Map<Thread, StackTraceElement[]> traces = new LinkedHashMap<>();
        traces.put(caller.identity, getStackTrace(caller.identity));
        caller.process.waiting.forEach(strand -> traces.put(strand.identity, getStackTrace(strand.identity)));
        return traces;
    }

    @Replaces
    public static boolean isAlive(Thread thread) {
        return strandOf(thread).isPresent();
    }

    @Replaces
    public static void join(Thread thread) throws InterruptedException {
        join(thread, 0);
    }

    @Replaces
    public static void join(Thread thread, long millis) throws InterruptedException {
        awaitEnd(thread, timeoutOrNever(millis));
    }

    @Replaces
    public static void join(Thread thread, long millis, int nanos) throws InterruptedException {
        join(thread, roundUp(millis, nanos));
    }

    @Replaces
    public static boolean join(Thread thread, Duration timeout) throws InterruptedException {
        timedJoin(NANOSECONDS, thread, NANOSECONDS.convert(timeout));
        return !isAlive(thread);
    }

    @Replaces
    public static void timedJoin(TimeUnit unit, Thread thread, long time) throws InterruptedException {
        if (time > 0 && isAlive(thread)) {
            awaitEnd(thread, unit.toNanos(time));
        }
    }

    private static void awaitEnd(Thread thread, long timeoutNanos) throws InterruptedException {
        Strand strand = Strand.require();
        strand.await(() -> !strand.process.threads.containsKey(thread), timeoutNanos);
    }

    private static long roundUp(long millis, int nanos) {
        return nanos > 0 && millis < Long.MAX_VALUE ? millis + 1 : millis;
    }

    private static long timeoutOrNever(long millis) {
        return millis == 0 ? NEVER : MILLISECONDS.toNanos(millis);
    }

    @Replaces
    public static void interrupt(Thread thread) {
        strandOf(thread).ifPresent(strand -> strand.interrupted = true);
    }

    @Replaces
    public static boolean isInterrupted(Thread thread) {
        return strandOf(thread).filter(strand -> strand.interrupted).isPresent();
    }

    @Replaces(Thread.class)
    public static boolean interrupted() {
        Strand strand = Strand.require();
        boolean interrupted = strand.interrupted;
        strand.interrupted = false;
        return interrupted;
    }

    @Replaces(Thread.class)
    public static void sleep(long millis) throws InterruptedException {
        sleep(millis, 0);
    }

    @Replaces(Thread.class)
    public static void sleep(long millis, int nanos) throws InterruptedException {
        Strand.require().await(() -> false, MILLISECONDS.toNanos(millis) + nanos);
    }

    @Replaces(Thread.class)
    public static void sleep(Duration duration) throws InterruptedException {
        if (!duration.isNegative()) {
            Strand.require().await(() -> false, NANOSECONDS.convert(duration));
        }
    }

    /** Unlike {@code Thread.sleep}, this ignores an interrupt unless the time is positive. */
    @Replaces
    public static void sleep(TimeUnit unit, long time) throws InterruptedException {
        if (time > 0) {
            Strand.require().await(() -> false, unit.toNanos(time));
        }
    }

    @Replaces(Thread.class)
    @SuppressWarnings("NamedLikeContextualKeyword") // it must have the name of what it replaces
    public static void yield() {
        onSpinWait();
    }

    /** Lets the other strands run. A strand that spins after that waits for the clock, which only a step moves. */
    @Replaces(Thread.class)
    public static void onSpinWait() {
        Strand strand = Strand.require();
        strand.block(() -> false, strand.process.after(MILLISECONDS.toNanos(1)));
    }

    @Replaces(LockSupport.class)
    public static void park() {
        parkNanos(NEVER);
    }

    @Replaces(LockSupport.class)
    public static void park(Object blocker) {
        parkNanos(NEVER);
    }

    @Replaces(LockSupport.class)
    public static void parkNanos(Object blocker, long nanos) {
        parkNanos(nanos);
    }

    @Replaces(LockSupport.class)
    public static void parkNanos(long nanos) {
        Strand strand = Strand.require();
        strand.block(() -> strand.permit || strand.interrupted, strand.process.after(nanos));
        strand.permit = false;
    }

    @Replaces(LockSupport.class)
    public static void parkUntil(Object blocker, long epochMillis) {
        parkUntil(epochMillis);
    }

    @Replaces(LockSupport.class)
    public static void parkUntil(long epochMillis) {
        parkNanos(MILLISECONDS.toNanos(ClockCalls.millisUntil(epochMillis)));
    }

    @Replaces(LockSupport.class)
    public static void unpark(@Nullable Thread thread) {
        strandOf(thread).ifPresent(strand -> strand.permit = true);
    }

    /** Precedes every backward jump. */
    public static void iterate() {
        Strand strand = Strand.current();
        if (strand != null) {
            strand.iterate();
        }
    }

    /** Begins the methods that have a {@link CallCounter}. */
    public static void countCall() {
        Strand strand = Strand.current();
        if (strand != null) {
            strand.passedSite();
        }
    }

    /** Begins every catch block. */
    public static void caught(Throwable thrown) {
        Strand strand = Strand.current();
        if (strand != null) {
            strand.caught(thrown);
        }
    }

    /** Begins a synchronized block or method. A real monitor would block its carrier without passing the turn. */
    public static void enterMonitor(Object monitor) {
        Strand strand = Strand.current();
        if (strand != null) {
            if (strand.process.monitorHolders > 0 && !strand.process.unwinding()) {
                awaitMonitor(strand, monitor);
            }
            strand.monitors.add(monitor);
            strand.process.preemption.acquired(strand, monitor);
        }
    }

    /** Ends the innermost synchronized block or method. */
    public static void exitMonitor() {
        Strand strand = Strand.current();
        if (strand != null) {
            strand.monitors.removeLast();
            strand.lastAccess = Preemption.WRITE;
        }
    }

    private static void awaitMonitor(Strand strand, Object monitor) {
        if (!isFree(strand.process, monitor)) {
            strand.blockedBy = other -> other.holds(monitor);
            strand.block(() -> isFree(strand.process, monitor), NEVER);
            strand.blockedBy = null;
        }
    }

    private static boolean isFree(VirtualProcess process, Object monitor) {
        for (Strand other : process.waiting) {
            if (other.holds(monitor)) {
                return false;
            }
        }
        return true;
    }

    @Replaces(Thread.class)
    public static boolean holdsLock(Object monitor) {
        return Strand.require().holds(monitor);
    }

    @Replaces
    public static void wait(Object monitor) throws InterruptedException {
        wait(monitor, 0);
    }

    @Replaces
    public static void wait(Object monitor, long millis) throws InterruptedException {
        timedWait(NANOSECONDS, monitor, timeoutOrNever(millis));
    }

    @Replaces
    public static void wait(Object monitor, long millis, int nanos) throws InterruptedException {
        wait(monitor, roundUp(millis, nanos));
    }

    @Replaces
    public static void timedWait(TimeUnit unit, Object monitor, long time) throws InterruptedException {
        Strand strand = Strand.require();
        strand.released = monitor;
        strand.notified = false;
        try {
            strand.await(() -> strand.notified, unit.toNanos(time));
        } finally {
            strand.notified = true;
            awaitMonitor(strand, monitor);
            strand.released = null;
        }
    }

    @Replaces
    public static void notify(Object monitor) {
        waitSet(monitor).stream().findFirst().ifPresent(strand -> strand.notified = true);
    }

    @Replaces
    public static void notifyAll(Object monitor) {
        waitSet(monitor).forEach(strand -> strand.notified = true);
    }

    @SuppressWarnings("ReferenceEquality") // monitors belong to instances
    private static List<Strand> waitSet(Object monitor) {
        return Strand.require().process.waiting.stream()
                .filter(strand -> strand.released == monitor && !strand.notified)
                .toList();
    }
}
