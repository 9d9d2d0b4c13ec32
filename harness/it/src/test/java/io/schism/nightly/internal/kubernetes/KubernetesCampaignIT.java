package io.schism.nightly.internal.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Purpose;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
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

    @Test
    void findsSeededBugDespiteTwoEvictionsAndAKilledCaller() throws IOException, InterruptedException {
        try (KubernetesCluster cluster = KubernetesCluster.start(clusterDirectory, 1);
                CampaignCallers callers = new CampaignCallers(directory)) {
            cluster.kubectl("create", "namespace", NAMESPACE);
            cluster.kubectl("label", "namespace", NAMESPACE, "pod-security.kubernetes.io/enforce=restricted");
            Files.writeString(directory.resolve("nightly.yaml"), MATRIX);
            compilePlugin();

            // Given two shards, of which the first is in its first run
            Process first = startCaller(cluster, callers);
            String firstPod = callers.awaitOutput("\\[1] pod (\\S+)\\n", 0);
            cluster.kubectl("exec", "--namespace=" + NAMESPACE, firstPod, "--", "sh", "-c", AWAIT_RUN);

            // When shard 1 is evicted twice, first with time to end its run and then without, and the caller is killed
            cluster.evict(NAMESPACE, firstPod, Duration.ofMinutes(10));
            String secondPod = callers.awaitOutput("\\[1] pod (\\S+) replaces ", 0);
            String outputOfFirstPod = callers.output();
            callers.awaitOutput("\\[1] campaign (evicted)", 1);
            cluster.evict(NAMESPACE, secondPod, Duration.ofSeconds(1));
            first.destroyForcibly().waitFor();
            Process caller = startCaller(cluster, callers);
            int exitCode = caller.waitFor();

            // Then
            assertThat(exitCode).as(callers.output()).isEqualTo(1);
            assertThat(callers.output()).contains("attached to job", "INVALID").containsOnlyOnce("created job");
            assertThat(outputOfFirstPod)
                    .as("the pod ends its run on SIGTERM, and the caller fetches it")
                    .containsPattern("\\[1] (\\w+ +\\d+ s  |the interrupted run)");
            assertThat(Pattern.compile("\\[1] pod (\\S+)")
                            .matcher(callers.output())
                            .results()
                            .map(pod -> pod.group(1))
                            .distinct())
                    .as(callers.output())
                    .hasSize(3);
            CampaignDirectory campaign = CampaignDirectory.named(directory.resolve("runs"), "evicted");
            List<CampaignRun> runs = campaign.runs();
            assertThat(runs)
                    .as(callers.output())
                    .extracting(CampaignRun::purpose)
                    .containsOnly(new Purpose.Planned(1), new Purpose.Planned(2), new Purpose.Planned(3));
            assertThat(runs)
                    .filteredOn(run -> run.verdict() == Verdict.INVALID)
                    .as(callers.output())
                    .isNotEmpty()
                    .allSatisfy(run -> {
                        assertThat(run.target()).contains("read=serializable");
                        assertThat(run.request().arguments()).startsWith("--plugin", "plugin");
                    })
                    .anySatisfy(run -> {
                        assertThat(campaign.path().resolve(run.directory()).resolve("report.html"))
                                .exists();
                        assertThat(campaign.page())
                                .content(StandardCharsets.UTF_8)
                                .contains(run.directory() + "/report.html");
                    });
            assertThat(directory.resolve("runs/shards"))
                    .as("both shards have finished: %s", callers.output())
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

    private Process startCaller(KubernetesCluster cluster, CampaignCallers callers) throws IOException {
        // The plan ends the campaign, and not the clock. A known bug is not shrunk.
        return callers.start(
                cluster,
                "--plugin plugin nightly --on kubernetes --shards 2 --image " + KubernetesCluster.IMAGE
                        + " --namespace " + NAMESPACE + " --pod-cpu 500m --pod-memory 3Gi --matrix nightly.yaml"
                        + " --name evicted --seed 1 --max-runs 3 --budget 11m");
    }
}
