package io.schism.harness.clock;

import io.schism.harness.environment.process.Subprocess;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** A process of this machine, through {@code /proc}. Works for child processes without privileges. */
public final class LocalProcess implements TargetProcess {
    /** How often to look, once a millisecond; threads of a busy machine need a CPU before they can stop. */
    private static final int WAIT_TRIES = 5_000;

    private final long pid;
    private final BooleanSupplier frozen;
    private final Path proc;

    /** A process that is never frozen. */
    public LocalProcess(long pid) {
        this(pid, () -> false);
    }

    /**
     * A process that may be frozen.
     *
     * @param frozen whether it is frozen now; then it need not be stopped, and does not react to signals
     */
    public LocalProcess(long pid, BooleanSupplier frozen) {
        this.pid = pid;
        this.frozen = frozen;
        this.proc = Path.of("/proc", Long.toString(pid));
    }

    @Override
    public AddressRange vdso() throws IOException {
        if (ProcessHandle.of(pid).stream()
                .flatMap(ProcessHandle::children)
                .findAny()
                .isPresent()) {
            throw new IOException(
                    "process " + pid
                            + " has started others, whose clocks would stay as they are; if it is a script, let it start the program with exec");
        }
        for (String line : Files.readAllLines(proc.resolve("maps"))) {
            if (line.endsWith("[vdso]")) {
                String[] ends = line.substring(0, line.indexOf(' ')).split("-", 2);
                return new AddressRange(Long.parseUnsignedLong(ends[0], 16), Long.parseUnsignedLong(ends[1], 16));
            }
        }
        throw new IOException("process " + pid + " has no vDSO; its kernel was started with vdso=0");
    }

    @Override
    public byte[] read(long address, int length) throws IOException {
        byte[] bytes = new byte[length];
        try (RandomAccessFile memory = new RandomAccessFile(proc.resolve("mem").toFile(), "r")) {
            memory.seek(address);
            memory.readFully(bytes);
        }
        return bytes;
    }

    @Override
    public void write(long address, byte[] bytes) throws IOException {
        try (RandomAccessFile memory = new RandomAccessFile(proc.resolve("mem").toFile(), "rw")) {
            memory.seek(address);
            memory.write(bytes);
        }
    }

    @Override
    public Stopped stop() throws IOException {
        boolean stoppedBefore = frozen.getAsBoolean() || stopped();
        if (!stoppedBefore) {
            signal("STOP");
            awaitStopped();
        }
        return new Stopped() {
            @Override
            public List<Long> programCounters() throws IOException {
                List<Long> counters = new ArrayList<>();
                for (Path task : tasks()) {
                    String line = Files.readString(task.resolve("syscall")).trim();
                    counters.add(Long.decode(line.substring(line.lastIndexOf(' ') + 1)));
                }
                return counters;
            }

            @Override
            public void close() throws IOException {
                if (!stoppedBefore) {
                    signal("CONT");
                }
            }
        };
    }

    private void awaitStopped() throws IOException {
        for (int i = 0; i < WAIT_TRIES; i++) {
            if (stopped()) {
                return;
            }
            pause(1);
        }
        signal("CONT");
        throw new IOException("process " + pid + " did not stop within " + WAIT_TRIES + " ms");
    }

    private boolean stopped() throws IOException {
        for (Path task : tasks()) {
            String stat;
            try {
                stat = Files.readString(task.resolve("stat"));
            } catch (NoSuchFileException ended) {
                continue; // the thread has just ended
            }
            char state = stat.charAt(stat.lastIndexOf(')') + 2);
            if (state != 'T' && state != 't') {
                return false;
            }
        }
        return true;
    }

    private List<Path> tasks() throws IOException {
        List<Path> tasks = new ArrayList<>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(proc.resolve("task"))) {
            stream.forEach(tasks::add);
        }
        return tasks;
    }

    private void signal(String name) throws IOException {
        Subprocess.Result kill = Subprocess.run(Duration.ofSeconds(10), "kill", "-" + name, Long.toString(pid));
        if (kill.exitCode() != 0) {
            throw new IOException(
                    "kill -" + name + " " + pid + ": " + kill.output().strip());
        }
    }

    /** Lets the process go on for some milliseconds. */
    static void pause(int millis) throws IOException {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for the threads of a process", e);
        }
    }

    @Override
    public String toString() {
        return "process " + pid;
    }
}
