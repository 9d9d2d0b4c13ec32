package io.schism.base.spi.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.thread.Deadline;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(300)
final class ShellIT {
    private static void await(String description, BooleanSupplier condition) {
        assertThat(Deadline.after(Duration.ofMinutes(3)).await(condition, Duration.ofMillis(10)))
                .as(description)
                .isTrue();
    }

    private static Shell shell(String tool) {
        return switch (tool) {
            case "setsid" -> Shell.withSetsid();
            case "perl" -> Shell.withPerl();
            default -> Shell.plain();
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"setsid", "perl", "sh"})
    void startsProcessInOwnGroupWhenSupported(String tool) throws IOException {
        Assumptions.assumeTrue(SearchPath.find(tool).isPresent(), tool + " is not on PATH");
        Assumptions.assumeTrue(SearchPath.find("ps").isPresent(), "ps is not on PATH (Debian: apt install procps)");
        Shell shell = shell(tool);

        Process process = shell.prepare("ps -o pgid= -p $$; exec sleep 600", List.of("name"))
                .start();
        try {
            String group =
                    process.inputReader(StandardCharsets.US_ASCII).readLine().strip();
            assertThat(group.equals(Long.toString(process.pid()))).isEqualTo(shell.usesProcessGroups());
        } finally {
            process.destroyForcibly();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"setsid", "perl", "sh"})
    void signalsTheWholeGroupOrAtLeastTheProcess(String tool) throws IOException, InterruptedException {
        Assumptions.assumeTrue(SearchPath.find(tool).isPresent(), tool + " is not on PATH");
        Shell shell = shell(tool);
        ProcessTable table = ProcessTable.ofThisMachine();
        Process process =
                shell.prepare("sleep 600 & echo $!; wait", List.of("name")).start();
        long child =
                Long.parseLong(process.inputReader(StandardCharsets.US_ASCII).readLine());

        shell.signal("STOP", process.pid());
        await("stopped", () -> table.state(process.pid()) == 'T');
        if (shell.usesProcessGroups()) {
            await("the child is stopped", () -> table.state(child) == 'T');
        }
        shell.signal("KILL", process.pid());

        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        if (shell.usesProcessGroups()) {
            await("no child left", () -> "XZ".indexOf(table.state(child)) >= 0);
            return;
        }
        ProcessHandle.of(child).ifPresent(ProcessHandle::destroyForcibly);
    }

    @Test
    void procAndPsTablesAgree() throws IOException {
        Assumptions.assumeTrue(SearchPath.find("ps").isPresent(), "ps is not on PATH (Debian: apt install procps)");
        Process process = new ProcessBuilder("sleep", "600").start();
        try {
            for (ProcessTable table : List.of(ProcessTable.ofThisMachine(), new ProcessTable.Ps())) {
                await("asleep", () -> table.state(process.pid()) == 'S');
                assertThat(table.command(process.pid())).contains("600");
                Shell.plain().signal("STOP", process.pid());
                await("stopped", () -> table.state(process.pid()) == 'T');
                Shell.plain().signal("CONT", process.pid());
            }
        } finally {
            process.destroyForcibly();
        }
        await("gone", () -> new ProcessTable.Ps().state(process.pid()) == ProcessTable.GONE);
        assertThat(ProcessTable.ofThisMachine().state(process.pid())).isEqualTo(ProcessTable.GONE);
        assertThat(ProcessTable.ofThisMachine().command(process.pid())).isEmpty();
    }
}
