package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.linux.Requires;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the Maelstrom nodes in examples and inline programs, with and without seeded bugs. */
@Timeout(120)
class MaelstromRunIT {
    private static final Path EXAMPLES =
            Path.of("../../examples").toAbsolutePath().normalize();

    @TempDir
    Path runs;

    private RunOutcome run(String program, String arguments, String workload) {
        return run(2, program, arguments, workload);
    }

    private RunOutcome run(int nodes, String program, String arguments, String workload) {
        return WholeRun.of(options(nodes, program, arguments, workload));
    }

    private RunOptions options(int nodes, String program, String arguments, String workload) {
        return RunConfiguration.builder()
                .system("maelstrom")
                .program(program)
                .settings(Map.of("args", arguments))
                .workload(workload)
                .nodes(nodes)
                .faults("none")
                .timeLimit(Duration.ofSeconds(1))
                .readyTimeout(Duration.ofSeconds(29)) // too short to wait for a stall to become a failure
                .runs(runs);
    }

    @Test
    void checksAProgramInJavaScript() {
        Requires.program("node", "nodejs");
        String program = EXAMPLES.resolve("unique_ids.js").toString();

        assertThat(run(program, "", "unique-ids").combined().verdict()).isEqualTo(Verdict.VALID);

        RunOutcome careless = run(program, "careless", "unique-ids");
        assertThat(careless.combined().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(careless.combined().reason()).contains("Duplicate ID", "on n0", "on n1");
    }

    @Test
    void checksAProgramInPythonAndRecordsItsMessages() {
        Requires.program("python3", "python3");

        RunOutcome outcome = run(EXAMPLES.resolve("broadcast.py").toString(), "", "broadcast");

        assertThat(outcome.combined().verdict()).isEqualTo(Verdict.VALID);
        assertThat(outcome.directory().resolve("messages.jsonl"))
                .content(StandardCharsets.UTF_8)
                .contains("\"gossip\"", "\"topology_ok\"");
    }

    @Test
    void reportsAThreadThatDiesInANodeWithoutChangingTheVerdict() throws IOException {
        Requires.program("python3", "python3");
        Path program = Files.writeString(runs.resolve("dying_thread.py"), """
            import json, sys, threading
            def helper():
                raise RuntimeError("the log is shorter than the commit index")
            if "dies" in sys.argv:
                thread = threading.Thread(target=helper)
                thread.start()
                thread.join()
            for line in sys.stdin:
                request = json.loads(line)
                body = request["body"]
                response = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
                if "echo" in body:
                    response["echo"] = body["echo"]
                print(json.dumps({"src": request["dest"], "dest": request["src"], "body": response}), flush=True)
            """);
        String error = "on n0, n1 (2 times): RuntimeError: the log is shorter than the commit index";

        RunOutcome outcome = run("python3", program + " dies", "echo");

        assertThat(outcome.combined().verdict()).isEqualTo(Verdict.VALID);
        assertThat(outcome.record().notes()).anyMatch(note -> note.contains(error));
        assertThat(outcome.directory().resolve("verdict.json"))
                .content(StandardCharsets.UTF_8)
                .contains(error);
        assertThat(outcome.directory().resolve("report.html"))
                .content(StandardCharsets.UTF_8)
                .contains(error);
        assertThat(run("python3", program.toString(), "echo").record().notes())
                .noneMatch(note -> note.contains("uncaught"));
    }

    @Test
    void checksAProgramInJava() {
        String program = Path.of(System.getProperty("java.home"), "bin", "java").toString();

        RunOutcome outcome = run(program, EXAMPLES.resolve("Counter.java").toString(), "pn-counter");

        assertThat(outcome.combined().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void reportsOutputLineThatIsNotAMessage() throws Exception {
        Requires.program("python3", "python3");
        Path program = runs.resolve("chatty.py");
        Files.writeString(program, """
            import json, sys
            for line in sys.stdin:
                request = json.loads(line)
                body = request["body"]
                print("got", body["type"], flush=True)
                response = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
                print(json.dumps({"src": request["dest"], "dest": request["src"], "body": response}), flush=True)
            """);

        RunOutcome outcome = run("python3", program.toString(), "echo");

        assertThat(outcome.combined().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(outcome.combined().reason()).contains("responded to echo", "\"echo\" is missing");
        assertThat(String.valueOf(outcome.combined().parts())).contains("wrote \"got init\" to standard output");
    }

    @Test
    void detectsMessageInsertedAtEarlierOffset() throws Exception {
        Requires.program("python3", "python3");
        Path program = runs.resolve("log.py");
        Files.writeString(program, """
            import json, sys
            logs, committed, late = {}, {}, "late" in sys.argv
            for line in sys.stdin:
                request = json.loads(line)
                body = request["body"]
                response = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
                if body["type"] == "send":
                    log = logs.setdefault(body["key"], {})
                    last = max(log, default=0)
                    offset = last - 1 if late and len(log) % 2 else last + 2
                    log[offset] = body["msg"]
                    response["offset"] = offset
                elif body["type"] == "poll":
                    response["msgs"] = {key: [[at, logs[key][at]] for at in sorted(logs.get(key, {})) if at >= start]
                                      for key, start in body["offsets"].items()}
                elif body["type"] == "commit_offsets":
                    committed.update(body["offsets"])
                elif body["type"] == "list_committed_offsets":
                    response["offsets"] = {key: committed[key] for key in body["keys"] if key in committed}
                print(json.dumps({"src": request["dest"], "dest": request["src"], "body": response}), flush=True)
            """);

        assertThat(run(1, "python3", program.toString(), "kafka").combined().verdict())
                .isEqualTo(Verdict.VALID);

        RunOutcome late = run(1, "python3", program + " late", "kafka");
        assertThat(late.combined().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(late.combined().reason()).contains("on n0", "offset");
    }

    /** Writes a node that acknowledges every request, with the given Python code inserted as a seeded bug. */
    private Path program(String seededBug) throws IOException {
        Requires.program("python3", "python3");
        Path program = runs.resolve("node.py");
        Files.writeString(program, """
            import json, sys
            requests, seen = 0, []
            for line in sys.stdin:
                request = json.loads(line)
                body = request["body"]
                requests += 1
                response = {"type": body["type"] + "_ok", "id": f"{request['dest']}-{requests}", "messages": seen, "value": None}
                if body["type"] == "broadcast":
                    seen.append(body["message"])
                end = "\\n"
                %s
                response["in_reply_to"] = body["msg_id"]
                print(json.dumps({"src": request["dest"], "dest": request["src"], "body": response}), flush=True, end=end)
            """.formatted(seededBug));
        return program;
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            a large message | response['padding'] = 'x' * (17 << 20) | 16,777,216 characters
            deep nesting | response['log'] = json.loads('[' * 600 + ']' * 600) | 500 levels
            an endless line | [print('x' * 65536, end='') for _ in iter(int, 1)] | 16,777,216 characters
            a backlog | [print(json.dumps({'src': 'n0', 'dest': 'n0', 'body': {'type': 'x' * 999999}})) for _ in iter(int, 1)] | 134,217,728 bytes
            """)
    void endsTheRunWithoutBlameBeyondALimit(String name, String flood, String limit) throws IOException {
        // The test times out unless the run ends early.
        RunOptions options = options(
                        1, "python3", program("if requests == 5: " + flood).toString(), "broadcast")
                .timeLimit(Duration.ofHours(1));

        CheckResult result = new TestRun(options.build(), line -> {}).execute().combined();

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.reason()).contains("exceeds the limit of " + limit);
    }

    @Test
    void reportsUnknownWhenNodeStopsResponding() throws IOException {
        RunOutcome outcome =
                run(1, "python3", program("if requests > 20: continue").toString(), "unique-ids");

        assertThat(outcome.combined().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(String.valueOf(outcome.combined().parts())).contains("no operation succeeded after");
    }

    @Test
    @Tag("soak")
    void reportsAStallThatOutlastsTheRunUnlessTheMachineIsOverloaded() throws IOException {
        RunOptions options = options(
                        1, "python3", program("if requests > 20: continue").toString(), "unique-ids")
                .timeLimit(Duration.ofSeconds(15))
                .readyTimeout(Duration.ofMinutes(1));

        CheckResult result = new TestRun(options.build(), line -> {}).execute().combined();

        assertThat(result.reason()).contains("no request was served");
        assertThat(result.verdict())
                .isEqualTo(result.reason().contains(", but the ") ? Verdict.UNKNOWN : Verdict.INVALID);
    }

    @Test
    void leavesPartitionUnverifiedWhenNodesSendNoMessages() throws IOException {
        RunOutcome outcome = WholeRun.of(RunConfiguration.builder()
                .system("maelstrom")
                .program("python3")
                .settings(Map.of("args", program("").toString(), "availability", "100"))
                .workload("unique-ids")
                .nodes(3)
                .faults("partition")
                .faultInterval(Duration.ofSeconds(1))
                .timeLimit(Duration.ofSeconds(3))
                .runs(runs));

        assertThat(outcome.combined().verdict()).isEqualTo(Verdict.VALID);
        assertThat(outcome.record().faults())
                .isNotEmpty()
                .noneMatch(FaultPeriod::verified)
                .allSatisfy(fault -> assertThat(fault.effect().evidence()).contains("no message between these nodes"));
    }

    @Test
    void reportsNodeErrorAndRetriesRead() throws IOException {
        String seededBug =
                "if body['type'] == 'read' and requests % 3: response = {'type': 'error', 'code': 13, 'text': 'no leader'}";

        RunOutcome outcome = run(1, "python3", program(seededBug).toString(), "broadcast");

        assertThat(outcome.combined().verdict()).isEqualTo(Verdict.VALID);
        assertThat(String.valueOf(outcome.combined().parts()))
                .contains("n0 responded to read with error 13: no leader");
    }

    @Test
    void detectsLockHeldTwice() throws IOException {
        String lock = """
            if requests == 1: owner = None
                if body['type'] == 'acquire' and owner not in (None, body['client']): response = {'type': 'error', 'code': 22}
                elif body['type'] == 'acquire': owner = body['client']
                elif body['type'] == 'release' and owner == body['client']: owner = None
            """;

        assertThat(run(1, "python3", program(lock).toString(), "lock")
                        .combined()
                        .verdict())
                .isEqualTo(Verdict.VALID);
        assertThat(run(1, "python3", program("").toString(), "lock").combined().reason())
                .contains("Lock held twice", "on n0");
    }

    @Test
    void detectsDuplicateSetElement() throws IOException {
        String list = "response['value'] = seen; body['type'] == 'add' and seen.append(body['element'])";
        String set = "response['value'] = seen; body['type'] == 'add' and body['element'] not in seen and"
                + " seen.append(body['element'])";

        assertThat(run(1, "python3", program(set).toString(), "g-set")
                        .combined()
                        .verdict())
                .isEqualTo(Verdict.VALID);
        assertThat(run(1, "python3", program(list).toString(), "g-set")
                        .combined()
                        .reason())
                .contains("more than once");
    }

    @Test
    void failsFastWhenProgramCannotInitialize() throws IOException {
        String silent = program("end = ''").toString();
        assertThatThrownBy(() -> run(1, "python3", silent, "echo")).hasMessageContaining("without a trailing newline");

        String foreign = program("if body['type'] == 'topology': raise KeyError('topology')")
                .toString();
        assertThatThrownBy(() -> run(1, "python3", foreign, "broadcast"))
                .hasMessageContaining("KeyError: 'topology'")
                .hasMessageContaining("for another workload?");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "broadcast-through-n0.py, broadcast, 3, VALID, 3 final reads",
        "kv-that-stops-responding.py, lin-kv, 1, UNKNOWN, no operation succeeded after",
        "broadcast-with-failing-reads.py, broadcast, 1, VALID, IndexError: list index out of range",
        "slow-echo.py, echo, 1, VALID, echoed the request",
        "broadcast-lost-on-last-node.py, broadcast, 11, INVALID, Missing element: final read on n10 at",
        "echo-that-throws.js, echo, 1, INVALID, ReferenceError: leader is not defined",
        "ids-from-cas-without-from.js, unique-ids, 1, VALID, no duplicates in"
    })
    void reportsExpectedVerdictForSamplePrograms(
            String name, String workload, int nodes, Verdict verdict, String expectedText) throws IOException {
        boolean python = name.endsWith(".py");
        Requires.program(python ? "python3" : "node", python ? "python3" : "nodejs");

        String program =
                Path.of("src/test/resources/maelstrom", name).toAbsolutePath().toString();

        RunOutcome outcome = WholeRun.of(
                options(nodes, python ? "python3" : "node", program, workload).timeLimit(Duration.ofSeconds(3)));

        assertThat(outcome.combined().verdict()).isEqualTo(verdict);
        assertThat(outcome.combined().reason() + outcome.combined().parts()).contains(expectedText);
    }
}
