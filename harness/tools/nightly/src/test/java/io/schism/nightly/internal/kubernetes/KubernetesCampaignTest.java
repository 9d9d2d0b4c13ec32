package io.schism.nightly.internal.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.environment.EnvironmentException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.plan.Plans;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.shard.RemoteShards;
import io.schism.nightly.internal.store.CampaignDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs campaigns against a scripted kubectl, whose responses are abridged from those of Kubernetes 1.34. */
@Timeout(300)
@DisabledOnOs(OS.WINDOWS)
class KubernetesCampaignTest {
    /** The first placeholder takes further cases. The Job exists while the file {@code job} does. */
    private static final String KUBECTL = """
            cd "${0%%/*}"
            echo "$*" >>calls
            case "$*" in
              %s
              *"config view"*) echo '{"contexts": [{"name": "staging", "context": {"namespace": "ci"}}]}' ;;
              *"auth can-i"*) echo yes ;;
              *" create "*) cat >job ;;
              *" delete "*) rm -f job ;;
              *"get jobs"*) if [ -e job ]; then cat status; else echo '{"items": []}'; fi ;;
              *"get events"*) echo '{"items": []}' ;;
            esac
            """;

    private static final String STATUS = """
            {"items": [{"kind": "Job", "status": %s}, {"kind": "Pod", "spec": {"containers": [{"image": "typo:1"}]},
              "metadata": {"name": "p0", "annotations": {"batch.kubernetes.io/job-completion-index": "0"}},
              "status": %s}]}
            """;

    @TempDir
    Path directory;

    private final PortableCommand command = new PortableCommand();

    @Test
    void reportsMissingKubectl() {
        assertThatThrownBy(() -> run(List.of(directory.resolve("kubectl").toString()), false))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageContaining("install it and put it on the PATH");
    }

    @Test
    void reportsUnreachableCluster() throws IOException {
        failure("*) printf 'E1226 memcache.go:265] noise\\nThe connection was refused\\n' >&2; exit 1 ;;", "{}", "{}")
                .hasMessageStartingWith("cannot reach Kubernetes (The connection was refused); check");
    }

    @Test
    void createsNothingThatItCouldNotRemove() throws IOException {
        failure("*'can-i delete'* | *exec*) echo no; exit 1 ;;", "{}", "{}")
                .hasMessageStartingWith(
                        "you may not delete jobs.batch, create pods/exec in namespace ci of context staging; ");
        assertThat(directory.resolve("calls")).content(StandardCharsets.UTF_8).doesNotContain("--filename");
    }

    @Test
    void createsNoJobWhoseSecretItMayNotCreate() throws IOException {
        command.addFile(
                "--matrix", Files.writeString(directory.resolve("m.yaml"), "set: {pod-password: f0r-the-pods}"));

        failure("*'can-i create secrets'*) echo no; exit 1 ;;", "{}", "{}")
                .hasMessageStartingWith("you may not create secrets in namespace ci of context staging; ask for that");
        assertThat(directory.resolve("calls")).content(StandardCharsets.UTF_8).doesNotContain("--filename");
    }

    @Test
    void sendsSecretsInASecretThatTheJobOwns() throws IOException {
        command.addFile(
                "--matrix", Files.writeString(directory.resolve("m.yaml"), "set: {pod-password: f0r-the-pods}"));

        failure("*jsonpath*) tee sent-job >job; echo 42 ;; *' create --'*) cat >sent-secret ;;", "{}", """
                {"phase": "Pending", "containerStatuses": [{"state": {"waiting": {"reason": "ErrImagePull"}}}]}""");

        assertThat(directory.resolve("sent-job"))
                .content(StandardCharsets.UTF_8)
                .contains("secretKeyRef", "SCHISM_SECRET_POD_PASSWORD")
                .doesNotContain("f0r-the-pods");
        assertThat(directory.resolve("sent-secret"))
                .content(StandardCharsets.UTF_8)
                .contains("\"uid\":\"42\"", "\"SCHISM_SECRET_POD_PASSWORD\":\"f0r-the-pods\"");
        assertThat(command.files().values())
                .noneMatch(content -> new String(content, StandardCharsets.UTF_8).contains("f0r-the-pods"));
    }

