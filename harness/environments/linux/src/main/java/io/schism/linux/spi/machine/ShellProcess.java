package io.schism.linux.spi.machine;

import io.schism.base.spi.thread.Deadline;
import io.schism.linux.spi.clock.Seize;
import io.schism.linux.spi.clock.TargetProcess;
import io.schism.nemesis.FaultException;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * A process whose memory is read and written through a shell on its machine. Uses shell builtins where possible,
 * because they are faster than starting a program.
 */
public abstract class ShellProcess implements TargetProcess {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final MachineShell shell;
    private final long pid;
    private final String seize;
    private final String procDirectory;

    /**
     * Creates a handle for the process with the given PID, as seen from the shell's PID namespace.
     *
     * @param directory where the shell can create and run the program of {@link Seize}; the shell expands it
     */
    protected ShellProcess(MachineShell shell, long pid, String directory) {
        this.shell = shell;
        this.pid = pid;
        this.seize = directory + "/seize";
        this.procDirectory = "/proc/" + pid;
    }

    /**
     * Runs a command. Reports failure as an {@link IOException}, like a direct read of {@code /proc}, so that callers
     * can handle a process that has died.
     */
    protected final String run(String command) throws IOException {
        try {
            return shell.run(command);
        } catch (FaultException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public AddressRange vdso() throws IOException {
        // Given the file itself, read seeks back after each line, and lands within a line once the mappings have
        // changed.
        String line = run("(set -o pipefail; dd if=" + procDirectory + "/maps bs=64k status=none |"
                + " while read -r line; do case $line in *'[vdso]') echo \"$line\";; esac; done)");
        if (!line.endsWith("[vdso]")) {
            throw new IOException(this + " has no vDSO; the kernel was booted with vdso=0");
        }
        String[] bounds = line.substring(0, line.indexOf(' ')).split("-", 2);
        return new AddressRange(Long.parseUnsignedLong(bounds[0], 16), Long.parseUnsignedLong(bounds[1], 16));
    }

    @Override
    public byte[] read(long address, int length) throws IOException {
        String output = run("(set -o pipefail; dd if=" + procDirectory + "/mem bs=" + length + " count=1 skip="
                + address + " iflag=skip_bytes,fullblock status=none | base64 -w 0)");
        byte[] bytes = decode(output);
        if (bytes.length != length) {
            throw new IOException("read " + bytes.length + " of " + length + " bytes at " + Long.toHexString(address)
                    + " of " + this);
        }
        return bytes;
    }

    private byte[] decode(String output) throws IOException {
        try {
            return Base64.getDecoder().decode(output);
        } catch (IllegalArgumentException e) {
            throw new IOException("cannot read the memory of " + this + ": " + output, e);
        }
    }

    @Override
    public void write(long address, byte[] bytes) throws IOException {
        // The shell's own error would quote the whole command.
        String output = run(writeCommand(address, bytes) + "; printf '\\n%s' $?");
        int lastLine = output.lastIndexOf('\n') + 1;
        int status = Integer.parseInt(output.substring(lastLine));
        if (status != 0) {
            throw Seize.failure(output.substring(0, lastLine), status);
        }
    }

    /** Returns the shell command that writes to the memory of the process. */
    protected final String writeCommand(long address, byte[] bytes) {
        return "(set -o pipefail; " + Seize.installCommand(seize) + " && "
                + Seize.writeCommand(seize, pid, address, bytes) + ")";
    }

    /** Returns whether a signal has stopped all threads, or the process has exited. */
    protected final boolean isStopped() throws IOException {
        return run("for task in " + procDirectory + "/task/*/stat; do read -r line <$task &&"
                        + " [[ ${line##*) } != [TtZX]* ]] && echo running && break; done 2>/dev/null; true")
                .isEmpty();
    }

    /** Waits a few seconds for {@link #isStopped}, and returns whether it holds. */
    protected final boolean awaitStopped() throws IOException {
        Deadline deadline = Deadline.after(STOP_TIMEOUT);
        while (!isStopped()) {
            if (!deadline.sleepBeforeRetry(Duration.ofMillis(1))) {
                return false;
            }
        }
        return true;
    }

    /** Returns a handle to the stopped process that runs {@code release} when closed. */
    protected final Stopped stoppedUntil(Closeable release) {
        return new StoppedUntilReleased(release);
    }

    private final class StoppedUntilReleased implements Stopped {
        private final Closeable release;

        StoppedUntilReleased(Closeable release) {
            this.release = release;
        }

        @Override
        public List<Long> programCounters() throws IOException {
            List<Long> counters = new ArrayList<>();
            for (String line : run("for task in " + procDirectory
                            + "/task/*/syscall; do read -r line <$task || break; echo \"$line\"; done")
                    .lines()
                    .toList()) {
                counters.add(parseProgramCounter(line));
            }
            return counters;
        }

        @Override
        public void close() throws IOException {
            release.close();
        }
    }

    private long parseProgramCounter(String line) throws IOException {
        try {
            return Long.decode(line.substring(line.lastIndexOf(' ') + 1));
        } catch (NumberFormatException e) {
            throw new IOException(
                    "a thread of " + this + " is still running after the process was stopped: " + line, e);
        }
    }
}
