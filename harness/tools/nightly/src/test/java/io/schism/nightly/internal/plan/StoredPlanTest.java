package io.schism.nightly.internal.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.assess.EarlierCampaigns;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.SampleRuns;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoredPlanTest {
    private static final CampaignTarget TARGET = Plans.target(
            "ratis, local",
            TestSpec.EMPTY,
            List.of("register", "set"),
            List.of("kill@one", "kill@all", "pause@one", "partition@one"),
            1,
            Map.of(),
            "");

    @TempDir
    Path runs;

    private Baseline baseline = Baseline.EMPTY;

    @Test
    void planWithTheArgumentsOfItsClientInClearResumesOnlyWithThose() {
        StoredPlan stored = new StoredPlan(
                "night", 1, List.of(target(client("./c -pOne"))), List.of(), RunChooser.History.of(List.of()), true);
        Matrix matrix = Plans.matrix(Plugins.installed());

        stored.requireWithin(matrix, List.of(target(client("./c -pOne").withProgramSealed())));
        assertThatThrownBy(() -> stored.requireWithin(
                        matrix, List.of(target(client("./c -pTwo").withProgramSealed()))))
                .hasMessageContaining("the matrix does not offer");
    }

    private static TestSpec client(String command) {
        return TestSpec.EMPTY.withSettings(Map.of("program", command));
    }

    private static CampaignTarget target(TestSpec options) {
        return Plans.target("custom", options, TARGET.workloads(), TARGET.faults(), 1, Map.of(), "");
    }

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
    void planOfAnEarlierBuildHasNoIncidents() throws IOException {
        StoredPlan plan = plan("tonight", Optional.empty());

        StoredPlan earlier = StoredPlan.read(
                Files.writeString(runs.resolve("plan.json"), plan.json().replace(",\"incidents\":true", "")));

        assertThat(firstRuns(plan).getFirst().incidents()).isTrue();
        assertThat(firstRuns(earlier)).noneMatch(PlannedRun::incidents);
        assertThat(earlier.digest()).isNotEqualTo(plan.digest());
    }

    @Test
    void failedIncidentsAreRepeatedOnceWithTheirSeed() {
        addFailure("ratis, local", "set", "incidents", "7");

        assertThat(firstRuns(plan("tonight", Optional.empty())))
                .filteredOn(PlannedRun::incidents)
                .extracting(PlannedRun::seed)
                .containsExactly(7L);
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
        for (String text : List.of("", "[]", "targets: []")) {
            Path file = Files.writeString(runs.resolve("other"), text);

            assertThatThrownBy(() -> StoredPlan.read(file)).hasMessageContaining("is not a campaign plan");
        }
    }

    @Test
    void rebuildsARerunWithoutItsStoredArguments() {
        addFailure("ratis, local", "set", "kill@all", "7");

        assertThat(firstRuns(plan("tonight", Optional.empty())).get(1))
                .isEqualTo(PlannedRun.of(Plugins.installed(), TARGET, "set", List.of("kill@all"), 7));
        assertThat(plan("tonight", Optional.empty()).json()).doesNotContain("/bin/true");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            etcd, local  | set    | kill@all  | 7
            ratis, local | append | kill@all  | 7
            ratis, local | set    | power@all | 7
            ratis, local | set    | targeted  | 7
            ratis, local | set    | kill@all  | @file
            """)
    void doesNotRerunWhatTheMatrixExcludes(String target, String workload, String fault, String seed) {
        addFailure(target, workload, fault, seed);

        assertThat(plan("tonight", Optional.empty()).reruns()).isEmpty();
    }

    @Test
    void doesNotRerunAnAcceptedFailure() {
        addFailure("ratis, local", "set", "kill@all", "7");
        baseline = new Baseline(List.of(KnownBug.of("some-bug", "known")));

        assertThat(plan("tonight", Optional.empty()).reruns()).isEmpty();
    }

    private void addFailure(String target, String workload, String fault, String seed) {
        CampaignDirectory.named(runs, "earlier")
                .write("campaign.jsonl", SampleRuns.completed("""
                {"purpose":{"kind":"planned","number":1},"target":"%s","workload":"%s","faults":["%s"],"verdict":"invalid",\
                "test":{"binary":"/bin/true","seed":"%s"},"failures":[{"bug":"some-bug"}],\
                "started":"2026-12-20T21:04:05Z"}
                """.formatted(target, workload, fault, seed)));
    }

    private void addEarlierCampaign() {
        CampaignDirectory.named(runs, "earlier").write("campaign.jsonl", SampleRuns.completed("""
                {"purpose":{"kind":"planned","number":1},"target":"ratis, local","workload":"set","faults":["kill@one"],"verdict":"valid",\
                "started":"2026-12-20T21:04:05Z"}
                """));
    }

    private StoredPlan plan(String name, Optional<Long> seed) {
        return StoredPlan.of(
                CampaignDirectory.named(runs, name),
                EarlierCampaigns.before(CampaignDirectory.named(runs, name)),
                List.of(TARGET),
                seed,
                Plans.matrix(Plugins.installed()).gate(baseline));
    }

    private static List<PlannedRun> firstRuns(StoredPlan stored) {
        return Stream.generate(new CampaignPlan(Plugins.installed(), stored)::next)
                .limit(10)
                .toList();
    }
}
