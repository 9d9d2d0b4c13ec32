package io.schism.results.spi.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.Records;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.consistency.HeldGuarantee;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.ProtocolReport.Finding;
import io.schism.checkers.spi.replica.ReplicaStates;
import io.schism.checkers.spi.stats.Statistics;
import io.schism.results.RoleChange;
import io.schism.results.SampleRuns;
import io.schism.results.spi.Results;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.store.StoredJson;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ConsoleSummaryTest {
    @Test
    void beginsWithTheVerdictAndEndsWithTheCommand() {
        String text = Results.summary(SampleRuns.invalid(900), "runs/register/x y", false);

        assertThat(text)
                .startsWith("INVALID  register on ratis, local, seed 42\n")
                .contains("\n        Stale read: read ")
                .containsPattern("\n        ✗ process \\d+ on n\\d +\\d+\\.\\d+ s +\\d+\\.\\d+ s  key \\S+: read → ")
                .contains("\nreport  runs/register/x y/report.html\n")
                .endsWith("./schism test --system ratis --set read=default --seed 42\n")
                .doesNotContain("\u001b");
        assertThat(text.lines()).hasSizeLessThanOrEqualTo(24).allMatch(line -> line.length() <= 80);
    }

    @Test
    void omitsTheEvidenceOfAnAcceptedRun() {
        RunRecord run = SampleRuns.invalid(900);

        String text = ConsoleSummary.of(run, decided(run, Status.ACCEPTED), "r", false);

        assertThat(text)
                .startsWith("ACCEPTED  ")
                .contains("\nreport  r/report.html\n")
                .doesNotContain("✗");
        assertThat(text.lines()).hasSizeLessThanOrEqualTo(15);
    }

    @Test
    void listsOnlyTheLatestOfManyFaultsBesideTheEvidence() {
        RunRecord run = SampleRuns.invalid(900);
        long end = run.history().operations().get(run.history().size() - 1).time();
        List<FaultPeriod> faults = LongStream.rangeClosed(1, 20)
                .mapToObj(id -> new FaultPeriod(
                        id,
                        "kill",
                        "one",
                        StoredEffects.byName("kill", "one"),
                        "crash " + id + ".",
                        new FaultPeriod.Reach(List.of(), List.of(), List.of()),
                        new FaultPeriod.Timing(0L, 0L, end + id, null, 0),
                        new FaultPeriod.MeasuredEffect(true, "", Map.of()),
                        ""))
                .toList();

        String text = Results.summary(
                new RunRecord(run.info(), run.history(), faults, run.result(), List.of(), List.of()), "run", false);

        assertThat(text.lines().filter(line -> line.strip().matches("fault .* s  crash .*")))
                .hasSize(8)
                .anyMatch(line -> line.endsWith("crash 20."));
        assertThat(text).contains("and 12 earlier faults; see the report for all");
    }

    @Test
    void printsReasonsOnlyForCheckersThatAreNotValid() {
        CheckResult result = CheckResult.compose(
                "run",
                List.of(
                        CheckResult.invalid("set-full", "element 3 was lost", Map.of(), List.of()),
                        CheckResult.valid("statistics", "9 operations"),
                        CheckResult.unknown("nemesis", "kill n1 was not verified")));
        RunRecord run =
                new RunRecord(SampleRuns.info(), History.of(List.of()), List.of(), result, List.of(), List.of());

        assertThat(Results.summary(run, "r", false).lines())
                .contains("        element 3 was lost", "        also unknown, nemesis: kill n1 was not verified")
                .noneMatch(line -> line.contains("also invalid"))
                .noneMatch(line -> line.contains("9 operations"));
    }

    @Test
    void listsAnomaliesOnlyIfACheckerFoundSeveralKinds() {
        assertThat(summaryOf("lost", "lost")).doesNotContain("found");
        assertThat(summaryOf("lost", "lost", "stale").lines())
                .contains("found   lost × 2, stale × 1")
                .contains("also    a stale value")
                .doesNotContain("also    a lost value");
    }

    @Test
    void namesTheMinorityReplicaOnlyIfAMajorityAgrees() {
        assertThat(cardOfStates("a", "b", "a").events())
                .containsExactly("n2 is in the minority: n1 and n3 agree on another state.");
        assertThat(cardOfStates("a", "b", "c").events()).isEmpty();
        assertThat(cardOfStates("a", "b").events()).isEmpty();
    }

    private static Result decided(RunRecord run, Status status) {
        List<Failure> failures = Failure.chronological(Failure.in(run.result()));
        return Results.of(run.result(), List.of(Results.finding("3fa9c2d1", status, "", failures)));
    }

    private static Failure.Card cardOfStates(String... hashes) {
        ReplicaStates states = new ReplicaStates(IntStream.range(0, hashes.length)
                .mapToObj(i -> new ReplicaStates.Reported("n" + (i + 1), hashes[i], true))
                .toList());
        ViolationCollector found = new ViolationCollector("hashes");
        found.addOnNodes(Anomaly.REPLICAS_DIVERGED, "Replicas diverged", states.nodes(), states);
        CheckResult result = CheckResult.compose("run", List.of(found.result(Map.of(), null, "")));
        return Report.card(SampleRuns.empty().with(result, List.of()), "3fa9c2d1", Failure.in(result), List.of(), "r");
    }

    @Test
    void leadsWithTheEarliestViolationAndOnlyTheEventsBeforeIt() {
        RunRecord stale = SampleRuns.invalid(900);
        ViolationCollector hashes = new ViolationCollector("hashes");
        hashes.addOnNodes(
                Anomaly.REPLICAS_DIVERGED, "Replicas diverged on n1", List.of("n1"), new ReplicaStates(List.of()));
        hashes.observedAt(1_000_000);
        CheckResult result =
                CheckResult.compose("run", List.of(stale.result().parts().get(0), hashes.result(Map.of(), null, "")));
        RunRecord run = new RunRecord(
                stale.info(),
                stale.history(),
                stale.faults(),
                result,
                List.of(),
                List.of(
                        new RoleChange("n1", 0, 0, RoleChange.Role.LEADER, 1),
                        new RoleChange("n1", 9_000_000, 9_000_000, RoleChange.Role.FOLLOWER, 2)));
        Failure.Card card = Report.card(run, "3fa9c2d1", Failure.chronological(Failure.in(result)), List.of(), "r");

        assertThat(card.events())
                .containsExactly(
                        "Last events on n1 before 0.001 s: elected in term 1.",
                        "No recorded fault was active at the violation (0.001 s), and none came before it.");
        assertThat(ConsoleSummary.of(run, decided(run, Status.NEW), "r", false))
                .containsSubsequence(
                        "worst   Replicas diverged on n1",
                        card.events().get(0),
                        "No recorded fault was active",
                        "id      3fa9c2d1")
                .endsWith("replay  ./schism replay r --set read=default\n");
    }

    @Test
    void saysWhenNoWritesRaced() {
        assertThat(summaryWithRacingWrites(0)).contains("note    No two writes to the same key overlapped");
        assertThat(summaryWithRacingWrites(7)).doesNotContain("No two writes", "Not tested");
    }

    private static String summaryWithRacingWrites(long count) {
        CheckResult coverage = CheckResult.of("coverage", Verdict.VALID, "", Map.of("racing-write", count));
        return Results.summary(
                SampleRuns.valid(50).with(CheckResult.compose("run", List.of(coverage)), List.of()), "r", false);
    }

    private static String summaryOf(String... anomalies) {
        ViolationCollector findings = new ViolationCollector("checker");
        for (String anomaly : anomalies) {
            findings.add(Anomaly.of(anomaly), "a " + anomaly + " value", List.of(), Map.of());
        }
        CheckResult result = CheckResult.compose("run", List.of(findings.result(Map.of(), null, "")));
        return Results.summary(
                new RunRecord(SampleRuns.info(), History.of(List.of()), List.of(), result, List.of(), List.of()),
                "r",
                false);
    }

    @Test
    void summaryAndReportNameTheGuaranteesThatWereNotTested() {
        ViolationCollector findings = new ViolationCollector("lease");
        findings.guarantee("revocation").checked(3);
        findings.guarantee("expiry")
                .excuse(
                        new ExemptionRule("skew", "a <clock> jumped").on(List.of("n2"), 1_000_000_000, 2_000_000_000),
                        8);
        CheckResult result = CheckResult.compose("run", List.of(findings.result(Map.of(), null, "fine")));
        RunRecord run =
                new RunRecord(SampleRuns.info(), History.of(List.of()), List.of(), result, List.of(), List.of());

        assertThat(Results.summary(run, "r", false).lines()).contains("scope   Not tested: guarantee expiry (skew).");
        assertThat(Results.html(run, "r"))
                .contains(
                        "<b>Not tested:</b> guarantee expiry (skew)",
                        "a &lt;clock&gt; jumped",
                        "n2 from 1.000 s to 2.000 s");
    }

    @Test
    void fitsAValidRunIn15LinesAndStillSaysWhatWasNotTested() {
        ViolationCollector findings = new ViolationCollector("lease");
        findings.guarantee("revocation").checked(3);
        findings.guarantee("expiry");
        CheckResult result = CheckResult.compose("run", List.of(findings.result(Map.of(), null, "fine")));
        List<String> notes = new ArrayList<>();
        for (int count = 1; count <= 12; count++) {
            notes.add("Remark " + count + " is long" + ", very long".repeat(9));
            RunRecord run = new RunRecord(
                    SampleRuns.info(), SampleRuns.valid(50).history(), List.of(), result, notes, List.of());

            String text = Results.summary(run, "r", false);

            assertThat(text.lines()).hasSizeLessThanOrEqualTo(15).allMatch(line -> line.length() <= 80);
            assertThat(text)
                    .contains("VALID", "scope   Not tested: guarantee expiry", "Remark 1 ", "\nreport", "\nrepeat");
            long hidden =
                    count - text.lines().filter(line -> line.contains("Remark")).count();
            if (hidden > 0) {
                assertThat(text).contains("The report has " + hidden + " more notes.");
            }
        }
    }

    @Test
    void cutsNoViolationOfARaftRule() {
        List<Finding> findings = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            findings.add(finding(Optional.of("a-well-known-bug-" + i)));
        }
        assertThat(summaryWith(findings)).contains("raft    no new violation in", "a-well-known-bug-29");

        RunInfo product = SampleRuns.info().withVersions(Map.of(RunInfo.RAFT_LIBRARY, "ratis"));
        assertThat(summaryWith(findings, product)).contains("a-well-known-bug-29", "9 messages");

        findings.add(finding(Optional.empty()));
        assertThat(summaryWith(findings)).contains("n1 voted twice", "--protocol advisory");
    }

    @Test
    void bannerExcusesAKnownRaftBugOnlyIfNothingElseFailed() {
        CheckResult known = new ProtocolReport(
                        9,
                        9,
                        1,
                        0,
                        Map.of(),
                        0,
                        List.of(finding(Optional.of("bug"))),
                        List.of(),
                        List.of(),
                        Optional.empty())
                .result(ProtocolMode.ADVISORY);
        CheckResult lost = CheckResult.invalid("set", "3 was lost", Map.of(), List.of());

        assertThat(reportOf(known))
                .contains("excused as known: 1 violation of", "On its own, that does not fail the run");
        assertThat(reportOf(lost, known)).contains("id=\"protocol\"").doesNotContain("On its own");
    }

    private static String reportOf(CheckResult... parts) {
        return Results.html(SampleRuns.empty().with(CheckResult.compose("run", List.of(parts)), List.of()), "r");
    }

    private static Finding finding(Optional<String> bug) {
        Map<String, Object> stored = new HashMap<>(Map.of("rule", "one-vote-per-term", "statement", "", "count", 1L));
        stored.put("message", "n1 voted twice");
        stored.put("facts", List.of());
        stored.put("occurrences", List.of());
        stored.put("steps", List.of(Map.of("time", 1L, "from", "n1", "to", "n2", "label", "vote")));
        bug.ifPresent(name -> stored.put("knownBug", name));
        return Records.fromJson(stored, Finding.class).orElseThrow();
    }

    private static String summaryWith(List<Finding> findings) {
        return summaryWith(findings, SampleRuns.info());
    }

    private static String summaryWith(List<Finding> findings, RunInfo info) {
        ProtocolReport report =
                new ProtocolReport(9, 9, 1, 0, Map.of(), 0, findings, List.of(), List.of(), Optional.empty());
        CheckResult result = CheckResult.compose(
                "run",
                List.of(CheckResult.of("set", Verdict.VALID, "fine", Map.of()), report.result(ProtocolMode.ADVISORY)));
        return Results.summary(
                new RunRecord(info, History.of(List.of()), List.of(), result, List.of(), List.of()), "r", false);
    }

    @Test
    void usesColoursOnlyWhenEnabled() {
        assertThat(Results.summary(SampleRuns.empty(), "r", true)).startsWith("\u001b[1;33mUNKNOWN\u001b[0m");
    }

    @Test
    void showsUnverifiedFaultsAndNotes() {
        String text = Results.summary(SampleRuns.valid(900), "r", false).replaceAll("\\s+", " ");

        assertThat(text)
                .contains("Fault 4 (partition n3 | rest) was not verified, so it does not count")
                .contains("Fault 5 (kill n1) had a problem: n1 did not restart within 10 s.")
                .contains("n1 did not stop within 5 s");
    }

    @Test
    void groupsUnverifiedFaultsByFamily() {
        FaultPeriod unverified = SampleRuns.faults().get(3);
        RunRecord run = new RunRecord(
                SampleRuns.info(),
                History.of(List.of()),
                List.of(unverified, unverified, unverified),
                CheckResult.unknown("run", "nothing succeeded"),
                List.of(),
                List.of());

        assertThat(Results.summary(run, "r", false).replaceAll("\\s+", " "))
                .containsOnlyOnce("was not verified")
                .contains("0 bytes held. The same goes for 2 more partition faults; see faults.jsonl.");
    }

    @Test
    void showsUnexpectedErrorsBoundedAndEscaped() {
        List<String> errors = new ArrayList<>(List.of("given up: no response", "unavailable: connection reset"));
        for (int i = 0; i < 3; i++) {
            errors.add("other: database space exceeded on member " + i);
        }
        errors.add("other: <b>\u001b[2J" + "x".repeat(5_000));
        "ghijk".chars().forEach(letter -> errors.add("IllegalStateException: " + (char) letter));
        List<Operation> events = new ArrayList<>();
        for (int i = 0; i < errors.size(); i++) {
            long time = i * 1_000_000_000L;
            events.add(new Operation(2L * i, time, i, Operation.Type.INVOKE, "write", null, 1L, null));
            events.add(new Operation(2L * i + 1, time, i, Operation.Type.INFO, "write", null, 1L, errors.get(i)));
        }
        History history = History.of(events);
        CheckResult result = new Statistics().check(history, Budget.ofDefaults());
        RunRecord run = new RunRecord(SampleRuns.info(), history, List.of(), result, List.of(), List.of());

        assertThat(Results.summary(run, "r", false))
                .contains(
                        "errors  9 unexpected\n        3 × database space exceeded on member 0 (2.000 s to 4.000 s)\n")
                .contains("and 2 more in history.jsonl")
                .doesNotContain("\u001b", "x".repeat(200), "connection reset");
        assertThat(Results.html(run, "r"))
                .contains("<td>database space exceeded on member …</td>", "&lt;b&gt;")
                .doesNotContain("<td>other</td>", "<b>\uFFFD", "x".repeat(200));
        assertThat(StoredJson.line(result.details()))
                .contains("{\"message\":\"database space exceeded on member 0\",\"count\":3,")
                .doesNotContain("x".repeat(200));
    }

    @Test
    void namesTheStrongestGuaranteeOnlyIfTheVerdictIsKnown() {
        CheckResult held = CheckResult.valid("register", "no violation")
                .withDetails(new HeldGuarantee("eventual", Optional.of("linearizable"), Map.of()));
        CheckResult unread = CheckResult.unknown("final-reads", "no final read succeeded");
        RunRecord valid = SampleRuns.valid(10).with(CheckResult.compose("run", List.of(held)), List.of());
        RunRecord unknown = valid.with(CheckResult.compose("run", List.of(held, unread)), List.of());

        assertThat(Results.summary(valid, "r", false)).contains("Strongest guarantee that held: linearizable");
        assertThat(Results.summary(unknown, "r", false)).doesNotContain("Strongest guarantee");
        assertThat(Results.html(unknown, "r")).doesNotContain("Strongest guarantee");
    }

    @Test
    void quotesACommandForTheShell() {
        assertThat(CommandLine.of(List.of("a", "b c", "it's", "", "x=y"))).isEqualTo("a 'b c' 'it'\\''s' '' x=y");
    }

    @Test
    void keepsTheMessageOfAnUnexpectedErrorInAShortSummary() {
        History history = History.of(List.of(
                new Operation(0, 0, 0, Operation.Type.INVOKE, "read", null, null, null),
                new Operation(1, 1, 0, Operation.Type.INFO, "read", null, null, "other: channel closed")));
        List<String> notes = Collections.nCopies(20, "a remark");
        RunRecord run = new RunRecord(
                SampleRuns.info(), history, List.of(), CheckResult.valid("set", "fine"), notes, List.of());

        assertThat(Results.summary(run, "r", false)).contains("errors  1 unexpected\n", "channel closed");
    }
}
