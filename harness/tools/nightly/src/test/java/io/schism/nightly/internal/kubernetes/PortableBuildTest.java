package io.schism.nightly.internal.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.system.Binaries;
import io.schism.api.system.BuildFiles;
import io.schism.cli.CommandRun;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.plan.LocalBuilds;
import io.schism.nightly.internal.plan.Plans;
import io.schism.nightly.internal.shard.ShardFiles;
import io.schism.results.spi.report.PathAliases;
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
import java.util.stream.IntStream;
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
        LocalBuilds.of(Plugins.installed(), Plans.options(Optional.of(matrix)), line -> {})
                .forEach(command::addBuild);
        Files.writeString(etcd, "tomorrow");

        receive(sent());

        List<String> paths = pathsInPod();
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
        LocalBuilds.of(Plugins.installed(), Plans.options(Optional.of(matrix)), line -> {})
                .forEach(command::addBuild);

        receive(sent());

        Path build = pod.resolve(pathsInPod().get(0));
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
    void commandsGetTheUsersPaths() throws IOException {
        Path jar = Files.writeString(caller.resolve("server.jar"), "tonight");
        command.addBuild("R&D/jars", new BuildFiles(caller, List.of(jar), Optional.empty()));
        String build = pathsInPod().get(0);
        PathAliases paths = command.aliases(Map.of("runs/campaigns/a", "out/a/part-2"));

        assertThat(List.of("/work/runs/campaigns/a/runs/1", "runs/campaigns/ab", "--binary=" + build, "/work/" + build))
                .map(argument -> paths.apply(argument))
                .containsExactly("out/a/part-2/runs/1", "runs/campaigns/ab", "--binary=R&D/jars", "R&D/jars");
    }

    @Test
    void releaseThatTheImageHasIsNotSent() throws IOException {
        Path etcd = Files.writeString(caller.resolve("etcd"), "the release");
        command.addBuild("3.7", new BuildFiles(etcd, List.of(etcd), Optional.of("etcd/3.7.5")));

        assertThat(sent(true)).doesNotContain("the release");
        assertThat(sent(false)).contains("the release");
    }

    private List<String> pathsInPod() {
        List<String> arguments = command.arguments();
        return IntStream.range(0, arguments.size())
                .filter(i -> arguments.get(i).equals(PortableCommand.SENT_BUILD))
                .mapToObj(i -> arguments.get(i + 2))
                .toList();
    }

    private String sent() throws IOException {
        return sent(false);
    }

    private String sent(boolean cached) throws IOException {
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        PodProtocol ofPod = new PodProtocol(InputStream.nullInputStream(), response, () -> {});
        ofPod.send(PodProtocol.Kind.CACHED, cached);
        ofPod.flush();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PodProtocol wire = new PodProtocol(new ByteArrayInputStream(response.toByteArray()), bytes, () -> {});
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
