package io.schism.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.results.spi.store.PublishedFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.dataformat.yaml.YAMLMapper;

/** Runs the shell steps of {@code action.yml} as a GitHub runner does, with a release whose Schism is a script. */
@Timeout(300)
@EnabledOnOs(OS.LINUX)
class GitHubActionIT {
    private static final Pattern EXPRESSION = Pattern.compile("\\$\\{\\{ (\\S+) }}");
    private static final String ARTIFACT_URL = "steps.upload.outputs.artifact-url";
    private static final int UPLOAD_FAILED = -1;
    private static final String FAKE_SCHISM = """
            #!/bin/bash
            [[ $JAVA_HOME != *17 ]] || { echo 'schism: needs JDK 25' >&2; exit 70; }
            [ "$1" = --version ] && exit
            printf '[%s]' "$@" >>calls; echo >>calls
            [ "$1" = fetch ] && exit
            command=$1
            while [ $# -gt 0 ]; do case $1 in --name) name=$2;; --runs) runs=$2;; esac; shift; done
            status=$(cat status)
            [ "$status" -gt 2 ] && exit "$status"
            directory=$runs/campaigns/$name
            [ -n "$name" ] || directory=$runs/explore/1
            mkdir -p "$directory"
            [ -n "$name" ] || ln -s 1 "$runs/explore/latest"
            [ "$command" != tune ] || { directory=$runs/tune/1; install -D /dev/null "$directory/tune.json"; }
            printf '%s\\n' "- Report: [r](./r.html)" "replay $directory/r" >"$directory/summary.md"
            [ ! -d written ] || cp -R written/. "$directory"
            exit "$status"
            """;

    @TempDir
    Path workspace;

    private final Map<String, String> context = new HashMap<>();
    private final Map<String, String> runner = new HashMap<>();
    private JsonNode action;
    private Path release;

    @BeforeEach
    void publishRelease() throws Exception {
        action = new YAMLMapper().readTree(Path.of("../../action.yml").toFile());
        action.path("inputs")
                .properties()
                .forEach(input -> context.put(
                        "inputs." + input.getKey(),
                        input.getValue().path("default").asString()));
        context.put("github.action_repository", "unused/unused");
        context.put("github.run_attempt", "1");
        context.put(ARTIFACT_URL, "https://example.com/7");
        context.put("inputs.releases-url", "file://" + workspace.resolve("releases"));
        String version = context.get("inputs.version");
        release = Files.createDirectories(workspace.resolve("releases/v" + version));
        Files.writeString(workspace.resolve("schism"), FAKE_SCHISM);
        Files.writeString(workspace.resolve("status"), "0");
        assertThat(bash("""
                install -D schism schism-$VERSION/bin/schism
                tar -czf releases/v$VERSION/schism-$VERSION.tar.gz schism-$VERSION
                cd releases/v$VERSION && sha256sum -- *.tar.gz >SHA256SUMS
                """, Map.of("VERSION", version))).isZero();
    }

    @Test
    void installsTheCurrentVersionByDefault() {
        assertThat(Path.of("../../pom.xml"))
                .content(StandardCharsets.UTF_8)
                .contains("<version>" + context.get("inputs.version") + "</version>");
    }

    @Test
    void passesInputsAsArgumentsAndNeverAsCode() throws Exception {
        context.put("inputs.etcd", "3.6 3.7");
        context.put("inputs.matrix", "my dir/$(touch injected).yaml");
        context.put("inputs.baseline", "builtin:known-bugs\nours.yaml\n");
        context.put("inputs.plugin", "target/my system.jar");
        context.put("inputs.args", "--seed 7\n--max-runs *");

        assertThat(runSteps()).as(log()).isZero();

        List<String> calls = Files.readAllLines(workspace.resolve("calls"));
        assertThat(calls.get(0)).isEqualTo("[fetch][etcd][3.6][3.7]");
        assertThat(calls.get(1))
                .startsWith("[--plugin][target/my system.jar][nightly][--name][")
                .endsWith(
                        "[--budget][1h][--keep][2GB][--matrix][my dir/$(touch injected).yaml][--baseline][builtin:known-bugs]"
                                + "[--baseline][ours.yaml][--seed][7][--max-runs][*]");
        assertThat(workspace.resolve("injected")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"0, valid, true", "1, invalid, true", "2, unknown, true", "64, error, false"})
    void endsWithTheExitCodeOfTheCampaignAfterTheUpload(int status, String verdict, boolean uploads) throws Exception {
        Files.writeString(workspace.resolve("status"), Integer.toString(status));

        assertThat(runSteps()).as(log()).isEqualTo(status);

        assertThat(context).containsEntry("steps.schism.outputs.verdict", verdict);
        assertThat(context.containsKey("uploaded")).isEqualTo(uploads);
    }

