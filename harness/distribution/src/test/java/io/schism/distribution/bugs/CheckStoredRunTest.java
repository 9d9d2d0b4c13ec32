package io.schism.distribution.bugs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.CombinedChecker;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.RaftTraceReader;
import io.schism.checkers.spi.stats.Statistics;
import io.schism.cli.CommandRun;
import io.schism.core.internal.recognition.ApplicableBugs;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.CheckedRun;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.DataLoss;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.store.RoleLog;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.StoredJson;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that {@code check RUN} reaches the verdict that the run itself did. */
class CheckStoredRunTest extends RecognitionFixture {
    private static final String BUG = "ratis-linearizable-reads";
    private static final String DOUBLE_VOTE = """
            {"event":"bootstrapped","voters":["a","b","c"]}
            {"event":"sent","type":"vote-response","from":"b","to":"a","term":1}
            {"event":"sent","type":"vote-response","from":"b","to":"c","term":1}
            """;

    @TempDir
    Path directory;

    private Map<String, String> description = RATIS;

    @Test
    void validRunIsValidAndUnknownWithoutItsVerdict() throws IOException {
        correctRead();
        assertThat(store(Baseline.EMPTY, false).status()).isEqualTo("valid");
        assertCheck(0, "valid");

        Files.delete(directory.resolve("verdict.json"));
        assertThat(assertCheck(2, "unknown")).contains("the run did not finish");
        assertCheck(2, "unknown", "--model", "cas-register");
    }

    @Test
    void knownBugIsNamedAndAcceptedOnlyWithTheBaseline() throws IOException {
        staleRead("a", 2);
        assertThat(store(baseline(), false).status()).isEqualTo("accepted");

        assertThat(assertCheck(1, "invalid")).contains("Known bug " + BUG);
        assertThat(assertCheck(0, "accepted", "--baseline", baselineFile())).contains("accepted  " + BUG);
        assertThat(check("--json", "--baseline", baselineFile()).out())
                .contains(
                        "\"verdict\":\"valid\"",
                        "\"knownBug\":\"" + BUG,
                        "\"accepted\":[{\"id\":\"" + BUG,
                        "\"rejected\":[]");

        Files.delete(directory.resolve("verdict.json"));
        assertCheck(1, "invalid");
        assertThat(assertCheck(2, "unknown", "--baseline", baselineFile())).contains("the run did not finish");
    }

    @ParameterizedTest
    @CsvSource({"release, 0, accepted", "custom, 1, invalid", "'', 1, invalid"})
    void shippedBaselineAcceptsAKnownBugOnlyInARelease(String build, int exit, String status) throws IOException {
        describe("build", build);
        staleRead("a", 2);
        assertThat(store(shippedBaseline(), false).status()).isEqualTo(status);

        String out = assertCheck(exit, status, "--baseline", Baseline.KNOWN_BUGS);
        assertThat(out).contains((exit == 0 ? "accepted  " : "NEW  ") + BUG);
        assertThat(out.contains("this build is not known to be a release")).isEqualTo(exit != 0);
        assertThat(out.contains("accepts this only in a release")).isEqualTo(exit != 0);
    }

    @Test
    void noKnownBugExplainsViolationAfterLostDataDirectory() throws IOException {
        loseData(0);
        staleRead("a", 2);

        assertThat(store(shippedBaseline(), false).status()).isEqualTo("invalid");
        assertThat(assertCheck(1, "invalid", "--baseline", Baseline.KNOWN_BUGS).replaceAll("\\s+", " "))
                .containsOnlyOnce("The data directory /data of n1 was lost")
                .contains("it is on tmpfs. To keep it, mount a volume.")
                .doesNotContain(BUG);
        assertThat(directory.resolve("verdict.json")).content(UTF_8).contains("/data of n1", "data-not-kept");
    }

    @Test
    void knownBugExplainsViolationBeforeLostDataDirectory() throws IOException {
        staleRead("a", 2);
        loseData(100);

        assertThat(store(shippedBaseline(), false).status()).isEqualTo("accepted");
        assertThat(directory.resolve("verdict.json"))
                .content(UTF_8)
                .containsOnlyOnce("/data of n1")
                .doesNotContain("data-not-kept");
    }

