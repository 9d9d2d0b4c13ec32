package io.schism.linux.spi.clock;

import io.schism.base.spi.process.Subprocess;
import io.schism.linux.spi.proc.ProcessMemory;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A local process, accessed through {@code /proc}. Needs no privileges for a traceable child process. */
final class LocalProcess implements TargetProcess {
    /**
     * The maximum number of polls, 1 ms apart, while waiting for the process to stop. The limit is high because a
     * thread must be scheduled before it can stop, which takes time on a busy machine.
     */
    private static final int MAX_POLLS = 5_000;

    private final long pid;
    private final Path proc;

    LocalProcess(long pid) {
        this.pid = pid;
        this.proc = Path.of("/proc", Long.toString(pid));
    }

    @Override
    public AddressRange vdso() throws IOException {
        if (ProcessHandle.of(pid).stream()
                .flatMap(ProcessHandle::children)
                .findAny()
                .isPresent()) {
            throw new IOException("process " + pid + " has child processes, whose clocks would not be skewed;"
                    + " if it is a script, make it start the program with exec");
        }
        return vdsoOf(pid);
    }

    /** Returns the address range of the vDSO in any local process. */
    static AddressRange vdsoOf(long pid) throws IOException {
        return mapping(pid, "[vdso]")
                .orElseThrow(
                        () -> new IOException("process " + pid + " has no vDSO; the kernel was booted with vdso=0"));
    }

    /** Returns the address range of the main thread's stack in any local process. */
    static AddressRange stackOf(long pid) throws IOException {
        return mapping(pid, "[stack]").orElseThrow(() -> new IOException("process " + pid + " has no stack"));
    }

    private static Optional<AddressRange> mapping(long pid, String name) throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/maps"))) {
            if (line.endsWith(name)) {
                String[] ends = line.substring(0, line.indexOf(' ')).split("-", 2);
                return Optional.of(
                        new AddressRange(Long.parseUnsignedLong(ends[0], 16), Long.parseUnsignedLong(ends[1], 16)));
            }
        }
        return Optional.empty();
    }

    @Override
    public byte[] read(long address, int length) throws IOException {
        try (ProcessMemory memory = new ProcessMemory(pid)) {
            return memory.read(address, length);
        }
    }

    @Override
    public void write(long address, byte[] bytes) throws IOException {
        LocalSeize.write(pid, address, bytes);
    }

    @Override
    public Stopped stop() throws IOException {
        boolean alreadyStopped = stopped();
        if (!alreadyStopped) {
            signal("STOP");
            if (!awaitStopped()) {
                signal("CONT");
                throw new IOException("process " + pid + " did not stop within " + MAX_POLLS + " ms");
            }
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
                if (alreadyStopped) {
                    var _ = awaitStopped();
                } else {
                    signal("CONT");
                }
            }
        };
    }

    private boolean awaitStopped() throws IOException {
        for (int i = 0; i < MAX_POLLS; i++) {
            if (stopped()) {
                return true;
            }
            sleep(1);
        }
        return false;
    }

    private boolean stopped() throws IOException {
        for (Path task : tasks()) {
            String stat;
            try {
                stat = Files.readString(task.resolve("stat"));
            } catch (NoSuchFileException e) {
                continue; // the thread has just exited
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

    /** Sleeps for the given time, so that the target process can make progress. */
    static void sleep(int millis) throws IOException {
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
