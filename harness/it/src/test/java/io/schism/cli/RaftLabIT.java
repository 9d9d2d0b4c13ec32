package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.schism.base.spi.json.Json;
import io.schism.linux.Requires;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.w3c.dom.Document;
import shaded.schism.tools.jackson.databind.JsonNode;

/** Runs {@code schism maelstrom raft} on the two example nodes, with and without seeded bugs. */
@Timeout(400)
class RaftLabIT {
    private static final String PYTHON = "--bin=../../examples/raft.py";
    private static final String JAVASCRIPT = "--bin=../../examples/raft.js";
    private static final String NODES = "src/test/resources/maelstrom/";
    private static final String MAPPING = "--mapping=../../examples/raft.mapping";

    @TempDir
    Path runs;

    @BeforeEach
    void requirePython() {
        Requires.program("python3", "python3");
    }

    @Test
    void passesACorrectNode() {
        CommandRun run = lab(PYTHON, "--episodes=2");

        assertThat(run.out())
                .contains("Passed 4 of 4 stages.", "PASS     Search")
                .doesNotContain("Next:");
        assertThat(run.exit()).isZero();
    }

    @Test
    void passesTheFirstStageWithOnlyElectionsAndSaysWhatIsNext() {
        CommandRun run = lab("--bin=" + NODES + "raft-elections.py", "--case=elections,commit-quorum,reads");

        assertThat(run.out())
                .containsSubsequence(
                        "PASS     Stage 1: elections",
                        "FAIL     Stage 2: replication",
                        "did not respond to a write",
                        "NOT RUN  Stage 4: reads",
                        "Next: replication.");
        assertThat(run.exit()).isEqualTo(1);
    }

    @Test
    void failsTheSkeletonForItsMissingTimer() {
        CommandRun run = lab("--bin=../../examples/raft-skeleton.py", "--case=election");

        assertThat(run.out()).contains("sent neither a vote request nor a heartbeat", "Next: elections.");
    }

    @Test
    void countsABugOfReplicationAgainstThatStageOnly() throws IOException {
        Path node = mutant("\"commit\": self.commit", "\"commit\": len(self.log) - 1");

        CommandRun run = lab("--bin=" + node, "--case=election");

        assertThat(run.out()).containsSubsequence("PARTIAL  Stage 1", "FAIL     Stage 2", "commit-by-quorum");
        assertThat(run.exit()).isEqualTo(1);
    }

    @Test
    void passesTheTimerOfANodeWithPreVotes() {
        CommandRun run = lab(
                "--bin=" + NODES + "raft-dialects.py",
                "--case=elections,timer-rejected-append,timer-stale-candidate,conflicting-logs",
                "--",
                "pre-vote");

        assertThat(run.exit()).as(run.out()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "fixed-timeout, random-timeout, timeout-random",
        "any-request, timer-refused-vote, timer-keeps-running",
        "any-request, timer-stale-candidate, timer-keeps-running",
        "eager, commit-quorum, commit-by-quorum",
        "two-votes, split-vote, one-vote-per-term",
        "any-log, election-restriction, election-restriction",
        "longest-log, longer-log, election-restriction",
        "old-terms, figure-8, commit-in-own-term",
        "any-prev, conflicting-logs, stored-log-matches",
        "lost-vote, vote-after-restart, one-vote-per-term",
        "stale-reads, stale-read, nonlinearizable"
    })
    void namesTheRuleThatASeededBugBreaks(String bug, String labCase, String rule) throws Exception {
        Path xml = runs.resolve("results").resolve("junit.xml");

        CommandRun run = lab(PYTHON, "--case=" + labCase, "--json", "--junit=" + xml, "--", bug);

        JsonNode result = Json.plainMapper().readTree(run.out()).path("cause");
        assertThat(result.path("result").asString()).as(run.out()).isEqualTo("fail");
        assertThat(result.path("rule").asString()).as(run.out()).isEqualTo(rule);
        assertThat(Path.of(URI.create(result.path("report").asString()))).isNotEmptyFile();
        Document junit =
                DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(xml.toFile());
        assertThat(junit.getElementsByTagName("failure").item(0).getTextContent())
                .contains(result.path("reason").asString());
        assertThat(run.exit()).isEqualTo(1);
    }

