package io.schism.nightly.internal.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.spi.Coverage;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Explanation;
import io.schism.nightly.internal.store.Purposes;
import io.schism.nightly.internal.store.RunExecution;
import io.schism.nightly.internal.store.RunRequest;
import io.schism.nightly.internal.store.SampleRuns;
import io.schism.results.spi.result.ScopeText;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequirementsTest {
    private static final String TARGET = "ratis, local";

    @TempDir
    Path directory;

    @Test
    void requiresTheConditionsThatTheFaultsOfATargetProvoke() throws IOException {
        CampaignRun missing = run(Map.of("ok", 2e4, "coverage.stale-leader-read", 0.0, "coverage.clock-fault", 0.0));

        assertThat(unmet("", Map.of(), missing))
                .startsWith("not checked: ")
                .endsWith(" on " + TARGET + " (increase --budget, or add waive: [stale-leader-read] to nightly.yaml)");
        assertThat(unmet("", Map.of(), missing, run(Map.of("coverage.stale-leader-read", 1.0))))
                .isEmpty();
        assertThat(unmet("waive: [stale-leader-read]", Map.of(), missing)).isEmpty();
    }

    @Test
    void requiresDiskFaultsOnlyWhereTheyAreAvailable() throws IOException {
        CampaignRun run = run(Map.of("ok", 2e4, "coverage.disk-fault", 0.0));
        CampaignTarget withDisks =
                Plans.target(TARGET, TestSpec.EMPTY, List.of("store"), List.of("disk:full"), 1, Map.of(), "");

        assertThat(unmet("", Map.of("disk:full", "no FUSE"), run)).isEmpty();
        assertThat(obstacle(Plans.matrix(Plugins.installed()), withDisks, List.of(run)))
                .contains("waive: [disk-fault]");
    }

    @Test
    void requiresAMinimumOfWorkOnEachTarget() throws IOException {
        CampaignRun slow = run(Map.of("ok", 5e3));

        assertThat(unmet("", Map.of())).contains("0 of 10,000");
        assertThat(unmet("", Map.of(), slow)).contains("5,000 of 10,000 successful operations", "waive: [work]");
        assertThat(unmet("", Map.of(), slow, slow)).isEmpty();
        assertThat(unmet("waive: [work]", Map.of(), slow)).isEmpty();
    }

    @Test
    void steersARunWithRandomFaultsTowardAnUnmetCondition() throws IOException {
        CampaignRun missing = run(Map.of("coverage.stale-leader-read", 0.0, "coverage.disk-fault", 0.0));
        CampaignRun met = run(Map.of("coverage.stale-leader-read", 1.0));

        assertThat(steered("", "kill@one", missing, missing, missing)).isEqualTo("store disk:full,pause@leader");
        assertThat(steered("", "kill@one", missing, missing, met)).isEqualTo("store disk:full");
        assertThat(steered("waive: [disk-fault]", "kill@one", missing, missing, met))
                .isEqualTo("set kill@one");
        assertThat(steered("", "kill@one", missing, missing)).as("too early").isEqualTo("set kill@one");
        assertThat(steered("", "targeted", missing, missing, missing)).isEqualTo("set targeted");
    }

    @Test
    void triesEachProvokingFaultBeforeItRepeatsOne() throws IOException {
        Map<String, Double> missing = Map.of(
                "coverage.stale-leader-read",
                0.0,
                "coverage.disk-fault",
                0.0,
                "coverage.clock-fault",
                0.0,
                "coverage.version-change",
                0.0);
        CampaignRun tried = run(List.of("pause@leader", "disk:full", "clock:bump"), missing);

        assertThat(steered("", "kill@one", run(missing), run(missing), tried)).contains("upgrade:mix");
    }

    @Test
    void stopsSteeringTowardAConditionThatItsFaultDoesNotProvoke() throws IOException {
        CampaignRun tried = run(List.of("pause@leader"), Map.of("coverage.stale-leader-read", 0.0));

        assertThat(steered("", "kill@one", tried, tried, tried)).isEqualTo("store pause@leader");
        assertThat(steered("", "kill@one", tried, tried, tried, tried)).isEqualTo("set kill@one");
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd", "ratis"})
    void requiresASnapshotInstallationAndProvokesItWithFrequentSnapshots(String system) {
        Plugins plugins = Plugins.installed();
        CampaignTarget target = Plans.target(
                TARGET,
                TestSpec.parse("--system " + system),
                List.of("set", "store"),
                List.of("kill@one", "partition@one"),
                1,
                Map.of(),
                "");
        List<CampaignRun> runs = Collections.nCopies(3, run(Map.of("ok", 2e4, "coverage.snapshot-installed", 0.0)));

        PlannedRun steered = new Steering(Plans.matrix(plugins), List.of(target), name -> Optional.empty())
                .adjust(PlannedRun.of(plugins, target, "set", List.of("kill@one"), 3), runs);

        assertThat(obstacle(Plans.matrix(plugins), target, runs)).contains("waive: [snapshot-installed]");
        assertThat(steered.arguments()).contains("builtin:node-left-behind");
        assertThat(steered.faults()).containsExactly("partition@one");
        assertThat(steered.test().get(TestKey.SET)).isNotEmpty().isEqualTo(target.frequentSnapshots(plugins));
    }

    @Test
    void requiresAnExplorationOnlyIfTheMatrixAsksForOne() throws IOException {
        CampaignRun run = run(Map.of("ok", 2e4));

        assertThat(unmet("explore: true", Map.of(), run))
                .contains("not checked: lock-step (not available on any target");
        assertThat(unmet("", Map.of(), run)).isEmpty();
    }

    @Test
    void rejectsAnUnknownWaiver() {
        assertThatThrownBy(() -> unmet("waive: [disks]", Map.of()))
                .hasMessageContaining("line 2: waive (disks) must be one of work, ");
    }

    @Test
    void everyProvokingFaultExists() {
        List<String> labels = Plugins.installed().faults().families().stream()
                .flatMap(family ->
                        family.variants().stream().map(variant -> FaultLabel.of(family.name(), variant.name())))
                .toList();

        assertThat(Stream.of(Coverage.values()).flatMap(condition -> condition.provokedBy().stream()))
                .allMatch(fault -> Matrix.selectsAny(fault, labels));
    }

    @Test
    void shortCampaignNeedsARunInRealTime() {
        Matrix matrix = Plans.matrix(Plugins.installed());
        CampaignTarget target =
                Plans.target(TARGET, TestSpec.EMPTY, List.of("store"), List.of("pause@leader"), 1, Map.of(), "");

        assertThat(new ScopeAssembler(
                                matrix, matrix.gate(Baseline.EMPTY), CampaignDirectory.named(directory, "night"), true)
                        .of(List.of(target), List.of(), "", true, false)
                        .tested()
                        .obstacle()
                        .map(ScopeText::obstacle))
                .hasValueSatisfying(
                        text -> assertThat(text).startsWith("too little was tested: 0 of 1 real-time runs"));
    }

    private String unmet(String yaml, Map<String, String> leftOut, CampaignRun... runs) throws IOException {
        Path file = Files.writeString(directory.resolve("nightly.yaml"), "max-unknown: 5%\n" + yaml);
        CampaignTarget target =
                Plans.target(TARGET, TestSpec.EMPTY, List.of("store"), List.of("pause@leader"), 1, leftOut, "");
        return obstacle(Plans.matrix(Plugins.installed(), file), target, List.of(runs));
    }

    private String obstacle(Matrix matrix, CampaignTarget target, List<CampaignRun> runs) {
        return new ScopeAssembler(
                        matrix, matrix.gate(Baseline.EMPTY), CampaignDirectory.named(directory, "night"), false)
                .of(List.of(target), runs, "", false, false)
                .tested()
                .obstacle()
                .map(ScopeText::obstacle)
                .orElse("");
    }

    /** Returns the workload and the faults of the run that is executed in place of one of {@code set} with a fault. */
    private String steered(String yaml, String fault, CampaignRun... runs) throws IOException {
        Path file = Files.writeString(directory.resolve("nightly.yaml"), "max-unknown: 5%\n" + yaml);
        CampaignTarget target = Plans.target(
                TARGET,
                TestSpec.EMPTY,
                List.of("set", "store"),
                List.of("kill@one", "pause@leader", "disk:full", "clock:bump", "upgrade:mix"),
                1,
                Map.of(),
                "");
        PlannedRun run = new Steering(
                        Plans.matrix(Plugins.installed(), file), List.of(target), name -> Optional.empty())
                .adjust(PlannedRun.of(Plugins.installed(), target, "set", List.of(fault), 1), List.of(runs));
        return run.workload() + " " + String.join(",", run.faults());
    }

    private static CampaignRun run(Map<String, Double> metrics) {
        return run(List.of(), metrics);
    }

    private static CampaignRun run(List<String> faults, Map<String, Double> metrics) {
        return new CampaignRun(
                Purposes.of(1),
                new RunRequest(TARGET, "store", faults, List.of(), "", TestSpec.EMPTY),
                new RunExecution(Instant.EPOCH, 1, false, "", metrics, faults),
                SampleRuns.result(Verdict.VALID, "", List.of(), ""),
                Explanation.NONE);
    }
}
