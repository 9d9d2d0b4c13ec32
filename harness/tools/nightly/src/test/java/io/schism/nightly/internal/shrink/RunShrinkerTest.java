package io.schism.nightly.internal.shrink;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.stats.Statistics;
import io.schism.core.spi.options.Jobs;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.process.MachineCapacity;
import io.schism.nightly.internal.process.ScriptedRuns;
import io.schism.nightly.internal.replay.RunReproducer;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.StoredJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Shrinks the run of {@link ScriptedRuns}. */
@Timeout(300)
@DisabledOnOs(OS.WINDOWS)
@Tag("ci")
class RunShrinkerTest {
    private static final String FAILS_WITH_PARTITION = "[ $partitions = 0 ] || anomaly=stale-read";
    private static final TestSpec SAME_BUILD = TestSpec.EMPTY.with(TestKey.BINARY, "/builds/1/etcd");

    private final List<String> lines = new CopyOnWriteArrayList<>();
    private ScriptedRuns scripted;

    @BeforeEach
    void storeRun(@TempDir Path directory) throws IOException {
        scripted = new ScriptedRuns(directory);
    }

    @Test
    void startsWithTheLastFaultOfTheFailingNodeAndTheOriginalSeed() throws IOException {
        RunReproducer shrunk = shrink(FAILS_WITH_PARTITION);

        assertThat(lines.get(1))
                .isEqualTo("trying partition@one (leader) for 4.00 s; 48 clients of store on 3 nodes for 6s");
        assertThat(shrunk.describe())
                .isEqualTo("4 rounds of partition@one (leader) for 3.00 s; 12 clients of store on 3 nodes for 17s");
        assertThat(shrunk.faults()).allSatisfy(step -> {
            assertThat(step.fault().parameters())
                    .containsEntry("nodes", "n2,n3,n1")
                    .containsEntry("leader", "n2");
            assertThat(step.fault().hold()).hasSeconds(3);
        });
        assertThat(List.of(shrunk.expected().failed(), shrunk.expected().runs()))
                .containsExactly(5, 5);
        assertThat(TestFile.format(shrunk.test())).doesNotContain("/builds/1/etcd");
        assertThat(scripted.calls())
                .hasSize(9)
                .allMatch(call -> call.contains(" seed: 7 ") && call.contains("binary: /builds/1/etcd "));
        assertThat(lines)
                .filteredOn(line -> line.matches(" +\\d+ +\\d+ s  (failed|passed).*"))
                .hasSize(9);
    }

    @Test
    void findsTheSameReproducerWithSeveralJobs() throws IOException {
        RunShrinker shrinker = RunShrinker.of(
                Plugins.installed(),
                scripted.schism(FAILS_WITH_PARTITION),
                RunStore.open(scripted.run),
                SAME_BUILD,
                Duration.ofMinutes(10),
                lines::add);
        shrinker.useMachine(new MachineCapacity(new Jobs(3, 3), () -> 0, Duration.ZERO, InstantSource.system()));

        RunReproducer shrunk =
                new RunReproducer(TestFile.read(shrinker.run().reproducer().orElseThrow()));

        assertThat(shrunk.describe())
                .isEqualTo("4 rounds of partition@one (leader) for 3.00 s; 12 clients of store on 3 nodes for 17s");
        assertThat(List.of(shrunk.expected().failed(), shrunk.expected().runs()))
                .containsExactly(5, 5);
        assertThat(lines).anyMatch(line -> line.startsWith("job 3 is trying"));
    }

    @Test
    void givesALighterLoadALongerFaultAndAShorterCallTimeout() throws IOException {
        edit("test.yaml", "\"seed\": 7,", "\"seed\": 7, \"call-timeout\": \"4s\",");
        edit("faults.jsonl", "\"time\":19000000000", "\"time\":15500000000");
        edit("faults.jsonl", "\"seed\":1,", "\"seed\":1,\"until\":{\"event\":\"role\",\"role\":\"leader\"},");

        RunReproducer shrunk = shrink(FAILS_WITH_PARTITION);

        assertThat(shrunk.test().get(TestKey.CALL_TIMEOUT)).hasMillis(500);
        assertThat(shrunk.faults()).isNotEmpty().allSatisfy(step -> {
            assertThat(step.fault().hold()).hasSeconds(3);
            assertThat(step.fault().until()).isEmpty();
        });
    }

