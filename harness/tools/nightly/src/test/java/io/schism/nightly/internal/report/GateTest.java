package io.schism.nightly.internal.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nightly.internal.assess.CampaignAssessment;
import io.schism.nightly.internal.assess.CampaignScope;
import io.schism.nightly.internal.assess.EarlierCampaigns;
import io.schism.nightly.internal.assess.FindingCard;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignMetrics;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Explanation;
import io.schism.nightly.internal.store.Purposes;
import io.schism.nightly.internal.store.RunExecution;
import io.schism.nightly.internal.store.RunRequest;
import io.schism.nightly.internal.store.SampleRuns;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import io.schism.results.spi.verdict.Trials;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when a campaign passes, and that all of its outputs agree. */
class GateTest {
    private static final String ETCD = "etcd 3.7.5, local";
    private static final LocalDate TODAY = LocalDate.of(2026, 12, 17);
    private static final Failure LEASE =
            new Failure("replay", Anomaly.LEASE_EXPIRED_EARLY, "lease-bug", 3, "Lease expired.");
    private static final Failure LOST = new Failure("replay", Anomaly.LOST_WRITE, "", 1, "Lost write.");
    private static final Failure SLOW = new Failure("limits", Anomaly.of("p99"), "", 1, "p99 latency was 3 s");
    private static final String LOST_ID = Fingerprint.of(ETCD, LOST);
    private static final String NO_MEMORY = "harness: the heap is full";

    @TempDir
    Path runs;

    private final List<KnownBug> entries = new ArrayList<>();
    private CampaignDirectory campaign;
    private String target = ETCD;
    private boolean failedFast;

    @BeforeEach
    void startCampaign() {
        start(TODAY);
    }

    @Test
    void fingerprintSurvivesPatchUpgradesButNotOtherSettings() {
        assertThat(LOST_ID).as("users have committed this value").isEqualTo("ceeb4b8d");
        assertThat(Fingerprint.of("etcd 3.7.6, local", new Failure("replay", Anomaly.LOST_WRITE, "", 9, "Other text.")))
                .isEqualTo(LOST_ID);
        assertThat(List.of("etcd 3.6.5, local", "etcd 3.7.5 unsafe-no-fsync=on, local", "ratis 3.7.5, local"))
                .noneMatch(other -> Fingerprint.of(other, LOST).equals(LOST_ID));
    }

    @Test
    void acceptedBugHasItsCaveatOnlyOnANewerVersion() {
        entries.add(KnownBug.of("lease-bug", "reported upstream").with("versions", List.of("3.7.5")));
        Gate gate = new Gate(new Baseline(entries), TODAY, 5);
        CampaignRun seen = SampleRuns.onVersion(1, "3.7.5", LEASE);
        CampaignRun newer = SampleRuns.onVersion(1, "3.8.0-alpha.0", LEASE);
        campaign.add(newer);

        assertThat(gate.label(gate.decide(seen).get(0), seen)).isEqualTo("lease-bug");
        assertThat(gate.label(gate.decide(newer).get(0), newer)).isEqualTo("lease-bug (known up to 3.7.5)");
        assertThat(report().consoleLines()).anyMatch(line -> line.contains("It accepts lease-bug (known up to 3.7.5)"));
    }

    @Test
    void campaignWhoseFailuresAreAllInTheBaselineIsValidInEveryOutput() {
        accept("lease-bug", "");
        campaign.add(SampleRuns.run(1, "", LEASE));

        CampaignReport report = report();

        assertThat(report.result().findings()).hasSize(1);
        assertThat(report.result().status()).isEqualTo("valid");
        assertThat(CampaignSummary.of(report)).contains("\n  \"verdict\" : \"valid\"");
        assertThat(List.of(
                        report.html(),
                        CampaignExports.markdown(report),
                        CampaignJunit.of(report),
                        String.join("\n", report.consoleLines())))
                .allSatisfy(
                        text -> assertThat(text).containsPattern("\\bVALID\\b").doesNotContain("ACCEPTED"));
    }

