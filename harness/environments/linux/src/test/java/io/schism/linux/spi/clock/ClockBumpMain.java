package io.schism.linux.spi.clock;

import io.schism.linux.spi.proc.ProcessMemory;
import io.schism.nemesis.control.ClockControl.Skew;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;

/** Bumps and resets the clock of a shell, and prints what happens. It also runs in a VM, to try a real kernel. */
final class ClockBumpMain {
    private ClockBumpMain() {}

    public static void main(String[] arguments) throws IOException {
        Process shell = LocalSeize.traceable(
                        new ProcessBuilder("bash", "-c", "while read; do echo $EPOCHSECONDS; done"))
                .start();
        try {
            System.out.println("at first: " + hoursAhead(shell));
            LocalProcess process = new LocalProcess(shell.pid());
            System.out.println(
                    "untraced write: " + (acceptsUntracedWrite(process, shell.pid()) ? "accepted" : "refused"));
            System.out.println("probe: " + VdsoClocks.probe().orElse("supported"));

            SkewedProcess skewed = SkewedProcess.of(process);
            skewed.skew(new Skew(Duration.ofHours(5), 0), Skew.NONE);
            System.out.println("bumped: " + hoursAhead(shell));
            skewed.restore();
            System.out.println("reset: " + hoursAhead(shell));
        } finally {
            shell.destroyForcibly();
        }
    }

    private static boolean acceptsUntracedWrite(LocalProcess process, long pid) throws IOException {
        long vdso = process.vdso().start();
        byte[] unchanged = process.read(vdso, 1);
        try (ProcessMemory memory = new ProcessMemory(pid)) {
            memory.write(vdso, unchanged);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private static long hoursAhead(Process shell) throws IOException {
        shell.getOutputStream().write('\n');
        shell.getOutputStream().flush();
        long seconds = Long.parseLong(shell.inputReader().readLine());
        return Math.round((seconds - Instant.now().getEpochSecond()) / 3600.0);
    }
}