    @Test
    void givesASlowSystemALongerCallTimeoutAndLeadIn() throws IOException {
        edit("test.yaml", "\"seed\": 7,", "\"seed\": 7, \"call-timeout\": \"4s\",");
        History slowWrite = History.of(List.of(
                new Operation(0, 0, 0, Operation.Type.INVOKE, "write", null, 1L, null),
                new Operation(1, 600_000_000, 0, Operation.Type.OK, "write", null, 1L, null)));
        String statistics = StoredJson.line(new Statistics().check(slowWrite, Budget.ofDefaults()));
        edit("verdict.json", "\"checkers\": [", "\"checkers\": [" + statistics + ",");

        RunReproducer shrunk = shrink(FAILS_WITH_PARTITION);

        assertThat(shrunk.test().get(TestKey.CALL_TIMEOUT)).hasMillis(1800);
        assertThat(shrunk.faults().get(0).fault().at()).hasSeconds(3);
    }

    @Test
    void playsTheWholeRunBeforeSlowStartsUseUpTheBudget() throws IOException {
        edit("run.json", "\"ended\": null", "\"ended\": \"2020-01-01T00:10:30Z\"");

        var unused = shrink("[ $(wc -l < \"$plan\") != 6 ] || anomaly=stale-read");

        assertThat(lines.get(2)).contains("passed");
        assertThat(lines.get(3)).startsWith("trying 6 faults");
    }

    @Test
    void givesAViolationWithoutFaultsMoreTimeThanItTook() throws IOException {
        Files.writeString(scripted.run.resolve("faults.jsonl"), "");

        var unused = search("", Duration.ofMinutes(10));

        assertThat(lines.get(1)).endsWith("for 2s");
        assertThat(lines.get(3)).endsWith("for 57s");
    }

    @Test
    void keepsTheRecordedTimingIfTheFailureNeedsIt() throws IOException {
        edit("faults.jsonl", "\"time\":19000000000", "\"time\":15500000000");
        edit("faults.jsonl", "\"seed\":1,", "\"seed\":1,\"until\":{\"event\":\"role\",\"role\":\"leader\"},");

        RunReproducer shrunk = shrink("grep partition \"$plan\" | grep -q until && anomaly=stale-read");

        assertThat(shrunk.faults())
                .hasSize(4)
                .allMatch(step -> step.fault().until().isPresent());
    }

    @Test
    void suspectsAFaultThatDeposedTheLeaderAlthoughItSparedTheFailingNode() throws IOException {
        edit("verdict.json", "\"process\": 1", "\"process\": 2");

        var unused = shrink(FAILS_WITH_PARTITION);

        assertThat(lines.get(1)).contains("partition@one (leader)", "kill@one (follower)");
    }

    @Test
    void startsWithTheLastLagIfTheRunHadNoOtherFault() throws IOException {
        edit("faults.jsonl", "\"fault\":\"kill\",\"variant\":\"one\"", "\"fault\":\"lag\",\"variant\":\"follower\"");
        edit(
                "faults.jsonl",
                "\"fault\":\"partition\",\"variant\":\"one\"",
                "\"fault\":\"lag\",\"variant\":\"follower\"");

        var unused = shrink("grep -q lag \"$plan\" && anomaly=stale-read");

        assertThat(lines.get(1)).startsWith("trying lag@follower");
        assertThat(lines.get(2)).contains("failed");
    }

    @Test
    void acceptsAnotherAnomalyOfTheSameGuaranteeButNotOfAnother() throws IOException {
        assertThat(search("anomaly=lease-expired-early", Duration.ofMinutes(10)).reproducer())
                .isEmpty();
        assertThat(lines).anyMatch(line -> line.contains("passed, but had another failure"));

        assertThat(shrink("[ $partitions = 0 ] || anomaly=write-out-of-order").faults())
                .hasSize(4);
    }

    @Test
    void startsAfreshAfterASearchThatReproducedNothing() throws IOException {
        assertThat(search("", Duration.ofMinutes(10)).lines())
                .singleElement()
                .asString()
                .contains("Shrink again");

        assertThat(shrink(FAILS_WITH_PARTITION).faults()).hasSize(4);
    }

    @Test
    void repeatsInconclusiveTrialsWithoutCountingThem() throws IOException {
        RunReproducer shrunk =
                shrink("if [ $((call % 2)) = 1 ]; then verdict=unknown; else " + FAILS_WITH_PARTITION + "; fi");

        assertThat(shrunk.faults()).hasSize(4);
        assertThat(List.of(shrunk.expected().failed(), shrunk.expected().runs()))
                .containsExactly(5, 5);
    }

