package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreResponse;
import io.schism.cli.PublishedSchemas;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.linux.Requires;
import io.schism.nemesis.spi.Coverage;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.run.Scenarios;
import io.schism.results.spi.CoverageSummary;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the store workload on real clusters: linearizable configurations pass, and weaker ones are detected. */
@Timeout(600)
class StoreRunIT {
    private static final int MAX_RUNS = 4;

    @TempDir
    Path runs;

    @ParameterizedTest
    @ValueSource(strings = {"ratis", "etcd"})
    void passesHealthyClusters(String system) {
        if (system.equals("etcd")) {
            Requires.etcd();
        }
        CheckResult replay = replay(store(system).faults("none").timeLimit(Duration.ofSeconds(6)));

        assertThat(replay.verdict()).as(replay.reason()).isEqualTo(Verdict.VALID);
        assertThat((Long) replay.details().get("responses")).isPositive();
    }

    @Test
    void injectsNoLagWithoutFaults() {
        assertThat(WholeRun.of(store("ratis").faults("none").timeLimit(Duration.ofSeconds(3)))
                        .record()
                        .faults())
                .isEmpty();
    }

    /** Lag alone makes local reads stale. */
    @ParameterizedTest
    @CsvSource({"ratis, stale", "etcd, serializable"})
    void detectsStaleLocalReads(String system, String read) {
        if (system.equals("etcd")) {
            Requires.etcd();
        }
        assertDetected(
                store(system).settings(Map.of("read", read)).faults("lag").timeLimit(Duration.ofSeconds(8)));
    }

    @Test
    void detectsStaleDefaultReadsInRatis() {
        assertDetected(store("ratis")
                .settings(Map.of("read", "default", "election-timeout", "2s"))
                .plan(Path.of("builtin:drop-inbound-then-partition-leader"))
                .timeLimit(Duration.ofSeconds(23)));
    }

    /** Uses a scenario of its own, because the built-in ones can hit known bugs. */
    @Test
    void usesTargetedFaultsByDefaultAndRecordsReplayablePlan() throws IOException {
        assertThat(store("ratis").build().faults()).isEqualTo("targeted");
        Path scenarios = Files.writeString(runs.resolve("own-scenarios.yaml"), """
                - scenario: isolated-clients
                  plan:
                    - {fault: partition:client-node, hold: 1T, until: {event: role}}
                """);

        RunOutcome outcome = WholeRun.of(store("ratis")
                .with(TestKey.SCENARIOS, scenarios.toString())
                .settings(Map.of("read", "logged"))
                .seed(1)
                .timeLimit(Duration.ofSeconds(10)));

        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isEqualTo(Verdict.VALID);
        assertThat(outcome.record().info().configuration()).containsEntry("faults", "targeted");
        PublishedSchemas.assertValidVerdict(outcome.directory());
        assertThat(RunStore.open(outcome.directory()).readPlan().faults())
                .hasSameSizeAs(outcome.record().faults())
                .anyMatch(fault -> fault.fault().equals("lag"))
                .filteredOn(fault -> !fault.fault().equals("lag"))
                .isNotEmpty()
                .allMatch(fault -> fault.until().isPresent());
        assertThat(CoverageSummary.counts(outcome.combined()).keySet())
                .containsAll(Scenarios.forCluster(FaultCatalog.standard()).all().stream()
                        .flatMap(scenario -> scenario.coverage().stream())
                        .filter(condition -> condition != Coverage.LEASE_ACROSS_LEADERS) // Ratis has no leases
                        .toList());
    }

    /** With etcd 3.4's fixed 5,000 catch-up entries, only a restart makes a lagging member need a snapshot. */
    @Test
    @Tag("soak")
    void installsSnapshotAlthoughMembersKeepManyEntries() {
        Requires.etcd();
        RunOutcome outcome = WholeRun.of(
                store("etcd").settings(Map.of("catch-up-entries", "1000000")).timeLimit(Duration.ofSeconds(60)));

        assertThat(CoverageSummary.counts(outcome.combined()).get(Coverage.SNAPSHOT_INSTALLED))
                .isPositive();
    }

    @Test
    void usesRandomFaultsWhenAnOptionConfiguresThem() {
        RunOptions paced = store("ratis").faultInterval(Duration.ofSeconds(2));

        assertThat(paced.build().faults()).isEqualTo("partition,kill,pause");
        assertThatThrownBy(() -> paced.faults("targeted").build()).hasMessageContaining("--fault-interval");
    }

