package io.schism.lockstep.spi.step;

import io.schism.linux.spi.libc.Libc;
import io.schism.linux.spi.proc.ProcessMemory;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.BitSet;
import java.util.Optional;

/**
 * Traces the main thread of one process with ptrace(2). The kernel kills the process when the tracing thread ends, so
 * it never outlives the harness. All calls must come from the thread that created the instance.
 */
public final class Tracer {

    private static final int SIGQUIT = 3;
    private static final int SIGKILL = 9;
    private static final int SIGTERM = 15;
    private static final int SIGURG = 23;
    private static final int PTRACE_CONT = 7;
    private static final int PTRACE_SETOPTIONS = 0x4200;
    private static final int PTRACE_SEIZE = 0x4206;
    private static final int PTRACE_O_TRACEEXEC = 0x10;
    private static final int PTRACE_O_TRACEEXIT = 0x40;
    private static final int PTRACE_O_EXITKILL = 0x100000;
    private static final int OPTIONS = PTRACE_O_TRACEEXEC | PTRACE_O_EXITKILL;
    private static final int PTRACE_EVENT_EXEC = 4;
    private static final int PTRACE_EVENT_EXIT = 6;
    private static final int WNOHANG = 1;
    private static final int WALL = 0x40000000;
    private static final int PR_SET_SECCOMP = 22;
    private static final int PR_SET_TIMERSLACK = 29;
    private static final int PR_SET_NO_NEW_PRIVS = 38;
    private static final int SECCOMP_MODE_FILTER = 2;
    private static final int SCHED_BATCH = 3;
    private static final int STATX_NLINK = 4;
    private static final int STATX_NLINK_OFFSET = 16;
    private static final int STATX_BYTES = 256;
    private static final int EOPNOTSUPP = 95;
    private static final int EINTR = 4;
    private static final int AFFINITY_BYTES = 128;

    private static final SystemCalls LIBC = Libc.bind(SystemCalls.class);

    private final int pid;

    /** Receives the results of the frequent calls, because an array would be copied twice. */
    private final ByteBuffer result = Libc.allocate(STATX_BYTES);

    /** The path {@code /proc/PID/task}, as a string of C. */
    private final ByteBuffer tasks;

    /** The functions of the C library. */
    @SuppressWarnings({"IdentifierName", "MemberName"})
    private interface SystemCalls {
        long ptrace(long request, long pid, long address, long data);

        int prctl(int option, long second, long third, long fourth, long fifth);

        long syscall(long number, long first, long second, long third, long fourth, long fifth);

        int waitpid(int pid, ByteBuffer status, int options);

        int kill(int pid, int signal);

        int sched_getaffinity(int pid, long size, byte[] mask);

        int sched_setaffinity(int pid, long size, byte[] mask);

        int sched_setscheduler(int pid, int policy, int[] priority);

        int clock_gettime(int clock, ByteBuffer time);
    }

    /** What a traced process has done since the last {@link #poll}. */
    public sealed interface Event {
        /** Nothing that needs the tracer. */
        record None() implements Event {}

        /** It has received a signal, and continues. */
        record Signaled() implements Event {}

        /** It has loaded a program, and is stopped before the first instruction until {@link #resume}. */
        record Exec() implements Event {}

        /** It is about to end, and keeps its memory until {@link #resume}. See {@link #stopAtExit}. */
        record Exiting() implements Event {}

        /** It has ended. After a signal, the status is 128 plus the signal's number. */
        record Exit(int status) implements Event {}
    }

    /**
     * Attaches to a descendant of this process, without stopping it.
     *
     * @throws IOException if ptrace is not permitted
     */
    public Tracer(int pid) throws IOException {
        this.pid = pid;
        byte[] path = ("/proc/" + pid + "/task\0").getBytes(StandardCharsets.US_ASCII);
        tasks = Libc.allocate(path.length).put(0, path);
        if (LIBC.ptrace(PTRACE_SEIZE, pid, 0, OPTIONS) != 0) {
            throw new IOException("cannot trace a child process (errno " + Libc.errno()
                    + "); set kernel.yama.ptrace_scope to 0 or 1, or start the container with --cap-add SYS_PTRACE");
        }
    }

    /** Sets how late the kernel may end the sleeps of this thread and of its future children; zero is the default. */
    public static void setTimerSlack(Duration slack) {
        var _ = LIBC.prctl(PR_SET_TIMERSLACK, slack.toNanos(), 0, 0, 0);
    }

    /** Returns the cores on which this thread may run; empty if that is not known. */
    public static BitSet affinity() {
        byte[] mask = new byte[AFFINITY_BYTES];
        return LIBC.sched_getaffinity(0, mask.length, mask) == 0 ? BitSet.valueOf(mask) : new BitSet();
    }

    /** Confines this thread and its future children to one core, if the kernel permits that. */
    public static void setAffinity(int core) {
        byte[] mask = new byte[AFFINITY_BYTES];
        mask[core / Byte.SIZE] = (byte) (1 << core % Byte.SIZE);
        var _ = LIBC.sched_setaffinity(0, mask.length, mask);
    }

    /** Keeps this thread and its future children from preempting another when they wake up. Their share stays. */
    static void waitForTurns() {
        var _ = LIBC.sched_setscheduler(0, SCHED_BATCH, new int[1]);
    }

