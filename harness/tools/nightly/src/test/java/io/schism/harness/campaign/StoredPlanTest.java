package io.schism.harness.campaign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.harness.plugin.Plugins;
import io.schism.results.campaign.CampaignDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredPlanTest {
    private static final CampaignTarget TARGET = new CampaignTarget(
            "ratis, local",
            List.of(),
            List.of("register", "set"),
            List.of("kill@one", "kill@all", "pause@one", "partition@one"),
            1);

    @TempDir
    Path runs;

    @Test
    void fileHasTheSameRunsAndDigestWithoutTheEarlierCampaigns() throws IOException {
        StoredPlan withoutHistory = plan("tonight", Optional.empty());
        addEarlierCampaign();
        StoredPlan plan = plan("tonight", Optional.empty());

        StoredPlan read = StoredPlan.read(Files.writeString(runs.resolve("plan.json"), plan.json()));

        assertThat(firstRuns(read)).isEqualTo(firstRuns(plan)).isNotEqualTo(firstRuns(withoutHistory));
        assertThat(read.digest()).isEqualTo(plan.digest()).isNotEqualTo(withoutHistory.digest());
    }

    @Test
    void seedAloneDeterminesTheRuns() {
        StoredPlan first = plan("first", Optional.of(7L));
        addEarlierCampaign();

        assertThat(firstRuns(plan("second", Optional.of(7L)))).isEqualTo(firstRuns(first));
        assertThat(firstRuns(plan("first", Optional.of(8L)))).isNotEqualTo(firstRuns(first));
    }

    @Test
    void rejectsOtherFiles() throws IOException {
        for (String text : List.of("", "{}", "targets: []")) {
            Path file = Files.writeString(runs.resolve("other"), text);

            assertThatThrownBy(() -> StoredPlan.read(file)).hasMessageContaining("is not a campaign plan");
        }
    }

    private void addEarlierCampaign() {
        CampaignDirectory.named(runs, "earlier").write("campaign.jsonl", """
                {"number":1,"target":"ratis, local","workload":"set","faults":["kill@one"],"verdict":"valid",\
                "started":"2026-12-20T21:04:05Z","explanation":{}}
                """);
    }

    private StoredPlan plan(String name, Optional<Long> seed) {
        return StoredPlan.of(Plugins.installed(), CampaignDirectory.named(runs, name), List.of(TARGET), seed);
    }

    private static List<PlannedRun> firstRuns(StoredPlan stored) {
        return Stream.generate(new CampaignPlan(Plugins.installed(), stored)::next)
                .limit(10)
                .toList();
    }
}
