package io.schism.results.night;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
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

class NightReportTest {
    private static final String STALE = "replay: stale-read";

    @TempDir
    Path runs;

    private NightFolder night;
    private int number;

    @BeforeEach
    void canary() {
        night = NightFolder.of(runs, LocalDate.of(2026, 12, 17));
        add(night, 0, "register", Verdict.INVALID, "set: lost", List.of());
    }

    @Test
    void runsThatBrokeTheSamePromiseAreOneKindWithTheSimplestRun() {
        add("store", Verdict.INVALID, STALE, "kill@one", "pause@one");
        add("store", Verdict.INVALID, STALE, "partition@leader");
        add("store", Verdict.INVALID, "replay: lost-write", "power@all");
        add("store", Verdict.VALID, "", "pause@all");

        NightReport report = report();

        assertThat(report.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(report.reason()).startsWith("2 kinds of failure in 4 runs, 2 new tonight");
        assertThat(report.html())
                .containsOnlyOnce("store on etcd, local: stale-read")
                .contains("2 of 4 runs")
                .contains("--faults partition@leader");
    }

    @Test
    void oneBrokenPromiseIsOneKindWhateverWorkloadShowedIt() {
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
    void knowsWhatAnEarlierNightHasSeen() {
        NightFolder before = NightFolder.of(runs, LocalDate.of(2026, 12, 14));
        add(before, 1, "store", Verdict.INVALID, STALE, List.of("kill@one"));
        add("store", Verdict.INVALID, STALE, "kill@one");

        assertThat(report().reason()).contains("0 new tonight");
        assertThat(report().html()).contains("first seen in the campaign of 2026-12-14");
    }

    @Test
    void saysWhatAGreenNightIsWorth() {
        for (int i = 0; i < 412; i++) {
            add("register", Verdict.VALID, "", "kill@one");
        }

        assertThat(report().verdict()).isEqualTo(Verdict.VALID);
        assertThat(NightFiles.markdown(report())).contains("| register on etcd, local | 412 | 0.72 % |");
    }

    @Test
    void addsUpWhatTheRunsWereExposedTo() {
        add("register", Verdict.VALID, "", "kill@one");
        add("register", Verdict.VALID, "", "kill@one");

        assertThat(report().html())
                .contains("<td>leader changes</td><td class=\"number\">3</td><td class=\"number\">2</td>")
                .contains("<td>compactions</td><td class=\"number\">0</td><td class=\"number\">0</td>");
    }

    @Test
    void escapesMarkdown() {
        assertThat(NightFiles.plain("partition n3 | rest by @someone"))
                .isEqualTo("partition n3 \\| rest by @\u200bsomeone");
    }

    @Test
    void aLimitThatIsExceededFailsTheNightThoughNoPromiseWasBroken() {
        add("register", Verdict.VALID, "limit: p99", "kill@one");

        assertThat(report().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(report().html()).contains("register on etcd, local: p99");
        assertThat(NightFiles.junit(report())).contains("failures=\"1\"");
    }

    @Test
    void aRunWithoutAVerdictIsNeverAPass() {
        add("register", Verdict.VALID, "", "kill@one");
        add("register", null, "", "kill@one");

        assertThat(report().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(report().reason()).contains("1 run inconclusive");
        assertThat(NightFiles.junit(report())).contains("errors=\"1\"");
    }

    @Test
    void aRunWithoutADecisionMayHaveBeenAFailure() {
        for (int i = 0; i < 10; i++) {
            add("register", Verdict.VALID, "", "kill@one");
            add("set", i < 1 ? Verdict.VALID : Verdict.UNKNOWN, "", "kill@one");
        }

        // By hand: 0.05 = (1 - p)^10, and 0.05 = 1 - p^10
        assertThat(report().passing())
                .extracting(row -> row.workload() + " " + row.passed() + " " + row.bound())
                .containsExactly("register 10 26 %", "set 1 of 10 99 %");
    }

    @Test
    void repeatsAFailureUntilItHasPassed() {
        NightRun failed = run(1, "store", Verdict.INVALID, STALE, List.of("kill@one"), "because");
        NightRun undecided = run(1, "store", Verdict.UNKNOWN, "", List.of("kill@one"), "because");
        NightRun passed = run(1, "store", Verdict.VALID, "", List.of("kill@one"), "because");

        assertThat(stillOpen(failed, undecided)).containsExactly(failed);
        assertThat(stillOpen(failed, passed)).isEmpty();
        assertThat(stillOpen(failed, passed, failed)).containsExactly(failed);
    }

    private static List<NightRun> stillOpen(NightRun... nights) {
        return new EarlierNights(Arrays.stream(nights)
                        .map(run -> new EarlierNights.Night("", List.of(run)))
                        .toList())
                .stillOpen();
    }

    @Test
    void aKnownBugIsNamedAndRedUntilItIsAccepted() throws IOException {
        add("register", Verdict.VALID, "", "kill@one");
        NightRun known = run(2, "register", Verdict.INVALID, STALE, List.of("kill@one"), "7 was overwritten");
        night.add(explained(
                known,
                new NightRun.Explanation(
                        "n3 was partitioned.", "stale-reads", "the symptoms match", "disable the option")));
        Path picture = night.path().resolve(known.directory()).resolve("picture.svg");
        Files.createDirectories(picture.getParent());
        Files.writeString(picture, "<svg xmlns=\"http://www.w3.org/2000/svg\"/>");

        assertThat(report().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(report().reason()).isEqualTo("1 kind of failure in 2 runs, 0 new tonight; known bugs: stale-reads");
        assertThat(report().toShrink()).isEmpty();
        assertThat(report().html())
                .contains("This is the known bug stale-reads: the symptoms match. To avoid it, disable the option.")
                .contains("<p class=\"cause\">n3 was partitioned.</p>", "<img src=\"data:image/svg+xml;base64,")
                .doesNotContain("new tonight.");

        NightReport accepting = report(Optional.empty(), "stale-reads");
        assertThat(accepting.verdict()).isEqualTo(Verdict.VALID);
        assertThat(accepting.reason()).isEqualTo("only accepted known bugs (stale-reads) occurred in 2 runs");
        assertThat(NightFiles.junit(accepting)).contains("failures=\"0\"", "Only the known bug stale-reads occurred");
    }

    @Test
    void whatIsNewStaysRedBesideAnAcceptedBugOfTheSameKind() {
        NightRun known = run(1, "register", Verdict.INVALID, STALE, List.of("kill@one"), "because");
        night.add(explained(
                known, new NightRun.Explanation("", "stale-reads", "the symptoms match", "disable the option")));
        add("register", Verdict.INVALID, STALE, "kill@one");

        NightReport accepting = report(Optional.empty(), "stale-reads");

        assertThat(accepting.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(accepting.reason()).startsWith("1 kind of failure in 2 runs, 1 new tonight");
        assertThat(NightFiles.junit(accepting)).contains("failures=\"1\"");
    }

    private static NightRun explained(NightRun run, NightRun.Explanation explanation) {
        return new NightRun(
                run.number(),
                run.place(),
                run.workload(),
                run.faults(),
                run.arguments(),
                run.started(),
                run.milliseconds(),
                run.verdict(),
                run.reason(),
                run.anomaly(),
                run.directory(),
                run.figures(),
                run.happened(),
                explanation);
    }

    @Test
    void whatIsMissingIsNeverAPass() {
        add("register", Verdict.VALID, "", "kill@one");

        NightReport report = report(Optional.of("the campaign was interrupted"));

        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(report.reason()).isEqualTo("the campaign was interrupted; no failures in 1 run");
        assertThat(NightFiles.junit(report)).contains("errors=\"1\"", "campaign completed");
    }

    @Test
    void theCanaryDoesNotLookLikeAFailure() {
        add("register", Verdict.VALID, "", "kill@one");

        assertThat(report().html())
                .contains("<span class=\"chip valid\">found</span>")
                .contains("its stale reads were detected, as expected")
                .doesNotContain("chip invalid");
    }

    @Test
    void whatASystemSaysIsEscaped() {
        night.add(run(1, "store", Verdict.INVALID, STALE, List.of("kill@one"), "<script>alert(1)</script>"));

        assertThat(report().html()).doesNotContain("<script>alert").contains("&lt;script&gt;alert");
    }

    @Test
    void showsTheStepsThatWereFoundForAKind() throws IOException {
        add("store", Verdict.INVALID, STALE, "kill@one");
        assertThat(report().toShrink()).hasSize(1);
        Path steps = night.path().resolve("runs/store/1/shrunk/steps.md");
        Files.createDirectories(steps.getParent());
        Files.writeString(steps, "# Steps to reproduce\n\n1. Start 3 nodes of <etcd>.\n");

        assertThat(report().html())
                .contains("1. Start 3 nodes of &lt;etcd&gt;.")
                .doesNotContain("# Steps");
        assertThat(report().toShrink()).isEmpty();
    }

    @Test
    void metricsCountWhatHappened() {
        add("store", Verdict.INVALID, STALE, "kill@one");
        add("store", Verdict.VALID, "", "kill@one");

        assertThat(NightFiles.prometheus(report()))
                .contains(
                        "schism_night_verdict 1\n",
                        "schism_night_runs{verdict=\"valid\"} 1\n",
                        "schism_night_failure_kinds{new=\"true\"} 1\n",
                        "{place=\"etcd, local\",workload=\"store\",figure=\"p99_seconds\"} 0.0125000\n");
    }

    private NightReport report() {
        return report(Optional.empty());
    }

    private NightReport report(Optional<String> missing, String... accepted) {
        return new NightReport(
                night, EarlierNights.before(night), "The whole matrix was covered.", missing, List.of(accepted));
    }

    private void add(String workload, @Nullable Verdict verdict, String anomaly, String... faults) {
        add(night, ++number, workload, verdict, anomaly, List.of(faults));
    }

    private static void add(
            NightFolder night,
            int number,
            String workload,
            @Nullable Verdict verdict,
            String anomaly,
            List<String> faults) {
        night.add(run(number, workload, verdict, anomaly, faults, "because"));
    }

    private static NightRun run(
            int number,
            String workload,
            @Nullable Verdict verdict,
            String anomaly,
            List<String> faults,
            String reason) {
        return new NightRun(
                number,
                "etcd, local",
                workload,
                faults,
                List.of("test", "--faults", String.join(",", faults)),
                Instant.EPOCH,
                30_000,
                verdict,
                reason,
                anomaly,
                "runs/" + workload + "/" + number,
                Map.of("p99Ms", 12.5, "exposed to changes of leader", number % 2 + 1.0, "coverage.compaction", 0.0),
                faults,
                NightRun.Explanation.NONE);
    }
}
