package io.schism.harness.environment.ssh;

import io.schism.harness.clock.VdsoProbe;
import io.schism.harness.environment.machine.ShellProcess;
import io.schism.nemesis.FaultException;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** A process on a machine of the user's, as a clock fault needs it. Used by one thread at a time. */
final class SshProcess extends ShellProcess {
    private final SshMachine machine;
    private final long pid;
    private final BooleanSupplier frozen;

    /** {@code frozen} says whether the kernel's freezer holds it: then it stands still already, and takes no signal. */
    SshProcess(SshMachine machine, long pid, BooleanSupplier frozen) {
        super(machine.shell(), pid);
        this.machine = machine;
        this.pid = pid;
        this.frozen = frozen;
    }

    /** Why processes of this machine cannot have clocks of their own, or empty; tried on one that only sleeps. */
    static Optional<String> clockRefusal(SshMachine machine) {
        long pid = Long.parseLong(machine.run("sleeper"));
        try {
            return VdsoProbe.refusal(new SshProcess(machine, pid, () -> false));
        } finally {
            machine.run("signal", "KILL", pid);
        }
    }

    /** Right to about 10 ms, on a machine that was never suspended. */
    @Override
    public long monotonicLead() throws IOException {
        long before = System.nanoTime();
        double seconds = Double.parseDouble(run("cut -d ' ' -f 1 /proc/uptime"));
        return Math.round(seconds * 1e9) - before - (System.nanoTime() - before) / 2;
    }

    @Override
    public Stopped stop() throws IOException {
        try {
            boolean byUs = !frozen.getAsBoolean()
                    && machine.run("suspend_process", pid).equals("stopped");
            return stoppedUntil(byUs ? () -> machine.run("signal", "CONT", pid) : () -> {});
        } catch (FaultException e) {
            throw new IOException(this + " could not be stopped: " + e.getMessage(), e);
        }
    }

    @Override
    public String toString() {
        return "process " + pid + " on " + machine.host();
    }
}