    @Test
    void acceptedBugDoesNotHideALostWriteInTheSameRun() {
        accept("lease-bug", "");
        add(1, "", LEASE);
        assertResults(0, "valid", "valid", "valid");

        add(2, "", LEASE, LOST);

        assertResults(1, "invalid", "valid", "valid");
        assertThat(report().consoleLines().subList(0, 3))
                .satisfiesExactly(
                        harm -> assertThat(harm).startsWith("Data loss: "),
                        cause -> assertThat(cause).startsWith("cause "),
                        action -> assertThat(action).startsWith("to do "));
        assertThat(report().consoleLines().get(3))
                .startsWith("NEW  " + LOST_ID + "  store on " + ETCD + ": lost-write");
        assertThat(report().assessed().toShrink()).containsOnlyKeys(LOST_ID);
        assertThat(CampaignJunit.of(report())).contains("<failure message=\"" + LOST_ID + ": Lost write.\"");
    }

    @Test
    void runThatStoppedAtAViolationIsInconclusiveOnceThatIsAccepted() {
        failedFast = true;
        add(1, "", LEASE);
        assertResults(1, "invalid", "valid", "valid");

        accept("lease-bug", "");

        assertResults(2, "unknown", "valid", "unknown");
        assertThat(report().html()).contains("--fail-fast ended the run");

        failedFast = false;
        add(1, "", LEASE);
        assertResults(0, "valid", "valid", "valid");
    }

    @Test
    void keepsTheThreeResultsOfOneRunApart() {
        add(1, NO_MEMORY, SLOW, LOST);

        assertResults(1, "invalid", "invalid", "unknown");
        assertThat(report().assessed().kinds()).extracting(FindingCard::failure).containsExactly(LOST, SLOW);
        assertThat(List.of(report().html(), CampaignJunit.of(report())))
                .allSatisfy(text -> assertThat(text).contains("Lost write.", "p99 latency was 3 s", NO_MEMORY));
    }

    @Test
    void acceptedFailureDoesNotMakeAnInconclusiveRunValid() {
        accept("lease-bug", "");
        add(1, NO_MEMORY, LEASE);

        assertResults(2, "unknown", "valid", "unknown");
    }

    @Test
    void entryAppliesThroughItsLastDay() {
        add(1, "", LOST);
        accept(LOST_ID, "2026-12-17");
        assertResults(0, "valid", "valid", "valid");

        entries.clear();
        accept(LOST_ID, "2026-12-16");

        assertResults(1, "invalid", "valid", "valid");
        assertThat(report().consoleLines())
                .anyMatch(line -> line.contains("entry " + LOST_ID + " expired on 2026-12-16 and still occurs"));
    }

    @Test
    void reportsEntriesThatStoppedOccurringWithoutFailing() {
        add(1, "", LOST);
        start(TODAY.plusDays(1));
        add(1, "");
        accept(LOST_ID, "");
        entries.add(KnownBug.of("lease-bug", "ships with Schism").with("builtin", true));

        assertResults(0, "valid", "valid", "valid");
        assertThat(report().assessed().staleEntries())
                .extracting(entry -> entry.id() + " " + entry.note())
                .containsExactly(LOST_ID + " did not occur; last seen in campaign 2026-12-17");
    }

    @Test
    void doesNotCallAnEntryUnusedThatAnExplorationPassedOver() {
        accept(LOST_ID, "");
        accept("00000000", "");
        CheckResult search = CheckResult.of("search", Verdict.VALID, "", Map.of("accepted", Map.of(LOST_ID, 2L)));
        campaign.add(new CampaignRun(
                Purposes.of(1),
                new RunRequest(target, CampaignRun.EXPLORE, List.of(), List.of(), "", TestSpec.EMPTY),
                new RunExecution(
                        Instant.EPOCH,
                        1,
                        false,
                        "",
                        CampaignMetrics.of(CheckResult.compose("explore", List.of(search))),
                        List.of()),
                SampleRuns.result(Verdict.VALID, "", List.of(), ""),
                Explanation.NONE));

        assertThat(report().assessed().staleEntries())
                .extracting(CampaignAssessment.StaleEntry::id)
                .containsExactly("00000000");
    }

    @Test
    void conclusiveRetryReplacesAnInconclusiveRunButIsShown() {
        add(1, NO_MEMORY);
        add(1, "");

        assertResults(0, "valid", "valid", "valid");
        assertThat(report().result().assessment().completeness().reason())
                .isEqualTo("0 of 1 run inconclusive after 1 retry (5 % tolerated)");
        CampaignReport report = report();
        assertThat(report.reason()).contains("after 1 retry");
        assertThat(List.of(
                        report.html(),
                        String.join("\n", report.consoleLines()),
                        CampaignExports.markdown(report),
                        CampaignSummary.of(report),
                        CampaignExports.prometheus(report)))
                .allSatisfy(text -> assertThat(text).contains(NO_MEMORY));
        assertThat(CampaignJunit.of(report)).contains("<skipped message=\"conclusive only on retry: " + NO_MEMORY);
    }

