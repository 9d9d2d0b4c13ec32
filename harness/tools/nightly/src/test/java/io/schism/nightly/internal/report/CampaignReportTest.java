package io.schism.nightly.internal.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Verdict;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.assess.EarlierCampaigns;
import io.schism.nightly.internal.assess.FindingCard;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.assess.RunLinks;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Explanation;
import io.schism.nightly.internal.store.Purposes;
import io.schism.nightly.internal.store.RunExecution;
import io.schism.nightly.internal.store.RunRequest;
import io.schism.nightly.internal.store.SampleRuns;
import io.schism.results.spi.report.MarkdownText;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CampaignReportTest {
    private static final String STALE = "replay: stale-read";

    @TempDir
    Path runs;

    private CampaignDirectory campaign;
    private int number;

    @BeforeEach
    void createCampaign() {
        campaign = CampaignDirectory.named(runs, LocalDate.of(2026, 12, 17).toString());
    }

    @Test
    void groupsSameAnomalyAndPicksSimplestRun() {
        add("store", Verdict.INVALID, STALE, "kill@one", "pause@one");
        add("store", Verdict.INVALID, STALE, "partition@leader");
        add("store", Verdict.INVALID, "replay: lost-write", "power@all");
        add("store", Verdict.VALID, "", "pause@all");

        CampaignReport report = report();

        assertThat(report.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(report.reason()).startsWith("2 kinds of failure in 4 runs, above all: because");
        assertThat(report.html())
                .containsOnlyOnce("store on etcd, local: stale-read")
                .contains("2 of 4 runs")
                .containsPattern("replay \\S*runs/store/2");
    }

    @Test
    void groupsSameAnomalyAcrossWorkloads() {
        String lost = "linearizable: nonlinearizable";
        add("register", Verdict.INVALID, lost, "kill@one", "pause@one");
        add("versioned-register", Verdict.INVALID, lost, "kill@one");
        add("store", Verdict.VALID, "", "kill@one");

        assertThat(report().reason()).startsWith("1 kind of failure in 3 runs");
        assertThat(report().html())
                .contains("register, versioned-register on etcd, local: nonlinearizable")
                .contains("2 of 2 runs with register or versioned-register on this target");
    }

    @Test
    void recognizesFailureFromEarlierCampaign() {
        CampaignDirectory before =
                CampaignDirectory.named(runs, LocalDate.of(2026, 12, 14).toString());
        add(before, 1, "store", Verdict.INVALID, STALE, List.of("kill@one"));
        add("store", Verdict.INVALID, STALE, "kill@one");

        assertThat(report().verdict()).as("it stays red").isEqualTo(Verdict.INVALID);
        assertThat(report().assessed().kinds()).extracting(FindingCard::status).containsExactly("ongoing");
        assertThat(report().html()).contains("first seen in campaign 2026-12-14");
    }

    @Test
    void followsOneIdFromNewToFixedWithTheSameCardEverywhere() {
        assertThat(night(18, "A", false).assessed().kinds()).isEmpty();
        FindingCard first = night(19, "B", true).assessed().kinds().get(0);
        assertThat(first.status()).isEqualTo("new");
        assertThat(first.card().build()).isEqualTo("B; the first bad one; last good A");

        CampaignReport ongoing = night(20, "C", true);
        assertThat(ongoing.assessed().kinds())
                .extracting(FindingCard::title)
                .singleElement()
                .asString()
                .startsWith("ONGOING  " + first.id());
        assertThat(List.of(
                        String.join("\n", ongoing.consoleLines()),
                        CampaignExports.markdown(ongoing),
                        CampaignJunit.of(ongoing),
                        ongoing.html()))
                .allSatisfy(text -> assertThat(text)
                        .contains(
                                "Stale read on n3",
                                "n3 was isolated",
                                "wrong-list",
                                "C; first bad B; last good A",
                                "runs/store/1/report.html",
                                " replay "));
        assertThat(ongoing.consoleLines()).anyMatch(line -> line.matches("report  .+/runs/store/1/report.html"));

        assertThat(night(21, "C", false).assessed().fixed())
                .as("the same build passed by chance")
                .isEmpty();
        assertThat(List.of(night(22, "D", false))).allSatisfy(fixed -> {
            assertThat(fixed.consoleLines())
                    .anyMatch(line -> line.matches("(?i)changed +" + first.id() + " fixed, .*"));
            assertThat(fixed.html())
                    .contains(first.id()
                            + "  linearizability (stale-read) on etcd, local: not seen in one repeat of its run on D;"
                            + " last bad build C");
        });
        assertThat(night(23, "E", false).assessed().fixed()).isEmpty();
        assertThat(night(24, "F", true).assessed().kinds().get(0).card().build())
                .isEqualTo("F; the first bad one; last good E");
    }

    @Test
    void callsNothingFixedIfAnotherViolationEndedTheRepeat() {
        assertThat(night(19, "A", true).assessed().kinds()).hasSize(1);
        campaign = CampaignDirectory.named(runs, "2026-12-20");
        CampaignRun other = run(1, "store", Verdict.INVALID, "replay: lost-write", List.of("kill@one"), "");
        campaign.add(explained(other, SampleRuns.onBuild("B", List.of()), true));

        assertThat(report().assessed().fixed()).isEmpty();
        assertThat(night(21, "C", true).assessed().kinds().get(0).card().build())
                .endsWith("first bad A");
    }

    /** Runs a campaign of one run on a day of December. */
    private CampaignReport night(int day, String build, boolean fails) {
        campaign = CampaignDirectory.named(runs, "2026-12-" + day);
        CampaignRun run =
                run(1, "store", fails ? Verdict.INVALID : Verdict.VALID, fails ? STALE : "", List.of("kill@one"), "");
        List<Failure.Card> cards = run.fingerprints().stream()
                .map(id -> new Failure.Card(
                        id, "Stale read on n3", List.of("n3 was isolated"), "wrong-list × 2", build, "", ""))
                .toList();
        campaign.add(explained(run, SampleRuns.onBuild(build, cards)));
        return report();
    }

    @Test
    void countsPassingRunsAndOmitsUnusedLimits() {
        for (int i = 0; i < 4; i++) {
            add("register", Verdict.VALID, "", "kill@one");
        }

        assertThat(report().verdict()).isEqualTo(Verdict.VALID);
        assertThat(CampaignExports.markdown(report()))
                .contains("| register on etcd, local | 4 |")
                .doesNotContain("limits");
    }

    @Test
    void sumsCoverageOverRuns() {
        add("register", Verdict.VALID, "", "kill@one");
        add("register", Verdict.VALID, "", "kill@one");

        assertThat(report().html())
                .contains("<td>leader changes</td><td class=\"number\">3</td><td class=\"number\">2</td>")
                .contains("<td>compactions</td><td class=\"number\">0</td><td class=\"number\">0</td>");
    }

    @Test
    void escapesMarkdown() {
        assertThat(MarkdownText.escape("partition n3 | rest by @someone"))
                .isEqualTo("partition n3 \\| rest by @\u200bsomeone");
    }

    @Test
    void reportsInvalidWhenLimitIsExceeded() {
        add("register", Verdict.INVALID, "limits: p99", "kill@one");

        assertThat(report().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(report().html()).contains("register on etcd, local: p99");
        assertThat(CampaignJunit.of(report())).contains("failures=\"1\"");
    }

    @Test
    void reportsUnknownWhenRunHasNoVerdict() {
        add("register", Verdict.VALID, "", "kill@one");
        add("register", null, "", "kill@one");

        assertThat(report().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(report().reason()).contains("1 of 2 runs inconclusive (5 % tolerated)");
        assertThat(CampaignJunit.of(report())).contains("errors=\"1\"");
    }

    @Test
    void doesNotCountInconclusiveRunsAsPassed() {
        for (int i = 0; i < 10; i++) {
            add("register", Verdict.VALID, "", "kill@one");
            add("set", i < 1 ? Verdict.VALID : Verdict.UNKNOWN, "", "kill@one");
        }

        assertThat(report().passing())
                .extracting(row -> row.workload() + " " + row.passed())
                .containsExactly("register 10", "set 1 of 10");
    }

    @Test
    void repeatsAFailureUntilItHasPassed() {
        CampaignRun failed = run(1, "store", Verdict.INVALID, STALE, List.of("kill@one"), "because");
        CampaignRun undecided = run(1, "store", Verdict.UNKNOWN, "", List.of("kill@one"), "because");
        CampaignRun passed = run(1, "store", Verdict.VALID, "", List.of("kill@one"), "because");

        assertThat(stillOpen(failed, undecided)).containsExactly(failed.fingerprints());
        assertThat(stillOpen(failed, passed)).isEmpty();
        assertThat(stillOpen(failed, passed, failed)).containsExactly(failed.fingerprints());
    }

    private List<List<String>> stillOpen(CampaignRun... runs) {
        CampaignDirectory first = CampaignDirectory.at(campaign.path().resolveSibling("2000-01-01"));
        first.replace(List.of(runs));
        return EarlierCampaigns.before(campaign)
                .failures(new Gate(Baseline.EMPTY, LocalDate.EPOCH, 0))
                .unresolved()
                .stream()
                .map(run -> List.copyOf(run.failures().keySet()))
                .toList();
    }

    @Test
    void reportsKnownBugAsInvalidUntilAccepted() throws IOException {
        add("register", Verdict.VALID, "", "kill@one");
        CampaignRun known = run(2, "register", Verdict.INVALID, STALE, List.of("kill@one"), "7 was overwritten");
        campaign.add(explained(
                known,
                new Explanation(
                        Explanation.NONE.build(),
                        new Explanation.Cause(
                                "n3 was partitioned.", "stale-reads", "the symptoms match", "disable the option"),
                        List.of())));
        Path picture = campaign.path().resolve(known.directory()).resolve("picture.svg");
        Files.createDirectories(picture.getParent());
        Files.writeString(picture, "<svg xmlns=\"http://www.w3.org/2000/svg\"/>");

        assertThat(report().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(report().reason()).isEqualTo("1 kind of failure in 2 runs: 7 was overwritten");
        assertThat(report().assessed().toShrink()).isEmpty();
        assertThat(report().html())
                .contains("Recognized as stale-reads: the symptoms match. To avoid it, disable the option.")
                .contains("<p class=\"cause\">n3 was partitioned.</p>", "<img src=\"data:image/svg+xml;base64,");

        CampaignReport accepting = report(Optional.empty(), "stale-reads");
        assertThat(accepting.verdict()).isEqualTo(Verdict.VALID);
        assertThat(accepting.reason()).isEqualTo("only accepted failures in 2 runs");
        assertThat(CampaignJunit.of(accepting)).contains("failures=\"0\"", "accepted stale-reads: 7 was overwritten");
    }

    @Test
    void reportsNewFailureDespiteAcceptedBugWithSameAnomaly() {
        CampaignRun known = run(1, "register", Verdict.INVALID, STALE, List.of("kill@one"), "because");
        campaign.add(explained(
                known,
                new Explanation(
                        Explanation.NONE.build(),
                        new Explanation.Cause("", "stale-reads", "the symptoms match", "disable the option"),
                        List.of())));
        add("register", Verdict.INVALID, STALE, "kill@one");

        CampaignReport accepting = report(Optional.empty(), "stale-reads");

        assertThat(accepting.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(accepting.reason()).startsWith("1 kind of failure in ");
        assertThat(CampaignJunit.of(accepting)).contains("failures=\"1\"");
    }

    private static CampaignRun explained(CampaignRun run, Explanation explanation) {
        return explained(run, explanation, false);
    }

    private static CampaignRun explained(CampaignRun run, Explanation explanation, boolean failedFast) {
        return new CampaignRun(
                run.purpose(),
                new RunRequest(
                        run.target(),
                        run.workload(),
                        run.request().faults(),
                        run.request().arguments(),
                        "",
                        run.request().test()),
                new RunExecution(
                        run.started(),
                        run.execution().milliseconds(),
                        failedFast,
                        run.directory(),
                        run.execution().metrics(),
                        run.execution().verifiedFaults()),
                SampleRuns.result(
                        run.verdict(),
                        run.result().reason(),
                        run.failures().stream()
                                .map(failure ->
                                        failure.causedBy(explanation.cause().bug()))
                                .toList(),
                        run.incomplete()),
                explanation);
    }

    @Test
    void reportsUnknownWhenRunsAreMissing() {
        add("register", Verdict.VALID, "", "kill@one");

        CampaignReport report = report(Optional.of("the campaign was interrupted"));

        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(report.reason()).isEqualTo("the campaign was interrupted; no failures in 1 run");
        assertThat(CampaignJunit.of(report)).contains("errors=\"1\"", "campaign completed");
    }

    @Test
    void escapesSystemOutput() {
        campaign.add(run(1, "store", Verdict.INVALID, STALE, List.of("kill@one"), "<script>alert(1)</script>"));

        assertThat(report().html()).doesNotContain("<script>alert").contains("&lt;script&gt;alert");
    }

    @Test
    void replaysTheReproducerOfAKindOnceThereIsOne() throws IOException {
        add("store", Verdict.INVALID, STALE, "kill@one");
        assertThat(report().assessed().toShrink()).hasSize(1);
        String file = "runs/store/1/"
                + RunLinks.shrunkFile(report().assessed().kinds().get(0).id());
        Files.createDirectories(campaign.path().resolve(file).getParent());
        Files.writeString(campaign.path().resolve(file), "{}");

        assertThat(report().html()).contains("href=\"" + file + "\"").containsPattern("replay \\S*" + file);
        assertThat(report().assessed().toShrink()).isEmpty();
    }

    @Test
    void exportsPrometheusMetrics() {
        add("store", Verdict.INVALID, STALE, "kill@one");
        add("store", Verdict.VALID, "", "kill@one");

        assertThat(CampaignExports.prometheus(report()))
                .contains(
                        "schism_campaign_verdict 1\n",
                        "schism_campaign_runs{verdict=\"valid\"} 1\n",
                        "schism_campaign_failure_kinds{status=\"new\"} 1\n");
    }

    private CampaignReport report() {
        return report(Optional.empty());
    }

    private CampaignReport report(Optional<String> missing, String... accepted) {
        return new CampaignReport(
                campaign,
                EarlierCampaigns.before(campaign),
                SampleRuns.scope(missing, List.of()),
                new Gate(
                        new Baseline(Arrays.stream(accepted)
                                .map(id -> KnownBug.of(id, "known"))
                                .toList()),
                        LocalDate.EPOCH,
                        5));
    }

    private void add(String workload, @Nullable Verdict verdict, String anomaly, String... faults) {
        add(campaign, ++number, workload, verdict, anomaly, List.of(faults));
    }

    private static void add(
            CampaignDirectory campaign,
            int number,
            String workload,
            @Nullable Verdict verdict,
            String anomaly,
            List<String> faults) {
        campaign.add(run(number, workload, verdict, anomaly, faults, "because"));
    }

    private static CampaignRun run(
            int number,
            String workload,
            @Nullable Verdict verdict,
            String anomaly,
            List<String> faults,
            String reason) {
        return new CampaignRun(
                Purposes.of(number),
                new RunRequest(
                        "etcd, local",
                        workload,
                        faults,
                        List.of("test", "--faults", String.join(",", faults)),
                        "",
                        TestSpec.EMPTY),
                new RunExecution(
                        Instant.EPOCH,
                        30_000,
                        false,
                        "runs/" + workload + "/" + number,
                        Map.of("p99Ms", 12.5, "coverage.leader-change", number % 2 + 1.0, "coverage.compaction", 0.0),
                        faults),
                CampaignRun.resultOf(
                        reason,
                        anomaly.isEmpty()
                                ? List.of()
                                : List.of(new Failure(
                                        anomaly.split(": ")[0], Anomaly.of(anomaly.split(": ")[1]), "", 1, reason)),
                        verdict == null || verdict == Verdict.UNKNOWN
                                ? List.of(new Problem(
                                        verdict == null ? Problem.Kind.NO_VERDICT : Problem.Kind.SHORTFALL, reason))
                                : List.of(),
                        Scope.of(ScopeItem.checked(
                                ScopeItem.Kind.GUARANTEE, "expiry", workload.equals("store") ? 0 : 5))),
                Explanation.NONE);
    }
}
