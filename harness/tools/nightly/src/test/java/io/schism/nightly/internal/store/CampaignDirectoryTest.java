package io.schism.nightly.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.json.Json;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Verdict;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeItem.Kind;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the format of {@code campaign.jsonl}. */
class CampaignDirectoryTest {
    private static final String BROKEN = """
            {"purpose":{"kind":"planned","number":3},"target":"etcd 3.5.9, local","workload":"store","faults":["kill@one"],"verdict":"invalid",\
            "reason":"replay: Stale read",\
            "failures":[{"checker":"replay","anomaly":"stale-read","bug":"stale","count":1,"message":"replay: Stale read",\
            "comparison":{"basis":"no-reference"}}],"incomplete":"","failedFast":false,\
            "started":"2026-12-20T21:03:04.005Z",\
            "durationMs":61500,"directory":"runs/store-1","metrics":{"okPerSecond":420.5,"outageMs":7},\
            "verifiedFaults":["kill@one"],"explanation":{"cause":"n1 led on","bug":"stale","reason":"the symptoms match","workaround":"read on"},\
            "arguments":["test","--seed","3"],"test":{"seed":3}}
            """;

    private static final String FAILED = """
            {"formatVersion":1,"purpose":{"kind":"planned","number":4},"target":"ratis, local","workload":"register","faults":[],"verdict":"failed","reason":"no disk",\
            "failures":[],"incomplete":"no disk","failedFast":false,\
            "started":"2026-12-20T21:04:05Z","durationMs":9,"directory":"","metrics":{},"verifiedFaults":[],\
            "explanation":{"cause":"","bug":"","reason":"","workaround":""},"arguments":[],"test":{}}
            """;

    @TempDir
    Path directory;

    @Test
    void ordersNamedCampaignsByTheirFirstRun() {
        Map.of("zebra", "2026-12-10", "2026-12-15", "2026-12-15", "apple", "2026-12-20")
                .forEach((name, day) -> CampaignDirectory.named(directory, name)
                        .write("campaign.jsonl", FAILED.replace("2026-12-20", day)));

        assertThat(CampaignDirectory.named(directory, "0-new").earlier())
                .extracting(CampaignDirectory::name)
                .containsExactly("apple", "2026-12-15", "zebra");
        assertThat(CampaignDirectory.named(directory, "2026-12-15").earlier())
                .extracting(CampaignDirectory::name)
                .containsExactly("zebra");
    }

    @Test
    void rejectsNameThatLeavesTheRunsDirectory() {
        assertThatThrownBy(() -> CampaignDirectory.named(directory, "../other")).hasMessageStartingWith("--name");
    }

    @Test
    void readsAndWritesRunsAndSkipsTruncatedLine() throws IOException {
        // Given two runs and a truncated line
        Path file = directory.resolve("campaign.jsonl");
        Files.writeString(file, BROKEN + FAILED + "{\"number\":5,\"pla");
        CampaignDirectory campaign = CampaignDirectory.at(directory);

        // When they are read and written again
        List<CampaignRun> runs = campaign.runs();
        runs.forEach(campaign::add);

        // Then
        CampaignRun broken = new CampaignRun(
                Purposes.of(3),
                new RunRequest(
                        "etcd 3.5.9, local",
                        "store",
                        List.of("kill@one"),
                        List.of("test", "--seed", "3"),
                        "",
                        TestSpec.parse("--seed 3")),
                new RunExecution(
                        Instant.parse("2026-12-20T21:03:04.005Z"),
                        61_500,
                        false,
                        "runs/store-1",
                        Map.of("okPerSecond", 420.5, "outageMs", 7.0),
                        List.of("kill@one")),
                SampleRuns.result(
                        Verdict.INVALID,
                        "replay: Stale read",
                        List.of(new Failure("replay", Anomaly.STALE_READ, "stale", 1, "replay: Stale read")),
                        ""),
                new Explanation(
                        Explanation.NONE.build(),
                        new Explanation.Cause("n1 led on", "stale", "the symptoms match", "read on"),
                        List.of()));
        assertThat(runs).hasSize(2).startsWith(broken);
        assertThat(broken.duration()).isEqualTo(Duration.ofMillis(61_500));
        assertThat(runs.get(1).verdict()).isNull();
        assertThat(runs.get(1).status()).isEqualTo("failed");
        List<String> lines = Files.readAllLines(file);
        assertThat(lines).hasSize(4);
        assertThat(Json.object(lines.get(3))).isEqualTo(Json.object(FAILED));
        assertThat(campaign.runs()).hasSize(4).element(2).isEqualTo(broken);
    }

    @Test
    void keepsTheScopeOfARunApartFromItsMetrics() {
        String line = FAILED.replace("\"metrics\":{}", """
                "metrics":{"ok":9.0,"checked.expiry":5.0,"excused.expiry":2.0,"check.power":0.0,"check.disk":0.0,"coverage.compaction":1.0},\
                "gaps":[{"kind":"check","ids":["power","disk"],"leftOut":"machine","reason":"no FUSE"},\
                {"kind":"condition","ids":["disk-fault"],"leftOut":"machine","reason":""}]""");
        CampaignDirectory campaign = CampaignDirectory.named(directory, "night");
        campaign.write("campaign.jsonl", line);
        CampaignRun run = campaign.runs().get(0);

        assertThat(run.execution().metrics()).containsOnlyKeys("ok", "coverage.compaction");
        assertThat(run.scope().items())
                .containsExactlyInAnyOrder(
                        ScopeItem.leftOut(Kind.CHECK, "power", Omission.Cause.MACHINE, "no FUSE"),
                        ScopeItem.leftOut(Kind.CHECK, "disk", Omission.Cause.MACHINE, "no FUSE"),
                        ScopeItem.checked(Kind.GUARANTEE, "expiry", 5).excusing(2),
                        ScopeItem.checked(Kind.CONDITION, "compaction", 1),
                        ScopeItem.leftOut(Kind.CONDITION, "disk-fault", Omission.Cause.MACHINE, ""));
        assertThat(Json.object(CampaignDirectory.lines(List.of(run)))).isEqualTo(Json.object(line));
    }

    @ParameterizedTest
    @CsvSource({
        "valid, '', valid, '', 0",
        "valid, no disk, unknown, no disk, 0",
        "unknown, '', unknown, no disk, 0",
        "failed, '', failed, no disk, 0",
        "invalid, '', invalid, '', 1"
    })
    void neverReadsABetterResultThanALineStates(
            String verdict, String incomplete, String status, String problem, int failures) {
        CampaignDirectory campaign = CampaignDirectory.named(directory, "night");
        campaign.write(
                "campaign.jsonl",
                FAILED.replace("\"failed\"", '"' + verdict + '"')
                        .replace("\"incomplete\":\"no disk", "\"incomplete\":\"" + incomplete));

        assertThat(campaign.runs().get(0))
                .extracting(
                        CampaignRun::status,
                        CampaignRun::incomplete,
                        run -> run.failures().size())
                .containsExactly(status, problem, failures);
    }

    @Test
    void rewritesItsRunsOnlyIfOneHasChanged() {
        CampaignDirectory campaign = CampaignDirectory.named(directory, "night");
        campaign.write("campaign.jsonl", BROKEN);
        CampaignRun run = campaign.runs().get(0);

        campaign.update(run);
        assertThat(campaign.runsFile()).hasContent(BROKEN);

        campaign.update(run.withReferenceInconclusive());
        assertThat(campaign.runs()).containsExactly(run.withReferenceInconclusive());
    }
}