    @Test
    void reportsImageThatCannotBePulled() throws IOException {
        failure("", "{}", """
                {"phase": "Pending", "containerStatuses":
                  [{"state": {"waiting": {"reason": "ErrImagePull", "message": "not found"}}}]}""").hasMessageStartingWith("cannot pull image typo:1 (not found); check --image");
    }

    @Test
    void reportsPodThatStaysPending() throws IOException {
        failure("", "{}", """
                {"phase": "Pending", "conditions": [{"type": "PodScheduled", "status": "False",
                  "message": "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available."}]}""")
                .hasMessageStartingWith("pod p0 is Pending (0/1 nodes are available: 1 Insufficient cpu); lower");
    }

    @Test
    void reportsPodThatPodSecurityRejects() throws IOException {
        Files.writeString(directory.resolve("events"), """
                {"items": [{"message": "Error creating: pods \\"p0\\" is forbidden: violates PodSecurity\
                 \\"restricted:latest\\": privileged (container \\"schism\\" must not set privileged=true)"}]}""");

        failure("*'get events'*) cat events ;;", "{}", "{}")
                .hasMessageStartingWith("the pod violates PodSecurity \"restricted:latest\"; omit --privileged");
    }

    @Test
    void reportsImageWithoutSchism() throws IOException {
        failure("", "{}", """
                {"phase": "Failed", "containerStatuses": [{"state":
                  {"terminated": {"reason": "StartError", "exitCode": 128, "message": "not found in $PATH"}}}]}""")
                .hasMessageStartingWith("pod p0 failed with StartError (not found in $PATH); --image must have");
    }

    @Test
    void reportsPodThatCannotBeEntered() throws IOException {
        failure(
                        "*' exec '*) echo 'Error from server (Forbidden): denied by a policy' >&2; exit 1 ;;",
                        "{}",
                        "{\"phase\": \"Running\"}")
                .hasMessage("cannot connect to pod p0 with kubectl exec: denied by a policy");
    }

    @Test
    void removesJobWhenStopped() throws IOException {
        assertThat(run(kubectl("", "{}", "{}"), true)).isEmpty();

        assertThat(directory.resolve("calls"))
                .content(StandardCharsets.UTF_8)
                .contains("--context=staging --namespace=ci delete jobs");
        assertNothingIsLeft();
    }

    @Test
    void keepsTrackOfJobThatItFailedToRemove() throws IOException {
        run(kubectl("*--ignore-not-found*) exit 1 ;;", "{}", "{}"), true);
        Files.delete(directory.resolve("calls"));

        run(kubectl("", "{}", "{}"), true);

        assertThat(directory.resolve("calls")).content(StandardCharsets.UTF_8).doesNotContain("--filename");
        assertNothingIsLeft();
    }

    private AbstractThrowableAssert<?, ?> failure(String cases, String jobStatus, String podStatus) throws IOException {
        List<String> kubectl = kubectl(cases, jobStatus, podStatus);
        AbstractThrowableAssert<?, ?> failure = assertThatThrownBy(() -> run(kubectl, false))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageNotContaining("\n");
        assertNothingIsLeft();
        return failure;
    }

    private void assertNothingIsLeft() {
        assertThat(directory.resolve("job")).doesNotExist();
        assertThat(directory.resolve("runs")).isEmptyDirectory();
    }

    private List<String> kubectl(String cases, String jobStatus, String podStatus) throws IOException {
        Files.writeString(directory.resolve("status"), STATUS.formatted(jobStatus, podStatus));
        return List.of(
                "sh",
                Files.writeString(directory.resolve("kubectl"), KUBECTL.formatted(cases))
                        .toString());
    }

    private Optional<CampaignReport> run(List<String> kubectl, boolean stopped) {
        JobOptions options = new JobOptions(
                "typo:1",
                1,
                "",
                "",
                false,
                "2",
                "4Gi",
                Optional.empty(),
                Duration.ZERO,
                Duration.ofHours(1),
                Optional.empty());
        CampaignDirectory first = CampaignDirectory.named(directory.resolve("runs"), "tonight");
        try (RemoteShards shards = RemoteShards.open(
                Plugins.installed(), first, Plans.options(Optional.empty()), Plans.shard(1, 1), Baseline.EMPTY, "")) {
            KubernetesCampaign campaign =
                    new KubernetesCampaign(kubectl, new Manifests(options), shards, command, 1, line -> {});
            if (stopped) {
                campaign.stop();
            }
            return campaign.run();
        }
    }
}
