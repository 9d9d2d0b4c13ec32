package io.schism.linux.spi.clock;

import io.schism.nemesis.Polling;
import io.schism.nemesis.control.ClockControl.Skew;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** Uses a short-lived child process to check whether this machine allows patching the vDSO. Thread-safe. */
final class VdsoProbe {
    private static final Skew HOUR_AHEAD = new Skew(Duration.ofHours(1), 0);
    private static final Duration EXEC_TIMEOUT = Duration.ofSeconds(2);

    /** A run asks once for each kind of clock fault. A failure may be temporary, so only a success is kept. */
    private static volatile boolean supportedLocally;

    private VdsoProbe() {}

    /**
     * Returns why the clock of a local process cannot be skewed, with a hint, or empty if it can. Takes about 50 ms.
     */
    static Optional<String> unsupportedReason() {
        if (supportedLocally) {
            return Optional.empty();
        }
        String system = System.getProperty("os.name", "");
        if (!system.toLowerCase(Locale.ROOT).startsWith("linux")) {
            return Optional.of("clock faults patch the vDSO, which requires Linux, but this machine runs " + system
                    + "; use --env docker or a Linux machine");
        }
        try {
            Process child = LocalSeize.traceable(new ProcessBuilder("sh", "-c", "echo; read -r line"))
                    .start();
            try {
                var _ = child.getInputStream().read(); // wait for the last exec
                Optional<String> reason = unsupportedReason(new LocalProcess(child.pid()));
                supportedLocally = reason.isEmpty();
                return reason;
            } finally {
                child.destroyForcibly();
            }
        } catch (IOException e) {
            return Optional.of("could not start a probe process for clock faults: " + e.getMessage());
        }
    }

    /**
     * Returns why the clock of the given process cannot be skewed, with a hint, or empty if it can. Restores the true
     * time afterwards.
     */
    static Optional<String> unsupportedReason(TargetProcess process) {
        // exec renames a process and releases its parent before it maps the new vDSO.
        Polling.until(mapped -> mapped, () -> hasVdso(process), Duration.ofMillis(10), EXEC_TIMEOUT);
        try {
            SkewedProcess skewed = SkewedProcess.of(process);
            skewed.skew(HOUR_AHEAD, Skew.NONE);
            boolean readBack = skewed.offset().compareTo(Duration.ofMinutes(59)) > 0;
            skewed.restore();
            return readBack
                    ? Optional.empty()
                    : Optional.of("a write to the vDSO of " + process + " could not be read back");
        } catch (IOException e) {
            return Optional.of("could not patch the vDSO of " + process + " (" + e.getMessage()
                    + "); use a machine that lets Schism trace its nodes with ptrace and change their code,"
                    + " or run without clock faults");
        }
    }

    private static boolean hasVdso(TargetProcess process) {
        try {
            process.vdso();
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
