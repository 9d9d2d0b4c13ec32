package io.schism.harness.environment.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.harness.Await;
import io.schism.harness.Needs;
import io.schism.harness.clock.VdsoProbe;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.Finding;
import io.schism.nemesis.target.ClockControl;
import io.schism.nemesis.target.Link;
import io.schism.nemesis.target.LinkImpairment;
import io.schism.nemesis.target.NetworkControl.Imposed;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.ProcessControl;
import io.schism.nemesis.target.ProcessControl.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
final class SshEnvironmentTest {
    private static final Node N1 = new Node("n1");
    private static final Node N2 = new Node("n2");
    private static final Link LINK = new Link(N1, N2);

    @TempDir
    static Path folder;

    private static TestMachines machines;

    @TempDir
    Path logs;

    @BeforeAll
    static void make() throws IOException {
        machines = new TestMachines(folder, 3);
    }

    @AfterAll
    static void remove() throws IOException {
        if (machines != null) {
            machines.close();
        }
    }

    private SshEnvironment environment(String... hosts) {
        return SshEnvironment.create(new SshProgram(machines.ssh()), DoomedHarness.sleepers(List.of(hosts), logs));
    }

    @Test
    void cutsOnlyTheTrafficOfTheRun() throws IOException, InterruptedException {
        String before = machines.traces("m2");
        try (SshEnvironment environment = environment("m1", "m2")) {
            environment.start((site, all) -> DoomedHarness.sleep());
            assertThat(answered(environment)).isEqualTo(1);

            try (Imposed cut = environment.network().impose(new LinkImpairment.Drop(), List.of(LINK))) {
                assertThat(answered(environment)).isZero();
                assertThat(cut.affected()).isPositive();
                assertThat(other()).as("an unrelated port").contains("refused");
            }
            assertThat(answered(environment)).isEqualTo(1);

            try (Imposed cut =
                    environment.network().impose(new LinkImpairment.Drop(), List.of(new Link(Node.CLIENTS, N2)))) {
                assertThat(answered(environment)).as("peers").isEqualTo(1);
                assertThat(environment.processes().state(N2))
                        .as("SSH still works")
                        .isEqualTo(State.RUNNING);
                assertThat(cut.affected()).isZero();
            }
        }
        assertThat(machines.traces("m2")).isEqualTo(before);
    }

    private static long answered(SshEnvironment environment) {
        return environment.network().probe(List.of(LINK)).orElseThrow().answered();
    }

    private static String other() throws IOException, InterruptedException {
        String address = machines.run("m2", "set -- $(ip -4 -o address show eth0); echo ${4%/*}");
        return machines.run("m1", "timeout 2 bash -c ': >/dev/tcp/" + address + "/27377'");
    }

    @Test
    void startsStopsAndKillsNodes() {
        try (SshEnvironment environment = environment("m1")) {
            environment.start((site, all) -> DoomedHarness.sleep());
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
        }
    }

