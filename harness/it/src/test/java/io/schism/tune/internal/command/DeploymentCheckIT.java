package io.schism.tune.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.Json;
import io.schism.cli.CommandRun;
import io.schism.cli.PublishedSchemas;
import io.schism.linux.Requires;
import io.schism.results.spi.format.TextFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import shaded.schism.tools.jackson.databind.JsonNode;

/** Checks whole deployments with real servers. */
class DeploymentCheckIT {
    @TempDir
    Path directory;

    @Test
    void theSchemaHasTheKeysOfTheParser() throws IOException {
        assertThat(PublishedSchemas.DEPLOYMENT.at("/properties").propertyNames())
                .startsWith(TextFormat.KEY)
                .filteredOn(key -> !key.equals(TextFormat.KEY))
                .containsExactlyElementsOf(DeploymentFile.KEYS);
        assertThat(PublishedSchemas.DEPLOYMENT.validate(Files.readString(Path.of("../../examples/three-regions.yaml"))))
                .isEmpty();
        assertThat(PublishedSchemas.examples("how-to/tune-timeouts.md", "yaml").get(0))
                .satisfies(yaml ->
                        assertThat(PublishedSchemas.DEPLOYMENT.validate(yaml)).isEmpty());
        assertThat(List.of("max-outtage: 3s", "pause: 500", "fsync-spikes: [2s]", "max-elections: -1"))
                .allSatisfy(yaml ->
                        assertThat(PublishedSchemas.DEPLOYMENT.validate(yaml)).isNotEmpty());
    }

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void oneCheckCombinesEveryInput() throws IOException {
        Requires.etcd();

        JsonNode result = tune(
                "{rtt: 70ms, disk-delay: 5ms, fsync-spikes: 300ms/10s, pause: 500ms, max-outage: 800ms}",
                "--check=100ms/1s",
                "--budget=60s");

        assertThat(result.path("verdict").asString()).isEqualTo("invalid");
        assertThat(result.path("reason").asString()).contains("the limit is 800 ms");
        assertThat(result.path("simulatedOnly").asBoolean()).isFalse();
    }

    @Test
    @Tag("soak")
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void confirmsThatSlowFsyncsDeposeTheLeader() throws IOException {
        Requires.etcd();
        Requires.fuse();

        JsonNode result = tune(
                "{rtt: 70ms, disk-delay: 5ms, fsync-spikes: 1s-3s/1h, current: 100ms/1s}", "--confirm", "--budget=60s");

        assertThat(result.path("decision").asString()).isNotEqualTo("keep");
        assertThat(result.at("/measured/0/pausesWithElection").asInt()).isPositive();
    }

    static Stream<Arguments> deployments() {
        return Stream.of("etcd", "ratis")
                .flatMap(system -> IntStream.range(0, 10).mapToObj(seed -> Arguments.of(system, seed)));
    }

    @ParameterizedTest
    @MethodSource("deployments")
    @Tag("soak")
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void noAdvisedSettingFailsTheCheckOfTheSameFile(String system, int seed) throws IOException {
        Requires.etcd();
        SplittableRandom random = new SplittableRandom(seed);
        String yaml;
        JsonNode advice;
        do {
            yaml = String.format(
                    Locale.ROOT,
                    "{system: %s, rtt: %dms, pause: %dms, fsync-spikes: %dms/10m, max-outage: %ds}",
                    system,
                    random.nextInt(1, 100),
                    random.nextInt(200, 1200),
                    random.nextInt(100, 600),
                    random.nextInt(2, 9));
            advice = tune(yaml);
        } while (advice.path("chosen").isNull());

        JsonNode check = tune(
                yaml,
                "--budget=90s",
                "--check=heartbeat=" + advice.path("heartbeatMs").asInt() + "ms,election-timeout="
                        + advice.path("electionTimeoutMs").asInt() + "ms");

        assertThat(check.path("verdict").asString())
                .as("%s: %s", yaml, check.path("reason"))
                .isIn("valid", "unknown");
        assertThat(check.path("measured"))
                .as("%s: %s", yaml, check.path("reason"))
                .isNotEmpty();
    }

    private JsonNode tune(String yaml, String... options) throws IOException {
        Path runs = Files.createTempDirectory(directory, "runs");
        Path file = Files.writeString(runs.resolve("deployment.yaml"), yaml);
        CommandRun run = CommandRun.of(
                Stream.concat(Stream.of("tune", file.toString(), "--json", "--runs=" + runs), Stream.of(options))
                        .toArray(String[]::new));
        assertThat(run.exit()).as(run.err()).isLessThanOrEqualTo(2);
        return Json.plainMapper().readTree(run.out());
    }
}
