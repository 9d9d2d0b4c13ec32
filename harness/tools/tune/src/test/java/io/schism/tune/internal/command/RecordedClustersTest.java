package io.schism.tune.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.base.spi.json.Json;
import io.schism.cli.CommandRun;
import io.schism.core.spi.plugin.Plugins;
import io.schism.tune.internal.Conditions;
import io.schism.tune.internal.observation.ClusterLogs;
import io.schism.tune.internal.observation.ClusterLogs.Cause;
import io.schism.tune.internal.observation.Observations;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import shaded.schism.tools.jackson.databind.ObjectMapper;

/**
 * Tests the diagnosis and the properties of the advice on etcd 3.7.5, as recorded by {@code scripts/tune-record}.
 * Most request traces and the messages of peer streams were removed to save space.
 */
class RecordedClustersTest {
    private static final Path RECORDED = Path.of("src/test/resources/tuning/recorded");
    private static final Map<String, TimeoutModel> SYSTEMS = Conditions.tunableSystems(Plugins.installed());
    private static final DateTimeFormatter SYSLOG =
            DateTimeFormatter.ofPattern("MMM dd HH:mm:ss", Locale.US).withZone(ZoneOffset.ofHours(2));
    private static final ObjectMapper JSON = Json.plainMapper();

    @TempDir
    Path directory;

    private record Line(String member, Instant time, String text) {
        Line with(String other) {
            return new Line(member, time, other);
        }

        String nanos() {
            return time.toEpochMilli() + "000000";
        }
    }

    private enum Envelope {
        NONE,
        JOURNAL,
        JOURNAL_JSON,
        CRI,
        DOCKER,
        KUBECTL,
        TALOS,
        LOGCLI,
        LOKI,
        GRAFANA_TEXT,
        GRAFANA_JSON,
        GRAFANA_CSV;

        /** Without the names, a merged file cannot prove that the cluster is healthy. */
        boolean namesMember() {
            return !List.of(NONE, CRI, DOCKER, GRAFANA_TEXT).contains(this);
        }

        String wrap(List<Line> lines) {
            List<String> all = lines.stream().map(this::wrap).toList();
            return switch (this) {
                case JOURNAL -> "-- Logs begin at Mon 2024-01-01 00:00:00 UTC. --\n" + String.join("\n", all);
                case LOKI -> "{\"status\":\"success\",\"data\":{\"resultType\":\"streams\",\"result\":" + all + "}}";
                case GRAFANA_TEXT -> "Line limit: 5000\n\n\n" + String.join("\n", all);
                case GRAFANA_JSON -> all.toString();
                case GRAFANA_CSV -> "\uFEFFsep=,\r\n\"labels\",\"Time\",\"Line\"\r\n" + String.join("\r\n", all);
                default -> String.join("\n", all);
            };
        }

        private String wrap(Line line) {
            Map<String, String> labels = Map.of("pod", "etcd-" + line.member);
            return switch (this) {
                case NONE -> line.text;
                case JOURNAL -> SYSLOG.format(line.time) + " " + line.member + " etcd[7]: " + line.text;
                case JOURNAL_JSON -> Json.line(Map.of("_HOSTNAME", line.member, "MESSAGE", line.text));
                case CRI ->
                    line.time + " stderr P " + line.text.substring(0, 30) + "\n" + line.time + " stderr F "
                            + line.text.substring(30);
                case DOCKER -> Json.line(Map.of("log", line.text + "\n", "time", line.time.toString()));
                case KUBECTL -> "[pod/etcd-" + line.member + "/etcd] " + line.time + " " + line.text;
                case TALOS -> line.member.replace("n", "192.0.2.") + ": " + line.text;
                case LOGCLI -> line.time + " {pod=\"" + line.member + "\"}   " + line.text;
                case LOKI ->
                    Json.line(Map.of("stream", labels, "values", List.of(List.of(line.nanos(), DOCKER.wrap(line)))));
                case GRAFANA_TEXT -> line.time.toEpochMilli() + "\t" + line.time + "\t" + line.text;
                case GRAFANA_JSON -> Json.line(Map.of("line", line.text, "timestamp", line.nanos(), "fields", labels));
                case GRAFANA_CSV ->
                    Stream.of(Json.line(labels), line.time.toString(), line.text)
                            .map(cell -> '"' + cell.replace("\"", "\"\"") + '"')
                            .collect(Collectors.joining(","));
            };
        }
    }

