package io.schism.lockstep.spi.step;

import io.schism.linux.spi.proc.ProcessMemory;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tells from {@code /proc/PID/task} whether a process is idle. It is if every thread waits for input, for a lock or for
 * time to pass, none is runnable, and none ran during the scan. Not thread-safe.
 *
 * <p>That takes two files per thread. {@code stat} shows a thread that waits for a disk as asleep. {@code syscall}
 * shows a thread that has been woken as still blocked, until its core has handled the wake-up ({@code TASK_WAKING}).
 * That cannot happen if the observer shares a single core with the process, and {@code syscall} then suffices.
 *
 * <p>FUSE locks a file or directory during its sync, so a held sync also blocks other calls on it. The kernel does not
 * show which lock a thread waits for. While a sync is held, a thread therefore counts as waiting once it has slept
 * through {@link #SCANS_UNTIL_BLOCKED} scans, and until it runs again.
 */
final class ThreadStates implements AutoCloseable {
    private static final BitSet POLLS =
            SystemCall.numbers(SystemCall.EPOLL_WAIT, SystemCall.EPOLL_PWAIT, SystemCall.EPOLL_PWAIT2);
    private static final BitSet SLEEPS = SystemCall.numbers(SystemCall.NANOSLEEP, SystemCall.CLOCK_NANOSLEEP);
    private static final BitSet LOCKS = SystemCall.numbers(SystemCall.FUTEX, SystemCall.RESTART_SYSCALL);
    private static final BitSet SYNCS = SystemCall.numbers(SystemCall.FSYNC, SystemCall.FDATASYNC);
    private static final BitSet FILE_LOCKS = SystemCall.numbers(SystemCall.FCNTL, SystemCall.FLOCK);

    /**
     * At least two seconds, far longer than a file operation takes. Unlike a clock, scans pause when the machine does.
     */
    private static final int SCANS_UNTIL_BLOCKED = 2_000;

    /**
     * The length of the sleeps in {@code runtime.freezetheworld}. Go's monitor thread never sleeps for exactly this
     * long.
     */
    private static final Duration SLEEP_BEFORE_PANIC = Duration.ofMillis(1);

    private static final int NO_CALL = -2;
    private static final char RUNNABLE = 'R';
    private static final char INTERRUPTIBLE = 'S';
    private static final char DEAD = 'X';

    private final Tracer tracer;
    private final File tasks;
    private final List<Task> threads = new ArrayList<>();

    /** Holds the start of a file, which in {@code stat} is the thread's ID, a name of up to 15 bytes, and the state. */
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(32);

    private final boolean sharesCore = Tracer.affinity().cardinality() == 1;

    /** The CPU time of the process when it was last found idle without a held sync. */
    private long idleAt = Long.MIN_VALUE;

    private @Nullable ProcessMemory memory;
    private boolean threadExited;

    /** The threads that may be blocked behind a held sync, and the number of scans that found the same ones. */
    private Sleepers sleepers = new Sleepers(0, Map.of());

    private int scansAsleep;

    /** The context switches of each thread, by its ID. They change whenever it has run. */
    private record Sleepers(int heldSyncs, Map<Integer, List<String>> switches) {}

    private static final class Task implements AutoCloseable {
        final int id;
        final RandomAccessFile syscall;
        final RandomAccessFile stat;
        int call = NO_CALL;

        /** Valid only in {@code nanosleep}. */
        long firstArgument;

        Task(File directory) throws IOException {
            id = Integer.parseInt(directory.getName());
            syscall = new RandomAccessFile(new File(directory, "syscall"), "r");
            try {
                stat = new RandomAccessFile(new File(directory, "stat"), "r");
            } catch (IOException e) {
                syscall.close();
                throw e;
            }
        }

        @Override
        public void close() throws IOException {
            try (syscall) {
                stat.close();
            }
        }

        /** Returns whether it waits for input, for a lock of its process, or for time to pass. */
        boolean waits() {
            return isIn(LOCKS) || isIn(POLLS) || isIn(SLEEPS);
        }

        boolean isIn(BitSet calls) {
            return call >= 0 && calls.get(call);
        }
    }

    /** Observes the traced process. */
    ThreadStates(Tracer tracer) {
        this.tracer = tracer;
        tasks = new File("/proc/" + tracer.pid() + "/task");
    }

    /**
     * Returns whether the process is idle.
     *
     * @param heldSyncs how many threads are known to wait for a sync that will not complete yet
     */
    boolean idle(int heldSyncs) throws IOException {
        long before = tracer.cpuNanos();
        int syncs = 0;
        int fileLocks = 0;
        int otherCalls = 0;
        for (int i = 0; i < threads.size(); i++) {
            Task thread = threads.get(i);
            thread.call = currentCall(thread);
            if (thread.isIn(SYNCS)) {
                syncs++;
            } else if (thread.isIn(FILE_LOCKS) && state(thread) == INTERRUPTIBLE) {
                fileLocks++;
            } else if (!thread.waits() && heldSyncs > 0 && thread.call != NO_CALL) {
                otherCalls++;
            } else if (!thread.waits()) {
                // It is the most likely one to be busy in the next scan too.
                Collections.swap(threads, 0, i);
                return false;
            }
        }
        if (((syncs > heldSyncs || otherCalls > 0) && !blockedBehind(heldSyncs))
                || (!sharesCore && threads.stream().anyMatch(thread -> state(thread) == RUNNABLE))
                || findThreads()
                || resumePanic()
                || tracer.cpuNanos() != before) {
            return false;
        }
        boolean blocked = syncs + fileLocks + otherCalls > 0;
        idleAt = blocked ? Long.MIN_VALUE : before;
        // A runtime with green threads notices a blocked system call only when its monitor thread wakes up.
        return !blocked || !interrupt(SLEEPS);
    }

    /**
     * Wakes a thread that is about to print a panic, and returns whether there is one. Go first sleeps several times,
     * which the timer slack stretches to seconds. The process would meanwhile seem idle, and its crash would look like
     * a stall.
     */
    private boolean resumePanic() {
        for (Task thread : threads) {
            if (thread.call == SystemCall.NANOSLEEP.number() && sleepOf(thread).equals(SLEEP_BEFORE_PANIC)) {
                tracer.interrupt(thread.id);
                return true;
            }
        }
        return false;
    }

    /** Reads the {@code timespec} of a thread in {@code nanosleep}; zero unless it is under a second. */
    private Duration sleepOf(Task thread) {
        try {
            if (memory == null) {
                memory = new ProcessMemory(tracer.pid());
            }
            ByteBuffer timespec = ByteBuffer.wrap(memory.read(thread.firstArgument, 2 * Long.BYTES))
                    .order(ByteOrder.nativeOrder());
            return timespec.getLong(0) == 0 ? Duration.ofNanos(timespec.getLong(Long.BYTES)) : Duration.ZERO;
        } catch (IOException exited) {
            return Duration.ZERO;
        }
    }

    /** Returns whether the threads that seem busy have slept for so long that they must be waiting for a held sync. */
    private boolean blockedBehind(int heldSyncs) {
        if (heldSyncs == 0) {
            return false;
        }
        Sleepers current = new Sleepers(
                heldSyncs,
                threads.stream()
                        .filter(thread -> !thread.waits())
                        .collect(Collectors.toMap(thread -> thread.id, this::contextSwitches)));
        scansAsleep = current.equals(sleepers) ? scansAsleep + 1 : 0;
        sleepers = current;
        return scansAsleep >= SCANS_UNTIL_BLOCKED;
    }

    private List<String> contextSwitches(Task thread) {
        return read(thread, "status")
                .lines()
                .filter(line -> line.contains("ctxt_switches"))
                .toList();
    }

    /** Returns whether it is certain that no thread has run since the process was last found idle, given its CPU time. */
    boolean unchanged(long cpuNanos) {
        return sharesCore && cpuNanos == idleAt;
    }

    /** Describes each thread in one line. */
    List<String> describe() {
        return threads.stream().map(this::describe).toList();
    }

    /** Describes a thread that was busy in the last scan, if any was. */
    Optional<String> describeBusy() {
        return threads.stream().filter(thread -> !thread.waits()).findFirst().map(this::describe);
    }

    private String describe(Task thread) {
        String name = "thread " + thread.id;
        char state = state(thread);
        int call = currentCall(thread);
        if (state == RUNNABLE) {
            return name + " is running";
        } else if (call == SystemCall.WAIT4.number()) {
            return name + " waits for a child process; a wrapper script must start the server with exec";
        }
        return name + " has state " + state + (call == NO_CALL ? "" : " in system call " + call) + ", wchan "
                + read(thread, "wchan");
    }

    /** Returns the content of one of a thread's files, or an empty string if it is missing. */
    private String read(Task thread, String file) {
        try {
            return Files.readString(tasks.toPath().resolve(thread.id + "/" + file), StandardCharsets.ISO_8859_1)
                    .strip();
        } catch (IOException exited) {
            return "";
        }
    }

    /** Makes the threads of an idle process that wait for input look at the clock again. */
    void interruptPolls() {
        var _ = interrupt(POLLS);
    }

    /** Wakes the threads that sleep, such as a runtime's monitor, even if the last scan ended at a busy one. */
    void interruptSleeps() throws IOException {
        var unusedNew = findThreads();
        threads.forEach(thread -> thread.call = currentCall(thread));
        var _ = interrupt(SLEEPS);
    }

    private boolean interrupt(BitSet calls) {
        boolean any = false;
        for (Task thread : threads) {
            if (thread.isIn(calls)) {
                tracer.interrupt(thread.id);
                any = true;
            }
        }
        return any;
    }

    /** The file starts with the number of the call and its arguments, with -1 outside a call, or with "running". */
    private int currentCall(Task thread) {
        try {
            int length = readStart(thread.syscall);
            int number = 0;
            int digits = 0;
            while (digits < length && Character.isDigit(buffer.get(digits))) {
                number = 10 * number + buffer.get(digits++) - '0';
            }
            if (number == SystemCall.NANOSLEEP.number()) {
                thread.firstArgument = 0;
                for (int i = digits + " 0x".length(); i < length && HexFormat.isHexDigit(buffer.get(i)); i++) {
                    thread.firstArgument = 16 * thread.firstArgument + HexFormat.fromHexDigit(buffer.get(i));
                }
            }
            return digits == 0 ? NO_CALL : number;
        } catch (IOException exited) {
            threadExited = true;
            return SystemCall.FUTEX.number();
        }
    }

    /** Parses {@code TID (NAME) STATE} from {@code stat}. The name may itself contain parentheses. */
    private char state(Task thread) {
        try {
            var _ = readStart(thread.stat);
            String start = StandardCharsets.ISO_8859_1.decode(buffer.flip()).toString();
            int position = start.lastIndexOf(')') + 2;
            return position < start.length() ? start.charAt(position) : DEAD;
        } catch (IOException exited) {
            threadExited = true;
            return DEAD;
        }
    }

    private int readStart(RandomAccessFile file) throws IOException {
        return file.getChannel().read(buffer.clear(), 0);
    }

    /** Updates the list of threads, and returns whether it has changed. */
    private boolean findThreads() throws IOException {
        if (!threadExited && tracer.threadCount() == threads.size()) {
            return false;
        }
        Set<Integer> known = ids();
        close();
        for (String id : Objects.requireNonNullElse(tasks.list(), new String[0])) {
            try {
                threads.add(new Task(new File(tasks, id)));
            } catch (IOException e) {
                return true; // the thread has just exited
            }
        }
        threadExited = false;
        if (known.equals(ids())) {
            threads.forEach(thread -> thread.call = currentCall(thread));
        }
        return threads.isEmpty() || !known.equals(ids());
    }

    private Set<Integer> ids() {
        return threads.stream().map(thread -> thread.id).collect(Collectors.toSet());
    }

    @Override
    public void close() throws IOException {
        for (Task thread : threads) {
            thread.close();
        }
        threads.clear();
        if (memory != null) {
            memory.close();
            memory = null;
        }
    }
}