    @Test
    void passesANodeThatMakesOtherChoices() {
        CommandRun run = lab(
                "--bin=" + NODES + "raft-dialects.py",
                "--case=late-append,late-vote,search",
                "--episodes=2",
                "--",
                "silent",
                "single",
                "nulls");

        assertThat(run.out()).contains("PASS     Search", " 0 restarts");
        assertThat(run.exit()).as(run.out()).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            body["term"] == self.term and body["granted"] | body["granted"] | late-vote            | elected-by-quorum
            body["term"] != self.term                     | False           | late-ack             | commit-by-quorum
            index >= len(self.log)                        | True            | late-append          | ack-kept
            self.majority - 1                             | self.majority   | election-restriction | never committed it
            """)
    @MethodSource("largerMutants")
    void diagnosesAMutant(String code, String replacement, String labCase, String diagnosis) throws IOException {
        CommandRun run = lab("--bin=" + mutant(code, replacement), "--case=" + labCase);

        assertThat(run.out()).contains("FAIL", diagnosis);
        assertThat(runs.resolve("latest/report.html"))
                .content(StandardCharsets.UTF_8)
                .contains("prev_term");
    }

    static Stream<Arguments> largerMutants() {
        return Stream.of(
                arguments("granted or \"any-request\" in bugs", "False", "timer-granted-vote", "timer-restarts"),
                arguments(
                        "self.reset_election_timer()\n        prev = body[\"prev\"]",
                        "prev = body[\"prev\"]\n        if prev < len(self.log): self.reset_election_timer()",
                        "timer-rejected-append",
                        "timer-restarts"),
                arguments(
                        "if body[\"term\"] < self.term:",
                        "self.reset_election_timer()\n        if body[\"term\"] < self.term:",
                        "timer-stale-append",
                        "timer-keeps-running"),
                arguments(
                        "if body[\"term\"] > self.term:",
                        "if body[\"term\"] > self.term:\n            if self.role == \"leader\": return",
                        "election",
                        "kept leading term"),
                arguments(
                        "\"request\": request})",
                        "\"request\": request})\n            send(self.me, client, self.store.apply(client, request))",
                        "commit-quorum",
                        "responded with write_ok"));
    }

    @Test
    void shrinksAndReplaysWhatTheSearchFinds() throws IOException {
        Path node = mutant("send(client, self.leader, request)", "assert request['type'] != 'read', 'cannot forward'");

        CommandRun run = lab("--bin=" + node, "--case=search", "--episodes=1", "--seed=0", "--shrink-time=240");

        assertThat(run.out()).contains("First exception", "cannot forward", ": read.");
        String found = runs.resolve("latest").toRealPath().toString();
        assertThat(CommandRun.of("replay", found, "--binary=" + node, "--runs=" + runs)
                        .exit())
                .isEqualTo(1);
        assertThat(CommandRun.of("replay", found, "--binary=../../examples/raft.py", "--runs=" + runs)
                        .exit())
                .isZero();
    }

    @Test
    void asksOnceForAMappingAndThenChecksOtherFieldNames() {
        Requires.program("node", "nodejs");

        CommandRun unmapped = lab(JAVASCRIPT, "--case=election,figure-8");
        String stages = unmapped.out().substring(0, unmapped.out().indexOf("UNKNOWN  Raft lab"));
        assertThat(stages).containsOnlyOnce("lastLogIndex = FIELD").contains("UNKNOWN  Stage 1", "UNKNOWN  Stage 2");
        assertThat(unmapped.exit()).isEqualTo(2);

        CommandRun correct = lab(JAVASCRIPT, MAPPING, "--case=conflicting-logs,figure-8,log-after-restart");
        assertThat(correct.exit()).as(correct.out()).isZero();

        CommandRun seeded = lab(JAVASCRIPT, MAPPING, "--case=figure-8", "--", "old-terms");
        assertThat(seeded.out()).contains("FAIL", "commit-in-own-term", "§5.4.2");
    }

    @ParameterizedTest
    @CsvSource({"none, 0, no violation in", "eager, 1, commit-by-quorum"})
    void checksTheRulesInAnOrdinaryRun(String bug, int exit, String summary) {
        CommandRun run = CommandRun.of(
                "test",
                "--system=maelstrom",
                "--binary=../../examples/raft.py",
                "--arg=" + bug,
                "--workload=lin-kv",
                "--nodes=3",
                "--rate=100",
                "--time-limit=4s",
                "--runs=" + runs);

        assertThat(run.out()).contains(summary);
        assertThat(run.exit()).as(run.out()).isEqualTo(exit);
    }

    private Path mutant(String code, String replacement) throws IOException {
        Path copy = Files.copy(Path.of("../../examples/raft.py"), runs.resolve("mutant.py"));
        assertThat(Files.readString(copy)).containsOnlyOnce(code);
        return Files.writeString(copy, Files.readString(copy).replace(code, replacement));
    }

    private CommandRun lab(String... options) {
        return CommandRun.of(Stream.concat(Stream.of("maelstrom", "raft", "--runs=" + runs), Stream.of(options))
                .toArray(String[]::new));
    }
}
