package io.schism.ssh.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.Await;
import io.schism.base.spi.process.ProcessTable;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that hosts clean themselves up when the harness is gone, and not before. */
@Timeout(300)
final class SelfHealingIT {
    private static final List<String> MACHINES = List.of("m1", "m2");
    /** How long a test watches the hosts. Longer than the heartbeat timeout after which a host's reaper cleans up. */
    private static final long OBSERVATION_NANOS = 12_000_000_000L;

    @TempDir
    Path directory;

    private TestMachines machines;
    private Process harness;
    private final Map<String, String> initialState = new HashMap<>();
    private List<Long> nodePids;

    @BeforeEach
    void startHarnessAndInjectFaults() throws IOException, InterruptedException {
        machines = new TestMachines(Files.createDirectory(directory.resolve("machines")), 2);
        for (String machine : MACHINES) {
            machines.run(
                    machine,
                    "nft 'add table inet others; add chain inet others input { type filter hook input priority 0; };"
                            + " add rule inet others input tcp dport 27380 accept'");
            initialState.put(machine, machines.snapshot(machine));
        }
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Drun=" + KillableHarnessMain.RUN,
                "-cp",
                System.getProperty("java.class.path"),
                KillableHarnessMain.class.getName(),
                directory.toString());
        builder.environment().putAll(machines.variables());
        harness = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
        nodePids = Arrays.stream(
                        new BufferedReader(new InputStreamReader(harness.getInputStream(), StandardCharsets.UTF_8))
                                .readLine()
                                .split(" "))
                .map(Long::valueOf)
                .toList();
        assertThat(isReachable()).as("m2 is reachable despite the partition").isFalse();
        assertThat(nodePids).allMatch(SelfHealingIT::alive);
    }

    @AfterEach
    void tearDown() throws IOException {
        if (harness != null) {
            harness.destroyForcibly();
        }
        if (machines != null) {
            machines.close();
        }
    }

    @Test
    void cleansUpHostsOnlyAfterHarnessIsKilled() throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (System.nanoTime() - start < OBSERVATION_NANOS) {
            assertThat(isReachable()).isFalse();
            Thread.sleep(200);
        }
        assertThat(nodePids).allMatch(SelfHealingIT::alive);

        signal("KILL", harness.pid());

        Await.until("the nodes are dead", () -> nodePids.stream().noneMatch(SelfHealingIT::alive));
        for (String machine : MACHINES) {
            Await.until("the host is back in its initial state", () -> isClean(machine));
        }
        assertThat(isReachable()).isTrue();
    }

    /** A stopped harness simulates a pulled network cable: its connections stay open, but it sends nothing. */
    @Test
    void expiresRulesWhenReaperIsDeadToo() throws IOException, InterruptedException {
        signal("STOP", harness.pid());
        machines.run("m1", "read -r pid rest </var/lib/schism/run/guard; kill -KILL $pid");

        Await.until("the reaper on m2 has cleaned up", () -> isClean("m2") && !alive(nodePids.get(1)));
        Await.until("packets pass again", this::isReachable);
        assertThat(alive(nodePids.get(0)))
                .as("the node survives without a reaper")
                .isTrue();
        harness.destroyForcibly().waitFor();

        SshClient ssh = new SshClient(machines.ssh());
        assertThat(SshHosts.clean(ssh, MACHINES))
                .containsExactly(
                        "m1: removed the leftovers of run " + KillableHarnessMain.RUN, "m2: nothing to clean up");
        assertThat(alive(nodePids.get(0))).isFalse();
        assertThat(isClean("m1")).isTrue();
    }

    /** Returns whether m1 can reach m2 on one of the run's ports. */
    private boolean isReachable() {
        try {
            String address = machines.run("m2", "set -- $(ip -4 -o address show eth0); echo ${4%/*}");
            return machines.run("m1", "timeout 0.5 bash -c ': >/dev/tcp/" + address + "/" + SshMachine.PROBE_PORT + "'")
                    .contains("refused");
        } catch (IOException e) {
            throw new AssertionError(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    private boolean isClean(String machine) {
        try {
            return machines.snapshot(machine).equals(initialState.get(machine));
        } catch (IOException e) {
            throw new AssertionError(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    private static void signal(String name, long pid) throws IOException, InterruptedException {
        new ProcessBuilder("kill", "-" + name, Long.toString(pid)).start().waitFor();
    }

    private static boolean alive(long pid) {
        char state = ProcessTable.ofThisMachine().state(pid);
        return state != 'X' && state != 'Z';
    }
}
