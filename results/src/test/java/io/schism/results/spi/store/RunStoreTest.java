package io.schism.results.spi.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.nemesis.Impact;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Before;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Begun;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Evidence;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Healed;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Planned;
import io.schism.nemesis.spi.lifecycle.NemesisProblem;
import io.schism.results.SampleRuns;
import io.schism.results.spi.Results;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunStoreTest {
    @TempDir
    private Path directory;

    @Test
    void laysOutTheDirectoryOfARun() {
        RunStore store = RunStore.at(directory.resolve("runs"));

        RunDirectory run = store.create(SampleRuns.info());
        run.writeTest(TestSpec.parse("--system ratis --seed 42 --set read=default"));

        assertThat(run.path()).isEqualTo(directory.resolve("runs/register/20261120T153012Z-42"));
        assertThat(run.readInfo()).contains(SampleRuns.info());
        assertThat(directory.resolve("runs/latest")).isSymbolicLink();
        assertThat(directory.resolve("runs/latest/run.json")).isRegularFile();
        assertThat(directory.resolve("runs/register/latest/run.json")).isRegularFile();
    }

    @Test
    void movesTheLinksToTheNewestRun() throws IOException {
        RunStore store = RunStore.at(directory);
        store.create(SampleRuns.info());

        RunDirectory second = store.create(SampleRuns.info());

        assertThat(second.path().getFileName().toString()).isEqualTo("20261120T153012Z-42-2");
        assertThat(store.latest().orElseThrow().path()).isEqualTo(second.path().toRealPath());
        assertThat(store.root().resolve("register/latest").toRealPath())
                .isEqualTo(second.path().toRealPath());
        assertThat(store.index().runs())
                .extracting(RunIndex.Entry::id)
                .containsExactly("register/20261120T153012Z-42-2", "register/20261120T153012Z-42");
    }

    @Test
    void readsTheVerdictAsItWasWritten() {
        RunRecord run = SampleRuns.transactions("<svg xmlns='http://www.w3.org/2000/svg'/>");
        RunDirectory stored = RunStore.at(directory).create(run.info());
        CheckResult result = run.result();
        assertThat(result).isNotNull();

        stored.writeVerdict(Results.of(result), List.of("a note"));

        CheckResult read = stored.readChecks().orElseThrow();
        assertThat(read.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(read.reason()).isEqualTo(result.reason());
        assertThat(read.parts()).containsExactly(result);
        assertThat(stored.readNotes()).containsExactly("a note");
        RunSummary listed = RunStore.at(directory).index().runs().get(0).summary();
        assertThat(listed.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(listed.reason()).isEqualTo(result.reason());
    }

    @Test
    void neverReadsADamagedVerdictAsValid() throws IOException {
        RunDirectory run = RunStore.at(directory).create(SampleRuns.info());
        Files.writeString(run.verdictFile(), "{\"verdict\": \"val");
        assertThatThrownBy(run::readChecks).isInstanceOf(RunStoreException.class);
        assertThat(RunStore.at(directory).index().runs().get(0).summary().verdict())
                .isEqualTo(Verdict.UNKNOWN);
        Files.writeString(
                run.verdictFile(), "{\"verdict\": \"fine\", \"reason\": \"\", \"notes\": [], \"checkers\": []}");
        assertThat(run.readChecks().orElseThrow().verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void readsAFailureFromAnInvalidVerdictThatListsNoChecker() throws IOException {
        RunDirectory run = RunStore.at(directory).create(SampleRuns.info());
        Files.writeString(run.verdictFile(), """
                {"verdict": "invalid", "reason": "lost", "notes": [], "checkers": []}""");

        assertThat(run.readFailures()).containsExactly(new Failure("run", Anomaly.UNSPECIFIED, "", 1, "lost"));
    }

    @Test
    void readsTheFaultsOfACrashedRun() throws IOException {
        RunDirectory run = RunStore.at(directory).create(SampleRuns.info());
        PlannedFault kill = new PlannedFault(1, Duration.ofNanos(5), Duration.ofNanos(10), "kill", "one", 99, Map.of());
        PlannedFault pause = new PlannedFault(2, Duration.ZERO, Duration.ZERO, "pause", "", 99, Map.of());
        List<Node> n1 = List.of(new Node("n1"));
        List<Node> n4 = List.of(new Node("n4"));
        Impact cut = Impact.cut(n1, Set.of(new Link("n1", "n2")));
        try (JsonLines log = new JsonLines(run.faultsFile())) {
            log.append(FaultLines.of(new FaultEvent(kill, 0, "kill one", List.of(), new Planned())));
            log.append(FaultLines.of(new FaultEvent(
                    kill,
                    6,
                    "kill n4",
                    n4,
                    new Begun(
                            Duration.ofNanos(3_500_000), Duration.ZERO, Before.UNKNOWN, Impact.down(n4), List.of()))));
            log.append(FaultLines.of(
                    new FaultEvent(kill, 7, "kill n4", n4, new Evidence(true, "4711 is gone", Map.of("pid", 4711)))));
            log.append(FaultLines.of(new FaultEvent(kill, 16, "kill n4", n4, new Healed(Duration.ZERO, 1))));
            log.append(FaultLines.of(new FaultEvent(
                    pause,
                    20,
                    "pause n1",
                    n1,
                    new Begun(Duration.ofMillis(1), Duration.ZERO, Before.UNKNOWN, cut, List.of()))));
            log.append(FaultLines.of(new FaultEvent(
                    pause,
                    30,
                    "pause n1",
                    n1,
                    new NemesisProblem(2, NemesisProblem.Kind.NOT_HEALED, "cannot be resumed"))));
        }
        assertThat(Files.readAllLines(run.faultsFile()))
                .extracting(line -> line.replace('"', '\''))
                .containsExactly(
                        "{'id':1,'event':'planned','time':0,'fault':'kill','variant':'one','name':'kill one',"
                                + "'at':5,'hold':10,'seed':99}",
                        "{'id':1,'event':'begun','time':6,'fault':'kill','variant':'one','name':'kill n4',"
                                + "'targets':['n4'],'latency':3500000,'late':0,'before':{},'down':['n4'],'millis':3.5}",
                        "{'id':1,'event':'evidence','time':7,'fault':'kill','variant':'one','name':'kill n4',"
                                + "'targets':['n4'],'verified':true,'message':'4711 is gone','measurements':{'pid':4711}}",
                        "{'id':1,'event':'healed','time':16,'fault':'kill','variant':'one','name':'kill n4',"
                                + "'targets':['n4'],'latency':0,'attempts':1,'millis':0.0}",
                        "{'id':2,'event':'begun','time':20,'fault':'pause','variant':'','name':'pause n1',"
                                + "'targets':['n1'],'latency':1000000,'late':0,'before':{},'cut':[['n1','n2']],'millis':1.0}",
                        "{'id':2,'event':'problem','time':30,'fault':'pause','variant':'','name':'pause n1',"
                                + "'targets':['n1'],'kind':'not-healed','problem':'cannot be resumed'}");
        Files.writeString(run.faultsFile(), Files.readString(run.faultsFile()) + "{\"id\": 2, \"event\": \"hea");

        List<FaultPeriod> faults = run.readFaults();

        assertThat(faults)
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("timing.lastSeen")
                .containsExactly(
                        new FaultPeriod(
                                1,
                                "kill",
                                "one",
                                StoredEffects.byName("kill", "one"),
                                "kill n4",
                                new FaultPeriod.Reach(List.of("n4"), List.of("n4"), List.of()),
                                new FaultPeriod.Timing(5L, 6L, 16L, 3.5, 0),
                                new FaultPeriod.MeasuredEffect(true, "4711 is gone", Map.of("pid", 4711L)),
                                ""),
                        new FaultPeriod(
                                2,
                                "pause",
                                "",
                                StoredEffects.byName("pause", ""),
                                "pause n1",
                                new FaultPeriod.Reach(
                                        List.of("n1"),
                                        List.of(),
                                        List.of(new Link("n1", "n2")).stream()
                                                .map(Link::ends)
                                                .toList()),
                                new FaultPeriod.Timing(null, 20L, null, 1.0, 0),
                                new FaultPeriod.MeasuredEffect(null, "", Map.of()),
                                "cannot be resumed"));
        assertThat(RunStore.at(directory).index().runs().get(0).summary().verdict())
                .isNull();
    }

    @Test
    void neverLeavesTheRunsDirectory() throws IOException {
        Path outside = Files.createDirectory(directory.resolve("outside"));
        RunStore store = RunStore.at(directory.resolve("runs"));
        RunInfo info = SampleRuns.info();

        RunDirectory odd = store.create(new RunInfo(
                "../../outside",
                info.system(),
                info.environment(),
                info.nodes(),
                info.concurrency(),
                info.seed(),
                info.started(),
                null,
                null,
                List.of(),
                Map.of(),
                Map.of()));
        Files.createSymbolicLink(directory.resolve("runs/set"), outside);
        Files.createSymbolicLink(directory.resolve("runs/register"), outside);
        Files.writeString(outside.resolve("run.json"), "{}");

        assertThat(odd.path().toRealPath()).startsWith(directory.resolve("runs").toRealPath());
        assertThatThrownBy(() -> store.create(info)).hasMessageContaining("leads out of the runs directory");
        Files.delete(directory.resolve("runs/latest"));
        assertThat(store.latest()).isEmpty();
        Files.createSymbolicLink(directory.resolve("runs/latest"), outside);
        assertThat(store.latest()).isEmpty();
        assertThat(store.runs()).hasSize(1);
    }

    @Test
    void reportsOneLineErrorWhenRunCannotBeCreated() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));

        assertThatThrownBy(() -> RunStore.at(file).create(SampleRuns.info()))
                .isInstanceOf(RunStoreException.class)
                .hasMessage("the runs directory " + file + " is a file; give a directory with --runs");
        assertThatThrownBy(() -> RunStore.at(file.resolve("below")).create(SampleRuns.info()))
                .isInstanceOf(RunStoreException.class)
                .hasMessageContaining("--runs")
                .hasMessageNotContaining("\n");
        assertThatThrownBy(() -> RunStore.at(Path.of("/proc/schism")).create(SampleRuns.info()))
                .isInstanceOf(RunStoreException.class)
                .hasMessageNotContaining("\n");
        assertThatThrownBy(() -> RunStore.open(directory)).hasMessageContaining("is not a run");
    }

    @Test
    void replacesFileWithoutLeavingTemporaryFiles() throws IOException {
        RunDirectory run = RunStore.at(directory).create(SampleRuns.info());

        run.writeReport("first");
        run.writeReport("second");

        assertThat(Files.readString(run.reportFile())).isEqualTo("second");
        try (var files = Files.list(run.path())) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .containsExactlyInAnyOrder(".owner", "run.json", "report.html");
        }
    }
}
