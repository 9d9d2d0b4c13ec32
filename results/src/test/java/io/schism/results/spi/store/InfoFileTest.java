package io.schism.results.spi.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.json.Json;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InfoFileTest {
    private static final TestSpec TEST =
            TestSpec.parse("--binary /builds/server --concurrency 2n --time-limit 7s --set read=stale");
    private static final List<String> TYPED = List.of("schism", "test", "mine.yaml");

    @TempDir
    private Path runs;

    @Test
    void storesOnlyWhatTheTestLacks() throws IOException {
        RunDirectory run = store(TEST, "local", TYPED);

        Map<String, @Nullable Object> stored = Json.object(Files.readString(run.infoFile()));

        assertThat(stored).doesNotContainKeys("commandLine", "configuration");
        assertThat(stored.get("resolved"))
                .isEqualTo(Map.of(
                        "concurrency",
                        6L,
                        "set",
                        Map.of("heartbeat", "15ms"),
                        "implied",
                        Map.of("set", Map.of("heartbeat", "15ms")),
                        "plugin",
                        "mine.jar"));
        assertThat(run.readInfo().orElseThrow().configuration()).isEqualTo(configuration());
    }

    @Test
    void keepsTheConfigurationOfARunThatWasKilledBeforeItStoredItsTest() {
        RunInfo read = RunStore.at(runs).create(info("local", TYPED)).readInfo().orElseThrow();

        assertThat(read.configuration()).isEqualTo(configuration());
        assertThat(read.commandLine()).isEmpty();
    }

    @Test
    void keepsTheConfigurationWhenTheTestIsReplaced() {
        RunDirectory run = store(TEST, "local", TYPED);

        run.writeTest(TEST.without(TestKey.BINARY).with(TestKey.NODES, 3).withSettings(Map.of("auth", "on")));

        assertThat(run.readInfo().orElseThrow().configuration()).isEqualTo(configuration());
    }

    @Test
    void derivesTheCommandFromTheTest() {
        List<String> command =
                store(TEST, "local", TYPED).readInfo().orElseThrow().commandLine();

        assertThat(command).startsWith("schism", "--plugin", "mine.jar", "test");
        assertThat(TestSpec.parse(String.join(" ", command.subList(4, command.size()))))
                .isEqualTo(TEST);
    }

    @Test
    void namesTheFileOfATestThatOptionsCannotExpress() {
        RunDirectory planned = store(TestFile.parse("plan: [{at: 1s, fault: kill@leader, hold: 1s}]"), "local", TYPED);
        RunDirectory search = store(TEST, RunInfo.LOCK_STEP, TYPED);

        assertThat(planned.readInfo().orElseThrow().commandLine())
                .endsWith("test", planned.path().resolve(TestFile.NAME).toString());
        assertThat(search.readInfo().orElseThrow().commandLine())
                .endsWith("explore", search.path().resolve(TestFile.NAME).toString());
    }

    @Test
    void hasNoCommandForARunThatCodeStarted() {
        assertThat(store(TEST, "local", List.of()).readInfo().orElseThrow().commandLine())
                .isEmpty();
    }

    @Test
    void reportsADamagedTestOnlyToReaders() throws IOException {
        RunDirectory run = store(TEST, "local", TYPED);
        Files.writeString(run.path().resolve(TestFile.NAME), "nodes: [");

        run.writeInfo(info("local", TYPED));

        assertThat(run.infoFile()).content(StandardCharsets.UTF_8).contains("/builds/server");
        assertThatThrownBy(run::readInfo)
                .isInstanceOf(RunStoreException.class)
                .hasMessageContaining("test.yaml is damaged");
    }

    private RunDirectory store(TestSpec test, String environment, List<String> command) {
        RunDirectory run = RunStore.at(runs).create(info(environment, command));
        run.writeTest(test);
        return run;
    }

    private static RunInfo info(String environment, List<String> command) {
        return new RunInfo(
                "w", "s", environment, List.of(), 6, 1, Instant.EPOCH, null, null, command, configuration(), Map.of());
    }

    private static Map<String, @Nullable Object> configuration() {
        Map<String, @Nullable Object> configuration = RunInfo.configurationOf(
                TEST.with(TestKey.CONCURRENCY, "6"), TestSpec.EMPTY.withSettings(Map.of("heartbeat", "15ms")));
        configuration.put(RunInfo.PLUGIN, "mine.jar");
        return Json.members(configuration);
    }
}
