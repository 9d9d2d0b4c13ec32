package io.schism.nightly.internal.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.input.YamlText;
import io.schism.base.spi.json.Json;
import io.schism.cli.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.dataformat.yaml.YAMLMapper;

/** Tests the output of {@code nightly --on kubernetes --dry-run}. */
class ManifestsTest {
    private static final String JOB_POD = "/spec/template/spec";
    private static final String CRON_POD = "/spec/jobTemplate/spec/template/spec";

    @TempDir
    Path directory;

    @Test
    void cronJobReadsSecretsFromASecretThatTheManifestsLeaveOut() throws IOException {
        Path matrix = Files.writeString(directory.resolve("my.yaml"), """
                system: etcd
                set: {flag: --manifest-token=t0ken-in-a-flag} # t0ken-in-a-flag
                """);
        Path regressions = Files.createDirectory(directory.resolve("regressions"));
        Files.writeString(regressions.resolve("old.schedule"), "system etcd\nset manifest-password=weak\n");

        Map<String, JsonNode> objects = dryRun("--matrix=" + matrix, "--regressions=" + regressions);

        assertThat(objects.toString()).doesNotContain("t0ken-in-a-flag", "weak");
        assertThat(objects.get("CronJob").at(CRON_POD + "/containers/0/env").findValues("secretKeyRef"))
                .extracting(reference -> reference.path("name").asString() + " "
                        + reference.path("key").asString())
                .containsExactly(
                        "schism-nightly SCHISM_SECRET_FLAG_MANIFEST_TOKEN",
                        "schism-nightly SCHISM_SECRET_MANIFEST_PASSWORD");
    }

    @Test
    void cronJobRepeatsTheCommandWithItsFilesAndFailsUnlessValid() throws IOException {
        String matrix = "# A comment. \u2028 # Another. \u2029\nworkloads: [register]\n";
        Path file = Files.writeString(directory.resolve("my.yaml"), matrix);

        Map<String, JsonNode> objects = dryRun(
                "--shards=8",
                "--budget",
                "90m",
                "--matrix",
                file.toString(),
                "--no-fail-fast",
                "--baseline=builtin:known-bugs");

        assertThat(objects.get("CronJob").at(CRON_POD + "/containers/0/args"))
                .extracting(JsonNode::asString)
                .containsExactly(
                        "nightly",
                        "--on=kubernetes",
                        "--image=example:1",
                        "--shards=8",
                        "--budget=90m",
                        "--matrix=input/0/my.yaml",
                        "--no-fail-fast",
                        "--baseline=builtin:known-bugs",
                        "--name=$(JOB)",
                        "--scheduled-as",
                        "$(JOB)",
                        "$(UID)",
                        "$(NODE)");
        JsonNode item = objects.get("CronJob").findValue("items").get(0);
        assertThat(item.path("path").asString()).isEqualTo("0/my.yaml");
        assertThat(objects.get("ConfigMap")
                        .path("data")
                        .path(item.path("key").asString())
                        .asString())
                .isEqualTo(matrix);
        assertThat(objects.get("CronJob").findValue("onExitCodes").path("values"))
                .extracting(JsonNode::asInt)
                .contains(1, 2);
    }

    @Test
    void shardsFollowTheirCpuRequestAndHaveMemoryForLockStep() throws IOException {
        JsonNode pod = job("2500m", false, Optional.empty()).at(JOB_POD);

        assertThat(pod.at("/containers/0/args")).extracting(JsonNode::asString).contains("--processors=3");
        assertThat(pod.findValuesAsString("mountPath")).contains("/dev/shm");
        assertThat(pod.findValuesAsString("medium")).containsExactly("Memory");
    }

    @Test
    void shardsLeaveALostNodeUnlessThePodSpecSaysOtherwise() throws IOException {
        Path file = Files.writeString(
                directory.resolve("pod.yaml"),
                "tolerations: [{key: node.kubernetes.io/not-ready, tolerationSeconds: 600}]");

        assertThat(job("2", false, Optional.of(file)).findValuesAsString("tolerationSeconds"))
                .containsExactly("600", "30");
    }