    @Test
    void validRetryDoesNotEraseAFailedRestart() {
        add(1, NO_MEMORY, new Failure("supervisor", Anomaly.of("failed-restart"), "", 3, "Failed restart."));
        add(1, "");

        assertResults(1, "invalid", "valid", "valid");
    }

    @Test
    void toleratesTheStatedShareOfInconclusiveRuns() {
        add(1, NO_MEMORY);
        add(1, NO_MEMORY);
        for (int number = 2; number <= 19; number++) {
            add(number, "");
        }
        assertResults(2, "unknown", "valid", "unknown");

        add(20, "");

        assertResults(0, "valid", "valid", "valid");
        assertThat(report().reason()).endsWith("1 of 20 runs inconclusive after 1 retry (5 % tolerated)");
        assertThat(CampaignJunit.of(report()))
                .contains("skipped=\"2\"", "<skipped message=\"no history has taken a planted violation");
    }

    @Test
    void neverToleratesATargetWithoutAConclusiveRun() {
        for (int number = 1; number <= 20; number++) {
            add(number, "");
        }
        target = "etcd 3.7.5, docker";
        add(21, "Docker is down");

        assertResults(2, "unknown", "valid", "unknown");
    }

    @Test
    void junitNamesDoNotChangeBetweenCampaigns() {
        add(1, "", LOST);
        String first = CampaignJunit.of(report());
        start(TODAY.plusDays(1));
        target = "etcd 3.7.6, local";
        add(1, "");
        add(2, "");

        assertThat(names(CampaignJunit.of(report())))
                .isEqualTo(names(first))
                .contains("schism.etcd_3_7.local store: safety");
        assertThat(first).contains("timestamp=\"1970-01-01T00:00:00\"", "runs/store/1/report.html");
    }

    @Test
    void showsTheFaultsLeftOut() {
        add(1, "");
        assertThat(report().html()).contains("disk, power", "FUSE is missing");
    }

    @Test
    void failureIsUnknownUntilTheReferenceHasDecided() {
        CampaignRun run = compared(1, ReferenceEvidence.Sampled.PENDING, LOST);
        assertResults(2, "unknown", "valid", "unknown");
        assertThat(report().consoleLines().get(3)).startsWith("UNDECIDED  " + LOST_ID);

        campaign.update(run.withComparison(List.of(LOST), trials(5, 0)));

        assertResults(1, "invalid", "valid", "valid");
        assertThat(report().consoleLines())
                .containsOnlyOnce("trials  this build had it in 5 of 5 trials, and the reference in 0 of 5");
    }

    @Test
    void oldFailureHidesNoOther() {
        compared(1, trials(4, 4), LOST);
        assertThat(report().verdict()).isEqualTo(Verdict.VALID);
        assertThat(report().consoleLines())
                .first()
                .isEqualTo("ACCEPTED  no new failure in 1 run, but 1 possible new bug of the reference");
        assertThat(CampaignSummary.of(report())).contains("\n  \"verdict\" : \"accepted\"");

        compared(2, trials(4, 4), LOST, LEASE);
        assertResults(1, "invalid", "valid", "valid");
    }

    @Test
    void oldFailureExcusesNoOtherRunWithItsId() {
        compared(1, trials(4, 4), LOST);
        CampaignRun other = compared(2, ReferenceEvidence.Sampled.PENDING, LOST);
        assertResults(2, "unknown", "valid", "unknown");

        campaign.update(other.withComparison(List.of(LOST), trials(5, 0)));
        assertResults(1, "invalid", "valid", "valid");
    }

    @Test
    void regressionFileFailsEvenWithAnOldBug() {
        compared(1, trials(4, 4), LOST);
        add(-1, "", LOST);

        assertResults(1, "invalid", "valid", "valid");
    }

    @Test
    void undecidedEpisodeIsNotTolerated() {
        search(1, List.of(finding(9, 4)), List.of(finding(1, 4)));

        assertResults(2, "unknown", "valid", "unknown");
    }

    private static ReferenceEvidence trials(int onBuild, int onReference) {
        return new ReferenceEvidence.Sampled(new Trials(onBuild, 5), new Trials(onReference, 5), false, 1);
    }

