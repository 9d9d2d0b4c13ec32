package io.schism.lockstep.spi.step;

import io.schism.linux.spi.proc.ProcessMemory;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Sets breakpoints in a {@link SteppedProcess} on x86-64, by tracing all of its threads with ptrace(2). Breakpoints are
 * reported during {@link SteppedProcess#awaitIdle}. All calls must come from the thread that started the process.
 */
public final class Debugger {
    private static final byte INT3 = (byte) 0xcc;

    /** SIGILL, SIGBUS, SIGFPE and SIGSEGV, with which an instruction fails however often it is stepped. */
    private static final Set<Integer> FAULTS = Set.of(4, 7, 8, 11);

    private final Tracer tracer;
    private final Listener listener;
    private final ProcessMemory memory;

    /** All threads but the main one, whose events the tracer polls. */
    private final Set<Integer> threads = new HashSet<>();

    private final Set<Integer> held = new HashSet<>();
    private final Set<Long> breakpoints = new HashSet<>();

    /** The first byte of each instruction that has ever had a breakpoint. */
    private final Map<Long, Byte> originals = new HashMap<>();

    /** The threads that execute the instruction under a breakpoint, and its address. */
    private final Map<Integer, Long> stepping = new HashMap<>();

    /** The signals that arrived during such a step, whose handlers would end it early. */
    private final Map<Integer, Integer> deferredSignals = new HashMap<>();

    private boolean followsMainThread;

    /** Receives the threads that reach a breakpoint. */
    public interface Listener {
        /** Handles a thread. Until it is {@linkplain StoppedThread#resume resumed}, it counts as idle. */
        void reached(StoppedThread thread) throws IOException;
    }

    Debugger(Tracer tracer, Listener listener) throws IOException {
        this.tracer = tracer;
        this.listener = listener;
        memory = new ProcessMemory(tracer.pid());
    }

    /** Attaches to the threads of an idle process. If that fails, some may be traced, and must still be polled. */
    void attach() throws IOException {
        findThreads();
        for (int thread : threads) {
            Tracer.seizeWithClones(thread);
        }
        // The options of a traced thread can be changed only while it is stopped.
        Tracer.stop(tracer.pid());
    }

    /** Stops each thread before it executes the instruction at an address. Idempotent. */
    public void setBreakpoint(long address) throws IOException {
        if (breakpoints.add(address)) {
            if (!originals.containsKey(address)) {
                originals.put(address, memory.read(address, 1)[0]);
            }
            write(address, INT3);
        }
    }

    /** Removes a breakpoint. Idempotent. */
    public void clearBreakpoint(long address) throws IOException {
        if (breakpoints.remove(address)) {
            restoreInstruction(address);
        }
    }

    /** Returns the 64-bit word at an address. */
    public long readWord(long address) throws IOException {
        return ByteBuffer.wrap(memory.read(address, Long.BYTES))
                .order(ByteOrder.LITTLE_ENDIAN)
                .getLong();
    }

    void writeWord(long address, long value) throws IOException {
        ByteBuffer word =
                ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(0, value);
        memory.write(address, word.array());
    }

    /** Returns whether the listener has left a thread at its breakpoint. */
    boolean holds(int thread) {
        return held.contains(thread);
    }

    /** Handles the events of all threads but the main one, and returns whether there were any. */
    boolean pollThreads() throws IOException {
        boolean any = false;
        for (int thread : List.copyOf(threads)) {
            Tracer.Status status = Tracer.statusOf(thread, false);
            any |= status.changed();
            if (status.stopped()) {
                handleStop(thread, status);
            } else if (status.changed() || status.untraced()) {
                threads.remove(thread);
            }
            if (status.ended()) {
                // A kill can swallow the event of a new thread. The process does not end until that is reaped too.
                findThreads();
            }
        }
        return any;
    }

    /** Reports a stop to the listener, or lets the thread continue. */
    void handleStop(int thread, Tracer.Status status) throws IOException {
        if (thread == tracer.pid() && !followsMainThread) {
            tracer.followClones();
            followsMainThread = true;
        }
        if (status.cloned()) {
            findThreads();
        }
        if (stepping.containsKey(thread)) {
            continueStep(thread, status);
        } else if (status.signal() == Tracer.SIGTRAP) {
            handleTrap(thread);
        } else {
            Tracer.resume(thread, status.signal());
        }
    }

    private void handleTrap(int thread) throws IOException {
        StoppedThread stopped = new StoppedThread(this, thread);
        long address = stopped.instructionPointer() - 1;
        if (!originals.containsKey(address)) {
            Tracer.resume(thread, Tracer.SIGTRAP);
            return;
        }
        stopped.jump(address);
        held.add(thread);
        if (breakpoints.contains(address)) {
            listener.reached(stopped);
        } else {
            stopped.resume();
        }
    }

    /** Lets a held thread continue at an address. It passes a breakpoint there, which stays set. */
    void release(int thread, long address) throws IOException {
        held.remove(thread);
        if (breakpoints.contains(address)) {
            restoreInstruction(address);
            stepping.put(thread, address);
            Tracer.step(thread);
        } else {
            Tracer.resume(thread, 0);
        }
    }

    private void continueStep(int thread, Tracer.Status status) throws IOException {
        boolean faulted = FAULTS.contains(status.signal());
        if (faulted) {
            deferredSignals.put(thread, status.signal());
        }
        if (faulted || status.signal() == Tracer.SIGTRAP) {
            long address = Objects.requireNonNull(stepping.remove(thread));
            if (breakpoints.contains(address)) {
                write(address, INT3);
            }
            Tracer.resume(thread, Objects.requireNonNullElse(deferredSignals.remove(thread), 0));
        } else {
            if (status.signal() != 0) {
                deferredSignals.putIfAbsent(thread, status.signal());
            }
            Tracer.step(thread);
        }
    }

    private void restoreInstruction(long address) throws IOException {
        write(address, Objects.requireNonNull(originals.get(address)));
    }

    private void write(long address, byte value) throws IOException {
        var unused = memory.writeUnlessExited(address, value);
    }

    private void findThreads() {
        for (String id :
                Objects.requireNonNullElse(new File("/proc/" + tracer.pid() + "/task").list(), new String[0])) {
            threads.add(Integer.parseInt(id));
        }
        threads.remove(tracer.pid());
    }

    void close() throws IOException {
        memory.close();
    }
}