    @Test
    void lostDataDirectoryWithholdsKnownBugOnlyFromLaterViolations() throws IOException {
        staleRead("a", 2);
        loseData(100);
        call("b", 0, 110, "write", 3L, 3L);
        call("b", 0, 120, "write", 4L, 4L);
        call("b", 2, 121, "read", null, 3L);

        assertThat(store(shippedBaseline(), false).attribution().failures())
                .extracting(
                        failure -> failure.bug().isEmpty() ? failure.qualifier().orElse("") : failure.bug())
                .containsExactlyInAnyOrder(BUG, "data-not-kept");
    }

    @ParameterizedTest
    @CsvSource({"1, false", "50, true"})
    void storedTraceIsExcusedOnlyBeforeLostDataDirectory(int lostAt, boolean excused) throws IOException {
        loseData(lostAt);
        call("b", 0, 110, "write", 3L, 3L);
        call("b", 0, 120, "write", 4L, 4L);
        call("b", 2, 121, "read", null, 3L);
        Path trace = Files.writeString(directory.resolve("raft.jsonl"), """
                {"time":0,"event":"bootstrapped","voters":["a","b","c"]}
                {"time":2000000000,"event":"sent","type":"vote","from":"b","to":"a","term":1}
                {"time":3000000000,"event":"sent","type":"vote-response","from":"b","to":"c","term":1}
                """);
        store(Baseline.EMPTY, false, RaftTraceReader.check(trace).result(ProtocolMode.AUTO));

        assertThat(assertCheck(1, "invalid").contains("excused as known")).isEqualTo(excused);

        Files.delete(directory.resolve("verdict.json"));
        assertThat(assertCheck(1, "invalid").contains("excused as known")).isEqualTo(excused);
    }

    private void loseData(int second) {
        DataLoss loss = new DataLoss(second * 1_000_000_000L, "n1", "/data", "it is on tmpfs", "mount a volume");
        operations.add(new Operation(
                0, loss.time(), Operation.NEMESIS, Operation.Type.INFO, DataLoss.FUNCTION, null, loss.toValue(), null));
    }

    @Test
    void usersBaselineAcceptsAKnownBugInAForkByItsNameOrFingerprint() throws IOException {
        describe("build", "custom");
        staleRead("a", 2);
        Failure failure = store(Baseline.EMPTY, false).attribution().failures().get(0);
        String fingerprint = Fingerprint.of("ratis 3.3.0, local", failure.causedBy(""));

        for (String id : List.of(BUG, fingerprint)) {
            Path file = Files.writeString(directory.resolve("own.yaml"), "- {id: '" + id + "', reason: ours}");
            assertCheck(0, "accepted", "--baseline", Baseline.KNOWN_BUGS, "--baseline", file.toString());
        }
    }

    @ParameterizedTest
    @CsvSource({"release, 0, accepted", "custom, 1, invalid"})
    void usersMatchCanRequireARelease(String build, int exit, String status) throws IOException {
        describe("build", build);
        correctRead();
        Path trace = Files.writeString(directory.resolve("raft.jsonl"), DOUBLE_VOTE);
        store(Baseline.EMPTY, false, RaftTraceReader.check(trace).result(ProtocolMode.AUTO));
        Path file = Files.writeString(
                directory.resolve("own.yaml"),
                "- {id: mine, reason: r, system: ratis, match: [{anomaly: one-vote-*, settings: {build: release}}]}");

        assertCheck(exit, status, "--baseline", file.toString());
    }