    @Test
    void keepsExplicitSettingsInTargetedRuns() {
        Map<String, String> explicit = Map.of("snapshot-threshold", "7", "etcd.max-wals", "3");
        Map<String, String> settings = store("etcd").settings(explicit).build().settings();
        assertThat(settings).containsAllEntriesOf(explicit);
        assertThat(settings.keySet())
                .filteredOn(name -> !name.startsWith("etcd.") && !name.equals("tokens")) // the seed draws these
                .containsOnly(
                        "snapshot-threshold",
                        "catch-up-entries",
                        "heartbeat",
                        "election-timeout",
                        "auth",
                        "corrupt-check");
        assertThat(store("etcd").settings(Map.of("heartbeat", "50ms")).build().settings())
                .doesNotContainKey("election-timeout");
        assertThat(store("etcd").faults("kill").build().settings()).isEmpty();
    }

    @Test
    void variesAuthenticationBySeedUnlessTheUserDecides() {
        assertThat(authentication(Map.of())).containsOnly("on", "off");
        assertThat(authentication(Map.of("auth", "off"))).containsOnly("off");
        assertThat(authentication(Map.of("proxy", "grpc"))).containsOnly("unset");
    }

    private Stream<String> authentication(Map<String, String> settings) {
        return IntStream.range(0, 20)
                .mapToObj(seed -> store("etcd")
                        .settings(settings)
                        .seed(seed)
                        .build()
                        .settings()
                        .getOrDefault("auth", "unset"));
    }

    @Test
    void replaysWithTheTimeoutsOfTheRecordedRun() throws IOException {
        Path plan = Files.writeString(runs.resolve("faults.jsonl"), "");
        Files.writeString(runs.resolve("test.yaml"), "{system: etcd, set: {read: serializable}}");
        Files.writeString(runs.resolve("run.json"), """
                {"workload": "store", "system": "etcd", "nodes": [], "concurrency": 0, "seed": 1,
                 "environment": "local", "started": "2020-01-01T00:00:00Z", "ended": null, "versions": {},
                 "resolved": {"set": {"heartbeat": "15ms", "election-timeout": "150ms", "auth": "on"}}}
                """);

        assertThat(store("etcd").plan(plan).build().settings())
                .isEqualTo(Map.of("heartbeat", "15ms", "election-timeout", "150ms", "auth", "on"));
        assertThat(store("etcd")
                        .plan(plan)
                        .settings(Map.of("heartbeat", "50ms", "proxy", "grpc"))
                        .build()
                        .settings())
                .containsOnlyKeys("heartbeat", "proxy");
    }

    @Test
    void startsFromPreloadedDataThatTheCheckersDoNotSee() {
        Requires.etcd();
        RunOptions options = store("etcd").faults("none").rate(100).timeLimit(Duration.ofSeconds(3));
        options.with(TestKey.PRELOAD, 5_000_000L);

        RunOutcome outcome = WholeRun.of(options);

        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isEqualTo(Verdict.VALID);
        assertThat(outcome.record().history().operations())
                .noneMatch(operation -> String.valueOf(operation.value()).contains("~~preload"))
                .filteredOn(operation ->
                        operation.type() == Operation.Type.OK && operation.f().equals("put"))
                .isNotEmpty()
                .allSatisfy(put -> assertThat(
                                StoreResponse.of(new Put("k", "v"), put.value()).revision())
                        .as("the revision after one put for each 32 kB")
                        .isGreaterThan(5_000 / 32));
    }

    @Test
    void rejectsRatisDirectoryContainingComma() {
        assertThatThrownBy(() -> replay(store("ratis").runs(runs.resolve("a,b")).faults("none")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("the path contains a comma");
    }

    private static void assertDetected(RunOptions options) {
        for (int seed = 1; seed <= MAX_RUNS; seed++) {
            CheckResult replay = replay(options.seed(seed));
            if (replay.verdict() == Verdict.INVALID) {
                assertThat(replay.evidence().get(0).anomaly().id()).isEqualTo("stale-read");
                return;
            }
        }
        throw new AssertionError("the seeded bug was not detected in " + MAX_RUNS + " runs");
    }

    private RunOptions store(String system) {
        return RunConfiguration.builder()
                .system(system)
                .workload("store")
                .nodes(3)
                .runs(runs);
    }

    private static CheckResult replay(RunOptions options) {
        return new TestRun(options.build(), line -> {})
                .execute().combined().parts().stream()
                        .filter(part -> part.checker().equals("replay"))
                        .findFirst()
                        .orElseThrow();
    }
}
