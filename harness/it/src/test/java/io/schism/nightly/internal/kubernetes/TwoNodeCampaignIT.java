package io.schism.nightly.internal.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.core.spi.plugin.Plugins;
import io.schism.etcd.internal.release.EtcdReleases;
import io.schism.nemesis.Polling;
import io.schism.nightly.internal.baseline.BugCatalog;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of {@code run-campaigns-on-kubernetes.md} on two kubelets, whose image has none of the builds. */
@Tag("soak")
@Timeout(1800)
class TwoNodeCampaignIT {
    /** Run 1 has the ordinary incidents, and run 2 is a search in lock-step. */
    private static final String NIGHTLY =
            "nightly --on kubernetes --image " + KubernetesCluster.IMAGE + " --pod-cpu 1 --system etcd --seed 1";

    private static final String SPREAD = """
            topologySpreadConstraints:
              - maxSkew: 1
                topologyKey: kubernetes.io/hostname
                whenUnsatisfiable: DoNotSchedule
                nodeTaintsPolicy: Honor
                labelSelector: {matchExpressions: [{key: schism.io/job, operator: Exists}]}
            """;

    private static final String VOLUME = """
            apiVersion: v1
            kind: PersistentVolume
            metadata: {name: reports}
            spec: {accessModes: [ReadWriteOnce], capacity: {storage: 100Gi}, hostPath: {path: %s}}
            """;

    private static final String EVERY_MINUTE = """
            {"spec": {"schedule": "* * * * *", "suspend": false, "jobTemplate": {"spec": {"template":
              {"spec": {"nodeSelector": {"kubernetes.io/hostname": "%s"}}}}}}}
            """;

    @TempDir
    static Path clusterDirectory;

    @AutoClose
    private static KubernetesCluster cluster;

    @TempDir
    Path directory;

    @AutoClose
    private CampaignCallers callers;

    private Path build;

    @BeforeAll
    static void startCluster() throws IOException {
        assumeTrue(EtcdReleases.ofThisMachine().filesOf("3.7").isPresent(), "needs etcd 3.7");
        cluster = KubernetesCluster.start(clusterDirectory, 2);
        cluster.kubectl("label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted");
    }

    /** Makes a build that behaves like its release, but has another digest. */
    @BeforeEach
    void createHealthyBuild() throws IOException {
        callers = new CampaignCallers(directory);
        build = Files.createDirectory(directory.resolve("bin")).resolve("etcd");
        Files.copy(Path.of(EtcdReleases.ofThisMachine().program("3.7")), build);
        Files.writeString(build, "tonight", StandardOpenOption.APPEND);
    }

    @Test
    void healthyBuildPassesWhileANodeIsCutOff() throws Exception {
        Files.writeString(directory.resolve("pod.yaml"), SPREAD);
        // The runs would otherwise grow with the budget, which is only to leave room for retries.
        Files.writeString(directory.resolve("short.yaml"), "time-limit: 35s\n");
        Process caller = callers.start(
                cluster,
                NIGHTLY + " --binary bin/etcd --shards 2 --max-runs 2 --budget 6m --matrix short.yaml"
                        + " --name cut --pod-spec pod.yaml");
        callers.awaitOutput("] pod (\\S+)", 1);
        String pod = cluster.kubectl(
                        "get",
                        "pods",
                        "--field-selector=spec.nodeName=node2",
                        "--output=jsonpath={.items[0].metadata.name}")
                .strip();
        String shard = callers.awaitOutput("\\[(\\d)] pod " + pod, 0);
        callers.awaitOutput("\\[" + shard + "] (found) ", 0);

        cluster.connectSecondNode(false);
        try {
            assertThat(caller.waitFor()).as(callers::output).isZero();
        } finally {
            cluster.connectSecondNode(true);
        }

        assertThat(callers.output())
                .contains("node node2 does not respond", "replaces " + pod, "the release that it derives from")
                .containsIgnoringCase("lost during the campaign: node node2")
                .containsPattern("VALID without .*disk faults");
        assertThat(runsOf("cut"))
                .filteredOn(run -> !run.inconclusive())
                .extracting(CampaignRun::exploration)
                .containsExactlyInAnyOrder(true, false);
        cluster.kubectl("wait", "pod/" + pod, "--for=delete", "--timeout=5m");
    }

