package io.schism.nightly.internal.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer;
import io.schism.nightly.internal.report.Attribution.Origin;
import io.schism.results.spec.TestKey;
import io.schism.results.spec.TestSpec;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisabledOnOs(OS.WINDOWS)
class ReferenceTrialsTest {
    private static final String STALE = "anomaly=stale-read";

    @TempDir
    Path directory;

    private ScriptedRuns runs;

    @BeforeEach
    void recordFailure() throws IOException {
        runs = new ScriptedRuns(directory);
    }

    @ParameterizedTest
    @CsvSource({
        "anomaly=stale-read, :, NEW, 6",
        "anomaly=stale-read, anomaly=lost-write, NEW, 6",
        "anomaly=stale-read, anomaly=stale-read, OLD, 2",
        "anomaly=stale-read, [ $call -lt 5 ] || anomaly=stale-read, OLD, 6",
        "[ $call != 3 ] || anomaly=stale-read, :, NEW, 10",
        ":, :, UNDECIDED, 10",
        "anomaly=stale-read, verdict=unknown, UNDECIDED, 10",
        "anomaly=stale-read, anomaly=nonlinearizable, UNDECIDED, 10"
    })
    void decidesByWhichBuildRepeatsTheFailure(String tested, String reference, Origin origin, int trials)
            throws IOException {
        assertThat(trials(tested, reference).decide(() -> true, () -> true).origin())
                .isEqualTo(origin);
        assertThat(runs.calls()).hasSize(trials);
    }

    @Test
    void playsOnlyTheTrialsThatDecideAfterTheBudgetAndNoneAfterOvertime() throws IOException {
        assertThat(trials(STALE, ":").decide(() -> false, () -> false).origin()).isEqualTo(Origin.UNDECIDED);
        assertThat(trials(STALE, ":").decide(() -> false, () -> true).origin()).isEqualTo(Origin.NEW);

        assertThat(runs.calls()).hasSize(2);
        assertThat(runs.calls().get(1)).contains("/old/etcd").doesNotContain("read: serializable");
        assertThat(runs.calls().get(0)).contains("/new/etcd", "read: serializable");
    }

    private ReferenceTrials trials(String tested, String reference) throws IOException {
        RunDirectory run = RunStore.open(runs.run);
        RecordedIncident incident = new RecordedIncident(Plugins.installed(), run, Optional.empty());
        CampaignTarget target = new CampaignTarget(
                incident.options().get(TestKey.TARGET_NAME),
                TestSpec.parse("--binary /new/etcd"),
                List.of(),
                List.of(),
                1,
                Map.of(),
                "",
                new PinnedBuilds(
                        PinnedBuilds.Build.UNKNOWN, PinnedBuilds.Build.UNKNOWN, "/old/etcd", false, false, ""));
        List<String> schism = runs.schism("case $test in */old/etcd*) " + reference + ";; *) " + tested + ";; esac");
        return new ReferenceTrials(
                incident,
                run.readFailures().get(0),
                target,
                new Replayer.Options(
                        Plugins.installed(),
                        schism,
                        TestSpec.parse("--set read=serializable"),
                        directory.resolve("trials")),
                line -> {});
    }
}
