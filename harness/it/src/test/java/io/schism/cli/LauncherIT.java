package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.process.JvmOptions;
import io.schism.cli.spi.console.ExitCode;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs a copy of the {@code ./schism} launcher with a stub jar that points to the test class path. */
@Timeout(120)
class LauncherIT {
    private static final String SHIPPED = "harness/distribution/src/bin/schism";

    @TempDir
    Path home;

    private Path jar;

    @BeforeEach
    void install() throws IOException {
        Files.copy(Path.of("../../schism"), home.resolve("schism"), StandardCopyOption.COPY_ATTRIBUTES);
        Files.createDirectories(home.resolve(SHIPPED).getParent());
        Files.copy(Path.of("../..", SHIPPED), home.resolve(SHIPPED), StandardCopyOption.COPY_ATTRIBUTES);
        Path target = Files.createDirectories(home.resolve("harness/distribution/target"));
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes()
                .put(
                        Attributes.Name.CLASS_PATH,
                        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                                .map(entry -> Path.of(entry).toUri().toString())
                                .collect(Collectors.joining(" ")));
        jar = Files.createDirectories(target.resolve("lib")).resolve("schism-cli.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        Files.writeString(home.resolve("pom.xml"), "<module>some-module</module>\n");
        Files.createFile(target.resolve(".built"));
    }

    @Test
    void exitsWithUsageErrorWhenAJvmOptionIsMistyped() throws Exception {
        ForkedJvm.Result result = launch(Map.of("SCHISM_JAVA_OPTS", "-Xmx8gb"), "--version");

        assertThat(result.exit()).isEqualTo(ExitCode.USAGE.number());
        assertThat(result.output()).hasLineCount(1).contains("SCHISM_JAVA_OPTS", "Invalid maximum heap size");
    }

    @Test
    void exitsWithHarnessErrorWhenTheJvmCannotStart() throws Exception {
        ForkedJvm.Result result = launch(Map.of("JAVA_TOOL_OPTIONS", "-Xmx1k"), "--help");

        assertThat(result.exit()).isEqualTo(ExitCode.HARNESS.number());
        assertThat(result.output()).hasLineCount(1).contains("does not start", "Too small maximum heap");
    }

    @Test
    void exitsWithHarnessErrorWhenTheBuildIsMissing() throws Exception {
        Files.delete(jar);

        ForkedJvm.Result result = launch(Map.of(), "--version");

        assertThat(result.exit()).isEqualTo(ExitCode.HARNESS.number());
        assertThat(result.output()).hasLineCount(1).contains("main class", ".built");
    }

    @ParameterizedTest
    @CsvSource({"built, 17.0.15", "unbuilt, 24", "archive, 21.0.9", "archive, 1.8.0"})
    void saysInOneLineThatAJdkIsTooOld(String installation, String version) throws Exception {
        Path java = Files.writeString(
                Files.createDirectories(home.resolve("old/bin")).resolve("java"), """
                #!/bin/sh
                [ "$1" = -fullversion ] || { echo Unrecognized option >&2; exit 1; }
                echo 'openjdk full version "%s+36"' >&2
                """.formatted(version));
        assertThat(java.toFile().setExecutable(true)).isTrue();
        if (installation.equals("archive")) {
            unpack();
        } else if (installation.equals("unbuilt")) {
            Files.delete(home.resolve("harness/distribution/target/.built"));
        }

        ForkedJvm.Result result = launch(Map.of("JAVA_HOME", home.resolve("old").toString()), "test");

        assertThat(result.exit()).isEqualTo(ExitCode.HARNESS.number());
        assertThat(result.output()).hasLineCount(1).contains("is Java " + version + ", but Schism needs JDK 25");
    }

    @Test
    void appendsUserJvmOptionsAndAllowsOverridingCollector() throws Exception {
        ForkedJvm.Result result =
                launch(Map.of("SCHISM_JAVA_OPTS", "-XX:+UseG1GC -XX:+PrintCommandLineFlags"), "--version");

        assertThat(result.exit()).as(result.output()).isZero();
        assertThat(result.output()).contains("-XX:+UseG1GC", "-XX:TieredStopAtLevel=1");
        assertThat(home.resolve(SHIPPED))
                .content(StandardCharsets.UTF_8)
                .contains(JvmOptions.ALLOW_NATIVE_ACCESS, JvmOptions.ALLOW_UNSAFE);
    }

    @Test
    void keepsTheWarningsOfTheJvmOutOfStandardOutput() throws Exception {
        Map<String, String> contradictory = Map.of("SCHISM_JAVA_OPTS", "-Xmx64m -Xmn128m");
        String launcher = home.resolve("schism").toString();
        Path errors = home.resolve("errors");

        ForkedJvm.Result result = launch(
                Path.of("/bin/sh"), contradictory, "-c", "\"$0\" --version 2>\"$1\"", launcher, errors.toString());

        assertThat(result.output()).hasLineCount(1).startsWith("schism ");
        assertThat(errors).content().contains("[warning]");
    }

    @Test
    void reportsUnknownWithAHintWhenAHistoryDoesNotFitTheHeap() throws Exception {
        Path history = home.resolve("history.jsonl");
        try (var out = Files.newBufferedWriter(history)) {
            for (int i = 0; i < 40_000; i++) {
                String rest = "\",\"process\":0,\"f\":\"write\",\"value\":\"" + i + "x".repeat(500) + "\"}\n";
                out.write("{\"type\":\"invoke" + rest + "{\"type\":\"ok" + rest);
            }
        }

        ForkedJvm.Result result =
                launch(Map.of("SCHISM_JAVA_OPTS", "-Xmx16m -XX:+UseSerialGC"), "check", history.toString());

        assertThat(result.exit()).as(result.output()).isEqualTo(ExitCode.UNKNOWN.number());
        assertThat(result.output()).contains("is full", "SCHISM_JAVA_OPTS=-Xmx1g");

        ForkedJvm.Result loaded = launch(
                Map.of("SCHISM_JAVA_OPTS", "-Xmx16m -XX:+UseSerialGC"), "check", "--repeat", "2", history.toString());

        assertThat(loaded.exit()).as(loaded.output()).isEqualTo(ExitCode.UNKNOWN.number());
        assertThat(loaded.output()).contains("had to be loaded, because --repeat", "is full");
    }

    @Test
    void triesTheJvmOncePerSetOfOptionsAndNeverRemembersAFailure() throws Exception {
        Map<String, String> good = Map.of("JAVA_HOME", recordingJdk(), "SCHISM_JAVA_OPTS", "-Xshare:auto");
        Map<String, String> bad = Map.of("JAVA_HOME", recordingJdk(), "SCHISM_JAVA_OPTS", "-Xshare:auto -Xmx8gb");

        assertThat(launch(good, "--version").exit()).isZero();
        assertThat(launch(good, "--version").exit()).isZero();

        assertThat(Files.readAllLines(home.resolve("starts")))
                .hasSize(3)
                .filteredOn(line -> line.contains("--dry-run"))
                .hasSize(1);
        assertThat(launch(bad, "--version").exit()).isEqualTo(ExitCode.USAGE.number());
        assertThat(launch(bad, "--version").exit()).isEqualTo(ExitCode.USAGE.number());
    }

    @Test
    void startsSilentlyAndDoesNotRetryWhenNoClassDataArchiveCanBeCreated() throws Exception {
        for (int start = 0; start < 3; start++) {
            ForkedJvm.Result result = launch(Map.of("JAVA_HOME", recordingJdk()), "--version");

            assertThat(result.exit()).isZero();
            assertThat(result.output()).hasLineCount(1).startsWith("schism ");
        }
        assertThat(Files.readAllLines(home.resolve("starts")))
                .filteredOn(line -> line.contains("DumpLoadedClassList"))
                .hasSize(1);
    }

    @Test
    void removesOnlyItsOwnFilesFromOldCaches() throws Exception {
        Path link = unpack();
        Path caches = home.resolve("cache/schism/jvm");
        List<String> names = List.of("foreign", "annotated", "oldest", "third", "second", "newest");
        for (String name : names) {
            Path cache = Files.createDirectories(caches.resolve(name));
            Files.createFile(cache.resolve("classes.jsa"));
            Files.createFile(cache.resolve("picocli.jar"));
            Files.createFile(cache.resolve("digest-1"));
            Files.writeString(cache.resolve("options-1 2"), name.equals("foreign") ? "mine\n" : "shared\n");
            if (name.equals("annotated")) {
                Files.createFile(cache.resolve("NOTES.md"));
            }
            Files.setLastModifiedTime(cache, FileTime.from(Instant.ofEpochSecond(names.indexOf(name))));
        }

        for (int start = 0; start < 2; start++) {
            assertThat(launch(link, Map.of("JAVA_HOME", recordingJdk()), "--version")
                            .exit())
                    .isZero();
        }

        assertThat(Stream.of("oldest", "annotated/classes.jsa").map(caches::resolve))
                .noneMatch(Files::exists);
        assertThat(Stream.of("foreign/classes.jsa", "annotated/NOTES.md", "third/classes.jsa")
                        .map(caches::resolve))
                .allMatch(Files::exists);
    }

    /** Lays the files out like a release, and returns a link to its launcher. */
    private Path unpack() throws IOException {
        Path archive = home.resolve("un packed");
        Files.delete(home.resolve("schism"));
        Files.move(
                home.resolve(SHIPPED),
                Files.createDirectories(archive.resolve("bin")).resolve("schism"));
        Files.move(jar.getParent(), archive.resolve("lib"));
        return Files.createSymbolicLink(home.resolve("schism"), Path.of("un packed/bin/schism"));
    }

    @Test
    void runsFromAnArchiveThroughALinkWithoutACacheAndNamesItself() throws Exception {
        Path link = unpack();
        Map<String, String> environment =
                Map.of("XDG_CACHE_HOME", "/dev/null/cache", "PATH", home + ":" + System.getenv("PATH"));

        ForkedJvm.Result result = launch(link, environment, "completion", "--help");

        assertThat(result.exit()).as(result.output()).isZero();
        assertThat(result.output()).startsWith("Usage:").contains("<(schism completion)");
    }

    @Test
    void rebuildsOnlyWhenTheMainSourcesOfAModuleChange() throws Exception {
        Path mvn = Files.writeString(home.resolve("mvn"), "#!/bin/sh\nexit 1\n");
        assertThat(mvn.toFile().setExecutable(true)).isTrue();
        Map<String, String> environment = Map.of("PATH", home + ":" + System.getenv("PATH"));

        change("some-module/nested/src/test/java/A.java");
        change("some-module/nested/target/pom.xml");
        assertThat(launch(environment, "--version").exit()).isZero();

        change("some-module/nested/src/main/java/target/A.java");
        ForkedJvm.Result result = launch(environment, "--version");

        assertThat(result.exit()).isEqualTo(ExitCode.HARNESS.number());
        assertThat(result.output()).contains("the build failed");
    }

    private void change(String file) throws IOException {
        Path path = home.resolve(file);
        Files.createDirectories(path.getParent());
        Files.setLastModifiedTime(
                Files.createFile(path), FileTime.from(Instant.now().plusSeconds(60)));
    }

    /** Returns a JDK that logs every start to {@code starts} and cannot create class-data archives. */
    private String recordingJdk() throws IOException {
        Path jdk = home.resolve("jdk");
        if (!Files.exists(jdk)) {
            Files.createFile(Files.createDirectories(jdk.resolve("lib")).resolve("modules"));
            Path java = Files.writeString(
                    Files.createDirectories(jdk.resolve("bin")).resolve("java"),
                    """
                    #!/bin/sh
                    echo "$*" >>'%s/starts'
                    case $* in *DumpLoadedClassList*) echo a warning; exit 1 ;; esac
                    exec '%s/bin/java' "$@"
                    """.formatted(home, System.getProperty("java.home")));
            assertThat(java.toFile().setExecutable(true)).isTrue();
        }
        return jdk.toString();
    }

    private ForkedJvm.Result launch(Map<String, String> environment, String... arguments) throws Exception {
        return launch(home.resolve("schism"), environment, arguments);
    }

    private ForkedJvm.Result launch(Path script, Map<String, String> environment, String... arguments)
            throws Exception {
        List<String> command = new ArrayList<>(List.of(script.toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder launcher = JvmOptions.withoutInherited(new ProcessBuilder(command));
        launcher.environment().remove("SCHISM_JAVA_OPTS");
        launcher.environment().put("JAVA_HOME", System.getProperty("java.home"));
        launcher.environment().put("XDG_CACHE_HOME", home.resolve("cache").toString());
        launcher.environment().putAll(environment);
        return ForkedJvm.Result.of(launcher);
    }
}
