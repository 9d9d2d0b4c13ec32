package io.schism.core.internal.supervisor;

import static io.schism.core.internal.supervisor.ScriptedCluster.N1;
import static io.schism.core.internal.supervisor.ScriptedCluster.N2;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.Lifecycle;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.Effect;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.replica.Observation;
import io.schism.core.internal.event.EventBus;
import io.schism.nemesis.Hazard;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.nemesis.control.ProcessExit;
import io.schism.nemesis.family.Hazards;
import io.schism.results.spi.result.Observed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class SupervisorTest {
    private static final String CRASH = "crash (panic: entry _ is missing)";
    private static final String UNKNOWN_HOST = """
            Exception in thread "main" java.net.UnknownHostException: b
            \tat app.Main.main(Main.java:3)
            """;
    private static final String REFUSAL = "level=fatal msg=\"timed out\"";

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final Hazards hazards = cluster.controls.hazards();
    private final List<String> repairs = new ArrayList<>();
    private final List<Observation> polls = new ArrayList<>();
    private Optional<String> obstacle = Optional.empty();
    private Path file;
    private Supervisor supervisor;

    @BeforeEach
    void watch(@TempDir Path directory) {
        file = directory.resolve("incidents.jsonl");
        supervisor =
                new Supervisor(cluster, cluster, cluster.controls, new IncidentLog(file), new EventBus(Duration.ZERO));
    }

    @AfterEach
    void close() {
        supervisor.close();
    }

    @Test
    void aKillByTheNemesisIsNoCrash() {
        cluster.controls.processes().restart(N1);

        assertThat(result().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void reportsACrashAndThenRestartsTheNode() {
        cluster.panic(N2);

        assertThat(anomalies()).containsExactly(CRASH);
        assertThat(result().reason()).startsWith("Crash: n2 exited with status 2");
        assertThat(result().evidence().get(0).explanation()).contains("entry 7 is missing");
        assertThat(cluster.state(N2)).isEqualTo(ProcessControl.State.RUNNING);
    }

    @Test
    void aCrashExplainsAStallOnlyUntilTheNodeIsReady() {
        cluster.panic(N2);
        supervisor.inspect();

        assertThat(supervisor.hasCrashed(N2)).isFalse();
    }

    @Test
    void aCrashExplainsOnlyTheStallOfItsOwnNodeAndBuild() {
        cluster.hung.add(N1);
        cluster.unstartable.add(N2);
        cluster.panic(N2);
        supervisor.inspect();
        recordLoad(0);
        RecoveryCheck check = new RecoveryCheck(supervisor, Duration.ZERO, new RepairableRun());
        UpgradeReferee referee = new UpgradeReferee(supervisor, check, Duration.ZERO, () -> false);

        assertThat(referee.stalled(List.of(N1, N2), Duration.ZERO)).isTrue();
        assertThat(file).content().contains("n1 did not serve").doesNotContain("n2 did not serve");

        cluster.controls.sharedBuilds().installed(N2, "store:2");

        assertThat(supervisor.hasCrashed(N2)).isFalse();
    }

    @Test
    void aLinkageErrorIsNoCrashAndHidesNoneOfAnotherNode() {
        cluster.exit(N1, 1, false, """
                Exception in thread "main" java.lang.NoClassDefFoundError: lib/Extra
                \tat app.Main.main(Main.java:3)
                """);

        assertThat(result().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result().reason()).startsWith("on n1, app.Main needs lib.Extra, which no jar");

        cluster.panic(N2);

        assertThat(anomalies()).containsExactly(CRASH);
    }

    @Test
    void aProbeForAnOptionalClassDoesNotHideACrash() {
        cluster.exit(N1, 1, false, """
                WARN epoll is unavailable
                java.lang.NoClassDefFoundError: lib/Epoll
                \tat app.Main.main(Main.java:2)
                Exception in thread "main" java.lang.IllegalStateException: corrupt
                \tat app.Main.main(Main.java:3)
                """);

        assertThat(result().verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void anErrorThatTheClusterStartedWithDoesNotHideACrash() {
        supervisor.tolerate("java.lang.NoClassDefFoundError: lib/Metrics"::equals);

        cluster.exit(N1, 1, false, """
                ERROR metrics are disabled
                java.lang.NoClassDefFoundError: lib/Metrics
                Exception in thread "main" java.lang.IllegalStateException: corrupt
                \tat app.Main.main(Main.java:3)
                """);

        assertThat(result().verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void aLaterFaultDoesNotHideACrash() {
        cluster.panic(N2);
        cluster.controls.processes().restart(N2);
        hazards.begin(1, Hazard.IO_ERROR, List.of(N2));

        assertThat(anomalies()).containsExactly(CRASH);
    }

    @Test
    void aFailedLookupAtTheStartIsExcusedByARestartPolicyAndHidesNoCrash() {
        cluster.withRestartPolicy.addAll(cluster.nodes());
        hazards.begin(1, Hazard.UNRESOLVED_NAME, cluster.nodes());
        cluster.exit(N1, 1, false, UNKNOWN_HOST);

        assertThat(result().verdict()).isEqualTo(Verdict.VALID);
        assertThat(cluster.state(N1)).isEqualTo(ProcessControl.State.DEAD);

        cluster.panic(N2);
        hazards.end(1, false);

        assertThat(anomalies()).containsExactly(CRASH);
        assertThat(cluster.state(N1)).isEqualTo(ProcessControl.State.RUNNING);
    }

    @ParameterizedTest
    @CsvSource({"true, false, INVALID", "false, false, VALID", "true, true, VALID"})
    void aFailedLookupIsACrashOnceTheProcessHasServed(boolean served, boolean restarted, Verdict expected) {
        cluster.withRestartPolicy.add(N1);
        hazards.begin(1, Hazard.UNRESOLVED_NAME, cluster.nodes());
        cluster.controls.processes().restart(N1);
        if (!served) {
            cluster.hung.add(N1);
        }
        supervisor.inspect();
        if (restarted) {
            cluster.controls.processes().restart(N1);
        }
        cluster.exit(N1, 1, false, UNKNOWN_HOST);

        assertThat(result().verdict()).isEqualTo(expected);
    }

    @Test
    void warningsOfFailedLookupsDoNotExcuseAnUnrelatedPanic() {
        cluster.withRestartPolicy.add(N1);
        hazards.begin(1, Hazard.UNRESOLVED_NAME, cluster.nodes());
        cluster.exit(N1, 2, false, "dial tcp: lookup n2: no such host\npanic: tocommit(9) is out of range");

        assertThat(result().verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void aFailedLookupAtTheStartIsACrashWithoutARestartPolicy() {
        hazards.begin(1, Hazard.UNRESOLVED_NAME, cluster.nodes());
        cluster.exit(N1, 1, false, UNKNOWN_HOST);

        assertThat(result().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result().reason()).contains("UnknownHostException", "restart: always");
    }

    @Test
    void aFailedLookupIsACrashOfANodeThatStartedAfterTheOutage() {
        cluster.withRestartPolicy.add(N1);
        hazards.begin(1, Hazard.UNRESOLVED_NAME, cluster.nodes());
        hazards.end(1, false);
        cluster.controls.processes().restart(N1);
        cluster.exit(N1, 1, false, UNKNOWN_HOST);

        assertThat(result().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result().reason()).doesNotContain("restart: always");
    }

    @Test
    void aFailedLookupIsACrashOfANodeThatWasUpBeforeTheOutage() {
        cluster.withRestartPolicy.add(N1);
        hazards.begin(1, Hazard.UNRESOLVED_NAME, cluster.nodes());
        long now = System.nanoTime();
        ProcessExit exit = new ProcessExit(
                N1,
                "",
                now - Duration.ofMinutes(1).toNanos(),
                now,
                1,
                false,
                UNKNOWN_HOST.lines().toList());

        assertThat(supervisor.exemptions.forExit(ExitDiagnosis.of(exit))).isEmpty();
    }

    @Test
    void restartsOnlyAReadyNodeThatHasHadAnIoErrorSinceItsStart() {
        hazards.begin(1, Hazard.IO_ERROR, List.of(N1, N2));
        hazards.end(1, false);
        cluster.controls.processes().restart(N1);

        new RecoveryCheck(supervisor, Duration.ZERO, new RepairableRun()).restartPossiblyHalted();

        assertThat(repairs).singleElement().asString().endsWith("n2");
        assertThat(result().guarantees().get(0).excusedCases()).isOne();
    }

    @Test
    void reportsANodeThatCannotRestartOnce() {
        cluster.unstartable.add(N2);
        cluster.kill(N2);

        assertThat(new RecoveryCheck(supervisor, Duration.ZERO, new RepairableRun()).awaitReady(Duration.ofMinutes(1)))
                .isPresent();
        assertThat(anomalies()).containsExactly("failed-restart (panic: entry _ is missing)");
    }

    @ParameterizedTest
    @EnumSource(value = Hazard.class, mode = EnumSource.Mode.EXCLUDE, names = "UNRESOLVED_NAME")
    void aHazardExcusesOnlyItsNodeAndItsInterval(Hazard hazard) {
        hazards.begin(1, hazard, List.of(N2));
        cluster.exit(N2, 1, false, REFUSAL);
        assertThat(result().verdict()).isEqualTo(Verdict.VALID);
        assertThat(result().guarantees().get(0).excusedCases()).isOne();
        assertThat(cluster.state(N2)).isEqualTo(ProcessControl.State.DEAD);

        cluster.exit(N1, 1, false, REFUSAL);
        assertThat(anomalies()).hasSize(1);

        hazards.end(1, false);
        supervisor.inspect();
        cluster.exit(N2, 1, false, REFUSAL);
        assertThat(anomalies()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({
        "MEMBERSHIP_CHANGE, 2, panic: bug, INVALID",
        "MEMBERSHIP_CHANGE, 139, serving, INVALID",
        "MEMBERSHIP_CHANGE, 1, serving, UNKNOWN",
        "MEMBERSHIP_CHANGE, 1, removed, VALID",
        "IO_ERROR, 139, serving, UNKNOWN",
        "IO_ERROR, 1, cannot sync, VALID",
        "IO_STALL, 1, serving, UNKNOWN",
        "MEMORY_LIMIT, 1, serving, UNKNOWN",
        "MEMORY_LIMIT, 137, serving, VALID",
        "CORRUPTION, 139, serving, VALID",
        "MEMBERSHIP_CHANGE, 0, removed, VALID",
        "MEMBERSHIP_CHANGE, 1, level=fatal msg=\"member has already been bootstrapped\", VALID",
        "MEMBERSHIP_CHANGE, 1, level=fatal msg=\"applied index is ahead of the commit\", INVALID",
        "MEMBERSHIP_CHANGE, 1, Exception in thread main java.lang.IllegalStateException: gap in the log, INVALID",
        "IO_STALL, 1, level=fatal msg=\"disk stall detected\", VALID",
        "IO_STALL, 1, level=fatal msg=\"applied index is ahead of the commit\", INVALID",
        "IO_ERROR, 1, level=fatal msg=\"failed to commit\" error=\"input/output error\", VALID",
        "IO_ERROR, 2, panic: applied index is ahead of the commit, INVALID",
        "MEMORY_LIMIT, 1, level=fatal msg=\"applied index is ahead of the commit\", INVALID",
        "MEMORY_LIMIT, 1, level=fatal msg=\"cannot install a snapshot\", INVALID",
        "IO_STALL, 2, panic: bug, INVALID",
        "IO_ERROR, 1, Terminating due to java.io.SyncFailedException: sync failed, VALID",
        "IO_ERROR, 1, Terminating due to java.lang.IllegalStateException: gap in the log, INVALID",
        "IO_ERROR, 1, Terminating due to java.lang.NullPointerException: file, INVALID",
        "CORRUPTION, 1, Terminating due to java.lang.IllegalStateException: gap in the log, VALID",
        "MEMBERSHIP_CHANGE, 1, Terminating due to a member that closed itself as follower, VALID",
        "IO_STALL, 1, Exception in thread main java.lang.NullPointerException, INVALID",
        "IO_STALL, 1, Exception in thread main java.io.IOException: timed out, VALID",
        "MEMBERSHIP_CHANGE, 1, Exception in thread main java.lang.ArrayIndexOutOfBoundsException: 3, INVALID",
        "MEMBERSHIP_CHANGE, 0, Exception in thread closer java.lang.NullPointerException, VALID",
        "IO_ERROR, 2, panic: cannot write, VALID",
        "IO_ERROR, 2, panic: runtime error: invalid memory address or nil pointer dereference, INVALID",
        "MEMORY_LIMIT, 2, panic: runtime error: index out of range [3] with length 3, INVALID",
        "CORRUPTION, 2, panic: runtime error: index out of range [3] with length 3, VALID",
        "CORRUPTION, 2, panic: wrong checksum, VALID",
        "MEMORY_LIMIT, 2, fatal error: out of memory, VALID"
    })
    void aHazardExcusesOnlyTheErrorsThatItCauses(Hazard hazard, int status, String log, Verdict expected) {
        hazards.begin(1, hazard, List.of(N2));
        cluster.remove(N2);
        cluster.exit(N2, status, false, log);

        assertThat(result().verdict()).isEqualTo(expected);
        assertThat(anomalies()).allMatch(anomaly -> anomaly.startsWith("crash"));
    }

    @ParameterizedTest
    @CsvSource({"2, panic: bug, INVALID", "0, removed, VALID"})
    void aTemporaryNodeMayStopButNotPanic(int status, String log, Verdict expected) {
        Node added = new Node("n4");
        cluster.start(added);
        cluster.exit(added, status, false, log);

        assertThat(result().verdict()).isEqualTo(expected);
    }

    @Test
    void anIndeterminateRemovalDoesNotExcuseAPanicWithoutAQuorum() {
        hazards.begin(1, Hazard.MEMBERSHIP_CHANGE, List.of(N2));
        hazards.end(1, true);
        cluster.panic(N2);
        cluster.nodes().forEach(cluster::kill);

        assertThat(anomalies()).containsExactly(CRASH);
    }

    @ParameterizedTest
    @CsvSource({
        "137, true, panic: bug, UNKNOWN",
        "137, false, serving, UNKNOWN",
        "130, false, serving, UNKNOWN",
        ", false, serving, UNKNOWN",
        "1, false, panic: bind: address already in use, UNKNOWN",
        "1, false, panic: write: no space left on device, UNKNOWN",
        "137, false, panic: bug, INVALID",
        ", false, panic: bug, INVALID",
        "139, false, serving, INVALID",
        "0, false, serving, INVALID"
    })
    void separatesTheMachineFromTheSystem(Integer status, boolean oomKilled, String log, Verdict expected) {
        cluster.exit(N2, status, oomKilled, log);

        assertThat(result().verdict()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsAVanishedMemberWithoutAddingItBack(boolean exits) {
        hazards.begin(1, Hazard.MEMBERSHIP_CHANGE, List.of(N1));
        hazards.end(1, true);
        cluster.remove(N2);
        if (exits) {
            cluster.exit(N2, 0, false, "removed");
        }

        assertThat(recover(0, Duration.ZERO)).isPresent();
        assertThat(anomalies()).containsExactly("lost-member (not removed by a fault)");
        assertThat(repairs).isEmpty();
    }

    @Test
    void addsBackTheTargetOfAnIndeterminateRemoval() {
        hazards.begin(1, Hazard.MEMBERSHIP_CHANGE, List.of(N2));
        hazards.end(1, true);
        cluster.remove(N2);
        cluster.exit(N2, 0, false, "removed");

        assertThat(recover(0, Duration.ZERO)).isEmpty();
        assertThat(result().verdict()).isEqualTo(Verdict.VALID);
        assertThat(repairs).containsExactly("n2 rejoins the cluster");
    }

    @Test
    void leavesARemovedNodeDownUntilItIsAddedBack() {
        hazards.begin(1, Hazard.MEMBERSHIP_CHANGE, List.of(N2));
        hazards.end(1, true);
        cluster.remove(N2);
        cluster.exit(N2, 0, false, "removed");

        supervisor.restartDeadNodes();
        assertThat(supervisor.allAlive(List.of(N2))).isFalse();

        assertThat(recover(0, Duration.ZERO)).isEmpty();
        cluster.panic(N2);
        supervisor.restartDeadNodes();
        assertThat(supervisor.allAlive(List.of(N2))).isTrue();
    }

    @Test
    void anIndeterminateRemovalDoesNotExcuseTheCrashOfAMember() {
        hazards.begin(1, Hazard.MEMBERSHIP_CHANGE, List.of(N2));
        hazards.end(1, true);
        cluster.exit(N2, 1, false, REFUSAL);

        assertThat(anomalies()).containsExactly("crash (timed out)");
    }

    @ParameterizedTest
    @CsvSource({
        "0.1, PT0S, , INVALID, No progress: n2 did not become ready",
        "0.9, PT0S, , INVALID, No progress: n2 did not become ready",
        "0.1, PT1H, , UNKNOWN, --ready-timeout",
        "0.1, PT0S, the run was stopped, UNKNOWN, stopped"
    })
    void aStallIsAFailureOnlyIfNothingElseExplainsIt(
            double pressure, Duration limit, String otherCause, Verdict verdict, String reason) {
        obstacle = Optional.ofNullable(otherCause);
        cluster.hung.add(N2);

        assertThat(recover(pressure, limit)).isPresent();
        assertThat(result().verdict()).isEqualTo(verdict);
        assertThat(result().reason()).contains(reason);
    }

    @ParameterizedTest
    @CsvSource({"n2, UNKNOWN", "n1, INVALID"})
    void aFailedClientExcusesOnlyTheStallOfItsNode(String failed, Verdict expected) {
        class WithFailedClient extends ScriptedCluster implements Lifecycle {
            @Override
            public Optional<String> clientFailure(Node node, Duration period) {
                return Optional.of("the client exited")
                        .filter(reason -> node.name().equals(failed));
            }
        }
        ScriptedCluster other = new WithFailedClient();
        supervisor.close();
        supervisor = new Supervisor(other, other, other.controls, new IncidentLog(file), new EventBus(Duration.ZERO));
        other.hung.add(N2);

        assertThat(recover(0, Duration.ZERO)).isPresent();
        assertThat(result().verdict()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"0.1, INVALID, did not become ready", "0.9, UNKNOWN, 90% of the time"})
    void overloadExplainsAStallThatThePeersShare(double pressure, Verdict verdict, String reason) {
        cluster.hung.addAll(List.of(N1, N2));

        assertThat(recover(pressure, Duration.ZERO)).isPresent();

        assertThat(result().verdict()).isEqualTo(verdict);
        assertThat(result().reason()).contains(reason);
    }

    @ParameterizedTest
    @CsvSource({"0.1, false, INVALID", "0.9, false, UNKNOWN", "0.9, true, INVALID"})
    void overloadExplainsTheStallOfOneNodeThatThenRecoversByItself(
            double pressure, boolean restarted, Verdict verdict) {
        recordLoad(pressure);
        if (restarted) {
            cluster.onLastSlowProbe = () -> cluster.controls.processes().restart(N2);
        }
        cluster.slowProbes.set(2);

        var _ = new RecoveryCheck(supervisor, Duration.ZERO, new RepairableRun())
                .stalled(List.of(N2), RecoveryCheck.NODE_NOT_READY, "n2 did not become ready", Duration.ofMinutes(1));

        assertThat(result().verdict()).isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({
        "n2, 11, 8, false, UNKNOWN",
        "n2, 11, 7, false, VALID",
        "n2, 0, 8, false, VALID",
        "n1, 11, 8, false, VALID",
        "n2, 11, 8, true, VALID"
    })
    void aHangIsUnknownIfTheNodeOutlivedItsDiskError(
            String polled, int second, long applied, boolean quorumLost, Verdict expected) {
        List<Node> halted = quorumLost ? List.of(N1, N2) : List.of(N2);
        hazards.begin(1, Hazard.IO_ERROR, halted);
        hazards.end(1, false);
        long time = supervisor.now() + Duration.ofSeconds(second).toNanos();
        for (long index : List.of(7L, applied)) {
            var timing = new Observation.Timing(time, time, false);
            polls.add(new Observation.Status(polled, timing, true, false, 1, null, null, index, index));
        }
        cluster.hung.addAll(halted);

        assertThat(recover(0, Duration.ZERO)).isEmpty();
        assertThat(result().verdict()).isEqualTo(expected);
    }

    @Test
    void restartsOnlyTheProcessThatHaltedOnAnInjectedError() {
        hazards.begin(1, Hazard.IO_ERROR, List.of(N2));
        hazards.end(1, false);
        cluster.hung.add(N2);
        assertThat(recover(0, Duration.ZERO)).isEmpty();
        assertThat(result().guarantees().get(0).excusedCases()).isOne();

        cluster.hung.add(N2);
        assertThat(recover(0, Duration.ZERO)).isPresent();
        assertThat(anomalies()).containsExactly("no-progress (node not ready)");
    }

    @ParameterizedTest
    @CsvSource({
        "membership, false, false, 0.1, VALID",
        "membership, true, false, 0.1, INVALID",
        "membership, true, false, 0.9, UNKNOWN",
        "membership, true, true, 0.1, VALID",
        "partition, true, false, 0.1, VALID"
    })
    void anUnhealedMembershipChangeDoesNotExcuseAQuorumWithoutALeader(
            String family, boolean leaderless, boolean secondNodeDown, double pressure, Verdict expected) {
        recordLoad(pressure);
        cluster.kill(N2);
        if (leaderless) {
            cluster.hung.addAll(cluster.nodes());
        }
        if (secondNodeDown) {
            cluster.kill(N1);
        }
        List<String> targets = List.of(N2.name());
        FaultPeriod unhealed = new FaultPeriod(
                1,
                family,
                "",
                StoredEffects.byName(family, ""),
                family,
                new FaultPeriod.Reach(targets, targets, List.of()),
                new FaultPeriod.Timing(0L, 0L, null, null, 0),
                new FaultPeriod.MeasuredEffect(true, "", Map.of()),
                "");

        new RecoveryCheck(supervisor, Duration.ZERO, new RepairableRun()).requireQuorum(List.of(unhealed), () -> false);

        assertThat(result().verdict()).isEqualTo(expected);
    }

    @Test
    void aNodeThatAFaultKeepsDownIsNotSaidToHaveExited() {
        try (var unused = cluster.controls.processes().kill(N2)) {
            assertThat(recover(0, Duration.ZERO).orElseThrow())
                    .endsWith("n2 is still stopped by a fault that was not healed");
        }
    }

    @Test
    void anUndecidedStallIsUnknown() {
        assertThat(result().verdict()).isEqualTo(Verdict.VALID);

        new RecoveryCheck(supervisor, Duration.ZERO, new RepairableRun())
                .undecided("no write", "n2 served no write", "the run was stopped");

        assertThat(result().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(Observed.of(result()).obstacles()).containsExactly("supervisor/no write");
    }

    @Test
    void aSuspendedHarnessCountsAsStarvation() {
        supervisor.load.record(0, 0);

        assertThat(supervisor.load.starvation(0, Duration.ofSeconds(2).toNanos()))
                .isEmpty();
        assertThat(supervisor.load.starvation(0, Duration.ofSeconds(9).toNanos()))
                .isPresent();
    }

    private void recordLoad(double pressure) {
        for (int second = 0; second < 600; second++) {
            supervisor.load.record(Duration.ofSeconds(second).toNanos(), pressure);
        }
    }

    private Optional<String> recover(double pressure, Duration stallLimit) {
        recordLoad(pressure);
        return new RecoveryCheck(supervisor, stallLimit, new RepairableRun()).awaitReady(Duration.ZERO);
    }

    /** Returns the result from the file alone, as after the harness was killed. */
    private CheckResult result() {
        supervisor.inspect();
        return new IncidentLog(file).result();
    }

    private List<String> anomalies() {
        return result().evidence().stream().map(found -> found.anomaly().id()).toList();
    }

    private final class RepairableRun extends ScriptedRun {
        @Override
        public Optional<String> obstacle() {
            return obstacle;
        }

        @Override
        public List<Observation> observations() {
            return polls;
        }

        @Override
        public void repair(String family, Effect effect, String name, Node node, Runnable work) {
            repairs.add(name);
            work.run();
        }
    }
}
