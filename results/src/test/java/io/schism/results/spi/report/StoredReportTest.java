package io.schism.results.spi.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.store.StoreRequest;
import io.schism.results.SampleRuns;
import io.schism.results.spi.Results;
import io.schism.results.spi.cluster.RunDiagram;
import io.schism.results.spi.logs.MergedLog;
import io.schism.results.spi.logtext.LogFormat;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.verdict.BugLabel;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the parts of a report that come from the run directory, and the issue text. */
class StoredReportTest {
    @TempDir
    Path runs;

    @Test
    void namesTheKnownBugOnlyIfItIsConfirmed() {
        RunRecord run = SampleRuns.invalid(300);
        RunDirectory directory = RunStore.at(runs).create(run.info());

        directory.writeVerdict(
                Results.labeled(run.result(), new BugLabel("old-reads", true, "it matches", "upgrade", "", false)),
                List.of());
        assertThat(banner(Report.html(run, Results.of(run.result()), directory, LogFormat.TEXT)))
                .contains(" in " + run.info().software() + "</h1>")
                .contains("<b>Known bug old-reads:</b> it matches. Workaround: upgrade.");
        assertThat(Report.html(run, Results.of(run.result()), directory, LogFormat.TEXT))
                .doesNotContain("standalone reproduction");

        directory.writeVerdict(
                Results.labeled(run.result(), new BugLabel("old-reads", false, "it is fixed", "", "", false)),
                List.of());
        assertThat(banner(Report.html(run, Results.of(run.result()), directory, LogFormat.TEXT)))
                .contains("Treat this as a new failure")
                .doesNotContain("Known bug");
        assertThat(banner(Report.html(
                        SampleRuns.valid(50), Results.of(SampleRuns.valid(50).result()), directory, LogFormat.TEXT)))
                .doesNotContain("old-reads");
    }

    @Test
    void namesTheFaultsAmongTheStepsOnThePageInTheIssueAndOnTheCard() {
        RunRecord sample = SampleRuns.invalid(300);
        RunInfo info = new RunInfo(
                "explore",
                "etcd",
                RunInfo.LOCK_STEP,
                sample.info().nodes(),
                0,
                1,
                Instant.EPOCH,
                null,
                Instant.EPOCH,
                List.of(),
                Map.of(),
                Map.of());
        RunRecord run = new RunRecord(info, sample.history(), List.of(), sample.result(), List.of(), List.of());
        RunDirectory directory = RunStore.at(runs).create(info);
        directory.writeSteps(List.of("stop n2 -> nothing"));

        assertThat(Report.html(run, Results.of(run.result()), directory, LogFormat.TEXT))
                .containsPattern("(?s)\"active-faults\">Active at the violation \\(step \\d+\\): &quot;stop n2"
                        + ".*id=\"issue\".*Active at the violation");
        assertThat(Report.card(run, "3fa9c2d1", Failure.in(run.result()), directory.readSteps(), "r")
                        .events())
                .last()
                .asString()
                .endsWith("): \"stop n2\".");
    }

    @Test
    void showsTheCardAndLeadsWithItIfAnotherViolationCameFirst() {
        RunRecord run = SampleRuns.invalid(300);
        RunDirectory directory = RunStore.at(runs).create(run.info());

        directory.writeCards(List.of(Report.card(run, "3fa9c2d1", Failure.in(run.result()), List.of(), "r")));
        assertThat(Report.html(run, Results.of(run.result()), directory, LogFormat.TEXT))
                .containsOnlyOnce("<code>3fa9c2d1</code>")
                .contains("./schism replay r ")
                .doesNotContain("Worst new violation");

        directory.writeCards(
                List.of(new Failure.Card("3fa9c2d1", "Replicas <diverged>", List.of("n2 restarted"), "", "", "", "")));
        assertThat(Report.html(run, Results.of(run.result()), directory, LogFormat.TEXT))
                .containsPattern("(?s)Worst new violation.*Replicas &lt;diverged&gt;.*n2 restarted.*id=\"evidence\"");
        assertThat(Report.html(
                        SampleRuns.valid(50), Results.of(SampleRuns.valid(50).result()), directory, LogFormat.TEXT))
                .doesNotContain("3fa9c2d1");
    }

    @Test
    void explainsWhyAnOlderRunHasNoMergedLog() {
        RunRecord run = SampleRuns.valid(50);

        assertThat(Report.html(run, Results.of(run.result()), RunStore.at(runs).create(run.info()), LogFormat.TEXT))
                .contains("does not record when its clock started");
    }

