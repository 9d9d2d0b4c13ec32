package io.schism.core.internal.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.spi.liveness.MemberOutages;
import io.schism.core.internal.event.EventBus;
import io.schism.core.internal.progress.ServingCheck;
import io.schism.nemesis.Hazard;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks scripted histories in which each of three members has one client. */
class ServingCheckTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final MemberOutages history = new MemberOutages(NODES::get);
    private final MemberOutages probed = new MemberOutages(NODES::get);
    private long index;
    private long excused;
    private boolean stopped;

    @TempDir
    Path directory;

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "healthy, ok ok ok, ok ok ok, VALID, 0",
        "times out, ok ok ok, ok ok timeout, INVALID, 0",
        "refuses, ok ok ok, ok ok unavailable, INVALID, 0",
        "returns errors, ok ok ok, ok ok other, INVALID, 0",
        "two members fail, ok ok ok, ok timeout timeout, INVALID, 0",
        "never responded, ok ok timeout, ok ok timeout, INVALID, 0",
        "stops redirecting, ok not-leader not-leader, ok not-leader timeout, INVALID, 0",
        "former leader redirects, ok not-leader not-leader, not-leader ok not-leader, VALID, 0",
        "former leader refuses, ok unavailable unavailable, unavailable ok unavailable, VALID, 2",
        "learner, ok ok unavailable, ok ok unavailable, VALID, 1"
    })
    void reportsAMemberThatFailsUnlessItsRoleExplainsIt(
            String name, String first, String later, Verdict verdict, long exemptions) {
        send(history, first);
        send(history, later);
        send(probed, later);

        assertThat(verdict()).isEqualTo(verdict);
        assertThat(excused).isEqualTo(exemptions);
    }

    @ParameterizedTest
    @CsvSource({"ok timeout ok, VALID", "ok timeout timeout, INVALID"})
    void aDiskErrorExcusesOnlyItsNode(String outcomes, Verdict expected) {
        cluster.controls.hazards().begin(1, Hazard.IO_ERROR, List.of(ScriptedCluster.N2));
        cluster.controls.hazards().end(1, false);
        send(history, "ok ok ok");
        send(history, outcomes);
        send(probed, outcomes);

        assertThat(verdict()).isEqualTo(expected);
        assertThat(excused).isOne();
    }

    @ParameterizedTest
    @CsvSource({"true, VALID", "false, UNKNOWN"})
    void aLongOutageThatEndsInTheProbeNeedsAFault(boolean fault, Verdict expected) {
        send(history, "ok ok ok");
        send(history, "ok ok timeout");
        long healedAt = fault ? now() : 0;
        send(probed, "ok ok ok");

        assertThat(verdict(healedAt)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"true, true, VALID", "true, false, UNKNOWN", "false, true, UNKNOWN"})
    void aStoppedProbeSuspectsOnlyAMemberThatFailedWithoutAFault(boolean stop, boolean fault, Verdict expected) {
        send(history, "ok ok ok");
        send(history, "ok ok timeout");
        stopped = stop;

        assertThat(verdict(fault ? now() : 0)).isEqualTo(expected);
    }

    /** Records a minute of writes, with one outcome for each node. */
    private void send(MemberOutages outages, String outcomes) {
        List<String> byNode = List.of(outcomes.split(" "));
        for (int call = 0; call < 300; call++) {
            int process = call % NODES.size();
            String outcome = byNode.get(process);
            Type type = switch (outcome) {
                case "ok" -> Type.OK;
                case "timeout" -> Type.INFO;
                default -> Type.FAIL;
            };
            outages.accept(new Operation(index++, now(), process, Type.INVOKE, "write", null, 1L, null));
            outages.accept(
                    new Operation(index++, now(), process, type, "write", null, 1L, type == Type.OK ? null : outcome));
        }
    }

    private long now() {
        return Duration.ofMillis(100 * index).toNanos();
    }

    private Verdict verdict() {
        return verdict(0);
    }

    private Verdict verdict(long healedAt) {
        Duration limit = Duration.ofSeconds(30);
        IncidentLog incidents = new IncidentLog(directory.resolve("incidents.jsonl"));
        try (Supervisor supervisor =
                new Supervisor(cluster, cluster, cluster.controls, incidents, new EventBus(Duration.ZERO))) {
            for (int second = 0; second < 600; second++) {
                supervisor.load.record(Duration.ofSeconds(second).toNanos(), 0);
            }
            ServingCheck check =
                    new ServingCheck(new RecoveryCheck(supervisor, limit, new ScriptedRun()), NODES, history, healedAt);
            check.conclude(probed, limit, stopped);
            excused = check.exemptions()
                    .map(result -> result.guarantees().get(0).excusedCases())
                    .orElse(0L);
        }
        return incidents.result().verdict();
    }
}
