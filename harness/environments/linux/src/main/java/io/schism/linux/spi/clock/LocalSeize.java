package io.schism.linux.spi.clock;

import io.schism.base.spi.process.SearchPath;
import io.schism.base.spi.process.Shell;
import io.schism.base.spi.process.Subprocess;
import io.schism.linux.spi.libc.Libc;
import io.schism.linux.spi.proc.ProcessMemory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@link Seize} on this machine, from a file in memory, because the temporary directory may be mounted with {@code
 * noexec}. The JVM cannot be the tracer itself: it would take a ptrace stop of its child for an exit. Thread-safe.
 */
public final class LocalSeize {
    private static final int MFD_CLOEXEC = 1;
    private static final int MFD_EXEC = 0x10;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String NO_PROCESS = "0";

    private static @Nullable String installed;

    private LocalSeize() {}

    @SuppressWarnings({"IdentifierName", "MemberName"})
    private interface SystemCalls {
        int memfd_create(String name, int flags);

        long write(int descriptor, byte[] bytes, long length);

        int close(int descriptor);
    }

    /**
     * Changes a builder's command so that this JVM's descendants may trace its process, as clock faults must. Yama,
     * which Ubuntu enables, otherwise allows only the ancestors of a process. The PID and the arguments stay the same.
     * Does nothing on a machine without clock faults.
     */
    public static ProcessBuilder traceable(ProcessBuilder builder) {
        List<String> command = new ArrayList<>(builder.command());
        try {
            String seize = path();
            SearchPath.resolve(command.getFirst()).ifPresent(program -> {
                command.set(0, program.toString());
                command.addAll(0, List.of(seize, NO_PROCESS));
            });
        } catch (IOException _) {
            // VdsoProbe reports the reason to a run that wants clock faults.
        }
        return builder.command(command);
    }

    /** Writes to the memory of a {@linkplain #traceable traceable} process, including read-only pages. */
    static void write(long pid, long address, byte[] bytes) throws IOException {
        String seize;
        try {
            seize = path();
        } catch (IOException noTracer) {
            // A machine may forbid programs in memory, and still let any process write.
            try (ProcessMemory memory = new ProcessMemory(pid)) {
                memory.write(address, bytes);
                return;
            } catch (IOException e) {
                throw new IOException(e.getMessage() + "; " + noTracer.getMessage(), e);
            }
        }
        // In a session of its own, because Ctrl-C must not cut the write short.
        run(Shell.ofThisMachine().prepare(Seize.writeCommand(seize, pid, address, bytes), List.of()));
    }

    private static synchronized String path() throws IOException {
        if (installed == null) {
            try {
                installed = install();
            } catch (LinkageError e) {
                throw new IOException("cannot call the C library: " + e.getMessage(), e);
            }
        }
        return installed;
    }

    private static String install() throws IOException {
        String architecture = System.getProperty("os.arch", "").replace("amd64", "x86_64");
        if (!Seize.ARCHITECTURES.contains(architecture)) {
            throw new IOException("the architecture " + architecture + " is not supported");
        }
        SystemCalls libc = Libc.bind(SystemCalls.class);
        int file = libc.memfd_create("seize", MFD_CLOEXEC | MFD_EXEC);
        if (file < 0) {
            file = libc.memfd_create("seize", MFD_CLOEXEC); // MFD_EXEC needs Linux 6.3
        }
        byte[] program = Seize.program(architecture);
        String path = "/proc/" + ProcessHandle.current().pid() + "/fd/" + file;
        try {
            if (file < 0 || libc.write(file, program, program.length) != program.length) {
                throw new IOException("cannot create a program in memory (errno " + Libc.errno() + ")");
            }
            // Nodes start through the program, so make sure that it runs.
            run(new ProcessBuilder(path, NO_PROCESS, "/bin/sh", "-c", ":"));
            return path;
        } catch (IOException e) {
            var _ = libc.close(file);
            throw e;
        }
    }

    private static void run(ProcessBuilder builder) throws IOException {
        Subprocess.Result result;
        try {
            result = Subprocess.run(TIMEOUT, builder.redirectErrorStream(true));
        } catch (Subprocess.TimedOutException e) {
            // Its message would quote all the bytes.
            throw new IOException("the tracer did not finish within " + TIMEOUT.toSeconds() + " s", e);
        }
        if (result.exitCode() != 0) {
            throw Seize.failure(result.output(), result.exitCode());
        }
    }
}
