package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.linux.Requires;
import io.schism.ssh.internal.TestMachines;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** End-to-end tests of {@code --env ssh}, with network namespaces as hosts. */
@Timeout(300)
class SshRunIT {
    @TempDir
    Path directory;

    @Test
    void detectsStaleReadsAndPassesControlRun() throws Exception {
        Requires.etcd();
        String run =
                "test --system etcd --faults partition@one,clock:bump --fault-interval 2s --time-limit 10s --seed 1";
        try (TestMachines machines = new TestMachines(directory, 3)) {
            String before = machines.snapshot("m1");

            assertThat(schism(machines, run + " --set read=serializable")).contains("INVALID  register on etcd");
            assertThat(schism(machines, run)).containsPattern("\nVALID( without .*)?  register on etcd");
            assertThat(machines.snapshot("m1")).isEqualTo(before);
        }
    }

    @Test
    void tuneMeasuresHostsWithoutAddingLatency() throws Exception {
        Requires.etcd();
        try (TestMachines machines = new TestMachines(directory, 3)) {
            assertThat(schism(machines, "tune --check heartbeat=50ms,election-timeout=500ms --budget 10s"))
                    .contains("Measured failovers (leader killed)", "Measured on m1, m2, m3 before the nodes started");
        }
    }

    private String schism(TestMachines machines, String command) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
        arguments.addAll(List.of(
                "--env",
                "ssh",
                "--hosts",
                "m1,m2,m3",
                "--runs",
                directory.resolve("runs").toString()));
        return ForkedJvm.output(machines.variables(), arguments.toArray(String[]::new));
    }
}