    @Test
    @Tag("slow")
    void staysUnderFiveMegabytesWithLongHostileLogs() throws IOException {
        RunRecord sample = LongReportTest.run();
        // The note stands for whatever else can fill a page, so that the logs must shrink to fit.
        RunRecord run = new RunRecord(
                sample.info().withOrigin(SampleRuns.STARTED),
                sample.history(),
                sample.faults(),
                sample.result(),
                List.of("x".repeat(2_700_000)),
                sample.roles(),
                sample.traffic(),
                sample.activity(),
                sample.resources(),
                List.of(),
                null);
        RunDirectory directory = RunStore.at(runs).create(run.info());
        StringBuilder log = new StringBuilder();
        for (int before = 600; before > 0; before--) {
            log.append(SampleRuns.STARTED.plusSeconds(8 * 3600).minusMillis(before * 100L))
                    .append(" </script>€\u0001".repeat(150))
                    .append('\n');
        }
        Files.writeString(
                Files.createDirectories(directory.path().resolve("nodes/n1")).resolve("output.log"), log);

        String html = Report.html(run, Results.of(run.result()), directory, LogFormat.TEXT);

        assertThat(html.getBytes(StandardCharsets.UTF_8).length).isBetween(4_000_000, 5_000_000);
        assertThat(html.contains(" of 600 lines.")).isTrue();
        assertThat(html.contains("</script>€")).isFalse();
    }

    @Test
    void formatsAnIssueWithVersionStepsAndEvidence() {
        RunRecord run = SampleRuns.invalid(300);

        String issue = IssueText.of(
                run,
                Results.of(run),
                "Stale <read> @all",
                Optional.empty(),
                RunDiagram.of(run, Report.end(run)),
                Optional.empty(),
                MergedLog.EMPTY,
                runs);

        assertThat(issue)
                .startsWith("# Stale &lt;read&gt; @\u200ball\n")
                .containsSubsequence("## ✗ INVALID", "## Evidence", "```text", "✗ process", "## Version and settings")
                .containsSubsequence("## Steps to reproduce", "1. Start 5 nodes of ", "3. At ", "```sh");
        run.info().versions().keySet().forEach(name -> assertThat(issue).contains("| " + name + " | "));
    }

    @Test
    void formatsAnIssueThatStandsAlone() throws IOException {
        long lease = 0x694d9a0c51e3f207L;
        String value = "held." + lease;
        Object put = new StoreRequest.Put("/registry/" + "k".repeat(80), value, lease, false).json();
        List<Operation> calls = List.of(
                new Operation(0, 1_000_000_000, 0, Operation.Type.INVOKE, "put", null, put, null),
                new Operation(1, 2_000_000_000, 0, Operation.Type.OK, "put", null, Map.of("at", 77L), null));
        ViolationCollector violations = new ViolationCollector("replay");
        violations.add(Anomaly.of("revoked"), "lease " + lease + " was revoked", calls, Map.of());
        List<String> command = List.of(
                "/opt/me/schism",
                "test",
                "/opt/me/a.yaml",
                "--json",
                "--runs",
                "out",
                "--binary=/opt/me/server",
                "--seed",
                "1");
        RunInfo info = new RunInfo(
                "store",
                "s",
                "local",
                List.of("n1"),
                1,
                1,
                Instant.EPOCH,
                null,
                null,
                command,
                Map.of("plan", "test.yaml"),
                Map.of("binary", "/opt/me/server"));
        RunRecord run = new RunRecord(
                info, History.of(calls), List.of(), violations.result(Map.of(), null, ""), List.of(), List.of());
        StringBuilder log = new StringBuilder(Instant.EPOCH + " WARN revoking 694d9a0c51e3f207 in " + runs + "/db\n");
        for (int i = 1; i <= 100; i++) {
            log.append(Instant.EPOCH.plusMillis(10L * i) + " INFO request stats " + i + "\n");
        }
        Files.writeString(Files.createDirectories(runs.resolve("nodes/n1")).resolve("output.log"), log);
        Files.writeString(runs.resolve("test.yaml"), "nodes: 1\nbinary: /opt/me/server\n");
        LogFormat hexadecimal = new LogFormat() {
            @Override
            public String formatLeaseId(long id) {
                return Long.toHexString(id);
            }
        };
        MergedLog logs = MergedLog.read(runs, Instant.EPOCH, hexadecimal, List.of(new MergedLog.Moment(0, 1)), 100_000);
        BugLabel bug = new BugLabel("early", true, "it matches", "upgrade", "findings/early.sh", false);

        String issue = IssueText.of(
                run,
                Results.of(run),
                "Title",
                Optional.of(bug),
                RunDiagram.of(run, Report.end(run)),
                Optional.empty(),
                logs,
                runs);

        assertThat(issue)
                .contains("/registry/kkk", value, "(lease=694d9a0c51e3f207) → revision 77", "findings/early.sh")
                .contains("n1 WARN  revoking 694d9a0c51e3f207 in ./db", "[+99 similar] request stats 100")
                .contains("\nschism test ./a.yaml --binary ./server --seed 1\n", "\nnodes: 1\n", "binary: ./server")
                .doesNotContain("lease " + lease, "…", "bugs.md", "/opt", runs.toString());
    }

    private static String banner(String html) {
        return html.substring(html.indexOf("<header"), html.indexOf("</header>"));
    }
}
