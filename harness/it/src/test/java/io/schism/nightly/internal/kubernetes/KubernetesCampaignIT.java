package io.schism.nightly.internal.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.process.JvmOptions;
import io.schism.checkers.Verdict;
import io.schism.cli.Main;
import io.schism.nemesis.Polling;
import io.schism.nightly.internal.report.CampaignDirectory;
import io.schism.nightly.internal.report.CampaignRun;
import io.schism.nightly.internal.report.Purpose;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code schism nightly --on kubernetes} against a real API server, Job controller and kubelet. */
@Timeout(1500)
class KubernetesCampaignIT {
    private static final String NAMESPACE = "restricted";

    /** Runs 1 and 3, in shard 1, have the seeded bug. Run 2, in shard 2, is the control. The plug-in adds stutter. */
    private static final String MATRIX = """
            targets:
              - {system: etcd, set: {read: serializable}, against: none}
              - {system: etcd}
            workloads: [register]
            faults: ["partition@leader", "stutter@one"]
            """;

    private static final String AWAIT_RUN = "until [ -e runs/campaigns/evicted/running.json ]; do sleep 0.1; done";

    @TempDir
    Path clusterDirectory;

    @TempDir
    Path directory;

    private final List<Process> callers = new ArrayList<>();

    @AfterEach
    void killCallers() {
        callers.forEach(caller -> caller.destroyForcibly().onExit().join());
    }

    @Test
    void findsSeededBugDespiteTwoEvictionsAndAKilledCaller() throws IOException, InterruptedException {
        try (OneNodeCluster cluster = OneNodeCluster.start(clusterDirectory)) {
            cluster.kubectl("create", "namespace", NAMESPACE);
            cluster.kubectl("label", "namespace", NAMESPACE, "pod-security.kubernetes.io/enforce=restricted");
            Files.writeString(directory.resolve("nightly.yaml"), MATRIX);
            compilePlugin();

            // Given two shards, of which the first is in its canary run
            Process first = startCaller(cluster);
            String firstPod = awaitOutput("\\[1] pod (\\S+)\\n", 0);
            cluster.kubectl("exec", "--namespace=" + NAMESPACE, firstPod, "--", "sh", "-c", AWAIT_RUN);

            // When shard 1 is evicted twice, first with time to end its run and then without, and the caller is killed
            cluster.evict(NAMESPACE, firstPod, Duration.ofMinutes(10));
            String secondPod = awaitOutput("\\[1] pod (\\S+) replaces ", 0);
            String outputOfFirstPod = output();
            awaitOutput("\\[1] campaign (evicted)", 1);
            cluster.evict(NAMESPACE, secondPod, Duration.ofSeconds(1));
            first.destroyForcibly().waitFor();
            Process caller = startCaller(cluster);
            int exitCode = caller.waitFor();

            // Then
            assertThat(exitCode).as(output()).isEqualTo(1);
            assertThat(output()).contains("attached to job", "INVALID").containsOnlyOnce("created job");
            assertThat(outputOfFirstPod)
                    .as("the pod ends its run on SIGTERM, and the caller fetches it")
                    .containsPattern("\\[1] (\\w+ +\\d+ s  canary|the interrupted run)");
            assertThat(Pattern.compile("\\[1] pod (\\S+)")
                            .matcher(output())
                            .results()
                            .map(pod -> pod.group(1))
                            .distinct())
                    .as(output())
                    .hasSize(3);
            CampaignDirectory campaign = CampaignDirectory.named(directory.resolve("runs"), "evicted");
            List<CampaignRun> runs =
                    campaign.runs().stream().filter(run -> !run.canary()).toList();
            assertThat(runs)
                    .as(output())
                    .extracting(CampaignRun::purpose)
                    .containsOnly(new Purpose.Planned(1), new Purpose.Planned(2), new Purpose.Planned(3));
            assertThat(runs)
                    .filteredOn(run -> run.verdict() == Verdict.INVALID)
                    .as(output())
                    .isNotEmpty()
                    .allSatisfy(run -> {
                        assertThat(run.target()).contains("read=serializable");
                        assertThat(run.arguments()).startsWith("--plugin", "plugin");
                        assertThat(campaign.path().resolve(run.directory()).resolve("report.html"))
                                .exists();
                        assertThat(campaign.page())
                                .content(StandardCharsets.UTF_8)
                                .contains(run.directory() + "/report.html");
                    });
            assertThat(directory.resolve("runs/shards"))
                    .as("both shards have finished: %s", output())
                    .doesNotExist();
            assertThat(cluster.kubectl("get", "jobs,pods", "--namespace=" + NAMESPACE, "--output=name"))
                    .isEmpty();
        }
    }

    private void compilePlugin() throws IOException {
        Path example = Path.of("../../examples/own-fault");
        Path services = Files.createDirectories(directory.resolve("plugin/META-INF/services"));
        String provider = "io.schism.nemesis.catalog.FaultProvider";
        Files.copy(example.resolve("META-INF/services").resolve(provider), services.resolve(provider));
        int exitCode = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        null,
                        null,
                        "-proc:none",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "-d",
                        directory.resolve("plugin").toString(),
                        example.resolve("Stutter.java").toString());
        assertThat(exitCode).isZero();
    }

    private Process startCaller(OneNodeCluster cluster) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                JvmOptions.ALLOW_NATIVE_ACCESS,
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        // The plan ends the campaign, and not the clock. A known bug is not shrunk.
        command.addAll(List.of(("--plugin plugin nightly --on kubernetes --shards 2 --image " + OneNodeCluster.IMAGE
                        + " --namespace " + NAMESPACE + " --pod-cpu 500m --pod-memory 3Gi --matrix nightly.yaml"
                        + " --name evicted --seed 1 --max-runs 3 --budget 11m")
                .split(" ")));
        ProcessBuilder builder = JvmOptions.withoutInherited(new ProcessBuilder(command))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("output").toFile()));
        builder.environment().merge("PATH", cluster.bin().toString(), (path, bin) -> bin + File.pathSeparator + path);
        builder.environment().remove("GITHUB_STEP_SUMMARY");
        callers.add(builder.start());
        return callers.get(callers.size() - 1);
    }

    /** Waits for a match in the callers' output, after skipping some, and returns its first group. */
    private String awaitOutput(String regex, int skipped) {
        Process caller = callers.get(callers.size() - 1);
        Optional<String> group = Polling.until(
                found -> found.isPresent() || !caller.isAlive(),
                () -> Pattern.compile(regex)
                        .matcher(output())
                        .results()
                        .skip(skipped)
                        .map(match -> match.group(1))
                        .findFirst(),
                Duration.ofMillis(100),
                Duration.ofMinutes(10));
        return group.orElseThrow(() -> new AssertionError("no " + regex + " in:\n" + output()));
    }

    private String output() {
        try {
            return Files.readString(directory.resolve("output"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