    @Test
    void leadsFromTheJobSummaryToTheReportAndTheFailingBuild() throws Exception {
        Files.writeString(workspace.resolve("status"), "1");
        context.put(
                "inputs.binary",
                Files.writeString(workspace.resolve("fork"), "").toString());
        context.put("inputs.against", "3.7.5");

        assertThat(runSteps()).as(log()).isOne();

        assertThat(Files.readString(workspace.resolve("calls"))).contains("[--against][3.7.5]");
        assertThat(Files.readString(workspace.resolve("summary")))
                .contains(
                        "[r](https://example.com/7)",
                        "replay schism-report/r",
                        "commit 4be91c2",
                        "--name schism-report-1");
        assertThat(bash("tar -tzf schism-artifact-*/build.tar.gz ./fork", Map.of()))
                .isZero();
    }

    @Test
    @Tag("smoke")
    void uploadsOnlyWhatIsHarmless() throws Exception {
        String run = "runs/register/20270101T000000-1/";
        List<String> harmless = List.of(
                "campaign.html",
                "summary.md",
                run + "history.jsonl",
                run + "nodes/n1/output.log",
                run + "shrunk/reproducer-1a2b3c4d.yaml",
                "runs/data/20270101T000000-2/verdict.json");
        List<String> others = List.of(
                "notes of mine.txt",
                run + "data/n1/node.conf",
                run + "data/n1/plan.json",
                run + "trials/register/20270101T000001-1/data/n1/history.jsonl",
                run + "nodes/n1/node.conf",
                run + "tls/client-key.pem",
                run + "auth/jwt.key");
        for (String name : Stream.concat(harmless.stream(), others.stream()).toList()) {
            Path file = workspace.resolve("written").resolve(name);
            Files.createDirectories(file.getParent());
            Files.createFile(file);
            assertThat(PublishedFiles.includes(Path.of(name))).as(name).isEqualTo(harmless.contains(name));
        }

        assertThat(runSteps()).as(log()).isZero();

        Path artifact = Path.of(evaluate(context.get("uploaded")));
        try (Stream<Path> files = Files.walk(artifact)) {
            assertThat(files.filter(Files::isRegularFile)
                            .map(file -> artifact.relativize(file).toString()))
                    .containsExactlyInAnyOrderElementsOf(harmless);
        }
        assertThat(action.findValue("PUBLISHED").asString()).isEqualToNormalizingWhitespace(PublishedFiles.LIST);
        assertThat(action.findValues("with"))
                .filteredOn(with -> with.has("key"))
                .flatMap(cache -> cache.path("path").asString().lines().toList())
                .isNotEmpty()
                .allMatch(
                        glob -> PublishedFiles.includes(Path.of(glob.toString().replace('*', '0'))));
    }

    @ParameterizedTest
    @CsvSource({
        "0, valid, 1, true",
        "0, valid, 3, false",
        "0, valid, 12, false",
        "0, accepted, 1, false",
        "1, invalid, 1, false",
        "2, unknown, 1, false"
    })
    void uploadsOnlyThePagesOfAValidCampaignThatIsNoShard(int status, String verdict, int parts, boolean onlyPages)
            throws Exception {
        Files.writeString(workspace.resolve("status"), Integer.toString(status));
        Path written = workspace.resolve("written");
        Path run = Files.createDirectories(written.resolve("runs/register/1"));
        Files.writeString(written.resolve("shard.json"), "{\"part\":1,\"parts\":" + parts + ",\"spentMs\":1}");
        Files.writeString(written.resolve("summary.json"), "{\n  \"verdict\" : \"" + verdict + "\"\n}");
        List<Path> pages = List.of(written.resolve("campaign.html"), run.resolve("report.html"));
        List<Path> records = List.of(written.resolve("campaign.jsonl"), run.resolve("history.jsonl"));
        for (Path file : Stream.concat(pages.stream(), records.stream()).toList()) {
            Files.createFile(file);
        }

        assertThat(runSteps()).as(log()).isEqualTo(status);

        Path artifact = Path.of(evaluate(context.get("uploaded")));
        assertThat(pages).allMatch(page -> Files.exists(artifact.resolve(written.relativize(page))));
        assertThat(records).allMatch(file -> Files.exists(artifact.resolve(written.relativize(file))) != onlyPages);
    }

