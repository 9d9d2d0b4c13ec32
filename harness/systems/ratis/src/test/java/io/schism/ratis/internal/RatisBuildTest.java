package io.schism.ratis.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RatisBuildTest {
    @Test
    void bundledBuildIsARelease() {
        assertThat(RatisBuild.current().isRelease()).isTrue();
    }

    @Test
    void patchedBuildIsNoRelease(@TempDir Path classes) throws IOException {
        Files.writeString(
                Files.createDirectories(classes.resolve("org/apache/ratis/server"))
                        .resolve("Patched.class"),
                "patch");
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
            RatisBuild patched = RatisBuild.of(loader);

            assertThat(patched.isRelease()).isFalse();
        }
    }

    private static Path jars(Path directory, String version, String... modules) throws IOException {
        for (String module : modules) {
            Path target = Files.createDirectories(directory.resolve("ratis-" + module + "/target"));
            Files.writeString(target.resolve("ratis-" + module + "-" + version + ".jar"), module);
            Files.writeString(target.resolve("ratis-" + module + "-" + version + "-tests.jar"), module);
        }
        return directory;
    }

    private static Path sourceTree(Path directory) throws IOException {
        return jars(
                directory,
                "4.0.0-SNAPSHOT",
                "client",
                "common",
                "grpc",
                "metrics-api",
                "proto",
                "server",
                "server-api",
                "shell");
    }

    @Test
    void replacesTheBundledJarsWithThoseOfASourceTree(@TempDir Path tree) throws IOException {
        jars(sourceTree(tree).resolve("ratis-assembly/target"), "4.0.0-SNAPSHOT", "server");
        RatisJars jars = RatisJars.below(tree);

        RatisBuild build = RatisBuild.of(jars);

        assertThat(build.version()).isEqualTo("4.0.0-SNAPSHOT");
        assertThat(build.isRelease()).isFalse();
        assertThat(build.jars())
                .hasSize(7)
                .contains(tree.resolve("ratis-server/target/ratis-server-4.0.0-SNAPSHOT.jar"));
        assertThat(build.classPath()).startsWith(tree.toString());
        assertThat(jars.replaces(Path.of("lib/ratis-server-api-3.3.0.jar"))).isTrue();
        assertThat(jars.replaces(Path.of("lib/ratis-thirdparty-misc-1.1.0.jar")))
                .isFalse();
        assertThat(jars.replaces(Path.of("lib/schism-ratis-0.1.0.jar"))).isFalse();
    }

    @Test
    void namesTheOldestVersionForAnOlderBuild(@TempDir Path tree) throws IOException {
        jars(tree, "2.5.1", "client", "common", "grpc", "metrics", "proto", "server", "server-api");

        for (String program : List.of("2.5.1", tree.toString())) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> RatisJars.select(program, line -> {}))
                    .withMessage(
                            "--binary: Ratis 2.5.1 is too old for lock-step and real-time tests; use 3.0 or newer");
        }
    }

    @Test
    void releaseDoesNotDependOnItsMetricsOrThirdPartyJars() {
        List<Path> classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !entry.contains("ratis-metrics-default") && !entry.contains("ratis-thirdparty"))
                .map(Path::of)
                .toList();

        assertThat(RatisBuild.of(RatisJars.on(classPath).orElseThrow()).isRelease())
                .isTrue();
    }

    @Test
    void namesMissingAndMixedJars(@TempDir Path tree) throws IOException {
        jars(tree, "4.0.0-SNAPSHOT", "client", "common", "metrics-api", "proto", "server");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RatisJars.below(tree))
                .withMessageContaining("has no jar of ratis-grpc, ratis-server-api;");

        jars(tree, "3.2.1", "grpc", "server-api");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RatisJars.below(tree))
                .withMessageContainingAll("mixes versions", "ratis-grpc-3.2.1.jar");
    }
}
