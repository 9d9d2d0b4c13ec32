package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.core.spi.configuration.FromFile;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.kraft.internal.configuration.LoggedProperties;
import io.schism.kraft.internal.node.KraftSettings;
import io.schism.kraft.internal.release.KafkaRelease;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares a run from a file of properties with what Kafka itself reads in that file. */
class KraftFromIT {
    @TempDir
    Path directory;

    @Test
    void controllersLogTheSettingsOfTheFileApartFromThoseListed() throws Exception {
        Path file = directory.resolve("server.properties");
        try (var sample = getClass().getResourceAsStream("/kraft/secured.properties")) {
            Files.copy(Objects.requireNonNull(sample), file);
        }
        TestSpec test = TestSpec.EMPTY.with(TestKey.FROM, file.toString());
        List<String> printed = new ArrayList<>();
        var _ = FromFile.resolve(test, Plugins.installed(), printed::add);
        List<String> listed = printed.stream()
                .filter(line -> line.matches("\\S+ (replaced|dropped) .*"))
                .flatMap(line -> Stream.of(line.split(",? ", -1)))
                .toList();

        RunOutcome outcome = WholeRun.of(new RunOptions()
                .with(test)
                .faults("none")
                .timeLimit(Duration.ofSeconds(2))
                .runs(directory.resolve("runs")));

        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isEqualTo(Verdict.VALID);
        Map<String, String> tested =
                LoggedProperties.of(Files.readAllLines(outcome.directory().resolve("nodes/n1/output.log")));
        Map<String, String> own = readByKafka(file);
        assertThat(own).containsEntry("controller.quorum.fetch.timeout.ms", "3000");
        own.keySet().removeIf(name -> listed.contains(name) || KraftSettings.isManaged(name));
        assertThat(tested).containsAllEntriesOf(own);
        assertThat(printed + Files.readString(outcome.directory().resolve("test.yaml")))
                .doesNotContain("Zq6");
    }

    /** Kafka's storage tool logs the properties as the server does, and opens no socket. */
    private Map<String, String> readByKafka(Path file) throws Exception {
        String jars = KafkaRelease.select(Optional.empty(), _ -> {}).jars().stream()
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        Path log = directory.resolve("tool.log");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process tool = new ProcessBuilder(java, "-cp", jars, "kafka.tools.StorageTool", "info", "-c", file.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(tool.waitFor(2, TimeUnit.MINUTES)).isTrue();
        } finally {
            tool.destroyForcibly();
        }
        return LoggedProperties.of(Files.readAllLines(log));
    }
}