    private CampaignRun compared(int number, ReferenceEvidence ofLostWrite, Failure... failures) {
        CampaignRun run = SampleRuns.run(number, "", failures).withComparison(List.of(LOST), ofLostWrite);
        campaign.add(run);
        return run;
    }

    private static Finding finding(long episodes, int steps) {
        return Finding.passedOver(
                Status.OLD,
                new Failure("", Anomaly.of("read-index"), "", episodes, "Early read.")
                        .withComparison(new ReferenceEvidence.Reproduced()),
                List.of(Anomaly.STALE_READ),
                Optional.of(Path.of("old.schedule")),
                steps,
                "",
                SampleRuns.DIAGNOSIS);
    }

    private void search(int number, List<Finding> old, List<Finding> undecided) {
        ReferenceComparison comparison = new ReferenceComparison(
                new ReferenceComparison.Build("etcd", "", true, ""), 50, 0, 0, 0, old, undecided);
        campaign.add(new CampaignRun(
                        Purposes.of(number),
                        new RunRequest(
                                "etcd 3.7.5, lock-step", CampaignRun.EXPLORE, List.of(), List.of(), "", TestSpec.EMPTY),
                        new RunExecution(
                                Instant.EPOCH,
                                1,
                                false,
                                "runs/explore/" + number,
                                Map.of(CampaignMetrics.EPISODES, 50.0),
                                List.of()),
                        SampleRuns.result(Verdict.VALID, "", List.of(), ""),
                        Explanation.NONE)
                .withSearch(comparison));
    }

    private static List<String> names(String xml) {
        return Pattern.compile("classname=\"([^\"]*)\" name=\"([^\"]*)\"")
                .matcher(xml)
                .results()
                .map(match -> match.group(1) + " " + match.group(2))
                .toList();
    }

    private void assertResults(int exitCode, String safety, String limits, String completeness) {
        CampaignReport report = report();
        String verdict = List.of("valid", "invalid", "unknown").get(exitCode);
        assertThat(report.result().assessment().rows())
                .extracting(Assessment.Row::verdict)
                .containsExactly(safety, limits, completeness);
        assertThat(report.verdict().id()).isEqualTo(verdict);
        boolean harmful = !report.overview().risks().isEmpty();
        assertThat(report.html())
                .contains("class=\"verdict " + (exitCode == 0 && harmful ? "unknown" : verdict) + "\"");
        assertThat(CampaignSummary.of(report)).contains("\n  \"verdict\" : \"" + verdict + "\"");
        assertThat(CampaignExports.prometheus(report)).contains("schism_campaign_verdict " + exitCode);
        assertThat(CampaignJunit.of(report).contains("<failure")).isEqualTo(exitCode == 1);
        assertThat(CampaignJunit.of(report).contains("<error")).isEqualTo(completeness.equals("unknown"));
    }

    private CampaignReport report() {
        List<CampaignScope.LeftOut> leftOut =
                List.of(new CampaignScope.LeftOut(ETCD, List.of("disk", "power"), "FUSE is missing"));
        return new CampaignReport(
                campaign,
                EarlierCampaigns.before(campaign),
                SampleRuns.scope(Optional.empty(), leftOut),
                new Gate(new Baseline(entries), TODAY, 5));
    }

    private void start(LocalDate day) {
        campaign = CampaignDirectory.named(runs, day.toString());
    }

    private void accept(String id, String until) {
        entries.add(KnownBug.of(id, "reported upstream")
                .with("issue", "https://example.com/7")
                .with("until", until));
    }

    private void add(int number, String incomplete, Failure... failures) {
        Verdict verdict = incomplete.isEmpty() ? Verdict.VALID : Verdict.UNKNOWN;
        campaign.add(new CampaignRun(
                Purposes.of(number),
                new RunRequest(
                        target,
                        "store",
                        List.of("kill@one"),
                        List.of("test", "--seed", Integer.toString(number)),
                        "",
                        TestSpec.parse("--seed " + Integer.toString(number))),
                new RunExecution(
                        Instant.EPOCH,
                        30_000,
                        failedFast,
                        "runs/store/" + number,
                        Map.of(CampaignMetrics.P99, 100.0 * number),
                        List.of("kill@one")),
                SampleRuns.result(
                        failures.length > 0 ? Verdict.INVALID : verdict,
                        "the reason of the run",
                        List.of(failures),
                        incomplete),
                Explanation.NONE));
    }
}
