package io.schism.it.bench;

import io.schism.base.spi.file.DirectoryTree;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.process.SearchPath;
import io.schism.base.spi.process.Subprocess;
import io.schism.it.bench.Row.Input;
import io.schism.it.bench.Row.Trait;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import shaded.schism.tools.jackson.databind.JsonNode;

/** The rows that time the commands other than {@code check}. */
final class CommandRows {
    private static final String ETCD = "3.7";
    private static final Pattern ADDRESS = Pattern.compile("http://127\\.0\\.0\\.1:\\d+\\S*(?=\\s)");
    private static final int REQUESTS = 3;

    private final Path home;
    private final Path directory;
    private final long seed;
    private final LocalDate today = LocalDate.now(ZoneOffset.UTC);

    CommandRows(Path home, Path directory, long seed) {
        this.home = home;
        this.directory = directory;
        this.seed = seed;
    }

    List<Row> all() {
        String size = "the first campaign; tenfold is after 365";
        return List.of(
                Row.of("nightly merge", size, "", 30, this::merge).with(Trait.SCALES, Trait.CACHED),
                Row.of("nightly --write-plan", size, "", 30, this::plan)
                        .with(Trait.SCALES, Trait.CACHED)
                        .unlessMissing(CommandRows::missingEtcd),
                Row.of("serve, one request", "500 runs", "", 60, this::serve).with(Trait.SCALES),
                Row.of("test, list-append in memory", "1 s", "ops", 60, this::append)
                        .with(Trait.SCALES),
                start("etcd", 3, "--system=etcd", "--binary=" + ETCD).unlessMissing(CommandRows::missingEtcd),
                start("etcd in Docker", 3, "--system=etcd", "--binary=" + ETCD, "--env=docker")
                        .unlessMissing(() -> missingEtcd().or(CommandRows::missingDocker)),
                start("Ratis", 5, "--system=ratis"),
                Row.of("state machine test", "200 cases", "cases", 60, this::stateMachine)
                        .with(Trait.SCALES),
                Row.of("tune --from-logs", "20 MB", "MB", 60, this::tune).with(Trait.SCALES),
                Row.of("simulate", "10,000 trials", "trials", 30, this::simulate)
                        .with(Trait.SCALES),
                Row.of("doctor", "", "", 30, (build, input, stopwatch) -> stopwatch.time(build.command("doctor"), 0)));
    }

    private Measurement merge(Contender build, Input input, Stopwatch stopwatch)
            throws IOException, InterruptedException {
        Path shard = directory.resolve(today.toString());
        if (!Files.exists(shard)) {
            new GeneratedCampaigns(home, ~seed).write(directory, today);
        }
        // No baseline accepts the known bug, so the campaign is invalid.
        return stopwatch.time(build.command("nightly", "merge", "--runs", pastCampaigns(build, input), shard), 1);
    }

    /** Plans the campaign before the one that is merged, so that neither row changes the past of the other. */
    private Measurement plan(Contender build, Input input, Stopwatch stopwatch)
            throws IOException, InterruptedException {
        return stopwatch.time(
                build.command(
                        "nightly",
                        "--matrix=" + new GeneratedCampaigns(home, seed).matrix(),
                        "--name=" + today.minusDays(1),
                        "--runs=" + pastCampaigns(build, input),
                        "--write-plan=plan.json"),
                0);
    }

    private Path pastCampaigns(Contender build, Input input) throws IOException {
        int count = input.scale() == 1 ? 0 : 365;
        Path runs = build.directory().resolve("campaigns-" + count);
        if (!Files.exists(runs)) {
            Path campaigns = Files.createDirectories(runs.resolve("campaigns"));
            GeneratedCampaigns generated = new GeneratedCampaigns(home, seed);
            for (int age = count; age > 0; age--) {
                generated.write(campaigns, today.minusDays(1 + age));
            }
        }
        return runs;
    }

