package io.schism.ssh.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.api.Await;
import io.schism.api.environment.DoctorCheck;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.LaunchSpec;
import io.schism.base.spi.process.SearchPath;
import io.schism.base.spi.process.Subprocess;
import io.schism.linux.PtraceOnlyKernel;
import io.schism.linux.Requires;
import io.schism.linux.spi.clock.VdsoClocks;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.CpuControl;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.control.ProcessExit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
final class SshEnvironmentIT {
    private static final Node N1 = new Node("n1");
    private static final Node N2 = new Node("n2");
    private static final Link LINK = new Link(N1, N2);

    @TempDir
    static Path directory;

    private static TestMachines machines;

    @TempDir
    Path logs;

    @BeforeAll
    static void createHosts() throws IOException {
        machines = new TestMachines(directory, 3);
    }

    @AfterAll
    static void removeHosts() throws IOException {
        if (machines != null) {
            machines.close();
        }
    }

    private SshEnvironment environment(String... hosts) {
        return SshEnvironment.create(
                new SshClient(machines.ssh()), KillableHarnessMain.sleeperOptions(List.of(hosts), logs));
    }

    @Test
    void partitionsOnlyTrafficOfRun() throws IOException, InterruptedException {
        String before = machines.snapshot("m2");
        try (SshEnvironment environment = environment("m1", "m2")) {
            environment.start((config, all) -> KillableHarnessMain.sleep());
            assertThat(successfulProbes(environment)).isEqualTo(1);

            try (ActiveLinkImpairment partition =
                    environment.network().impair(new LinkImpairment.Drop(), List.of(LINK))) {
                assertThat(successfulProbes(environment)).isZero();
                assertThat(partition.affected()).isPositive();
                assertThat(probeUnrelatedPort()).as("an unrelated port").contains("refused");
            }
            assertThat(successfulProbes(environment)).isEqualTo(1);

            try (ActiveLinkImpairment partition =
                    environment.network().impair(new LinkImpairment.Drop(), List.of(new Link(Node.CLIENTS, N2)))) {
                assertThat(successfulProbes(environment)).as("peers").isEqualTo(1);
                assertThat(environment.processes().state(N2))
                        .as("SSH still works")
                        .isEqualTo(State.RUNNING);
                assertThat(partition.affected()).isZero();
            }
        }
        assertThat(machines.snapshot("m2")).isEqualTo(before);
    }

    private static long successfulProbes(SshEnvironment environment) {
        return environment.network().probe(List.of(LINK)).orElseThrow().succeeded();
    }

    private static String probeUnrelatedPort() throws IOException, InterruptedException {
        String address = machines.run("m2", "set -- $(ip -4 -o address show eth0); echo ${4%/*}");
        return machines.run("m1", "timeout 2 bash -c ': >/dev/tcp/" + address + "/27377'");
    }

    @Test
    void throttlesNodeAcrossRestartsAndRemovesItsCgroup() throws IOException, InterruptedException {
        String before = machines.snapshot("m1");
        try (SshEnvironment environment = environment("m1")) {
            CpuControl cpu = environment.cpu().orElseThrow();
            assumeTrue(cpu.unsupportedReason().isEmpty(), "needs cgroups with CPU quotas");
            environment.prepare(Set.of(Control.CPU));
            String shell = SearchPath.find("sh").orElseThrow().toString();
            environment.start((config, all) -> new LaunchSpec(List.of(shell, "-c", "while :; do :; done"), Map.of()));

            try (CpuControl.CpuLimit limit = cpu.limit(N1, 0.01)) {
                Await.until("n1 is throttled", () -> limit.throttled() > 3);
                environment.processes().kill(N1);
                environment.processes().start(N1);
                long earlier = limit.throttled();
                Await.until("n1 is throttled again", () -> limit.throttled() > earlier + 3);
            }
            assertThat(machines.snapshot("m1")).contains("/schism-" + KillableHarnessMain.RUN);
        }
        assertThat(machines.snapshot("m1")).isEqualTo(before);
    }

    @Test
    void startsStopsAndKillsNodes() throws IOException, InterruptedException {
        try (SshEnvironment environment = environment("m1")) {
            environment.start((config, all) -> KillableHarnessMain.sleep());
            ProcessControl processes = environment.processes();
            long first = processes.pid(N1).orElseThrow();

            processes.pause(N1);
            assertThat(processes.state(N1)).isEqualTo(State.PAUSED);
            processes.resume(N1);
            assertThat(processes.state(N1)).isEqualTo(State.RUNNING);
            processes.pause(N1);
            processes.kill(N1);
            assertThat(processes.state(N1)).isEqualTo(State.DEAD);
            processes.start(N1);
            assertThat(processes.pid(N1).orElseThrow()).isNotEqualTo(first);
            processes.terminate(N1);
            assertThat(processes.state(N1)).isEqualTo(State.DEAD);
            assertThat(processes.takeExits()).isEmpty();

            processes.start(N1);
            machines.run("m1", "kill -KILL " + processes.pid(N1).orElseThrow());
            Await.until("the node has exited", () -> processes.state(N1) == State.DEAD);
            processes.start(N1);
            assertThat(processes.takeExits()).extracting(ProcessExit::node).containsExactly(N1);
        }
    }

