package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.github.dockerjava.api.DockerClient;
import io.schism.api.system.Database;
import io.schism.api.system.SystemOptions;
import io.schism.cli.spi.console.ExitCode;
import io.schism.core.spi.plugin.Plugins;
import io.schism.docker.internal.DockerEngine;
import io.schism.docker.internal.DockerProvider;
import io.schism.docker.internal.RequiresDocker;
import io.schism.docker.internal.image.LocalImages;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.linux.spi.image.ImageSpec;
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
class ForeignImageIT {
    private static final String REPOSITORY =
            "elsewhere/etcd-" + ProcessHandle.current().pid();
    private static final String IMAGE = REPOSITORY + ":test";

    @TempDir
    Path runs;

    private DockerClient client;
    private LocalImages images;
    private String version;

    @BeforeEach
    void tagImage() {
        RequiresDocker.containers();
        NeedsEtcd.version("3.5");
        client = DockerEngine.connect().client();
        images = new LocalImages(client, line -> {});
        Database etcd = Plugins.installed().system("etcd").create(SystemOptions.local(Map.of(), Optional.of("3.5")));
        version = String.valueOf(etcd.description().get("version"));
        client.tagImageCmd(images.buildIfMissing(ImageSpec.of(etcd, Optional.empty())), REPOSITORY, "test")
                .exec();
    }

    @AfterEach
    void removeTag() {
        if (client != null) {
            client.removeImageCmd(IMAGE).withNoPrune(true).exec();
        }
    }

    @Test
    void usesFlagsAndVersionOfImageWhenEtcdIsNotInstalled() throws Exception {
        images.sidecar(); // build it now: the run below has an empty PATH

        Path outputFile = runs.resolve("output.log");
        Process run = ForkedJvm.start(
                outputFile,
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
        assertThat(run.exitValue()).as(Files.readString(outputFile)).isZero();
        assertThat(Files.readString(file("run.json")))
                .contains(
                        "\"version\" : \"" + version + "\"", "\"image\" : \"" + IMAGE + "\"", "\"pre-vote\" : \"on\"");
        assertThat(Files.readString(file("nodes/n1/container.log")))
                .contains("--pre-vote=true")
                .doesNotContain("--logger=zap");
        assertThat(probeContainers()).isEmpty();
    }

    @Test
    void imageThatWasBuiltHereIsNotFromARegistry() {
        assumeTrue("overlay2".equals(client.infoCmd().exec().getDriver()), "other stores give every image a digest");

        assertThat(new DockerProvider().isFromRegistry(IMAGE)).isFalse();
    }

    @Test
    void rejectsImageWithoutEtcd() {
        String pod = images.sidecar();

        CommandRun run = CommandRun.of("test", "--env=docker", "--system=etcd", "--image=" + pod, "--runs=" + runs);

        assertThat(run.exit()).isEqualTo(ExitCode.HARNESS.number());
        assertThat(run.err()).contains("image " + pod, "etcd --version");
        assertThat(run.err().lines()).hasSize(1);
        assertThat(probeContainers()).isEmpty();
    }

    @Test
    void needsNoRyukImage() throws Exception {
        Path outputFile = runs.resolve("output.log");
        Process run = ForkedJvm.start(
                outputFile,
                Map.of(
                        "TESTCONTAINERS_RYUK_DISABLED",
                        "false",
                        "TESTCONTAINERS_RYUK_CONTAINER_IMAGE",
                        "elsewhere/not-there:0"),
                "doctor",
                "--images",
                "list");

        assertThat(run.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(run.exitValue()).as(Files.readString(outputFile)).isZero();
    }

    /** Returns the leftover containers that this JVM started to query an image. */
    private List<String> probeContainers() {
        return client.listContainersCmd().withShowAll(true).exec().stream()
                .map(container -> container.getNames()[0])
                .filter(name -> name.startsWith(
                        "/schism-query-" + ProcessHandle.current().pid() + "-"))
                .toList();
    }

    private Path file(String name) throws IOException {
        try (Stream<Path> paths = Files.walk(runs)) {
            return paths.filter(path -> path.endsWith(name) && !path.toString().contains("latest"))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
