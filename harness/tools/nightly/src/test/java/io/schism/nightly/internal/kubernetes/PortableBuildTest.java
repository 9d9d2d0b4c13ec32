package io.schism.nightly.internal.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.system.Binaries;
import io.schism.api.system.BuildFiles;
import io.schism.cli.CommandRun;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.campaign.LocalBuilds;
import io.schism.nightly.internal.campaign.MatrixOptions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(OS.WINDOWS)
class PortableBuildTest {
    @TempDir
    Path caller;

    @TempDir
    Path pod;

    private final PortableCommand command = new PortableCommand();

    @Test
    void podGetsTheBuildsOfTheMatrixAsTheyWereAtTheStart() throws IOException {
        Path etcd = Files.writeString(caller.resolve("etcd"), "tonight");
        Files.writeString(caller.resolve("etcdutl"), "tool");
        Path reference = Files.writeString(caller.resolve("etcd-old"), "yesterday");
        Path matrix = Files.writeString(
                caller.resolve("nightly.yaml"), "{system: etcd, binary: %s, against: %s}".formatted(etcd, reference));
        LocalBuilds.of(Plugins.installed(), MatrixOptions.of(Optional.of(matrix)), line -> {})
                .forEach(command::addBuild);
        Files.writeString(etcd, "tomorrow");

        receive(sent());

        List<String> paths = List.copyOf(command.originals().keySet());
        assertThat(pod.resolve(paths.get(0))).hasContent("tonight").isExecutable();
        assertThat(pod.resolve(paths.get(0)).resolveSibling("etcdutl")).isExecutable();
        assertThat(pod.resolve(paths.get(1))).hasContent("yesterday");
        CommandRun shard = CommandRun.of(command.arguments("--matrix=" + matrix, "--list", "--runs=" + pod)
                .toArray(String[]::new));
        assertThat(shard.out()).as(shard.err()).contains("--binary " + paths.get(0), "--against " + paths.get(1));
    }

    @Test
    void podFindsTheJarsOfARatisTreeAndGetsNothingElse() throws IOException {
        List<String> modules = List.of("client", "common", "grpc", "metrics-api", "proto", "server", "server-api");
        for (String module : modules) {
            Path target = Files.createDirectories(caller.resolve("ratis-" + module + "/target"));
            Files.writeString(target.resolve("ratis-" + module + "-3.4.0-SNAPSHOT.jar"), module);
        }
        Path matrix = Files.writeString(
                caller.resolve("nightly.yaml"), "{system: ratis, binary: %s, against: none}".formatted(caller));
        LocalBuilds.of(Plugins.installed(), MatrixOptions.of(Optional.of(matrix)), line -> {})
                .forEach(command::addBuild);

        receive(sent());

        Path build = pod.resolve(List.copyOf(command.originals().keySet()).get(0));
        BuildFiles found = Binaries.of(Plugins.installed().system("ratis"))
                .filesOf(build.toString())
                .orElseThrow();
        assertThat(found.files()).map(jar -> Files.readString(jar)).containsExactlyElementsOf(modules);
        assertThat(ShardFiles.list(build, build)).hasSameSizeAs(modules);
    }

    @Test
    void podRejectsFilesWithAnotherDigest() throws IOException {
        Files.writeString(caller.resolve("server.jar"), "tonight");
        command.addBuild("jars", new BuildFiles(caller, List.of(caller), Optional.empty()));
        String damaged = sent().replace("tonight", "tonighT");

        assertThatThrownBy(() -> receive(damaged)).hasMessageContaining("has arrived damaged");
    }

    @Test
    void commandsInReportsGetTheCallersPaths() throws IOException {
        Path report = Files.writeString(
                caller.resolve("report.html"), "replay /work/runs/campaigns/a/runs/1 --binary build-0/etcd");

        new CallerPaths(Map.of("build-0/etcd", "R&D/etcd"), "runs/campaigns/a/runs", Path.of("/a/part-2/runs"))
                .restoreIn(report);

        assertThat(report).hasContent("replay /a/part-2/runs/1 --binary 'R&amp;D/etcd'");
    }

    private String sent() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PodProtocol wire = new PodProtocol(InputStream.nullInputStream(), bytes, () -> {});
        for (PortableBuild build : command.builds()) {
            build.send(wire);
        }
        wire.flush();
        return bytes.toString(StandardCharsets.ISO_8859_1);
    }

    private void receive(String messages) {
        InputStream in = new ByteArrayInputStream(messages.getBytes(StandardCharsets.ISO_8859_1));
        new PodSession(pod, List.of(), in, OutputStream.nullOutputStream()).serve();
    }
}