    @Test
    void excusedRuleIsNamedWithItsCountInEveryOutput() throws IOException {
        correctRead();
        Path trace = Files.writeString(directory.resolve("raft.jsonl"), """
                {"event":"bootstrapped","voters":["a","b","c"]}
                {"event":"sent","type":"vote","from":"b","to":"a","term":1}
                {"event":"sent","type":"vote-response","from":"b","to":"c","term":1}
                {"event":"sent","type":"vote","from":"b","to":"a","term":2}
                {"event":"sent","type":"vote-response","from":"b","to":"c","term":2}
                """);
        ProtocolReport report =
                ApplicableBugs.excusable(PLUGINS.system("ratis"), RATIS).excuse(RaftTraceReader.check(trace));
        store(Baseline.EMPTY, false, report.result(ProtocolMode.AUTO));

        String excused = "excused as known: 2 violations of one-vote-per-term (ratis-double-vote)";
        assertThat(assertCheck(0, "valid")).contains(excused);
        assertThat(check("--json").out()).contains(excused);
        assertThat(directory.resolve("report.html")).content().contains(excused);

        describe("build", "custom");
        store(Baseline.EMPTY, false, RaftTraceReader.check(trace).result(ProtocolMode.AUTO));
        assertThat(assertCheck(1, "invalid", "--baseline", Baseline.KNOWN_BUGS)).doesNotContain("excused");
    }

    @Test
    void unfixedBugIsNamedOnANewerVersionWithTheLastThatIsKnownToHaveIt() throws IOException {
        describe("version", "9.0.0-SNAPSHOT");
        staleRead("a", 2);
        assertThat(store(baseline(), false).status()).isEqualTo("accepted");

        String label = "Known bug " + BUG + ": it is known up to 3.";
        assertThat(directory.resolve("verdict.json")).content().contains(label, "reported (known up to 3.");
        assertThat(directory.resolve("report.html")).content().contains("known up to 3.");
        assertThat(assertCheck(1, "invalid")).contains(label);
        assertThat(assertCheck(0, "accepted", "--baseline", Baseline.KNOWN_BUGS))
                .containsPattern("accepted  " + BUG + ".*\\(known up to 3\\.");
    }

    @Test
    void unfixedBugHidesNoOtherOnANewerVersion() throws IOException {
        describe("version", "9.0.0");
        staleRead("a", 2);
        staleRead("b", 0);
        store(baseline(), false);

        assertThat(assertCheck(1, "invalid", "--baseline", Baseline.KNOWN_BUGS))
                .contains("NEW", "Resembles the known bug " + BUG + ", but it (known up to 3.");
    }

    @Test
    void notesThatAnExcusedRuleIsKnownOnlyOfOlderReleases() throws IOException {
        correctRead();
        CheckResult excused = RaftTraceReader.check(Files.writeString(directory.resolve("raft.jsonl"), DOUBLE_VOTE))
                .excusing(finding -> Optional.of("ratis-double-vote"))
                .result(ProtocolMode.AUTO);
        store(Baseline.EMPTY, false, excused);
        assertThat(directory.resolve("verdict.json")).content().doesNotContain("known up to");

        describe("version", "9.0.0");
        assertThat(store(Baseline.EMPTY, false, excused).status()).isEqualTo("valid");
        assertThat(directory.resolve("verdict.json")).content().contains("ratis-double-vote is known up to 3.");
    }

    @Test
    void newFailureHasTheFingerprintThatTheRunGaveIt() throws IOException {
        staleRead("a", 0);
        Result verdict = store(baseline(), false);

        assertThat(assertCheck(1, "invalid", "--baseline", baselineFile()))
                .contains(verdict.rejected().get(0).describe());
    }

    @Test
    void runThatStoppedAtAnAcceptedFailureIsUnknown() throws IOException {
        staleRead("a", 2);
        assertThat(store(baseline(), true).status()).isEqualTo("unknown");

        assertThat(assertCheck(2, "unknown", "--baseline", baselineFile())).contains("--fail-fast ended the run");
    }

    @Test
    void truncatedHistoryIsNotAccepted() throws IOException {
        staleRead("a", 2);
        call("b", 0, 30, "write", 1L, 1L);
        store(baseline(), false);
        Path history = directory.resolve("history.jsonl");
        Files.write(history, Files.readAllLines(history).subList(0, 6));

        assertThat(assertCheck(2, "unknown", "--baseline", baselineFile())).contains("is truncated");
    }

    @Test
    void brokenRaftRuleCountsWithAnyCheckerAndWithoutTheVerdict() throws IOException {
        correctRead();
        Path trace = Files.writeString(directory.resolve("raft.jsonl"), DOUBLE_VOTE);
        CheckResult protocol = RaftTraceReader.check(trace).result(ProtocolMode.AUTO);
        assertThat(store(baseline(), false, protocol).status()).isEqualTo("invalid");

        assertThat(assertCheck(1, "invalid")).contains("one-vote-per-term");
        assertCheck(1, "invalid", "--workload", "register");
        assertCheck(1, "invalid", "--model", "cas-register", "--baseline", baselineFile());

        Files.delete(directory.resolve("verdict.json"));
        assertThat(assertCheck(1, "invalid")).contains("one-vote-per-term");
    }