    @Test
    void givesANodeAClockOfItsOwnThatSurvivesPausesAndRestarts() {
        try (SshEnvironment environment = environment("m1")) {
            ClockControl clocks = environment.clocks().orElseThrow();
            assumeTrue(VdsoProbe.refusal().isEmpty(), "needs a kernel that lets the vDSO be changed");
            assertThat(clocks.refusal()).isEmpty();
            environment.start((site, all) -> DoomedHarness.sleep());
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

    /** Covers only the redirect. Testing netem itself needs a kernel that has it; see {@code .ci/virtual-machines}. */
    @Test
    void onlyPacketsOfTheRunTakeADetourAndTheGuardRemovesIt() throws IOException, InterruptedException {
        String lacks = machines.run(
                "m1",
                "unshare --net sh -c 'ip link add name x type ifb && nft \"add table netdev t;"
                        + " add chain netdev t c { type filter hook egress device lo priority 0; }; add rule netdev t c fwd to x\"'");
        assumeTrue(lacks.isEmpty(), "needs ifb and the egress hook: " + lacks);
        String before = machines.traces("m1");
        String card = machines.run("m1", "tc qdisc show dev eth0");
        String peer = Files.readString(folder.resolve("m2")).split(" ")[3];
        String passed = "tc -s qdisc show dev schism0";
        try (SshProgram program = new SshProgram(machines.ssh());
                SshMachine machine = new SshMachine(program, "m1", N1, () -> {})) {
            machine.take(DoomedHarness.RUN);
            machine.run("device", "schism0");
            machine.run("redirect", "one", peer, "schism0", 1);

            assertThat(machines.run("m1", "true >/dev/tcp/" + peer + "/22; " + passed))
                    .contains("refused", " 0 pkt");
            String ofTheRun = "true >/dev/tcp/" + peer + "/" + SshMachine.PROBE_PORT + "; " + passed;
            assertThat(machines.run("m1", ofTheRun)).contains("refused", " 1 pkt");
            assertThat(machines.run("m1", "tc qdisc show dev eth0")).isEqualTo(card);

            machine.run("end_redirect", "one");
            assertThat(machines.run("m1", ofTheRun)).contains("refused", " 1 pkt");
            machine.run("redirect", "two", peer, "schism0", 1);
        }
        assertThat(machines.traces("m1")).isEqualTo(before);
    }

    /** Without this offset, a clock drift would start with a jump of days. */
    @Test
    void knowsTheMonotonicClockOfAMachineThatWasStartedEarlier() throws IOException {
        assumeTrue(Files.exists(Path.of("/proc/self/ns/time")), "needs time namespaces");
        Path ssh = Files.writeString(
                logs.resolve("ssh"),
                "#!/bin/sh\nexec unshare --time --monotonic 31536000 --boottime 31536000 --fork " + machines.ssh()
                        + " \"$@\"\n");
        assertThat(ssh.toFile().setExecutable(true)).isTrue();
        try (SshProgram program = new SshProgram(ssh.toString());
                SshMachine machine = new SshMachine(program, "m1", N1, () -> {})) {
            machine.take("test");

            assertThat(Duration.ofNanos(new SshProcess(machine, 1, () -> false).monotonicLead()))
                    .isBetween(Duration.ofDays(364), Duration.ofDays(400));
        }
    }

    @Test
    void refusesBeforeAnythingIsChanged() throws IOException, InterruptedException {
        machines.run("m3", "rm /var/lib/schism/may-break");
        String before = machines.traces("m3");

        assertThatThrownBy(() -> environment("m1", "m3", "nowhere"))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageContaining("m3: fault injection is not enabled on this host")
                .hasMessageContaining("ssh m3 'sudo mkdir -p /var/lib/schism")
                .hasMessageContaining("nowhere: ssh: Could not resolve hostname");

        assertThat(machines.traces("m3")).isEqualTo(before);
        machines.run("m3", "touch /var/lib/schism/may-break");
        environment("m3").close();
    }

    @Test
    void refusesAMachineThatHasTwoNamesOrIsInUse() throws IOException {
        Files.copy(folder.resolve("m1"), folder.resolve("alias"));
        assertThatThrownBy(() -> environment("m1", "alias")).hasMessageContaining("alias: same host as m1");

        try (SshEnvironment first = environment("m1")) {
            assertThat(first.nodes()).containsExactly(N1);
            assertThatThrownBy(() -> environment("m1"))
                    .hasMessageContaining("m1: in use by run " + DoomedHarness.RUN + ";");
            assertThat(SshHosts.clean(new SshProgram(machines.ssh()), List.of("m1")))
                    .containsExactly("m1: skipped, in use by run " + DoomedHarness.RUN);
            assertThat(first.lost()).isEmpty();
        }
    }

    @Test
    void reportsPortsThatAFirewallBlocks() throws IOException, InterruptedException {
        List<String> hosts = List.of("m1", "m2");
        assertThat(SshHosts.findings(new SshProgram(machines.ssh()), hosts)).allMatch(Finding::works);
        machines.run(
                "m2",
                "nft 'add table inet wall; add chain inet wall input { type filter hook input priority 0; };"
                        + " add rule inet wall input tcp dport { 27379, 27380 } drop'");
        try {
            assertThat(SshHosts.findings(new SshProgram(machines.ssh()), hosts))
                    .filteredOn(finding -> !finding.works())
                    .map(finding -> finding.name() + ": " + finding.words())
                    .satisfiesExactly(
                            clients -> assertThat(clients).startsWith("m2: clients on this machine cannot reach"),
                            peers -> assertThat(peers).contains("m2: m1 cannot reach", "on TCP 27379, 27380;"));
            assertThatThrownBy(() -> environment("m1", "m2")).hasMessageContaining("m2: clients on this machine");
        } finally {
            machines.run("m2", "nft delete table inet wall");
        }
    }

    @Test
    void refusesThisMachineAndABusyPort() throws IOException, InterruptedException {
        Needs.program("perl", "perl");
        Files.writeString(folder.resolve("here"), ProcessHandle.current().pid() + " 127.0.0.1 1 127.0.0.1 22\n");
        assertThatThrownBy(() -> environment("here"))
                .hasMessageContaining("here: the harness itself runs on this host");

        String listen = "$| = 1; my $socket = IO::Socket::INET->new(LocalPort => " + SshMachine.PEER_PORT
                + ", Listen => 1) or die; print qq(up\\n); sleep 60";
        Process busy = new ProcessBuilder(machines.ssh(), "m2", "exec perl -MIO::Socket::INET -e '" + listen + "'")
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(busy.inputReader().readLine()).isEqualTo("up");
            assertThatThrownBy(() -> environment("m2"))
                    .hasMessageContaining("m2: port " + SshMachine.PEER_PORT + " is already in use");
        } finally {
            busy.destroyForcibly().waitFor();
        }
        environment("m2").close();
    }

    @Test
    void isLostWithAGuard() throws IOException, InterruptedException {
        try (SshEnvironment environment = environment("m2")) {
            machines.run("m2", "read -r pid rest </var/lib/schism/run/guard; kill -KILL $pid");

            Await.until("the loss is detected", () -> environment.lost().isPresent());

            assertThat(environment.lost()).contains("lost the connection to m2");
        }
        assertThat(machines.run("m2", "ls /var/lib/schism")).isEqualTo("may-break");
    }
}
