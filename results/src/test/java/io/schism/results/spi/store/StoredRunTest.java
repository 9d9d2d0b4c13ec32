package io.schism.results.spi.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryReader;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.replica.Observation;
import io.schism.checkers.spi.replica.Observation.AppliedRevision;
import io.schism.checkers.spi.replica.Observation.NoResponse;
import io.schism.checkers.spi.replica.Observation.Query;
import io.schism.checkers.spi.replica.Observation.StateHash;
import io.schism.checkers.spi.replica.Observation.Status;
import io.schism.checkers.spi.replica.Observation.Timing;
import io.schism.nemesis.control.Link;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.Results;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.TestFile;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a run stored on 22 December 2026, in the test resource {@code recorded}, stays readable. */
class StoredRunTest {
    @TempDir
    private Path directory;

    private final RunDirectory run = RunStore.open(recorded());

    private static Path recorded() {
        try {
            return Path.of(Objects.requireNonNull(StoredRunTest.class.getResource("recorded"))
                    .toURI());
        } catch (URISyntaxException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void readsRunInfo() {
        RunInfo info = run.readInfo().orElseThrow();

        assertThat(info.workload()).isEqualTo("register");
        assertThat(info.system()).isEqualTo("etcd");
        assertThat(info.environment()).isEqualTo("local");
        assertThat(info.nodes()).containsExactly("n1", "n2", "n3");
        assertThat(info.concurrency()).isEqualTo(12);
        assertThat(info.seed()).isEqualTo(1);
        assertThat(info.started()).isEqualTo(Instant.parse("2026-12-22T05:21:19.973094467Z"));
        assertThat(info.ended()).isEqualTo(Instant.parse("2026-12-22T05:22:01.300952609Z"));
        assertThat(info.commandLine())
                .startsWith("./schism", "test", "--system", "etcd")
                .endsWith("--seed", "1");
        assertThat(info.configuration())
                .hasSize(21)
                .containsEntry("nodes", 3L)
                .containsEntry("rate", 150L)
                .doesNotContainKey("plan")
                .containsEntry("targets", List.of("follower", "leader"))
                .containsEntry("set", Map.of("read", "serializable"));
        assertThat(info.versions())
                .hasSize(18)
                .containsEntry("software", "etcd")
                .containsEntry("pre-vote", "off");
    }

    @Test
    void readsFaults() {
        List<FaultPeriod> faults = run.readFaults();

        assertThat(faults).extracting(FaultPeriod::id).containsExactly(1L, 2L, 3L, 4L, 5L);
        assertThat(faults)
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("timing.lastSeen")
                .contains(
                        new FaultPeriod(
                                3,
                                "pause",
                                "leader",
                                StoredEffects.byName("pause", "leader"),
                                "pause n1",
                                new FaultPeriod.Reach(List.of("n1"), List.of("n1"), List.of()),
                                new FaultPeriod.Timing(3_270_000_000L, 9_556_008_831L, 11_061_959_374L, 229.625595, 0),
                                new FaultPeriod.MeasuredEffect(true, "n1 is paused", Map.of("n1", "paused")),
                                ""),
                        new FaultPeriod(
                                4,
                                "partition",
                                "leader-drop-inbound",
                                StoredEffects.byName("partition", "leader-drop-inbound"),
                                "partition n1,n2 ↛ n3",
                                new FaultPeriod.Reach(
                                        List.of("n3"),
                                        List.of(),
                                        List.of(new Link("n1", "n3"), new Link("n2", "n3")).stream()
                                                .map(Link::ends)
                                                .toList()),
                                new FaultPeriod.Timing(4_094_000_000L, 10_880_270_761L, 11_009_456_996L, 16.380157, 0),
                                new FaultPeriod.MeasuredEffect(
                                        false,
                                        "0 bytes held on 2 links",
                                        Map.of("affected", 0L, "unit", "bytes", "links", List.of("n1→n3", "n2→n3"))),
                                ""));
    }

    @Test
    void readsVerdict() throws IOException {
        CheckResult result = run.readChecks().orElseThrow();
        History history = HistoryReader.read(run.historyFile());

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.firstViolationTime()).hasValue(4_848_530_673L);
        assertThat(result.parts())
                .extracting(CheckResult::checker)
                .containsExactly(
                        "linearizable",
                        "final-reads",
                        "statistics",
                        "availability",
                        "answers",
                        "replica-consistency",
                        "nemesis");
        CheckResult linearizable = result.parts().get(0);
        assertThat(result.reason()).isEqualTo("linearizable: " + linearizable.reason());
        assertThat(linearizable.details()).containsEntry("model", "cas-register");
        Evidence evidence = linearizable.evidence().get(0);
        assertThat(evidence.anomaly().id()).isEqualTo("nonlinearizable");
        assertThat(evidence.message()).startsWith("read 1 on key 0 by process 7");
        assertThat(evidence.explanation()).startsWith(evidence.message()).endsWith("read 1\n");
        assertThat(evidence.operations()).extracting(Operation::index).containsExactly(2L, 22L, 42L, 59L, 64L, 82L);
        assertThat(history.operations()).containsAll(evidence.operations());
        assertThat(evidence.details()).containsEntry("lastState", List.of(0L)).containsEntry("confirmed", true);
        assertThat(evidence.drawing()).isNull();
    }

    @Test
    void readsObservationsAndRoles() throws IOException {
        List<Observation> observations = ObservationLog.read(run.replicasFile());

        assertThat(observations)
                .hasSize(35)
                .contains(
                        new Status(
                                "n3",
                                new Timing(4_343_946_544L, 6_605_484_592L, false),
                                true,
                                false,
                                2,
                                "n1",
                                "n1",
                                20,
                                19),
                        new StateHash(
                                "n3", new Timing(13_493_748_268L, 14_091_730_910L, false), 16, -1, -1_093_791_864),
                        new AppliedRevision("n3", new Timing(18_625_209_339L, 18_867_785_878L, true), 33, 16));
        assertThat(observations.get(0)).isInstanceOfSatisfying(NoResponse.class, silence -> {
            assertThat(silence.query()).isEqualTo(Query.STATUS);
            assertThat(silence.error()).startsWith("DEADLINE_EXCEEDED");
        });
        assertThat(run.readRoles())
                .hasSize(16)
                .contains(new RoleChange("n1", 0, 0, Role.FOLLOWER, 1))
                .extracting(RoleChange::role)
                .contains(Role.LEADER, Role.CANDIDATE);
    }

    @Test
    void writesTheSameContentInTheCurrentFormat() throws IOException {
        RunDirectory copy = new RunDirectory(directory);

        copy.writeTest(TestFile.read(recorded().resolve(TestFile.NAME)));
        copy.writeInfo(run.readInfo().orElseThrow());
        copy.writeVerdict(Results.of(run.readChecks().orElseThrow()), run.readNotes());

        assertThat(copy.infoFile())
                .usingCharset(StandardCharsets.UTF_8)
                .hasContent(Files.readString(run.infoFile()).replaceFirst("\n", "\n  \"formatVersion\" : 2,\n"));
        assertThat(copy.readChecks()).isEqualTo(run.readChecks());
        assertThat(copy.readNotes()).isEqualTo(run.readNotes());
        assertThat(copy.verdictFile())
                .content(StandardCharsets.UTF_8)
                .contains("\"formatVersion\" : 1", "\"message\"")
                .doesNotContain("contradicted_at", "\"contradiction\"");
    }
}