    @ParameterizedTest
    @CsvSource({"stalls, CHANGE", "harmless, UNKNOWN", "crashes, KEEP", "rolling, KEEP", "mix, CHANGE"})
    @Tag("ci")
    void attributesEachElectionToTheInjectedFault(String recording, String decision) throws IOException {
        Map<String, Cause> causes = Map.of(
                "stall", Cause.STALL, "crash", Cause.CRASH, "rolling", Cause.TRANSFER, "partition", Cause.QUORUM_LOST);
        List<Cause> injected = new ArrayList<>(List.of(Cause.START));
        Files.readAllLines(RECORDED.resolve(recording + "/faults.tsv")).stream()
                .skip(1)
                .map(row -> row.split("(:[\\d.]+)?\t"))
                .forEach(row -> injected.addAll(Collections.nCopies(Integer.parseInt(row[2]), causes.get(row[0]))));
        Path logs = RECORDED.resolve(recording + "/logs");

        assertThat(observe(logs).elections())
                .extracting(ClusterLogs.Election::cause)
                .isEqualTo(injected);
        assertThat(tune(logs)).contains("\n\n" + decision).doesNotContain("per day", "Not understood");
    }

    @ParameterizedTest
    @CsvSource({"stalls, pauses", "harmless, pauses", "crashes, crash", "rolling, ''", "mix, crash pauses flapping-link"
    })
    void namesExactlyTheInjectedProblems(String recording, String problems) throws IOException {
        Health health = Health.of(
                new Observations(Optional.of(observe(RECORDED.resolve(recording + "/logs"))), Optional.empty()));

        assertThat(health.problems().stream().map(Health.Problem::id).collect(Collectors.joining(" ")))
                .isEqualTo(problems);
    }

    /**
     * Wraps, duplicates and shuffles the lines, and then merges them into one file or splits them into rotated ones.
     */
    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void theShapeOfTheLogsDoesNotChangeWhatTheDecisionSees(Envelope envelope) throws IOException {
        List<Line> lines = lines("mix");
        Random random = new Random(envelope.ordinal());
        lines.addAll(lines.stream().filter(line -> random.nextBoolean()).toList());
        Collections.shuffle(lines, random);
        List<Object> expected = basis(RECORDED.resolve("mix/logs"));

        assertThat(basis(write(lines, envelope, line -> "all")))
                .startsWith(expected.subList(0, expected.size() - 1).toArray())
                .endsWith(
                        envelope.namesMember()
                                ? List.of(Objection.Reach.PRECISION)
                                : List.of(Objection.Reach.COMPLETENESS, Objection.Reach.PRECISION));
        assertThat(basis(write(lines, envelope, line -> line.member + ".log." + random.nextInt(20))))
                .isEqualTo(expected);
    }

    @Test
    @Tag("slow")
    void duplicatedOrFederatedMetricsGiveTheSameAdvice() throws IOException {
        Path pages = RECORDED.resolve("brief/metrics");
        Path federated = Files.createDirectory(directory.resolve("federated"));
        List<String> samples = new ArrayList<>();
        for (String member : List.of("n1", "n2", "n3")) {
            read(pages.resolve(member + ".prom.gz"))
                    .forEach(sample -> samples.add(
                            sample.replaceFirst("^(\\w+)(?:\\{(.*)\\})?", "$1{instance=\"" + member + "\",$2}")));
        }
        for (int seed = 0; seed < 2; seed++) {
            Collections.shuffle(samples, new Random(seed));
            Files.write(federated.resolve("copy" + seed), samples);
        }

        // The link has a round trip of 63 ms, which lies in the bucket from 51 ms to 102 ms.
        for (Path metrics : List.of(pages, federated)) {
            assertThat(tune(RECORDED.resolve("brief/logs"), "--from-metrics=" + metrics))
                    .contains("\n\nCHANGE  Change to 200 ms/2 s")
                    .contains("11 leader changes", "round trip 80.2 ms");
        }
    }