    /** Counts the median time of a request for the list of runs, after one that is not timed. */
    private Measurement serve(Contender build, Input input, Stopwatch stopwatch)
            throws IOException, InterruptedException {
        Path runs = storedRuns(build, 500 * input.scale());
        try (Stopwatch.Running server = stopwatch.start(build.command("serve", "--port=0", "--runs", runs))) {
            Matcher address = ADDRESS.matcher("");
            while (!address.reset(server.output()).find()) {
                if (server.ends(Duration.ofMillis(20)) || server.remaining().isNegative()) {
                    return server.await();
                }
            }
            HttpClient client =
                    HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();
            List<Double> seconds = new ArrayList<>();
            for (int request = 0; request <= REQUESTS; request++) {
                long start = System.nanoTime();
                HttpRequest list = HttpRequest.newBuilder(URI.create(address.group()))
                        .timeout(Collections.max(List.of(server.remaining(), Duration.ofMillis(1))))
                        .build();
                try {
                    HttpResponse<String> page = client.send(list, HttpResponse.BodyHandlers.ofString());
                    if (page.statusCode() != 200 || !page.body().contains("append")) {
                        throw new IOException("serve did not list the runs in " + runs);
                    }
                } catch (HttpTimeoutException e) {
                    return server.await().counting((System.nanoTime() - start) / 1e9);
                }
                seconds.add((System.nanoTime() - start) / 1e9);
            }
            server.terminate();
            return server.await(0, 143)
                    .counting(seconds.stream().skip(1).sorted().toList().get(REQUESTS / 2));
        }
    }