    /**
     * Makes fallocate(2) fail as unsupported in this thread and its future children, for good. Programs then create
     * sparse files. Does nothing on a kernel without seccomp filters.
     */
    public static void rejectPreallocation() {
        ByteBuffer filter = ByteBuffer.allocate(4 * Long.BYTES).order(ByteOrder.nativeOrder());
        addInstruction(filter, 0x20, 0, 0); // load the number of the system call
        addInstruction(filter, 0x15, 1, SystemCall.FALLOCATE.number()); // if it differs, skip one instruction
        addInstruction(filter, 0x06, 0, 0x50000 | EOPNOTSUPP); // return SECCOMP_RET_ERRNO
        addInstruction(filter, 0x06, 0, 0x7fff0000); // return SECCOMP_RET_ALLOW
        int header = 2 * Long.BYTES;
        ByteBuffer program = Libc.allocate(header + filter.capacity());
        long address = Libc.address(program);
        program.putLong(filter.capacity() / Long.BYTES)
                .putLong(address + header)
                .put(filter.array());
        try {
            if (LIBC.prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0) {
                var _ = LIBC.prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, address, 0, 0);
            }
        } finally {
            Reference.reachabilityFence(program);
        }
    }

    private static void addInstruction(ByteBuffer filter, int code, int skipIfFalse, int operand) {
        filter.putShort((short) code).put((byte) 0).put((byte) skipIfFalse).putInt(operand);
    }

    /** Returns the next event, optionally waiting for one. Must not be called after an exit. */
    public Event poll(boolean wait) throws IOException {
        int changed = LIBC.waitpid(pid, result, wait ? WALL : WALL | WNOHANG);
        if (changed < 0 && Libc.errno() != EINTR) {
            throw new IOException("cannot wait for process " + pid + " (errno " + Libc.errno() + ")");
        }
        int status = result.getInt(0);
        int fatalSignal = status & 0x7f;
        int codeOrSignal = (status >> 8) & 0xff;
        int ptraceEvent = status >> 16;
        if (changed <= 0) {
            return new Event.None();
        } else if (fatalSignal != 0x7f) {
            return new Event.Exit(fatalSignal == 0 ? codeOrSignal : 128 + fatalSignal);
        } else if (ptraceEvent == PTRACE_EVENT_EXEC) {
            return new Event.Exec();
        } else if (ptraceEvent == PTRACE_EVENT_EXIT) {
            return new Event.Exiting();
        }
        if (ptraceEvent == 0 && codeOrSignal == SIGTERM) {
            // An exit that takes the kernel long would otherwise look like a shutdown that waits for ticks.
            stopAtExit();
        }
        var _ = LIBC.ptrace(PTRACE_CONT, pid, 0, ptraceEvent == 0 ? codeOrSignal : 0);
        return new Event.Signaled();
    }

    /** Continues after {@link Event.Exec} or {@link Event.Exiting}. */
    public void resume() {
        var _ = LIBC.ptrace(PTRACE_CONT, pid, 0, 0);
    }

    /** Requests {@link Event.Exiting}, which the kernel may omit after a kill. The main thread must be stopped. */
    void stopAtExit() {
        var _ = LIBC.ptrace(PTRACE_SETOPTIONS, pid, 0, OPTIONS | PTRACE_O_TRACEEXIT);
    }

    /** Sends {@code SIGKILL}. */
    public void kill() {
        var _ = LIBC.kill(pid, SIGKILL);
    }

    /** Sends {@code SIGTERM}. */
    void terminate() {
        var _ = LIBC.kill(pid, SIGTERM);
    }

    /** Sends {@code SIGQUIT}. */
    void quit() {
        var _ = LIBC.kill(pid, SIGQUIT);
    }

    /** Ends a thread's blocking system call with {@code SIGURG}, which programs ignore or use for that purpose. */
    void interrupt(int thread) {
        var _ = LIBC.syscall(SystemCall.TGKILL.number(), pid, thread, SIGURG, 0, 0);
    }

    /** Returns the CPU time of all threads in nanoseconds, or -1 if the process is gone. */
    long cpuNanos() {
        int clock = (~pid << 3) | 2; // as clock_getcpuclockid(3) computes it
        return LIBC.clock_gettime(clock, result) == 0
                ? result.getLong(0) * 1_000_000_000L + result.getLong(Long.BYTES)
                : -1;
    }

    /** Returns the number of threads, or -1 if it is not known. */
    int threadCount() {
        long failed =
                LIBC.syscall(SystemCall.STATX.number(), 0, Libc.address(tasks), 0, STATX_NLINK, Libc.address(result));
        // The directory has a link for each thread, and two more.
        return failed == 0 ? result.getInt(STATX_NLINK_OFFSET) - 2 : -1;
    }

    /** Returns a copy of a part of the process's memory; empty if it is gone, or has not mapped that part. */
    Optional<byte[]> readMemory(long address, int length) {
        try (ProcessMemory memory = new ProcessMemory(pid)) {
            return Optional.of(memory.read(address, length));
        } catch (IOException ended) {
            return Optional.empty();
        }
    }

    /** Returns the ID of the process. */
    public int pid() {
        return pid;
    }
}
