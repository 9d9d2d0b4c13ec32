package io.schism.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.Json;
import io.schism.cli.CommandRun;
import io.schism.linux.Requires;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import shaded.schism.tools.jackson.databind.JsonNode;

/** Runs the shard of a campaign whose only planned run is an exploration of an etcd that serves stale reads. */
@Timeout(900)
class ExploringCampaignIT {
    @TempDir
    Path directory;

    @Test
    void reportsAFailureWithTheIdOfExploreAndACommandThatReplaysIt() throws IOException {
        Requires.etcd();
        Path matrix = Files.writeString(
                directory.resolve("nightly.yaml"),
                "targets: [{system: etcd, nodes: 3, time-limit: 5m, against: none, set: {read: serializable}}]");

        CommandRun shard = CommandRun.of(
                "nightly",
                "--matrix=" + matrix,
                "--name=a",
                "--seed=1",
                "--max-runs=3",
                "--shard=2/3",
                "--runs=" + directory);
        CommandRun merge = CommandRun.of(
                "nightly",
                "merge",
                directory.resolve("campaigns/a").toString(),
                "--runs=" + directory.resolve("whole"));

        assertThat(shard.exit()).as(shard.out() + shard.err()).isEqualTo(1);
        assertThat(merge.exit()).as(merge.out() + merge.err()).isEqualTo(1);
        Path campaign = directory.resolve("whole/campaigns/a");
        JsonNode failures = Json.plainMapper()
                .readTree(campaign.resolve("summary.json").toFile())
                .get("failures");
        JsonNode failure = failures.get(0);
        String reproducer = failure.get("report").asString().replace("report.html", "reproducer.schedule");
        assertThat(campaign.resolve("campaign.html"))
                .content(StandardCharsets.UTF_8)
                .contains("href=\"" + reproducer + "\"");
        assertThat(campaign.resolve("summary.md"))
                .content(StandardCharsets.UTF_8)
                .contains(" replay ", reproducer);
        assertThat(campaign.resolve("junit.xml"))
                .content(StandardCharsets.UTF_8)
                .contains("explore: safety", reproducer);

        String replay = failure.get("repeat").asString().replaceFirst(".* replay ", "replay ");
        CommandRun replayed = CommandRun.of((replay + " --runs=" + directory).split(" "));
        assertThat(replayed.exit()).as(replayed.out() + replayed.err()).isEqualTo(1);

        Path baseline = Files.write(
                directory.resolve("baseline.yaml"),
                failures.findValuesAsString("id").stream()
                        .distinct()
                        .map(id -> "- {id: '" + id + "', reason: a test}")
                        .toList());
        CommandRun accepted = CommandRun.of((replay + " --runs=" + directory + " --baseline=" + baseline).split(" "));
        assertThat(accepted.out()).as(accepted.err()).contains("ACCEPTED");
    }
}
