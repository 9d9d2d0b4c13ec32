package io.schism.lockstep.spi.process;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A thread of a {@link VirtualProcess}. The node knows it by a {@link Thread} that is never started, and a
 * {@link Carrier} runs it. Used only by whoever has the turn.
 */
final class Strand {
    /** A strand that reads the frozen clock this often without blocking is waiting for it to move. */
    private static final int MAX_CLOCK_READS = 20_000;

    /** A strand whose loops iterate this often without blocking is in a busy wait. */
    private static final int MAX_ITERATIONS = 5_000_000;

    /** How far such a strand runs in each later step, in which it can notice that its wait is over. */
    private static final int ITERATIONS_PER_STEP = 10_000;

    private static final int ITERATIONS_PER_SITE = 20;

    /** A retry loop that logs a stack trace each time would otherwise spend seconds in each episode. */
    private static final int ITERATIONS_PER_EXCEPTION = 500;

    /** A strand that survives this many errors, as by a {@code continue} in a finally block, is left blocked. */
    private static final int MAX_UNWINDINGS = 1_000;

    final VirtualProcess process;
    final Thread identity;

    /** The monitors that it has entered, innermost last. */
    final List<Object> monitors = new ArrayList<>();

    /** The monitor that it has released to wait for a notification. */
    @Nullable Object released;

    /** The reentrant locks that it holds, once for each acquisition. */
    final List<Lock> locks = new ArrayList<>();

    /** Accepts the holders of the monitor or lock that it waits for without a timeout. */
    @Nullable Predicate<Strand> blockedBy;

    /** The weight of its access to shared state since its last site, or 0; see {@link Preemption#beforeCall}. */
    double lastAccess = Preemption.READ;

    /** Whether {@link LockWaits#takeNewWaits} has returned its current wait. */
    boolean waitReported;

    boolean notified;
    boolean interrupted;
    boolean permit;

    /** How many random numbers it has drawn in this turn. */
    int draws;

    private final VirtualProcess.Task task;

    /** The carrier that runs nothing else, or null if a pooled one will do. */
    private final @Nullable Carrier reserved;

    private @Nullable Carrier carrier;
    private BooleanSupplier condition = () -> true;
    private long deadline = VirtualProcess.NEVER;
    private int clockReads;
    private int iterations;
    private int unwindings;

    /** A wait that an interrupt ends. */
    interface Wait {
        void run() throws InterruptedException;
    }

    /** Ends a strand whose episode is over. */
    private static final class Unwinding extends Error {
        private static final long serialVersionUID = 1;

        Unwinding() {
            super("the node has been killed", null, false, false);
        }
    }

    Strand(VirtualProcess process, Thread identity, VirtualProcess.Task task, @Nullable Carrier reserved) {
        this.process = process;
        this.identity = identity;
        this.task = task;
        this.reserved = reserved;
    }

    /** Returns the calling strand, or null on any other thread, such as a cleaner. */
    static @Nullable Strand current() {
        return Thread.currentThread() instanceof Carrier carrier ? carrier.strand : null;
    }

    static Strand require() {
        Strand strand = current();
        if (strand == null) {
            throw UncontrolledCalls.reject("runs on " + Thread.currentThread().getName());
        }
        return strand;
    }

    boolean begun() {
        return carrier != null;
    }

    boolean takesAnyCarrier() {
        return carrier == null && reserved == null;
    }

    long deadline() {
        return deadline;
    }

    boolean canContinue() {
        return deadline <= process.now || condition.getAsBoolean();
    }

    @SuppressWarnings("ReferenceEquality") // monitors belong to instances
    boolean holds(Object monitor) {
        for (Object held : monitors) {
            if (held == monitor) {
                return monitor != released;
            }
        }
        return false;
    }

    /** Returns the frames of a blocked strand. */
    List<StackTraceElement> stack() {
        return carrier == null ? List.of() : List.of(carrier.getStackTrace());
    }

    void resume() {
        if (carrier == null && reserved != null) {
            reserved.start();
            carrier = reserved;
        } else if (carrier == null) {
            carrier = process.carriers.take();
        }
        carrier.resume(this);
    }