    @Test
    void repeatsAFaultThatFailsOnlySometimes() throws IOException {
        RunReproducer shrunk = shrink("[ $((partitions + call % 2)) -lt 2 ] || anomaly=stale-read");

        assertThat(shrunk.faults()).map(step -> step.fault().label()).hasSize(4).containsOnly("partition@one");
        assertThat(shrunk.expected().failed()).isEqualTo(shrunk.expected().runs());
    }

    @Test
    void undoesAReductionThatFailedByLuck() throws IOException {
        RunReproducer shrunk = shrink("[ $partitions = 0 -a $call != 2 ] || anomaly=stale-read");

        assertThat(lines.get(3)).startsWith("trying 0 faults");
        assertThat(lines.get(4)).contains("failed");
        assertThat(shrunk.faults()).map(step -> step.fault().label()).containsOnly("partition@one");
        assertThat(shrunk.expected().failed()).isEqualTo(shrunk.expected().runs());
    }

    @Test
    void triesARecentCrashOnItsOwn() throws IOException {
        RunReproducer shrunk = shrink("grep -q 'id: 4,' \"$plan\" && anomaly=stale-read");

        assertThat(lines.get(3)).startsWith("trying kill@one (follower) for");
        assertThat(lines.get(4)).contains("failed");
        assertThat(shrunk.faults()).map(step -> step.fault().label()).containsOnly("kill@one");
    }

    @Test
    void growsTheGuessUntilItFailsAndThenRemovesFaults() throws IOException {
        RunReproducer shrunk = shrink("grep -q 'id: 1,' \"$plan\" && " + "[ $partitions != 0 ] && anomaly=stale-read");

        assertThat(shrunk.faults()).map(step -> step.fault().id()).containsExactly(1, 5, 7, 11, 13, 17, 19, 23);
    }

    @Test
    void dropsAGuessThatDivergesAlsoWhenItResumes() throws IOException {
        String behavior =
                "case \"$test\" in *'concurrency: 96'*) " + FAILS_WITH_PARTITION + " ;; *) isolated=n2 ;; esac";

        RunReproducer shrunk = shrink(behavior);
        List<String> calls = scripted.calls();

        assertThat(lines.get(2)).contains("inconclusive: the replay diverged");
        assertThat(lines.get(3)).startsWith("trying");
        assertThat(shrink(behavior)).isEqualTo(shrunk);
        assertThat(scripted.calls()).isEqualTo(calls);
    }

    @Test
    void reducesTheClientsIfANarrowerWorkloadMissesTheBug() throws IOException {
        edit("verdict.json", "\"f\": \"get\"", "\"f\": \"changes\"");

        RunReproducer shrunk = shrink("case \"$test\" in *'workload: store'*) " + FAILS_WITH_PARTITION + " ;; esac");

        assertThat(lines.get(1)).contains("clients of watch");
        assertThat(shrunk.describe()).contains("12 clients of store");
    }

    @Test
    void resumesWithoutRepeatingTrials() throws IOException {
        RunReproducer first = shrink(FAILS_WITH_PARTITION);
        List<String> calls = scripted.calls();

        assertThat(shrink(FAILS_WITH_PARTITION)).isEqualTo(first);
        assertThat(scripted.calls()).isEqualTo(calls);
    }

    @Test
    void startsNoTrialThatExceedsTheBudget() throws IOException {
        RunShrinker.Result result = search(FAILS_WITH_PARTITION, Duration.ofSeconds(1));

        assertThat(result.reproducer()).isEmpty();
        assertThat(result.lines()).singleElement().asString().contains("ran out of time");
        assertThat(scripted.calls()).isEmpty();
    }

    private void edit(String name, String text, String replacement) throws IOException {
        Path file = scripted.run.resolve(name);
        assertThat(file).content(StandardCharsets.UTF_8).contains(text);
        Files.writeString(file, Files.readString(file).replace(text, replacement));
    }

    private RunReproducer shrink(String behavior) throws IOException {
        Optional<Path> file = search(behavior, Duration.ofMinutes(10)).reproducer();
        assertThat(file).as("%s", lines).isPresent();
        return new RunReproducer(TestFile.read(file.orElseThrow()));
    }

    private RunShrinker.Result search(String behavior, Duration budget) throws IOException {
        return RunShrinker.of(
                        Plugins.installed(),
                        scripted.schism(behavior),
                        RunStore.open(scripted.run),
                        SAME_BUILD,
                        budget,
                        lines::add)
                .run();
    }
}