    @Test
    void keepsClockSkewAcrossPauseAndRestartWhereOnlyATracerMayWrite() throws IOException {
        Path ssh = Files.writeString(
                directory.resolve("ssh-to-ptrace-only-kernel"),
                "#!/bin/sh\nLD_PRELOAD=" + PtraceOnlyKernel.library(directory) + " exec " + machines.ssh()
                        + " \"$@\"\n");
        assertThat(ssh.toFile().setExecutable(true)).isTrue();
        assertThat(Subprocess.run(Duration.ofMinutes(1), ssh.toString(), "m1", PtraceOnlyKernel.UNTRACED_WRITE)
                        .output())
                .contains(PtraceOnlyKernel.REFUSAL);
        try (SshEnvironment environment = SshEnvironment.create(
                new SshClient(ssh.toString()), KillableHarnessMain.sleeperOptions(List.of("m1"), logs))) {
            ClockControl clocks = environment.clocks().orElseThrow();
            assumeTrue(VdsoClocks.probe().isEmpty(), "needs a kernel that lets the vDSO be changed");
            assertThat(clocks.unsupportedReason()).isEmpty();
            environment.start((config, all) -> KillableHarnessMain.sleep());
            ProcessControl processes = environment.processes();

            processes.pause(N1);
            clocks.skew(N1, new ClockControl.Skew(Duration.ofHours(1), 0), ClockControl.Skew.NONE);
            assertThat(processes.state(N1)).isEqualTo(State.PAUSED);

            processes.kill(N1);
            processes.start(N1);
            assertThat(processes.state(N1)).isEqualTo(State.RUNNING);
            assertThat(clocks.offset(N1)).isBetween(Duration.ofMinutes(59), Duration.ofMinutes(61));
        }
    }

    /**
     * Covers only the redirection of packets to an ifb device. Testing netem itself needs a kernel that has it; see
     * {@code src/test/netem/virtual-machines.sh}.
     */
    @Test
    void redirectsOnlyTrafficOfRunAndCleansUp() throws IOException, InterruptedException {
        String probeError = machines.run(
                "m1",
                "unshare --net sh -c 'ip link add name x type ifb && nft \"add table netdev t;"
                        + " add chain netdev t c { type filter hook egress device lo priority 0; }; add rule netdev t c fwd to x\"'");
        assumeTrue(probeError.isEmpty(), "needs ifb and the egress hook: " + probeError);
        String before = machines.snapshot("m1");
        String interfaceQdisc = machines.run("m1", "tc qdisc show dev eth0");
        String peer = Files.readString(directory.resolve("m2")).split(" ")[3];
        String showStats = "tc -s qdisc show dev schism0";
        try (SshClient program = new SshClient(machines.ssh());
                SshMachine machine = new SshMachine(program, "m1", N1, () -> {})) {
            machine.acquire(KillableHarnessMain.RUN);
            machine.run("device", "schism0");
            machine.run("redirect", "one", peer, "schism0", 1);

            assertThat(machines.run("m1", "true >/dev/tcp/" + peer + "/22; " + showStats))
                    .contains("refused", " 0 pkt");
            String connectToRunPort = "true >/dev/tcp/" + peer + "/" + SshMachine.PROBE_PORT + "; " + showStats;
            assertThat(machines.run("m1", connectToRunPort)).contains("refused", " 1 pkt");
            assertThat(machines.run("m1", "tc qdisc show dev eth0")).isEqualTo(interfaceQdisc);

            machine.run("end_redirect", "one");
            assertThat(machines.run("m1", connectToRunPort)).contains("refused", " 1 pkt");
            machine.run("redirect", "two", peer, "schism0", 1);
        }
        assertThat(machines.snapshot("m1")).isEqualTo(before);
    }

