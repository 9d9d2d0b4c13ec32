package io.schism.cli.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.verdict.Judge;
import io.schism.checkers.CheckResult;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.stats.StatisticsMetrics;
import io.schism.checkers.spi.stats.UnexpectedErrors;
import io.schism.cli.CommandRun;
import io.schism.cli.Main;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.run.Incident;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.store.JsonLines;
import io.schism.results.spi.store.RunLines;
import io.schism.results.spi.store.RunStore;
import io.schism.workloads.Workload;
import io.schism.workloads.spi.catalog.Workloads;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CheckCommandTest {
    private static final String VALID_HISTORY = """
            {"process":0,"type":"invoke","f":"generate","value":null}
            {"process":0,"type":"ok","f":"generate","value":1}
            """;
    private static final String INVALID_HISTORY = VALID_HISTORY + """
            {"process":1,"type":"invoke","f":"generate","value":null}
            {"process":1,"type":"ok","f":"generate","value":1}
            """;

    @TempDir
    Path directory;

    private String validFile = "";
    private String invalidFile = "";
    private String emptyFile = "";
    private String malformedFile = "";

    @BeforeEach
    void writeHistories() throws IOException {
        validFile = file("good.jsonl", VALID_HISTORY);
        invalidFile = file("bad.jsonl", INVALID_HISTORY);
        emptyFile = file("empty.jsonl", "");
        malformedFile = file("broken.jsonl", VALID_HISTORY + "{\"process\":}\n");
    }

    private String file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text).toString();
    }

    @Test
    void printsVerdictTimeAndPathOnOneLine() {
        CommandRun run = CommandRun.of("check", validFile, "--workload", "unique-ids");

        assertThat(run.exit()).isZero();
        assertThat(run.out()).matches("valid  [\\d.]+ m?s  \\Q" + validFile + "\\E\\R");
        assertThat(run.err()).isEmpty();
    }

    @Test
    void indentsViolationBelowInvalidVerdict() {
        CommandRun run = CommandRun.of("check", invalidFile, "--model", "unique-ids", "--repeat", "3");

        assertThat(run.exit()).isEqualTo(1);
        assertThat(run.out().lines().toList()).hasSize(2).satisfies(lines -> {
            assertThat(lines.get(0)).startsWith("invalid ");
            assertThat(lines.get(1))
                    .startsWith("    Duplicate ID: generate")
                    .endsWith(" [duplicate-id]")
                    .contains("returned 1, which");
        });
    }

    @Test
    void exitsWithWorstVerdictOfAllFiles() {
        assertThat(CommandRun.of("check", validFile, emptyFile, "--workload", "unique-ids")
                        .exit())
                .isEqualTo(2);
        assertThat(CommandRun.of("check", invalidFile, emptyFile, validFile, "--workload", "unique-ids")
                        .exit())
                .isEqualTo(1);
    }

    @Test
    void reportsMalformedLineAndChecksRemainingFiles() {
        CommandRun malformedOnly = CommandRun.of("check", malformedFile, "--workload", "unique-ids");
        CommandRun withInvalidFile = CommandRun.of("check", malformedFile, invalidFile, "--workload", "unique-ids");

        assertThat(malformedOnly.exit()).isEqualTo(64);
        assertThat(malformedOnly.out()).isEmpty();
        assertThat(malformedOnly.err().lines())
                .singleElement()
                .asString()
                .startsWith("schism: " + malformedFile + ":3:12: invalid JSON");
        assertThat(withInvalidFile.exit()).isEqualTo(1);
        assertThat(withInvalidFile.out()).startsWith("invalid ");
        assertThat(CommandRun.of("check", malformedFile, validFile, "--workload", "unique-ids")
                        .exit())
                .isEqualTo(64);
        assertThat(CommandRun.of("check", malformedFile, "--json", "--workload", "unique-ids")
                        .out())
                .contains("\"verdict\":\"unknown\"", "broken.jsonl:3:12");
    }

    @Test
    void writesOneJsonObjectPerFile() {
        CommandRun run = CommandRun.of("check", invalidFile, validFile, "--workload", "unique-ids", "--json");

        assertThat(run.out().lines().toList()).hasSize(2).satisfies(lines -> {
            assertThat(lines.get(0))
                    .startsWith("{\"path\":")
                    .contains(
                            "\"verdict\":\"invalid\"",
                            "\"reason\":\"Duplicate ID: generate",
                            "\"millis\":",
                            "\"operations\":2",
                            "\"anomalies\":[\"duplicate-id\"]",
                            "\"not\":[]",
                            "\"alsoNot\":[]",
                            "\"evidence\":[{");
            assertThat(lines.get(1)).contains("\"verdict\":\"valid\"", "\"operations\":1");
        });
    }

    @Test
    void usesRecordedWorkloadAndToleratesTruncatedLastLine() throws IOException {
        Path run = run("unique-ids", INVALID_HISTORY + "{\"process\":1,\"ty");

        CommandRun check = CommandRun.of("check", run.toString());

        assertThat(check.exit()).isEqualTo(1);
        assertThat(check.out())
                .contains("Ignored 16 bytes of a partially written operation", "at line 5", "duplicate-id");
    }

    @Test
    void rechecksRunAndKeepsItsOtherResults() throws IOException {
        Path run = run("register", """
                {"time":1,"process":0,"type":"invoke","f":"write","key":0,"value":1}
                {"time":2,"process":0,"type":"ok","f":"write","key":0,"value":1}
                {"time":3,"process":0,"type":"invoke","f":"read","key":0,"value":null}
                {"time":4,"process":0,"type":"ok","f":"read","key":0,"value":1}
                """);

        CheckResult originalResult = CheckResult.unknown("linearizable", "an earlier result");
        writeVerdict(run, originalResult, CheckResult.valid("nemesis", "no faults"));
        CommandRun verifiedRun = CommandRun.of("check", run.toString());
        writeVerdict(run, originalResult, CheckResult.unknown("nemesis", "a fault was not verified"));
        CommandRun unverifiedRun = CommandRun.of("check", run.toString());

        assertThat(verifiedRun.exit()).as(verifiedRun.out()).isZero();
        assertThat(unverifiedRun.exit()).isEqualTo(2);
        assertThat(unverifiedRun.out()).contains("a fault was not verified").doesNotContain("an earlier result");
    }

    private static void writeVerdict(Path run, CheckResult... parts) {
        RunStore.open(run)
                .writeVerdict(
                        Judge.run(
                                Observed.of(CheckResult.compose("run", List.of(parts))),
                                TestTarget.ofHistory("history.jsonl")),
                        List.of());
    }

    @Test
    void reportsUnknownWhenRunDidNotFinish() throws IOException {
        Path run = run("register", """
                {"time":1,"process":0,"type":"invoke","f":"write","key":0,"value":1}
                {"time":2,"process":0,"type":"ok","f":"write","key":0,"value":1}
                {"time":3,"process":0,"type":"invoke","f":"read","key":0,"value":null}
                {"time":4,"process":0,"type":"ok","f":"read","key":0,"value":1}
                """);
        Path faults = run.resolve("faults.jsonl");
        String activeFault = """
                {"id":1,"event":"begun","time":2,"fault":"kill","variant":"one","name":"kill n1","targets":["n1"]}
                {"id":1,"event":"evidence","time":3,"fault":"kill","variant":"one","name":"kill n1","targets":["n1"],"verified":true,"message":"pid 7 of n1 is gone","measurements":{}}
                """;

        Files.writeString(faults, activeFault);
        CommandRun unhealed = CommandRun.of("check", run.toString());
        Files.writeString(
                faults,
                activeFault
                        + "{\"id\":1,\"event\":\"healed\",\"time\":4,\"fault\":\"kill\",\"variant\":\"one\",\"name\":\"kill n1\",\"targets\":[\"n1\"]}\n");
        CommandRun healed = CommandRun.of("check", run.toString());

        assertThat(unhealed.exit()).as(unhealed.out()).isEqualTo(2);
        assertThat(unhealed.out()).contains("whether kill n1 was injected and healed is unknown");
        assertThat(healed.exit()).as(healed.out()).isEqualTo(2);
        assertThat(healed.out()).contains("the run did not finish; the recorded history has no violations");
    }

    @Test
    void reportsUnknownWhenOriginalViolationIsGone() throws IOException {
        Path run = run("unique-ids", INVALID_HISTORY);
        writeVerdict(
                run,
                CheckResult.invalid("unique-ids", "ID 1 was generated twice", Map.of(), List.of()),
                CheckResult.valid("nemesis", "no faults"));
        CommandRun completeRun = CommandRun.of("check", run.toString());
        Files.writeString(run.resolve("history.jsonl"), VALID_HISTORY);
        CommandRun truncatedRun = CommandRun.of("check", run.toString());

        assertThat(completeRun.exit()).isEqualTo(1);
        assertThat(truncatedRun.exit()).as(truncatedRun.out()).isEqualTo(2);
        assertThat(truncatedRun.out()).contains("the run was invalid", "ID 1 was generated twice");
    }

    @Test
    void reportsUnknownWhenHistoryIsTruncated() throws IOException {
        Path run = run("unique-ids", VALID_HISTORY);
        StatisticsMetrics.Outcomes ids = new StatisticsMetrics.Outcomes(2, 0, 1, 0, null);
        StatisticsMetrics statistics = new StatisticsMetrics(
                3,
                2,
                1,
                null,
                ids,
                Map.of("generate", ids, "watch", new StatisticsMetrics.Outcomes(2, 0, 0, 0, null)),
                new UnexpectedErrors.Summary(0, List.of()),
                Optional.empty());
        writeVerdict(run, CheckResult.of("statistics", Verdict.VALID, "3 operations", statistics));

        CommandRun truncatedRun = CommandRun.of("check", run.toString());
        CommandRun withModel = CommandRun.of("check", run.toString(), "--model", "unique-ids");

        assertThat(truncatedRun.exit()).as(truncatedRun.out()).isEqualTo(2);
        assertThat(truncatedRun.out()).contains("history.jsonl is truncated: 2 of 10 lines remain");
        assertThat(withModel.exit()).isEqualTo(2);
    }

    @Test
    void appliesCheckerOptionsToRecordedRun() throws IOException {
        Path run = run("append", """
                {"time":1,"process":0,"type":"invoke","f":"txn","value":[["append",0,1]]}
                {"time":2,"process":0,"type":"ok","f":"txn","value":[["append",0,1]]}
                {"time":3,"process":1,"type":"invoke","f":"txn","value":[["r",0,null]]}
                {"time":4,"process":1,"type":"ok","f":"txn","value":[["r",0,[]]]}
                {"time":5,"process":1,"type":"invoke","f":"txn","value":[["r",0,null]]}
                {"time":6,"process":1,"type":"ok","f":"txn","value":[["r",0,[1]]]}
                """);

        writeVerdict(run, CheckResult.valid("nemesis", "no faults"));

        CommandRun strict = CommandRun.of("check", run.toString());
        CommandRun serializable = CommandRun.of("check", run.toString(), "--consistency", "serializable");

        assertThat(strict.exit()).as(strict.out()).isEqualTo(1);
        assertThat(serializable.exit()).as(serializable.out()).isZero();
    }

    @Test
    void keepsTheRecordedGuaranteeWhenAnotherOptionIsGiven() throws IOException {
        Path run = run("append", """
                {"time":1,"process":0,"type":"invoke","f":"txn","value":[["append",0,1]]}
                {"time":2,"process":0,"type":"ok","f":"txn","value":[["append",0,1]]}
                {"time":3,"process":1,"type":"invoke","f":"txn","value":[["r",0,null]]}
                {"time":4,"process":1,"type":"ok","f":"txn","value":[["r",0,[]]]}
                {"time":5,"process":1,"type":"invoke","f":"txn","value":[["r",0,null]]}
                {"time":6,"process":1,"type":"ok","f":"txn","value":[["r",0,[1]]]}
                """);
        Path info = run.resolve("run.json");
        Files.writeString(
                info,
                Files.readString(info).replace("\"x\"", "\"x\",\"" + RunInfo.CONSISTENCY + "\":[\"serializable\"]"));
        writeVerdict(run, CheckResult.valid("nemesis", "no faults"));

        CommandRun check = CommandRun.of("check", run.toString(), "--anomalies", "G1a");

        assertThat(check.exit()).as(check.out()).isZero();
    }

    @Test
    void rejectsOptionsUnusedByCheckersOfRun() throws IOException {
        Path run = run("register", VALID_HISTORY);

        for (String[] option : new String[][] {
            {"--anomalies", "G1a"},
            {"--linearizable-keys"},
            {"--sequential-keys"},
            {"--wfr-keys"}
        }) {
            List<String> command = new ArrayList<>(List.of("check", run.toString()));
            command.addAll(List.of(option));
            CommandRun check = CommandRun.of(command.toArray(new String[0]));

            assertThat(check.exit()).as(option[0]).isEqualTo(64);
            assertThat(check.err().lines())
                    .singleElement()
                    .asString()
                    .contains(option[0] + " has no effect with workload register", "--initial, --null-read");
        }
        CommandRun level = CommandRun.of("check", run.toString(), "--consistency", "serializable");
        assertThat(level.exit()).isEqualTo(64);
        assertThat(level.err()).contains("use linearizable or eventual");
        CommandRun file = CommandRun.of("check", validFile, "--workload", "service-discovery", "--initial", "1");
        assertThat(file.exit()).isEqualTo(64);
        assertThat(file.err()).contains("--initial has no effect with workload service-discovery");
        CommandRun model = CommandRun.of("check", validFile, "--model", "register", "--consistency", "serializable");
        assertThat(model.exit()).isEqualTo(64);
        assertThat(model.err()).contains("--consistency (serializable) must be linearizable or sequential");
        CommandRun mutex = CommandRun.of("check", validFile, "--model", "mutex", "--consistency", "sequential");
        assertThat(mutex.exit()).isEqualTo(64);
        assertThat(mutex.err()).contains("--consistency has no effect with checker mutex", "--initial, --null-read");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--linearizable-keys", "--sequential-keys", "--wfr-keys"})
    void rejectsAssumptionsThatListAppendDoesNotUse(String option) throws IOException {
        String file = Files.writeString(directory.resolve("stale.edn"), """
                {:process 0, :type :invoke, :f :txn, :value [[:append 5 1]]}
                {:process 0, :type :ok, :f :txn, :value [[:append 5 1]]}
                {:process 1, :type :invoke, :f :txn, :value [[:r 5 nil]]}
                {:process 1, :type :ok, :f :txn, :value [[:r 5 [1]]]}
                {:process 2, :type :invoke, :f :txn, :value [[:r 5 nil]]}
                {:process 2, :type :ok, :f :txn, :value [[:r 5 []]]}
                """).toString();

        CommandRun check = CommandRun.of("check", "--consistency", "serializable", option, file);

        assertThat(check.exit()).isEqualTo(64);
        assertThat(check.err()).contains(option + " has no effect with checker list-append");
        assertThat(CommandRun.of("check", "--consistency", "serializable", file).exit())
                .isZero();
    }

    @Test
    void rejectsConsistencyModelsThatTheSetCheckerLacks() {
        CommandRun check = CommandRun.of("check", emptyFile, "--model", "set-full", "--consistency", "sequential");

        assertThat(check.exit()).isEqualTo(64);
        assertThat(check.err()).contains("--consistency (sequential) must be linearizable for set-full");
        assertThat(CommandRun.of("check", emptyFile, "--model", "set-full", "--consistency", "linearizable")
                        .exit())
                .isNotEqualTo(64);
    }

    @Test
    void resolvesCheckersOfEveryWorkload() {
        for (Workload workload : Workloads.all()) {
            CommandRun run = CommandRun.of("check", emptyFile, "--workload", workload.name());

            assertThat(run.exit()).as(workload.name() + ": " + run.err()).isNotEqualTo(64);
        }
        assertThat(CommandRun.of("check", emptyFile, "--workload", "services").err())
                .contains("service-discovery", "long-fork")
                .hasLineCount(1);
    }

    @Test
    void checksRecordedReplicaStates() throws IOException {
        Path run = run("unique-ids", VALID_HISTORY);
        Path replicas = Files.writeString(run.resolve("replicas.jsonl"), """
                {"time":1,"responseTime":2,"atRest":true,"node":"n1","type":"hash","revision":9,"base":0,"hash":1}
                {"time":1,"responseTime":2,"atRest":true,"node":"n2","type":"hash","revision":9,"base":0,"hash":2}
                """);
        Path page = directory.resolve("out.html");

        CommandRun divergedRun = CommandRun.of("check", run.toString(), "--report", page.toString());
        Files.writeString(replicas, "no JSON\n{}\n");
        CommandRun corruptRun = CommandRun.of("check", run.toString());

        assertThat(divergedRun.exit()).isEqualTo(1);
        assertThat(divergedRun.out()).contains("Replicas diverged at revision 9: the state hashes differ, n1 vs. n2");
        assertThat(page)
                .content(StandardCharsets.UTF_8)
                .contains("replicas-diverged")
                .doesNotContain("Operations as a table");
        assertThat(corruptRun.exit()).isEqualTo(64);
        assertThat(corruptRun.err()).contains("replicas.jsonl, line 1").hasLineCount(1);
    }

    @Test
    void writesHtmlReportForFileAndRun() throws IOException {
        Path page = directory.resolve("out.html");
        CommandRun fileCheck =
                CommandRun.of("check", invalidFile, "--workload", "unique-ids", "--report", page.toString());

        assertThat(fileCheck.exit()).isEqualTo(1);
        assertThat(page)
                .content(StandardCharsets.UTF_8)
                .contains("<html", "Duplicate ID: generate", "returned 1, which", "--report");
        CommandRun runCheck =
                CommandRun.of("check", run("unique-ids", INVALID_HISTORY).toString(), "--report", page.toString());

        assertThat(runCheck.exit()).isEqualTo(1);
        assertThat(page)
                .content(StandardCharsets.UTF_8)
                .contains("<html", "Duplicate ID: generate", "returned 1, which");
    }

    private Path run(String workload, String history) throws IOException {
        Path run = Files.createDirectory(directory.resolve("run"));
        Files.writeString(
                run.resolve("run.json"),
                "{\"resolved\":{\"workload\":\"x\"},\"workload\":\"" + workload
                        + "\",\"nodes\":[\"n1\",\"n2\",\"n3\"],\"concurrency\":6,\"system\":\"\",\"seed\":0,"
                        + "\"environment\": \"\", \"started\": \"2020-01-01T00:00:00Z\", \"ended\": null, \"versions\": {}}");
        Files.writeString(run.resolve("history.jsonl"), history);
        return run;
    }

    @Test
    void exitsWith64OnUsageError() {
        for (String[] arguments : new String[][] {
            {"check", validFile, "--workload", "nonsense"},
            {"check", validFile, "--workload", "unique-ids", "--model", "unique-ids"},
            {"check", validFile + "x", "--workload", "unique-ids"},
            {"check", directory.toString(), "--model", "nonsense"},
            {"check", directory.toString(), "--report", validFile + ".html"},
            {"check", directory.toString(), "--baseline", "known-bugs"},
            {"check", validFile, "--workload", "unique-ids", "--threads", "0"},
            {"check", validFile, "--workload", "unique-ids", "--repeat", "0"},
            {"check", validFile, "--workload", "unique-ids", "--budget", "0s"},
            {"check", validFile, "--workload", "unique-ids", "--initial", "free"},
            {"check", validFile, invalidFile, "--workload", "unique-ids", "--report", validFile + ".html"},
            {"check", validFile, "--workload", "unique-ids", "--report", validFile + "/nowhere/out.html"},
        }) {
            CommandRun run = CommandRun.of(arguments);

            assertThat(run.exit()).as(String.join(" ", arguments)).isEqualTo(64);
            assertThat(run.err().lines()).singleElement().asString().startsWith("schism: ");
            assertThat(run.out()).isEmpty();
        }
    }

    @Test
    void keepsTheCrashOfARunThatWasKilled(@TempDir Path run) throws IOException {
        Path recorded = Path.of("src/test/resources/recorded-run");
        Files.write(
                run.resolve("history.jsonl"),
                Files.readAllLines(recorded.resolve("history.jsonl")).subList(0, 2));
        Files.copy(recorded.resolve("run.json"), run.resolve("run.json"));
        Files.copy(recorded.resolve("test.yaml"), run.resolve("test.yaml"));
        assertThat(CommandRun.of("check", run.toString()).exit()).isEqualTo(2);

        JsonLines.add(
                run.resolve("incidents.jsonl"),
                RunLines.INCIDENTS.line(new Incident.Failed(
                        1,
                        SystemFailure.CRASH,
                        "panic",
                        List.of("n1"),
                        "n1 exited",
                        Incident.NodeFacts.NONE,
                        List.of())));
        CommandRun check = CommandRun.of("check", run.toString());

        assertThat(check.exit()).isOne();
        assertThat(check.out()).contains("Crash: n1 exited").doesNotContain("no-crash");
    }

    @Test
    void repeatsNoteAboutUncaughtExceptions(@TempDir Path run) throws IOException {
        Path recorded = Path.of("src/test/resources/recorded-run");
        Files.copy(recorded.resolve("history.jsonl"), run.resolve("history.jsonl"));
        Files.copy(recorded.resolve("run.json"), run.resolve("run.json"));
        Files.copy(recorded.resolve("test.yaml"), run.resolve("test.yaml"));
        Files.writeString(
                Files.createDirectories(run.resolve("nodes/n1")).resolve("output.log"), "panic: index 17 is missing\n");
        String note = "uncaught exception or panic on n1: panic: index 17 is missing (nodes/n1/output.log:1)";
        RunStore.open(run)
                .writeVerdict(
                        Judge.run(
                                Observed.of(CheckResult.unknown("run", "stopped early")),
                                TestTarget.ofHistory("history.jsonl")),
                        List.of(note));

        assertThat(CommandRun.of("check", run.toString()).out()).contains(note);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void doesNotPassIfItsOutputIsLost() throws Exception {
        Process check =
                checkInOwnProcess().redirectOutput(new File("/dev/full")).start();

        assertThat(check.getErrorStream()).asString(StandardCharsets.UTF_8).contains("cannot write to standard output");
        assertThat(check.waitFor()).isEqualTo(70);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void keepsItsExitCodeIfTheReaderOfAPipeLeaves() throws Exception {
        Process check = checkInOwnProcess().start();
        check.getInputStream().close();

        assertThat(check.getErrorStream()).asString(StandardCharsets.UTF_8).doesNotContain("standard output");
        assertThat(check.waitFor()).isZero();
    }

    private ProcessBuilder checkInOwnProcess() {
        return new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "check",
                "--json",
                validFile.toString());
    }
}