    @ParameterizedTest
    @CsvSource({"0", "1", "2"})
    void keepsTheVerdictWhenTheUploadFails(int status) throws Exception {
        Files.writeString(workspace.resolve("status"), Integer.toString(status));
        context.put(ARTIFACT_URL, "");

        assertThat(runSteps()).as(log()).isEqualTo(status);

        assertThat(log()).contains("::warning::The results were not uploaded");
        assertThat(Files.readString(workspace.resolve("summary")))
                .contains("replay ", "not uploaded")
                .doesNotContain("](", "gh run download");
    }

    @Test
    void usesTheRunnersJdk25WhenTheDefaultIsOlder() throws Exception {
        runner.putAll(Map.of("JAVA_HOME", "/jdk17", "JAVA_HOME_25_X64", "/jdk25"));
        context.put("inputs.etcd", "3.7");

        assertThat(runSteps()).as(log()).isZero();
    }

    @Test
    void saysInOneLineThatTheOnlyJdkIsTooOld() throws Exception {
        runner.put("JAVA_HOME", "/jdk17");

        assertThat(runSteps()).isEqualTo(70);
        assertThat(log()).isEqualTo("::error::needs JDK 25\n");
    }

    @Test
    void searchesAPullRequestWithoutTouchingTheCache() throws Exception {
        context.putAll(Map.of(
                "inputs.command",
                "explore",
                "inputs.binary",
                "head",
                "inputs.against",
                "base",
                "inputs.diff",
                "a b.diff"));

        assertThat(runSteps()).as(log()).isZero();

        assertThat(Files.readString(workspace.resolve("calls")))
                .startsWith("[explore][--runs]")
                .endsWith("[--time-limit][5m][--binary][head][--against][base][--diff][a b.diff]\n");
        assertThat(Files.readString(workspace.resolve("summary")))
                .contains("[r](https://example.com/7)", "replay schism-report/r");
        assertThat(context).containsKey("uploaded").doesNotContainKey("cached");
    }

    @Test
    void checksTheTimeoutsOfADeployment() throws Exception {
        context.putAll(Map.of("inputs.command", "tune", "inputs.file", "my cluster.yaml"));

        assertThat(runSteps()).as(log()).isZero();

        assertThat(Files.readString(workspace.resolve("calls"))).startsWith("[tune][my cluster.yaml][--check][--runs]");
        assertThat(Files.readString(workspace.resolve("summary"))).contains("[r](https://example.com/7)");
        assertThat(context.get("uploaded")).isNotNull();
    }

    @ParameterizedTest
    @CsvSource({"explore, needs a reference", "tune, needs a deployment", "clean, must be nightly"})
    void rejectsACommandThatCannotGate(String command, String error) throws Exception {
        context.put("inputs.command", command);

        assertThat(runSteps()).isEqualTo(64);
        assertThat(log()).contains(error);
    }

    @Test
    void keepsTheNewestHistoryAndOtherFiles() throws Exception {
        Path campaigns = workspace.resolve("schism-runs/campaigns");
        for (int year = 1900; year <= 1961; year++) {
            Files.createFile(Files.createDirectories(campaigns.resolve(year + "-01-01.1.1"))
                    .resolve("campaign.jsonl"));
        }
        Files.createFile(campaigns.resolve("1900-01-01.1.1/targets.jsonl"));
        Files.createFile(campaigns.resolve("1900-01-01.1.1/nightly.yaml"));
        Path notes = Files.createFile(campaigns.resolve("1901-01-01.1.1/NOTES.md"));
        Path foreign = Files.createFile(campaigns.resolve("0-plan.txt"));

        assertThat(runSteps()).as(log()).isZero();

        assertThat(campaigns.resolve("1900-01-01.1.1")).doesNotExist();
        assertThat(notes.resolveSibling("campaign.jsonl")).doesNotExist();
        assertThat(List.of(notes, foreign, campaigns.resolve("1902-01-01.1.1/campaign.jsonl")))
                .allMatch(Files::exists);
        assertThat(context.get("cached")).contains("/campaign.jsonl", "/targets.jsonl", "/nightly.yaml");
    }