    /** Returns a directory with hard-linked copies of a run of this build. */
    private Path storedRuns(Contender build, int count) throws IOException {
        Path original = build.directory().resolve("original/append/latest");
        if (!Files.exists(original)) {
            Subprocess.run(Duration.ofMinutes(1), inMemory(build, 100, 1, "original"));
        }
        Path runs = build.directory().resolve("runs-" + count);
        if (!Files.exists(runs)) {
            List<Path> files = DirectoryTree.entries(original.toRealPath()).stream()
                    .filter(Files::isRegularFile)
                    .toList();
            for (int run = 0; run < count; run++) {
                String time = today.atStartOfDay()
                        .minusMinutes(run)
                        .format(DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'"));
                Path copy = Files.createDirectories(runs.resolve("append").resolve(time + "-" + seed));
                for (Path file : files) {
                    Files.createLink(copy.resolve(file.getFileName()), file);
                }
            }
        }
        return runs;
    }

    /** Counts the time from the start of the workload until the verdict and the report are written. */
    private Measurement append(Contender build, Input input, Stopwatch stopwatch)
            throws IOException, InterruptedException {
        Measurement measurement = stopwatch.time(inMemory(build, 0, input.scale(), "runs"), 0);
        Instant ended = Instant.now();
        if (!measurement.done()) {
            return measurement;
        }
        Path run = build.directory().resolve("runs/append/latest");
        return measurement
                .counting(seconds(origin(run), ended))
                .per(read(run.resolve("verdict.json")).findPath("transactions").asLong());
    }

    private ProcessBuilder inMemory(Contender build, int rate, int seconds, String runs) throws IOException {
        Path plugin = directory.resolve("plugin");
        Path file = plugin.resolve(Memory.class.getName().replace('.', '/') + ".class");
        if (!Files.exists(file)) {
            Files.createDirectories(file.getParent());
            copyResource("Memory.class", file);
        }
        return build.command(
                "--plugin=" + plugin,
                "test",
                "--system=memory",
                "--workload=append",
                "--faults=none",
                "--rate=" + rate,
                "--time-limit=" + seconds + "s",
                "--seed=" + seed,
                "--runs=" + runs);
    }

    /** Counts the time from the command to its first operation. */
    private Row start(String system, int nodes, String... options) {
        return Row.of("first operation, " + system, nodes + " nodes", "", 90, (build, input, stopwatch) -> {
                    ProcessBuilder command =
                            build.command("test", "--nodes=" + nodes, "--time-limit=1s", "--seed=" + seed);
                    command.command().addAll(List.of(options));
                    Instant started = Instant.now();
                    // One second is too short for the default faults, so the verdict may be unknown.
                    Measurement measurement = stopwatch.time(command, 0, 2);
                    return measurement.done()
                            ? measurement.counting(seconds(
                                    started, firstOperation(build.directory().resolve("runs/register/latest"))))
                            : measurement;
                })
                .with(Trait.CACHED);
    }

    private static Instant firstOperation(Path run) throws IOException {
        try (Stream<String> lines = Files.lines(run.resolve("history.jsonl"))) {
            String first = lines.findFirst().orElseThrow(() -> new IOException(run + " has no operations"));
            return origin(run)
                    .plusNanos(Json.plainMapper().readTree(first).path("time").asLong());
        }
    }

    private static Instant origin(Path run) throws IOException {
        return Instant.parse(read(run.resolve("run.json")).path("origin").asString());
    }

    /** Tests the bank of the examples without a cluster, on the libraries of the build. */
    private Measurement stateMachine(Contender build, Input input, Stopwatch stopwatch)
            throws IOException, InterruptedException {
        Path classes = directory.resolve("bank");
        if (!Files.exists(classes)) {
            Path source = Files.createDirectory(classes).resolve("BankCases.java");
            copyResource("BankCases.java", source);
            String bank = home.resolve("examples/state-machine/src/main/java/Bank.java")
                    .toString();
            if (ToolProvider.getSystemJavaCompiler()
                            .run(null, null, null, "-proc:none", "-d", classes.toString(), source.toString(), bank)
                    != 0) {
                throw new IOException("cannot compile " + source);
            }
        }
        Path launcher = build.program().toRealPath();
        Path clone = launcher.resolveSibling("harness/distribution/target/lib");
        Path libraries = Files.exists(clone) ? clone : launcher.resolveSibling("../lib");
        int cases = 200 * input.scale();
        Contender java =
                new Contender(build.role(), Path.of(System.getProperty("java.home"), "bin", "java"), build.directory());
        return stopwatch
                .time(java.command("-cp", classes + ":" + libraries + "/*", "BankCases", cases, seed), 0)
                .per(cases);
    }

    private Measurement tune(Contender build, Input input, Stopwatch stopwatch)
            throws IOException, InterruptedException {
        Path logs = directory.resolve("logs-" + input.scale());
        if (!Files.exists(logs)) {
            EtcdLogs.write(logs, 20 * input.scale(), seed);
        }
        long bytes = 0;
        for (Path file : DirectoryTree.entries(logs)) {
            bytes += Files.size(file);
        }
        // No pause explains the elections, so tune simulates the settings and approves none.
        return stopwatch
                .time(build.command("tune", "--from-logs", logs, "--seed", seed), 2)
                .per(bytes / 1e6);
    }

    private Measurement simulate(Contender build, Input input, Stopwatch stopwatch)
            throws IOException, InterruptedException {
        int trials = 10_000 * input.scale();
        return stopwatch
                .time(build.command("simulate", "--trials", trials, "--seed", seed), 0)
                .per(trials);
    }

    private static Optional<String> missingEtcd() {
        try (Stream<Path> versions =
                Files.list(SearchPath.cache(System.getenv()).resolve("etcd"))) {
            if (versions.anyMatch(
                    version -> String.valueOf(version.getFileName()).startsWith(ETCD + "."))) {
                return Optional.empty();
            }
        } catch (IOException e) {
            // Nothing has been fetched.
        }
        return Optional.of("`./schism fetch etcd " + ETCD + "`");
    }

    private static Optional<String> missingDocker() {
        try {
            if (Subprocess.run(Duration.ofSeconds(20), "docker", "version").exitCode() == 0) {
                return Optional.empty();
            }
        } catch (IOException e) {
            // Docker is not installed, or does not respond.
        }
        return Optional.of("Docker");
    }

    private static void copyResource(String name, Path file) throws IOException {
        try (InputStream in = Objects.requireNonNull(CommandRows.class.getResourceAsStream(name), name)) {
            Files.copy(in, file);
        }
    }

    private static JsonNode read(Path file) throws IOException {
        return Json.plainMapper().readTree(file.toFile());
    }

    private static double seconds(Instant from, Instant to) {
        return Duration.between(from, to).toNanos() / 1e9;
    }
}