    @Test
    void weakerModelReplacesTheResultOfTheWorkload() throws IOException {
        staleRead("a", 2);
        store(Baseline.EMPTY, false);

        assertCheck(0, "valid", "--model", "cas-register", "--consistency", "sequential");
    }

    @Test
    void rejectsABaselineForAPlainHistory() throws IOException {
        correctRead();
        store(Baseline.EMPTY, false);

        CommandRun check =
                CommandRun.of("check", directory.resolve("history.jsonl").toString(), "--baseline", baselineFile());

        assertThat(check.exit()).isEqualTo(64);
        assertThat(check.err()).contains("--baseline applies to a run directory");
    }

    @Test
    void usersEntryAcceptsOnlyTheViolationThatItDescribes() throws IOException {
        correctRead();
        Path trace = Files.writeString(directory.resolve("raft.jsonl"), DOUBLE_VOTE);
        store(Baseline.EMPTY, false, RaftTraceReader.check(trace).result(ProtocolMode.AUTO));
        String entry =
                "- {id: mine, reason: r, system: ratis, match: [{anomaly: one-vote-*, evidence: {restarted: %s}}]}";
        Path file = directory.resolve("mine.yaml");

        assertCheck(
                0,
                "accepted",
                "--baseline",
                Files.writeString(file, entry.formatted("absent")).toString());
        assertCheck(
                1,
                "invalid",
                "--baseline",
                Files.writeString(file, entry.formatted("true")).toString());
    }

    private void describe(String key, String value) {
        description = new HashMap<>(RATIS);
        description.put(key, value);
    }

    private void correctRead() {
        call("a", 0, 10, "write", 3L, 3L);
        call("a", 1, 11, "read", null, 3L);
    }

    /** Stores the run and concludes it, as {@code test} does. */
    private Result store(Baseline baseline, boolean failedFast, CheckResult... others) throws IOException {
        RunInfo info = new RunInfo(
                workload, "ratis", "local", NODES, 3, 1, Instant.EPOCH, null, null, List.of(), Map.of(), description);
        History history = history();
        Files.write(
                directory.resolve("history.jsonl"),
                history.operations().stream().map(StoredJson::line).toList());
        RunDirectory run = RunStore.open(directory);
        run.writeInfo(info);
        try (RoleLog log = RoleLog.create(run.rolesFile())) {
            roles.forEach(change -> log.append(change.node(), change.time(), change.role(), change.term()));
        }
        List<Checker> checkers = List.of(checker, new Statistics());
        CheckResult result = new CombinedChecker("run", checkers, List.of(others)).check(history, budget);
        RunRecord record = new RunRecord(info, history, faults, result, List.of(), roles);
        return new CheckedRun(
                        record,
                        HistoryArchive.of(history),
                        Optional.of(PLUGINS.system("ratis")),
                        Optional.of(PLUGINS.system("ratis")),
                        checkers,
                        budget,
                        Observed.of(result, List.of(), failedFast),
                        Failure::comparison)
                .conclude(run, baseline, line -> {})
                .result();
    }

    private static Baseline baseline() {
        return new Baseline(List.of(KnownBug.of(BUG, "reported")));
    }

    private String baselineFile() throws IOException {
        return Files.writeString(directory.resolve("baseline.yaml"), "- id: " + BUG + "\n  reason: reported\n")
                .toString();
    }

    private CommandRun check(String... options) {
        return CommandRun.of(Stream.concat(Stream.of("check", directory.toString()), Stream.of(options))
                .toArray(String[]::new));
    }

    private String assertCheck(int exit, String status, String... options) {
        CommandRun check = check(options);
        assertThat(check.out()).as(check.err()).startsWith(status + " ");
        assertThat(check.exit()).as(check.out()).isEqualTo(exit);
        return check.out();
    }
}
