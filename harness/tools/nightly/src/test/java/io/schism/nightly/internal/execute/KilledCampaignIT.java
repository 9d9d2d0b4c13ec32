package io.schism.nightly.internal.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.core.spi.options.Jobs;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nemesis.Polling;
import io.schism.nightly.internal.plan.PlanOptions;
import io.schism.nightly.internal.plan.Plans;
import io.schism.nightly.internal.process.MachineCapacity;
import io.schism.nightly.internal.process.ScriptedRuns;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Purposes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Kills the JVM of a campaign that has several jobs. A shell script stands in for its runs. */
@Timeout(300)
@DisabledOnOs(OS.WINDOWS)
class KilledCampaignIT {
    /** A planned run lasts for as long as the file {@code schism.hold} exists. */
    private static final String SCRIPT = """
            for runs; do :; done
            verdict=valid
            while [ -e "$0.hold" ]; do sleep 0.1; done
            run="$runs/store/$$"; mkdir -p "$run"
            """ + ScriptedRuns.WRITE_INFO + """
            printf '{"verdict": "%s", "reason": "scripted", "notes": [], "checkers": []}' $verdict > "$run/verdict.json"
            printf '{"verdict": "%s", "reason": "scripted", "directory": "%s"}' $verdict "$run"
            """;

    @TempDir
    Path runs;

    /** Runs the campaign that is killed. */
    public static void main(String[] arguments) {
        runCampaign(Path.of(arguments[0]), 3);
    }

    private static void runCampaign(Path runs, int jobs) {
        MachineCapacity idle =
                new MachineCapacity(new Jobs(jobs, jobs), () -> 0, Duration.ZERO, InstantSource.system());
        var unused = new Campaign(
                        Plugins.installed(),
                        List.of("sh", runs.resolve("schism").toString()),
                        CampaignDirectory.named(runs, "killed"),
                        Duration.ofHours(1),
                        Plans.options(Optional.of(runs.resolve("nightly.yaml"))),
                        new PlanOptions(Optional.of(1L), Optional.empty(), 5, 1, 1, idle),
                        Baseline.EMPTY,
                        Long.MAX_VALUE,
                        line -> {},
                        System::nanoTime)
                .run();
    }

    @Test
    void resumesWithFewerJobsKeepsEveryFinishedRunAndLeavesNothingBehind() throws IOException {
        Files.writeString(runs.resolve("schism"), SCRIPT);
        Files.writeString(
                runs.resolve("nightly.yaml"), "targets: [{system: ratis, against: none}]\nfaults: [kill@one]\n");
        Path hold = Files.createFile(runs.resolve("schism.hold"));
        CampaignDirectory campaign = CampaignDirectory.named(runs, "killed");
        List<ProcessHandle> orphans = killWithThreeRuns(campaign.path());
        orphans.get(0).destroyForcibly();
        Files.delete(hold);

        runCampaign(runs, 2);

        assertThat(campaign.runs())
                .allMatch(run -> run.verdict() == Verdict.VALID)
                .map(Purposes::numberOf)
                .containsExactlyInAnyOrder(1, 2, 3, 4, 5);
        assertThat(campaign.runs())
                .map(CampaignRun::directory)
                .contains(
                        "runs/store/" + orphans.get(1).pid(),
                        "runs/store/" + orphans.get(2).pid());
        assertThat(orphans).noneMatch(ProcessHandle::isAlive);
        try (Stream<Path> files = Files.walk(runs)) {
            assertThat(files).noneMatch(file -> file.endsWith("running.json") || file.endsWith(".assignment.json"));
        }
    }

    /** Returns the processes of those runs. */
    private List<ProcessHandle> killWithThreeRuns(Path campaign) throws IOException {
        Path log = runs.resolve("campaign.log");
        Process jvm = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        KilledCampaignIT.class.getName(),
                        runs.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            boolean started = Polling.until(
                    all -> all || !jvm.isAlive(),
                    () -> Stream.of("jobs/3", "jobs/2", "")
                            .allMatch(job -> Files.exists(campaign.resolve(job).resolve("running.json"))),
                    Duration.ofMillis(100),
                    Duration.ofMinutes(4));
            assertThat(started).as(Files.readString(log)).isTrue();
            return jvm.children()
                    .filter(child -> child.info().commandLine().orElse("").contains("last-test.yaml"))
                    .toList();
        } finally {
            jvm.destroyForcibly().onExit().join();
        }
    }
}
