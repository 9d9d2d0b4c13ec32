package io.schism.harness.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import com.github.dockerjava.api.DockerClient;
import io.schism.harness.Needs;
import io.schism.harness.commands.console.ExitCode;
import io.schism.harness.environment.docker.DockerEngine;
import io.schism.harness.environment.docker.image.LocalImages;
import io.schism.harness.system.SystemOptions;
import io.schism.harness.system.TestedSystem;
import io.schism.harness.system.catalog.Systems;
import io.schism.harness.system.etcd.NeedsEtcd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests third-party images whose etcd version differs from the host's. */
@Timeout(180)
class ForeignImageTest {
    private static final String REPOSITORY =
            "elsewhere/etcd-" + ProcessHandle.current().pid();
    private static final String IMAGE = REPOSITORY + ":test";

    @TempDir
    Path runs;

    private DockerClient client;
    private LocalImages images;
    private String version;

    @BeforeEach
    void tagAnImage() {
        Needs.containers();
        NeedsEtcd.version("3.5");
        client = DockerEngine.connect().client();
        images = new LocalImages(client, line -> {});
        TestedSystem etcd = Systems.named("etcd").create(SystemOptions.local(Map.of(), Optional.of("3.5")));
        version = String.valueOf(etcd.description().get("version"));
        client.tagImageCmd(images.built(etcd.recipe(Optional.empty())), REPOSITORY, "test")
                .exec();
    }

    @AfterEach
    void removeTheTag() {
        if (client != null) {
            client.removeImageCmd(IMAGE).withNoPrune(true).exec();
        }
    }

    @Test
    void runsWithTheImagesFlagsAndVersionWhereNoProgramIsInstalled() throws Exception {
        images.pod(); // build it now: the run below has an empty PATH

        Path told = runs.resolve("output.log");
        Process run = OwnJvm.start(
                told,
                Map.of("PATH", Files.createDirectory(runs.resolve("nothing")).toString()),
                "test",
                "--env=docker",
                "--system=etcd",
                "--image=" + IMAGE,
                "--nodes=1",
                "--faults=none",
                "--time-limit=3s",
                "--runs=" + runs);

        assertThat(run.waitFor(120, TimeUnit.SECONDS)).isTrue();
        assertThat(run.exitValue()).as(Files.readString(told)).isZero();
        assertThat(Files.readString(file("run.json")))
                .contains(
                        "\"version\" : \"" + version + "\"", "\"image\" : \"" + IMAGE + "\"", "\"pre-vote\" : \"on\"");
        assertThat(Files.readString(file("nodes/n1/container.log")))
                .contains("--pre-vote=true")
                .doesNotContain("--logger=zap");
        assertThat(questions()).isEmpty();
    }

    @Test
    void refusesAnImageThatHasNoEtcdInOneLine() {
        String pod = images.pod();

        CommandRun refused = CommandRun.of("test", "--env=docker", "--system=etcd", "--image=" + pod, "--runs=" + runs);

        assertThat(refused.exit()).isEqualTo(ExitCode.HARNESS.number());
        assertThat(refused.err()).contains("image " + pod, "etcd --version");
        assertThat(refused.err().lines()).hasSize(1);
        assertThat(questions()).isEmpty();
    }

    @Test
    void refusesAReaperWhoseImageIsMissingInOneLineAndAtOnce() throws Exception {
        Path told = runs.resolve("output.log");
        Process run = OwnJvm.start(
                told,
                Map.of(
                        "TESTCONTAINERS_RYUK_DISABLED",
                        "false",
                        "TESTCONTAINERS_RYUK_CONTAINER_IMAGE",
                        "elsewhere/not-there:0"),
                "images",
                "--list");

        assertThat(run.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(run.exitValue()).isEqualTo(ExitCode.HARNESS.number());
        assertThat(Files.readAllLines(told))
                .singleElement(STRING)
                .contains("elsewhere/not-there:0", "TESTCONTAINERS_RYUK_DISABLED=true");
    }

    /** Returns the remaining containers that were started to probe an image. */
    private List<String> questions() {
        return client.listContainersCmd().withShowAll(true).exec().stream()
                .map(container -> container.getNames()[0])
                .filter(name -> name.startsWith(
                        "/schism-query-" + ProcessHandle.current().pid() + "-"))
                .toList();
    }

    private Path file(String name) throws IOException {
        try (Stream<Path> found = Files.walk(runs)) {
            return found.filter(path -> path.endsWith(name) && !path.toString().contains("latest"))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