    /** Runs the task to its end, and returns the strand whose turn it is then. */
    @Nullable Strand run(Carrier on) {
        carrier = on;
        try {
            task.run();
        } catch (Throwable e) {
            report(e);
        }
        process.threads.remove(identity, this);
        return process.next();
    }

    /** Keeps a catch block from hiding exhausted memory, or from keeping a disposed process alive. */
    void caught(Throwable thrown) {
        process.abortIfNotAtFault(thrown);
        iterations += ITERATIONS_PER_EXCEPTION;
        if (process.unwinding() && ++unwindings < MAX_UNWINDINGS) {
            throw new Unwinding();
        }
    }

    /** Logs an uncaught exception, as the JVM does. */
    void report(Throwable uncaught) {
        process.abortIfNotAtFault(uncaught);
        if (!process.unwinding()) {
            process.log().print("Exception in thread \"" + identity.getName() + "\" ");
            uncaught.printStackTrace(process.log());
        }
    }

    long readClock() {
        if (++clockReads > MAX_CLOCK_READS) {
            awaitInput();
        }
        return process.now;
    }

    /** Counts an iteration of a loop, and ends the turn of a strand that seems to be in a busy wait. */
    void iterate() {
        if (++iterations <= MAX_ITERATIONS && !process.overdue) {
            return;
        }
        if (!process.overdue && inStaticInitializer()) {
            // Any other strand that used the class would block on the JVM's initialization lock, and keep the turn.
            madeProgress();
        } else {
            awaitInput();
            iterations = MAX_ITERATIONS - ITERATIONS_PER_STEP;
        }
    }

    private static boolean inStaticInitializer() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("<clinit>")));
    }

    /** Notes that the iterations so far were not a busy wait. */
    void madeProgress() {
        iterations = 0;
    }

    /** Ends a busy wait sooner if each of its iterations does much work. */
    void passedSite() {
        iterations += ITERATIONS_PER_SITE;
    }

    /** Blocks a strand that spins until the next step. */
    void awaitInput() {
        long seen = process.inputs;
        awaitUninterruptibly(() -> process.inputs != seen);
    }

    /**
     * Blocks until a condition holds, and returns false if the timeout passes first. Other threads evaluate the
     * condition, so it must have no effect.
     */
    boolean await(BooleanSupplier until, long timeoutNanos) throws InterruptedException {
        if (!interrupted && !until.getAsBoolean() && timeoutNanos > 0) {
            block(() -> interrupted || until.getAsBoolean(), process.after(timeoutNanos));
        }
        if (interrupted) {
            interrupted = false;
            throw new InterruptedException();
        }
        return until.getAsBoolean();
    }

    void awaitUninterruptibly(BooleanSupplier until) {
        if (!until.getAsBoolean()) {
            block(until, VirtualProcess.NEVER);
        }
    }

    /** Repeats a wait until no interrupt ends it, and leaves the strand interrupted if one did. */
    static void uninterruptibly(Wait wait) {
        try {
            wait.run();
        } catch (InterruptedException _) {
            uninterruptibly(wait);
            require().interrupted = true;
        }
    }

    /** Passes the turn, and returns when the condition holds or the clock has reached a time. */
    void block(BooleanSupplier until, long time) {
        if (process.unwinding() && ++unwindings < MAX_UNWINDINGS) {
            throw new Unwinding();
        }
        condition = until;
        deadline = time;
        clockReads = 0;
        iterations = 0;
        draws = 0;
        waitReported = false;
        lastAccess = Preemption.READ;
        int holder = monitors.isEmpty() ? 0 : 1;
        process.monitorHolders += holder;
        if (unwindings < MAX_UNWINDINGS) {
            process.waiting.add(this);
        }
        Strand next = process.next();
        if (!equals(next)) {
            process.passTurn(next);
            ((Carrier) Thread.currentThread()).awaitTurn();
        }
        process.monitorHolders -= holder;
        if (process.unwinding()) {
            throw new Unwinding();
        }
    }
}