    @ParameterizedTest
    @CsvSource({"SHA256SUMS", "archive"})
    void refusesAnArchiveWithoutAMatchingChecksum(String damaged) throws Exception {
        String archive = "schism-" + context.get("inputs.version") + ".tar.gz";
        Files.writeString(release.resolve(damaged.replace("archive", archive)), "damaged");

        assertThat(runSteps()).isOne();

        assertThat(log()).contains("does not match its checksum");
        assertThat(workspace.resolve("calls")).doesNotExist();
    }

    /** Runs the steps until one fails, and returns its exit code. */
    private int runSteps() throws Exception {
        Path path = Files.createFile(workspace.resolve("github-path"));
        Path output = workspace.resolve("github-output");
        for (JsonNode step : action.at("/runs/steps")) {
            if (step.has("if") && !holds(step.path("if").asString())) {
                continue;
            }
            if (step.path("uses").asString().startsWith("actions/cache")) {
                context.put("cached", step.at("/with/path").asString());
            }
            if (step.path("uses").asString().startsWith("actions/upload-artifact")) {
                context.put("uploaded", step.at("/with/path").asString());
                if (context.get(ARTIFACT_URL).isEmpty()
                        && !step.path("continue-on-error").asBoolean()) {
                    return UPLOAD_FAILED;
                }
            }
            if (!step.has("run")) {
                continue;
            }
            assertThat(step.path("run").asString()).doesNotContain("${{");
            Map<String, String> environment = new HashMap<>(Map.of(
                    "PATH",
                    Files.readString(path).replace('\n', ':') + System.getenv("PATH"),
                    "RUNNER_TEMP",
                    workspace.toString(),
                    "GITHUB_PATH",
                    path.toString(),
                    "GITHUB_OUTPUT",
                    Files.writeString(output, "").toString(),
                    "GITHUB_RUN_NUMBER",
                    "12",
                    "GITHUB_SHA",
                    "4be91c2",
                    "GITHUB_STEP_SUMMARY",
                    workspace.resolve("summary").toString(),
                    "GITHUB_RUN_ATTEMPT",
                    "1"));
            environment.putAll(runner);
            step.path("env")
                    .properties()
                    .forEach(variable -> environment.put(
                            variable.getKey(), evaluate(variable.getValue().asString())));
            int status = bash(step.path("run").asString(), environment);
            if (status != 0) {
                return status;
            }
            for (String line : Files.readAllLines(output)) {
                String[] pair = line.split("=", 2);
                context.put("steps." + step.path("id").asString() + ".outputs." + pair[0], pair[1]);
            }
        }
        return 0;
    }

    private boolean holds(String condition) {
        if (condition.contains("steps.")) {
            assertThat(condition).as("a cancelled job keeps its results").startsWith("always() && ");
        }
        return Stream.of(condition.replace("always() && ", "").split(" && ", -1))
                .allMatch(comparison -> {
                    String[] words = comparison.split(" ", -1);
                    boolean equal = words[2].equals("'" + context.getOrDefault(words[0], "") + "'");
                    return words[1].equals("==") ? equal : !equal;
                });
    }

    private String evaluate(String text) {
        return EXPRESSION
                .matcher(text)
                .replaceAll(match ->
                        Matcher.quoteReplacement(Objects.requireNonNull(context.get(match.group(1)), match.group())));
    }

    private int bash(String script, Map<String, String> environment) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("bash", "--noprofile", "--norc", "-eo", "pipefail", "-c", script)
                .directory(workspace.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        workspace.resolve("log").toFile()));
        builder.environment().keySet().removeIf(name -> name.startsWith("JAVA_HOME"));
        builder.environment().putAll(environment);
        return builder.start().waitFor();
    }

    private String log() throws IOException {
        return Files.readString(workspace.resolve("log"));
    }
}