    @Test
    @Tag("slow")
    void moreStallsNeverShortenTheRecommendedTimeout() throws IOException {
        List<Line> lines = lines("brief");
        Random random = new Random(1);
        List<Double> timeouts = new ArrayList<>();
        for (int round = 1; round <= 5; round++) {
            String advice = tune(write(lines, Envelope.NONE, Line::member), "--json", "--minimize=elections");
            timeouts.add(JSON.readTree(advice).at("/chosen/electionTimeoutMs").asDouble());
            Line other = lines.get(random.nextInt(lines.size()));
            lines.add(other.with(Json.line(Map.of(
                    "ts",
                    other.time.toString(),
                    "msg",
                    "slow fdatasync",
                    "took",
                    1000 + random.nextInt(2500) + "ms"))));
        }

        assertThat(timeouts).isSorted().doesNotContain(0.0);
        assertThat(timeouts.get(4)).isGreaterThan(timeouts.get(0));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    @Tag("slow")
    void unreadableLinesNeverLeadToKeep(int seed) throws IOException {
        Random random = new Random(seed);
        List<UnaryOperator<String>> damages = List.of(
                text -> text.substring(0, 1 + random.nextInt(60)),
                text -> text.substring(0, 1 + random.nextInt(text.length() - 1)),
                text -> text.replaceAll("[aeiou]", "\0"),
                text -> new StringBuilder(text).reverse().toString());
        // Hide every trace of the stalls.
        List<Line> lines = lines("stalls");
        lines.replaceAll(line -> line.text.matches(".*(out heartbeat|term).*")
                ? line.with(damages.get(seed).apply(line.text))
                : line);

        assertThat(tune(write(lines, Envelope.JOURNAL, Line::member)))
                .matches("(?s)(UNKNOWN|UNHEALTHY).*\n\n(UNKNOWN|FIX).*Not understood.*");
    }

    /** Returns the values from which the advice is computed. */
    private static List<Object> basis(Path path) throws IOException {
        ClusterLogs logs = observe(path);
        Observations observed = new Observations(Optional.of(logs), Optional.empty());
        return List.of(
                logs.pauses(),
                logs.elections().stream().map(ClusterLogs.Election::cause).toList(),
                logs.members().stream()
                        .map(member -> List.of(member.name(), member.restarts(), member.crashes()))
                        .toList(),
                logs.reconnections(),
                observed.span().toMinutes(),
                observed.settings(),
                observed.clusterSize(),
                Objection.toInput(observed).stream().map(Objection::reach).toList());
    }

    private static ClusterLogs observe(Path logs) throws IOException {
        return ClusterLogs.read(List.of(logs), SYSTEMS).get(0);
    }

    private String tune(Path logs, String... options) {
        CommandRun run = CommandRun.of(Stream.concat(
                        Stream.of("tune", "--verbose", "--runs=" + directory, "--from-logs=" + logs),
                        Stream.of(options))
                .toArray(String[]::new));
        return run.out() + run.err();
    }

    private Path write(List<Line> lines, Envelope envelope, Function<Line, String> fileName) throws IOException {
        Path logs = Files.createTempDirectory(directory, "logs");
        for (var file : lines.stream().collect(Collectors.groupingBy(fileName)).entrySet()) {
            Files.writeString(logs.resolve(file.getKey()), envelope.wrap(file.getValue()));
        }
        return logs;
    }

    private static List<Line> lines(String recording) throws IOException {
        List<Line> lines = new ArrayList<>();
        for (String member : List.of("n1", "n2", "n3")) {
            for (String text : read(RECORDED.resolve(recording + "/logs/" + member + ".log.gz"))) {
                lines.add(new Line(
                        member, Instant.parse(JSON.readTree(text).get("ts").asString()), text));
            }
        }
        return lines;
    }

    private static List<String> read(Path file) throws IOException {
        try (InputStream bytes = new GZIPInputStream(Files.newInputStream(file))) {
            return new String(bytes.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        }
    }
}