    /**
     * Clock drift is computed on the host's monotonic clock. Without that clock's offset from the harness's clock, a
     * drift fault would start with a clock jump of days.
     */
    @Test
    void measuresMonotonicOffsetOfHostWithLongerUptime() throws IOException {
        assumeTrue(Files.exists(Path.of("/proc/self/ns/time")), "needs time namespaces");
        Path ssh = Files.writeString(
                logs.resolve("ssh"),
                "#!/bin/sh\nexec unshare --time --monotonic 31536000 --boottime 31536000 --fork " + machines.ssh()
                        + " \"$@\"\n");
        assertThat(ssh.toFile().setExecutable(true)).isTrue();
        try (SshClient program = new SshClient(ssh.toString());
                SshMachine machine = new SshMachine(program, "m1", N1, () -> {})) {
            machine.acquire("test");

            assertThat(Duration.ofNanos(new SshProcess(machine, 1).monotonicClockOffset()))
                    .isBetween(Duration.ofDays(364), Duration.ofDays(400));
        }
    }

    @Test
    void rejectsUnusableHostsBeforeChangingAnything() throws IOException, InterruptedException {
        machines.run("m3", "rm /var/lib/schism/may-break");
        String before = machines.snapshot("m3");

        assertThatThrownBy(() -> environment("m1", "m3", "nowhere"))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageContaining("m3: fault injection is not enabled on this host")
                .hasMessageContaining("ssh m3 'sudo mkdir -p /var/lib/schism")
                .hasMessageContaining("nowhere: ssh: Could not resolve hostname");

        assertThat(machines.snapshot("m3")).isEqualTo(before);
        machines.run("m3", "touch /var/lib/schism/may-break");
        environment("m3").close();
    }

    @Test
    void rejectsDuplicateHostAndHostInUse() throws IOException {
        Files.copy(directory.resolve("m1"), directory.resolve("alias"));
        assertThatThrownBy(() -> environment("m1", "alias")).hasMessageContaining("alias: same host as m1");

        try (SshEnvironment first = environment("m1")) {
            assertThat(first.nodes()).containsExactly(N1);
            assertThatThrownBy(() -> environment("m1"))
                    .hasMessageContaining("m1: in use by run " + KillableHarnessMain.RUN + ";");
            assertThat(SshHosts.clean(new SshClient(machines.ssh()), List.of("m1")))
                    .containsExactly("m1: skipped, in use by run " + KillableHarnessMain.RUN);
            assertThat(first.lossReason()).isEmpty();
        }
    }

    @Test
    void reportsPortsThatAFirewallBlocks() throws IOException, InterruptedException {
        List<String> hosts = List.of("m1", "m2");
        assertThat(SshHosts.check(new SshClient(machines.ssh()), hosts)).allMatch(DoctorCheck::passed);
        machines.run(
                "m2",
                "nft 'add table inet wall; add chain inet wall input { type filter hook input priority 0; };"
                        + " add rule inet wall input tcp dport { 27379, 27380 } drop'");
        try {
            assertThat(SshHosts.check(new SshClient(machines.ssh()), hosts))
                    .filteredOn(check -> !check.passed())
                    .map(check -> check.name() + ": " + check.message())
                    .satisfiesExactly(
                            clients -> assertThat(clients).startsWith("m2: clients on this machine cannot reach"),
                            peers -> assertThat(peers).contains("m2: m1 cannot reach", "on TCP 27379, 27380;"));
            assertThatThrownBy(() -> environment("m1", "m2")).hasMessageContaining("m2: clients on this machine");
        } finally {
            machines.run("m2", "nft delete table inet wall");
        }
    }

    @Test
    void rejectsLocalHostAndBusyPort() throws IOException, InterruptedException {
        Requires.program("perl", "perl");
        Files.writeString(directory.resolve("here"), ProcessHandle.current().pid() + " 127.0.0.1 1 127.0.0.1 22\n");
        assertThatThrownBy(() -> environment("here"))
                .hasMessageContaining("here: the harness itself runs on this host");

        String listen = "$| = 1; my $socket = IO::Socket::INET->new(LocalPort => " + SshMachine.PEER_PORT
                + ", Listen => 1) or die; print qq(up\\n); sleep 60";
        Process busy = new ProcessBuilder(machines.ssh(), "m2", "exec perl -MIO::Socket::INET -e '" + listen + "'")
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(busy.inputReader(StandardCharsets.UTF_8).readLine()).isEqualTo("up");
            assertThatThrownBy(() -> environment("m2"))
                    .hasMessageContaining("m2: port " + SshMachine.PEER_PORT + " is already in use");
        } finally {
            busy.destroyForcibly().waitFor();
        }
        environment("m2").close();
    }

    @Test
    void reportsLossWhenReaperDies() throws IOException, InterruptedException {
        try (SshEnvironment environment = environment("m2")) {
            machines.run("m2", "read -r pid rest </var/lib/schism/run/guard; kill -KILL $pid");

            Await.until("the loss is detected", () -> environment.lossReason().isPresent());

            assertThat(environment.lossReason()).contains("lost the connection to m2");
        }
        assertThat(machines.run("m2", "ls /var/lib/schism")).isEqualTo("may-break");
    }
}
