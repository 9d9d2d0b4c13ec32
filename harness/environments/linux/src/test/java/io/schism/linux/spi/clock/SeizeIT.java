package io.schism.linux.spi.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.Await;
import io.schism.base.spi.process.JvmOptions;
import io.schism.base.spi.process.Subprocess;
import io.schism.linux.PtraceOnlyKernel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
@Timeout(60)
class SeizeIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int TERMINATED = 128 + 15;

    @TempDir
    Path directory;

    @Tag("smoke")
    @Test
    void bumpsClockWhereOnlyATracerMayWrite() throws IOException {
        ProcessBuilder jvm = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        JvmOptions.ALLOW_NATIVE_ACCESS,
                        "-cp",
                        System.getProperty("java.class.path"),
                        ClockBumpMain.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        jvm.environment().put("LD_PRELOAD", PtraceOnlyKernel.library(directory).toString());

        assertThat(Subprocess.run(TIMEOUT, jvm).output().lines())
                .containsExactly("at first: 0", "untraced write: refused", "probe: supported", "bumped: 5", "reset: 0");
    }

    @Test
    void deliversSignalThatArrivesWhileTracing() throws Exception {
        Process target = startShell();
        String seize = directory.resolve("seize").toString();
        Process dd = new ProcessBuilder(
                        "bash",
                        "-c",
                        Seize.installCommand(seize) + " && exec " + seize + " " + target.pid() + " $(command -v dd)")
                .start();
        try {
            Await.until("dd traces the shell", () -> status(target).contains("TracerPid:\t" + dd.pid() + "\n"));
            target.toHandle().destroy();
            Await.until("the kernel holds the signal back", () -> status(target).contains("State:\tt"));

            dd.getOutputStream().close();

            assertThat(target.waitFor()).isEqualTo(TERMINATED);
        } finally {
            dd.destroyForcibly();
            target.destroyForcibly();
        }
    }

    @Test
    void keepsStoppedProcessStoppedWithItsPendingSignal() throws Exception {
        Process target = startShell();
        try {
            LocalProcess process = new LocalProcess(target.pid());
            SkewedProcess skewed = SkewedProcess.of(process);
            try (TargetProcess.Stopped _ = process.stop()) {
                target.toHandle().destroy();
                for (int i = 0; i < 20; i++) {
                    skewed.restore();
                    assertThat(status(target)).contains("State:\tT", "TracerPid:\t0");
                }
                assertThat(target.isAlive()).isTrue();
            }

            assertThat(target.waitFor()).isEqualTo(TERMINATED);
        } finally {
            target.destroyForcibly();
        }
    }

    private static String status(Process process) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid() + "/status"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Process startShell() throws IOException {
        Process shell = LocalSeize.traceable(new ProcessBuilder("sh", "-c", "echo; read -r line"))
                .start();
        assertThat(shell.getInputStream().read()).isEqualTo('\n');
        return shell;
    }
}