    @RepeatedTest(5)
    void healthyBuildPassesWhateverTheBudgetLeavesForItsLastRuns() throws Exception {
        Files.writeString(directory.resolve("pod.yaml"), SPREAD);

        Process caller = callers.start(
                cluster,
                NIGHTLY.replace(" --seed 1", "") + " --binary bin/etcd --shards 2 --budget 3m --pod-spec pod.yaml");

        assertThat(caller.waitFor()).as(callers::output).isZero();
    }

    @Test
    void seededBugFailsAndItsCardReplaysOnThisMachine() throws Exception {
        // A member of this build forgets its peers when it restarts.
        Files.writeString(build, "#!/bin/sh\nexec etcd \"$@\" --force-new-cluster\n");
        // Run 1 restarts no member, so that the only card is that of the search.
        Files.writeString(directory.resolve("search.yaml"), "{faults: [pause@one], explore: true}");

        Process caller = callers.start(
                cluster,
                NIGHTLY + " --binary bin/etcd --against etcd --matrix search.yaml --max-runs 2 --budget 4m"
                        + " --name seeded");

        assertThat(caller.waitFor()).as(callers::output).isEqualTo(1);
        assertThat(runsOf("seeded")).anyMatch(run -> run.exploration() && run.hasFailure());
        String replay = callers.awaitOutput("(?m)^replay +\\S+ (replay .*\\.schedule --binary bin/etcd.*)", 0);
        assertThat(callers.output().lines().filter(line -> line.startsWith("NEW")))
                .hasSize(1);
        assertThat(callers.start(cluster, replay).waitFor()).as(callers::output).isEqualTo(1);
        try (Stream<Path> files = Files.walk(directory.resolve("runs"))) {
            assertThat(files.filter(
                            file -> file.toString().matches(".*/(cards.json|test.yaml|summary.md|campaign.html)")))
                    .isNotEmpty()
                    .allSatisfy(file ->
                            assertThat(file).content(StandardCharsets.UTF_8).doesNotContain("/work/", "build-"));
        }
    }

    @Test
    void nightAfterALostCallerRunsAndFails() throws Exception {
        Files.writeString(directory.resolve("pod.yaml"), "nodeSelector: {kubernetes.io/hostname: node1}");
        Path manifests = applyCronJob(" --budget 150s --pod-spec pod.yaml");
        try {
            String lost = startNightOn("node2", "");
            String shards = await(() -> jobs("schism.io/job"), names -> !names.isEmpty())
                    .get(0);
            await(() -> runsIn(directory.resolve("runs/shards/" + lost + "/1")), runs -> !runs.isEmpty());

            cluster.connectSecondNode(false);
            String next = startNightOn("node1", lost);
            String conditions =
                    await(() -> conditionsOf("job/" + next), found -> found.matches(".*(Failed|Complete).*"));

            assertThat(cluster.kubectl("logs", "job/" + next))
                    .contains("UNKNOWN", "campaign " + lost + " was lost with its caller on node node2");
            assertThat(conditions).contains("Failed");
            assertThat(runsOf(next)).isNotEmpty();
            assertThat(runsOf(lost)).isNotEmpty();
            assertThat(jobs("schism.io/job")).doesNotContain(shards);
        } finally {
            cluster.connectSecondNode(true);
            cluster.kubectl("delete", "--filename=" + manifests);
        }
    }

    /** Lets the schedule start one Job with its caller on a node, and returns its name. */
    private static String startNightOn(String node, String previous) throws IOException {
        cluster.kubectl("patch", "cronjob", "schism-nightly", "--patch=" + EVERY_MINUTE.formatted(node));
        List<String> nights = await(
                () -> jobs("!schism.io/job").stream()
                        .filter(name -> !name.equals(previous))
                        .toList(),
                names -> !names.isEmpty());
        cluster.kubectl("patch", "cronjob", "schism-nightly", "--patch={\"spec\": {\"suspend\": true}}");
        return nights.get(0);
    }

