package io.schism.ssh.internal;

import io.schism.linux.spi.clock.VdsoClocks;
import io.schism.linux.spi.machine.ShellProcess;
import io.schism.nemesis.FaultException;
import java.io.IOException;
import java.util.Optional;

/** A process on an SSH host, as the target of a clock fault. Not thread-safe. */
final class SshProcess extends ShellProcess {
    private final SshMachine machine;
    private final long pid;

    SshProcess(SshMachine machine, long pid) {
        super(machine.shell(), pid, "$run");
        this.machine = machine;
        this.pid = pid;
    }

    /**
     * Returns why per-process clock skew is unsupported on the host, or empty if it is supported. Probes a
     * {@code sleep} process.
     */
    static Optional<String> clockUnsupportedReason(SshMachine machine) {
        long pid = Long.parseLong(machine.run("sleeper"));
        try {
            return VdsoClocks.probe(new SshProcess(machine, pid));
        } finally {
            machine.run("signal", "KILL", pid);
        }
    }

    /**
     * Returns how many nanoseconds the host's monotonic clock is ahead of the harness's, based on the host's uptime.
     * Accurate to about 10 ms, if the host has never been suspended.
     */
    @Override
    public long monotonicClockOffset() throws IOException {
        long before = System.nanoTime();
        double seconds = Double.parseDouble(run("cut -d ' ' -f 1 /proc/uptime"));
        return Math.round(seconds * 1e9) - before - (System.nanoTime() - before) / 2;
    }

    @Override
    public Stopped stop() throws IOException {
        try {
            boolean mustResume = machine.run("suspend_process", pid).equals("stopped");
            return stoppedUntil(mustResume ? () -> machine.run("signal", "CONT", pid) : this::awaitStopped);
        } catch (FaultException e) {
            throw new IOException("could not stop " + this + ": " + e.getMessage(), e);
        }
    }

    @Override
    public String toString() {
        return "process " + pid + " on " + machine.host();
    }
}