    @Test
    void onlyShardsArePrivileged() throws IOException {
        Map<String, JsonNode> objects = dryRun("--privileged");

        assertThat(job("2", true, Optional.empty()).findValue("privileged").asBoolean())
                .isTrue();
        assertThat(objects.get("CronJob").findValue("privileged")).isNull();
        assertThat(job("2", false, Optional.empty()).findValue("privileged")).isNull();
    }

    @Test
    void addsFieldsOfPodSpec() throws IOException {
        Path file = Files.writeString(directory.resolve("pod.yaml"), "nodeSelector: {pool: \"1\"}");

        assertThat(job("2", false, Optional.of(file))
                        .at(JOB_POD + "/nodeSelector/pool")
                        .stringValue())
                .isEqualTo("1");
        Files.writeString(file, "containers: []");
        assertThatThrownBy(() -> dryRun("--pod-spec=" + file)).hasMessageContaining("other than containers");
    }

    @Test
    void rejectsOptionsThatDoNotApply() {
        assertThatThrownBy(() -> dryRun("--shard=1/2")).hasMessageStartingWith("64 schism: --shard cannot be combined");
        assertThatThrownBy(() -> dryRun("--pod-cpu=two")).hasMessageStartingWith("64 schism: --pod-cpu (two) is not");
        assertThatThrownBy(() -> schism(List.of("nightly", "--shards=2")))
                .hasMessageStartingWith("64 schism: --shards needs --on kubernetes");
        assertThatThrownBy(() -> schism(List.of("nightly", "--on=kubernetes")))
                .hasMessageStartingWith("64 schism: --on kubernetes needs --image");
    }

    @Test
    void nothingIsImmutableSoThatTheManifestsCanBeAppliedAgain() throws IOException {
        assertThat(dryRun())
                .containsOnlyKeys(
                        "ServiceAccount", "Role", "RoleBinding", "PersistentVolumeClaim", "CronJob", "Deployment");
    }

    @Test
    void lostNightEndsAndTakesItsShardsWithIt() throws IOException {
        JsonNode cronJob = dryRun("--budget=2h", "--start-timeout=5m").get("CronJob");

        assertThat(cronJob.at("/spec/concurrencyPolicy").asString()).isEqualTo("Replace");
        assertThat(cronJob.findValue("activeDeadlineSeconds").asLong()).isEqualTo(3 * 3_600 + 300);
        assertThat(job("2", false, Optional.empty())
                        .at("/metadata/ownerReferences/0/uid")
                        .asString())
                .isEqualTo("42");
    }

    private static JsonNode job(String cpu, boolean privileged, Optional<Path> podSpec) throws IOException {
        JobOptions options = new JobOptions(
                "example:1",
                8,
                "",
                "",
                privileged,
                cpu,
                "4Gi",
                podSpec,
                Duration.ZERO,
                Duration.ZERO,
                Optional.of(new JobOptions.Night("tonight", "42", "node1")));
        return new YAMLMapper().readTree(new Manifests(options).job("shards", List.of()));
    }

    private static Map<String, JsonNode> dryRun(String... options) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of("nightly", "--on=kubernetes", "--image=example:1", "--dry-run"));
        arguments.addAll(List.of(options));
        Map<String, JsonNode> objects = new LinkedHashMap<>();
        for (Object document : YamlText.load(schism(arguments))) { // YAML 1.1, which Kubernetes reads
            JsonNode object = Json.plainMapper().valueToTree(document);
            objects.put(object.path("kind").asString(), object);
        }
        return objects;
    }

    /** Returns the command's output, or throws with its exit code and error. */
    private static String schism(List<String> arguments) {
        StringWriter output = new StringWriter();
        int exitCode = Main.commandLineFor(arguments)
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(arguments.toArray(String[]::new));
        if (exitCode != 0) {
            throw new IllegalStateException(exitCode + " " + output);
        }
        return output.toString();
    }
}
