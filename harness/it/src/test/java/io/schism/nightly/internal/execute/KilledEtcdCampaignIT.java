package io.schism.nightly.internal.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.Await;
import io.schism.base.spi.process.JvmOptions;
import io.schism.cli.Main;
import io.schism.core.spi.options.Jobs;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.linux.Requires;
import io.schism.linux.spi.disk.FuseMounts;
import io.schism.nightly.internal.plan.MatrixOptions;
import io.schism.nightly.internal.plan.PlanOptions;
import io.schism.nightly.internal.process.MachineCapacity;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Purpose;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kills a campaign while two jobs run etcd. One run outlives it, and the other dies with all its processes. */
@Timeout(600)
class KilledEtcdCampaignIT {
    private static final int JOBS = 2;
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final String MATRIX = """
            targets: [{system: etcd, against: none, nodes: 3, rate: 50, time-limit: 10s}]
            workloads: [register]
            faults: ["pause@one"]
            explore: false
            """;

    @TempDir
    Path runs;

    private final List<ProcessHandle> started = new ArrayList<>();

    /** Runs or resumes the campaign. It ignores the load of this machine, so that its runs always overlap. */
    public static void main(String[] arguments) {
        Path runs = Path.of(arguments[0]);
        MachineCapacity idle =
                new MachineCapacity(new Jobs(JOBS, JOBS), () -> 0, Duration.ZERO, InstantSource.system());
        var unused = new Campaign(
                        Plugins.installed(),
                        java(Main.class),
                        CampaignDirectory.named(runs, "killed"),
                        Duration.ofMinutes(15),
                        new MatrixOptions(
                                Optional.of(runs.resolve("nightly.yaml")), TestSpec.EMPTY, List.of(), Map.of()),
                        new PlanOptions(Optional.of(1L), Optional.empty(), JOBS, 1, 1, idle),
                        Baseline.EMPTY,
                        Long.MAX_VALUE,
                        System.out::println,
                        System::nanoTime)
                .run();
    }

    private static List<String> java(Class<?> main) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                JvmOptions.ALLOW_NATIVE_ACCESS,
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName());
    }

    @AfterEach
    void stopProcesses() {
        started.forEach(ProcessHandle::destroy);
    }

    @Test
    void resumesKeepsEveryFinishedRunAndLeavesNothingBehind() throws IOException {
        Requires.etcd();
        Files.writeString(runs.resolve("nightly.yaml"), MATRIX);
        CampaignDirectory campaign = CampaignDirectory.named(runs, "killed");
        List<Path> interrupted = killUnderLoad(campaign);
        List<CampaignRun> finished = campaign.runs();

        main(new String[] {runs.toString()});

        assertThat(finished).isNotEmpty();
        assertThat(campaign.runs()).containsAll(finished).noneMatch(CampaignRun::hasFailure);
        assertThat(campaign.runs())
                .filteredOn(run -> !run.inconclusive())
                .map(CampaignRun::purpose)
                .containsExactlyInAnyOrder(new Purpose.Planned(1), new Purpose.Planned(2));
        assertThat(campaign.runs())
                .as("the run that outlived the campaign")
                .filteredOn(run -> interrupted.stream().anyMatch(path -> path.endsWith(run.directory())))
                .hasSize(1);
        assertNothingIsLeft();
    }

    /** Returns the directories of the runs that were in progress. */
    private List<Path> killUnderLoad(CampaignDirectory campaign) throws IOException {
        Path log = runs.resolve("campaign.log");
        List<String> command = new ArrayList<>(java(KilledEtcdCampaignIT.class));
        command.add(runs.toString());
        Process jvm = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        started.add(jvm.toHandle());
        List<Path> loaded = Await.until(
                "every job has a history",
                TIMEOUT,
                () -> Optional.of(underLoad(campaign)).filter(found -> found.size() == JOBS || !jvm.isAlive()));
        assertThat(loaded).as(Files.readString(log)).hasSize(JOBS);

        jvm.descendants().forEach(started::add);
        ProcessHandle victim = jvm.children()
                .filter(child -> child.children().findAny().isPresent())
                .findFirst()
                .orElseThrow();
        List<ProcessHandle> servers = victim.descendants().toList();
        jvm.destroyForcibly().onExit().join();
        // The run comes first, or it could report the end of its nodes as a crash.
        victim.destroyForcibly();
        servers.forEach(ProcessHandle::destroyForcibly);
        return loaded;
    }

    private static List<Path> underLoad(CampaignDirectory campaign) {
        return RunStore.at(campaign.path().resolve("runs")).runs().stream()
                .filter(run -> !Files.exists(run.verdictFile()))
                .map(RunDirectory::path)
                .filter(run -> run.resolve("history.jsonl").toFile().length() > 0)
                .toList();
    }

    private void assertNothingIsLeft() throws IOException {
        Await.until(
                "the processes of the killed campaign have ended",
                () -> started.stream().noneMatch(ProcessHandle::isAlive));
        Await.until(
                "no process uses the campaign's directory",
                () -> ProcessHandle.allProcesses()
                        .noneMatch(process ->
                                process.info().commandLine().orElse("").contains(runs.toString())));
        try (Stream<Path> files = Files.walk(runs)) {
            List<Path> names = files.filter(file -> file.endsWith("run.json"))
                    .map(file -> file.getParent().getFileName())
                    .toList();
            assertThat(FuseMounts.all())
                    .noneMatch(mount ->
                            names.contains(mount.resolve("../..").normalize().getFileName()));
        }
        try (Stream<Path> files = Files.walk(runs)) {
            assertThat(files.filter(file -> Stream.of("running.json", ".assignment.json", "data", "disks")
                            .anyMatch(file::endsWith)))
                    .isEmpty();
        }
    }
}