    private static List<String> jobs(String selector) throws IOException {
        return cluster.kubectl("get", "jobs", "--selector=" + selector, "--output=name")
                .lines()
                .map(name -> name.replace("job.batch/", ""))
                .toList();
    }

    private static <T> T await(Callable<T> probe, Predicate<T> condition) {
        T last = Polling.until(
                condition,
                () -> {
                    try {
                        return probe.call();
                    } catch (Exception e) {
                        throw new AssertionError(e);
                    }
                },
                Duration.ofSeconds(2),
                Duration.ofMinutes(12));
        assertThat(last).matches(condition);
        return last;
    }

    private Path applyCronJob(String options) throws Exception {
        Path runs = Files.createDirectories(directory.resolve("runs"));
        assertThat(runs.toFile().setWritable(true, false)).isTrue();
        Files.deleteIfExists(directory.resolve("output"));
        assertThat(callers.start(cluster, NIGHTLY + options + " --dry-run").waitFor())
                .as(callers::output)
                .isZero();
        Path manifests =
                Files.writeString(directory.resolve("cronjob.yaml"), VOLUME.formatted(runs) + callers.output());
        cluster.kubectl("apply", "--server-side", "--filename=" + manifests);
        return manifests;
    }

    @Test
    void cronJobTestsTheBuildOnItsVolume() throws Exception {
        // The build is no release, so only the user's own entries accept the known bugs of etcd.
        Files.write(
                directory.resolve("known.yaml"),
                BugCatalog.of(Plugins.installed()).baseline().stream()
                        .filter(bug -> bug.system().equals("etcd"))
                        .map(bug -> "- {id: " + bug.id() + ", reason: inherited}")
                        .toList());
        String options = " --binary runs/etcd --against none --baseline known.yaml --max-runs 2 --budget 2m";
        applyCronJob(options + " --pod-memory 3Gi --keep 1GB");
        Path manifests = applyCronJob(options);
        try {
            copyWithReportsPod(build.toString(), "POD:/work/runs/etcd");

            cluster.kubectl("create", "job", "first-night", "--from=cronjob/schism-nightly");
            String conditions = await(() -> conditionsOf("job/first-night"), found -> !found.isBlank());

            assertThat(conditions)
                    .as(cluster.kubectl("logs", "job/first-night"))
                    .contains("SuccessCriteriaMet");
            Path fetched = directory.resolve("fetched/first-night");
            copyWithReportsPod("POD:runs/campaigns/first-night", fetched.toString());
            assertThat(runsIn(fetched)).isNotEmpty().hasSameSizeAs(runsOf("first-night"));
        } finally {
            cluster.kubectl("delete", "job", "first-night", "--ignore-not-found");
            cluster.kubectl("delete", "--filename=" + manifests);
        }
    }

    /** Returns the conditions of a Job, which has none until it succeeds or fails. */
    private static String conditionsOf(String job) throws IOException {
        return cluster.kubectl("get", job, "--output=jsonpath={.status.conditions[*].type}");
    }

    /** Runs {@code kubectl cp} with the name of the pod that serves the reports in place of {@code POD}. */
    private static void copyWithReportsPod(String from, String to) throws IOException {
        cluster.kubectl("scale", "deployment", "schism-reports", "--replicas=1");
        cluster.kubectl("rollout", "status", "deployment/schism-reports");
        String pod = cluster.kubectl(
                "get",
                "pods",
                "--selector=app.kubernetes.io/name=schism-reports",
                "--output=jsonpath={.items[0].metadata.name}");
        cluster.kubectl("cp", from.replace("POD:", pod.strip() + ":"), to.replace("POD:", pod.strip() + ":"));
        cluster.kubectl("scale", "deployment", "schism-reports", "--replicas=0");
    }

    private List<CampaignRun> runsOf(String campaign) {
        return runsIn(directory.resolve("runs/campaigns/" + campaign));
    }

    private static List<CampaignRun> runsIn(Path campaign) {
        return CampaignDirectory.at(campaign).runs();
    }
}
