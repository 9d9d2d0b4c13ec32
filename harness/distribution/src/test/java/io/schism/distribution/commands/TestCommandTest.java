package io.schism.distribution.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import io.schism.cli.Main;
import io.schism.results.spi.spec.TestKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(180)
class TestCommandTest {
    @TempDir
    Path tempDir;

    @ParameterizedTest
    @CsvSource({
        "./absent --password hunter2, was not found",
        "./absent --db-pass=hunter2, was not found",
        "PGPASSWORD=hunter2 ./absent, was not found",
        "./absent redis://:hunter2@127.0.0.1, was not found",
        "./absent --password-file secret.txt --bypass cache redis://me@127.0.0.1:6379, was not found"
    })
    void keepsCredentialsOfAClientOutOfRuns(String client, String hint) throws IOException {
        CommandRun run = run("--client", client, "--endpoints", "127.0.0.1:1");

        assertThat(run.exit()).as(run.err()).isEqualTo(64);
        assertThat(run.out() + run.err()).contains(hint).doesNotContain("hunter2");
        try (Stream<Path> files = Files.walk(tempDir)) {
            assertThat(files.filter(Files::isRegularFile)).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--workload regster | register",
                "--system etdc | did you mean etcd?",
                "--system zookeeper | ratis, custom, etcd",
                "--client sh | add --compose FILE or --endpoints LIST",
                "--client sh --system etcd | --system has no effect with --client",
                "--client ./absent --endpoints 127.0.0.1:1 | was not found",
                "--env cloud | local, docker, ssh or external",
                "--env ssh | --env ssh requires --hosts, such as --hosts a,b,c",
                "--hosts a,b | --hosts requires --env ssh",
                "--env ssh --hosts a,b,a | --hosts contains a duplicate",
                "--env ssh --hosts a --nodes 3 | --nodes (3) exceeds the number of --hosts (1)",
                "--env ssh --hosts a,-oProxyCommand=x | is not a valid SSH host",
                "--rate -1 | --rate (-1) must not be negative; use 0 for no limit",
                "--time-limit -5s | 30s",
                "--time-limit 0s | --time-limit (0s) must be positive",
                "--max-p99 0s | --max-p99 (0s) must be positive",
                "--max-errors 0.01 | --max-errors (0.01) is not a percentage",
                "--nodes 0 | --nodes (0) must be between 1 and",
                "--nodes 1 --faults partition | partition",
                "--faults partion | partition",
                "--faults kill:king | leader",
                "--concurrency x | --concurrency (x)",
                "--set raed=default | did you mean read",
                "--set read=maybe | linearizable",
                "--set read | KEY=VALUE",
                "--system etcd --set tls=on | the setting tls=on is not allowed; it takes one of none, server, mutual",
                "--plan pom.xml | pom.xml is not a fault plan: line 1 is not a JSON object",
                "--plan nowhere.jsonl | nowhere.jsonl",
                "--intensity wild | low, medium, high",
                "--targets king | leader",
                "--seed soon | --seed",
                "--env docker --keep-data | --keep-data has no effect with --env docker",
                "--image etcd:3.5 | --image has no effect with --env local",
                "--plan builtin:power-failure --faults kill | --faults has no effect with --plan",
                "--plan builtin:power-failure --optional-faults | --optional-faults has no effect with --plan",
                "--plan builtin:power-failure --intensity high | --intensity has no effect with --plan",
                "--plan builtin:power-failure --targets leader | --targets has no effect with --plan",
                "--plan builtin:power-failure --keep-quorum | --keep-quorum has no effect with --plan",
                "--fault-interval 2s --plan builtin:power-failure | --fault-interval has no effect with --plan",
                "--nodes 1 --plan nowhere.jsonl | nowhere.jsonl"
            })
    void reportsUsageErrorWithHintOnOneLine(String arguments, String hint) throws IOException {
        CommandRun run = run(arguments.split(" "));

        assertThat(run.exit()).as(run.err()).isEqualTo(64);
        assertThat(run.err().lines().filter(line -> line.startsWith("schism: ")))
                .singleElement()
                .asString()
                .contains(hint);
        assertThat(leftovers()).isEmpty();
    }

    @Test
    void rejectsInvalidPlanBeforeStartup() throws IOException {
        Path plans = Files.createDirectory(tempDir.resolve("plans"));
        Path misspelledPlan =
                Files.writeString(plans.resolve("misspelt.jsonl"), line("packet", "delay", "{\"dealy\":\"2s\"}"));
        Path unknownVariantPlan = Files.writeString(plans.resolve("unknown.jsonl"), line("kill", "twice", "{}"));
        Path singleNodePlan = Files.writeString(plans.resolve("lone.jsonl"), line("partition", "halves", "{}"));

        assertThat(List.of(
                        run("--plan", misspelledPlan.toString()),
                        run("--plan", unknownVariantPlan.toString()),
                        run("--nodes", "1", "--plan", singleNodePlan.toString())))
                .allSatisfy(run -> {
                    assertThat(run.exit()).isEqualTo(64);
                    assertThat(run.err()).doesNotContain("starting");
                })
                .satisfiesExactly(
                        first -> assertThat(first.err()).contains("dealy", "use one of delay, jitter"),
                        second -> assertThat(second.err()).contains("twice", "one, follower"),
                        third -> assertThat(third.err()).contains("requires at least 2 nodes, but the cluster has 1"));
    }

    private static String line(String fault, String variant, String parameters) {
        return "{\"id\":1,\"event\":\"planned\",\"at\":\"1s\",\"hold\":\"1s\",\"fault\":\"" + fault
                + "\",\"variant\":\"" + variant + "\",\"seed\":1,\"parameters\":" + parameters + "}\n";
    }

    @Test
    void everyOptionThatAffectsTheRunIsAKeyOfTheTest() {
        assertThat(Main.commandLine()
                        .getSubcommands()
                        .get("test")
                        .getCommandSpec()
                        .options())
                .map(option -> option.longestName().substring(2))
                .filteredOn(name -> TestKey.named(name).isEmpty())
                .containsExactlyInAnyOrder("help", "help-all", "json", "live", "baseline", "repeat");
    }

    @Test
    void exitsWith70WhenBinaryIsMissing() throws IOException {
        CommandRun run = run("--system", "etcd", "--binary", "/nowhere/etcd");

        assertThat(run.exit()).as(run.err()).isEqualTo(70);
        assertThat(run.err()).contains("/nowhere/etcd");
        assertThat(leftovers()).isEmpty();
    }

    @Test
    void exitsWith70WhenRunsDirectoryIsAFile() throws IOException {
        Path file = Files.writeString(tempDir.resolve("runs"), "taken");

        CommandRun run = run();

        assertThat(run.exit()).isEqualTo(70);
        assertThat(run.err()).contains(file.toString()).contains("--runs");
    }

    private CommandRun run(String... arguments) {
        List<String> command = new ArrayList<>(
                List.of("test", "--runs", tempDir.resolve("runs").toString()));
        command.addAll(List.of(arguments));
        return CommandRun.of(command.toArray(new String[0]));
    }

    private List<Path> leftovers() throws IOException {
        try (Stream<Path> files = Files.walk(tempDir)) {
            return files.filter(path -> !path.equals(tempDir)).toList();
        }
    }
}
