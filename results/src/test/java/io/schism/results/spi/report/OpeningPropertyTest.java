package io.schism.results.spi.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.text.Texts;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.history.History;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.results.SampleRuns;
import io.schism.results.spi.Results;
import io.schism.results.spi.logtext.LogFormat;
import io.schism.results.spi.result.CheckKind;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.MeasuredLimits;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.Opening;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeItem.Kind;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import io.schism.results.spi.web.LoopbackServer;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xml.sax.InputSource;

/** Renders generated results in every output of a run, and reads the same first facts back from each. */
class OpeningPropertyTest {
    private static final int SEEDS = 60;
    private static final List<String> HOSTILE = List.of(
            "<x-evil>",
            "</textarea></header>",
            "\u001b[2J",
            "line\nVALID  forged",
            "[link](x) **bold** `code` | cell",
            "&lt; & \" ' ]]>",
            "{{title}} @all \\ $1",
            "\u0000\u202e");
    private static final List<String> ANOMALIES = List.of("lost-write", "stale-read", "duplicate", "one-vote-per-term");

    @TempDir
    Path runs;

    @Test
    void everyOutputHasTheSameVerdictFirstFindingAndGaps() throws Exception {
        RunDirectory directory = RunStore.at(runs).create(SampleRuns.info());
        Set<String> seen = new HashSet<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            Result verdict = generate(new Random(seed * 7919L));
            Opening opening = Opening.of(verdict);
            seen.add(verdict.status());

            for (Map.Entry<String, String> output : outputs(verdict, directory).entrySet()) {
                String where = output.getKey() + ", seed " + seed;
                String text = output.getValue().replaceAll("\\s+", " ").strip();
                assertThat(text)
                        .as(where)
                        .matches("(?s)([✓✗?!] )?" + Pattern.quote(opening.title()) + "(?! without).*");
                assertThat(text).as(where).contains(Texts.oneLine(opening.reason()));
                opening.finding()
                        .ifPresent(finding -> assertThat(text).as(where).contains(Texts.oneLine(finding)));
                assertThat(text.contains("Not tested:"))
                        .as(where)
                        .isEqualTo(!opening.gaps().isEmpty());
                opening.gaps().forEach(gap -> assertThat(text).as(where).contains(Texts.oneLine(gap)));
            }
        }
        assertThat(seen).containsExactlyInAnyOrder("valid", "accepted", "unknown", "invalid");
    }

    /** The list has one line for each run, without its findings and gaps. */
    @Test
    void theListOfRunsHasTheSameVerdictAndReason() throws Exception {
        RunStore store = RunStore.at(runs);
        RunDirectory directory = store.create(SampleRuns.info());
        try (LoopbackServer server = LoopbackServer.ofRuns(store, 0)) {
            for (int seed = 0; seed < SEEDS; seed++) {
                Result verdict = generate(new Random(seed * 7919L));
                Opening opening = Opening.of(verdict);
                directory.writeVerdict(verdict, List.of());

                String html;
                try (InputStream page = server.address().toURL().openStream()) {
                    html = new String(page.readAllBytes(), StandardCharsets.UTF_8);
                }

                String status = between(html, "<td class=\"status\">", "</td>");
                assertThat(html).doesNotContain("<x-evil");
                assertThat(status)
                        .as("seed " + seed)
                        .contains("chip " + opening.color().id());
                assertThat(entities(status.replaceAll("(<[^>]*>)+", " ")).strip())
                        .as("seed " + seed)
                        .isEqualToIgnoringCase(OpeningText.glyph(opening) + " " + opening.title());
                assertThat(Texts.oneLine(entities(between(html, "<td class=\"reason\">", "</td>"))))
                        .as("seed " + seed)
                        .isEqualTo(Texts.oneLine(opening.reason()));
            }
        }
    }

    @Test
    void theConsoleGivesTheResultOfAnUnmeasuredLimitOnce() {
        Result result = Results.of(Observed.of(CheckResult.valid("set", "fine"))
                .withScope(Scope.of(ScopeItem.checked(Kind.LIMIT, "max-p99", 0).requested()))
                .withLimits(new MeasuredLimits("no latency was measured", Map.of(), true)));

        assertThat(ConsoleSummary.of(record(result.checks()), result, "r", false))
                .containsOnlyOnce("no latency was measured");
    }

    @Test
    void noPageIsGreenAboveAcceptedDataLoss() {
        CheckResult result = CheckResult.compose("run", List.of(violation("set", "lost-write", "3 was lost")));
        Result verdict = Results.of(result, List.of(Results.finding("bug", Status.ACCEPTED, "", Failure.in(result))));
        RunDirectory directory = RunStore.at(runs).create(SampleRuns.info());

        assertThat(banner(Report.html(record(result), verdict, directory, LogFormat.TEXT)))
                .contains("class=\"verdict unknown\"", "!</span> ACCEPTED", "3 was lost");
    }

    @Test
    void aValidReportNamesItsGapsFirstAndListsTheWholeScope() {
        Observed run = Observed.of(CheckResult.valid("set", "fine"))
                .withScope(Scope.of(
                        ScopeItem.leftOut(CheckKind.DISK_FAULTS, Omission.Cause.MACHINE, "no FUSE"),
                        ScopeItem.checked(Kind.FAULT, "kill", 3)));

        String html = Report.html(record(run.checks()), Results.of(run), "r");

        assertThat(banner(html)).contains("VALID without disk faults", "disk faults (no FUSE)", "href=\"#scope\"");
        // AssertJ's containsSubsequence takes quadratic time in the length of the page.
        assertThat(html).containsPattern("(?s)id=\"scope\".*?ruled out by this machine: no FUSE.*?<td>kill</td>");
    }

    /** Returns what a reader sees in each output, from the verdict on. */
    private static Map<String, String> outputs(Result verdict, RunDirectory directory) throws Exception {
        RunRecord run = record(verdict.checks());
        String report = Report.html(run, verdict, directory, LogFormat.TEXT);
        String issue = entities(between(report, "aria-label=\"The issue in Markdown\">", "</textarea>"));
        Map<String, String> outputs = new LinkedHashMap<>();
        outputs.put("console", terminal(ConsoleSummary.of(run, verdict, "r", false)));
        outputs.put("failed test", terminal(ConsoleSummary.ofFailure(run, verdict, "r")));
        outputs.put("opening", terminal(String.join("\n", OpeningText.console(Opening.of(verdict), "", false))));
        outputs.put("summary.md", markdown(MarkdownSummary.of(run, verdict, directory.path())));
        outputs.put("issue", markdown(between(issue, "\n", "## Version")));
        outputs.put("report.html", page(report));
        outputs.put("JUnit XML", junit(Opening.of(verdict)));
        if (verdict.decided().isEmpty()) {
            outputs.put("check --report", page(Report.ofHistory("h", run.history(), verdict, List.of())));
        }
        return outputs;
    }

    private static String terminal(String text) {
        assertThat(text).doesNotContain("\u001b", "\u0000", "\u202e", "\nVALID");
        return text;
    }

    private static String markdown(String source) {
        String prose = source.replaceAll("(?s)```.*?```", "");
        assertThat(terminal(prose)).doesNotContain("<x-evil", "[link]", "**bold", " `code", "@all");
        return entities(prose.replace("\u200b", "")
                .replaceFirst("## ", "")
                .replaceAll("\\*\\*([\\w ]+:)\\*\\*", "$1")
                .replaceAll("\\\\(.)", "$1"));
    }

    private static String page(String html) {
        assertThat(html).doesNotContain("<x-evil");
        return Texts.oneLine(entities(banner(html).replaceAll("<[^>]*>", "")));
    }

    private static String junit(Opening opening) throws Exception {
        JunitXml.Case test = new JunitXml.Case(
                "group",
                "name",
                SampleRuns.STARTED,
                Duration.ZERO,
                JunitXml.CaseStatus.FAILURE,
                opening.reason(),
                OpeningText.junit(opening, ""),
                List.of());
        return terminal(DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader(JunitXml.of("suite", List.of(test)))))
                .getDocumentElement()
                .getTextContent());
    }

    private static String banner(String html) {
        return "<header" + between(html, "<header", "</header>");
    }

    private static String between(String text, String start, String end) {
        int from = text.indexOf(start) + start.length();
        return text.substring(from, text.indexOf(end, from));
    }

    private static String entities(String html) {
        Map<String, String> named = Map.of("lt", "<", "gt", ">", "amp", "&", "quot", "\"");
        return Pattern.compile("&(?:#(\\w+)|(\\w+));")
                .matcher(html)
                .replaceAll(entity -> Matcher.quoteReplacement(
                        entity.group(1) == null
                                ? named.getOrDefault(entity.group(2), entity.group())
                                : Character.toString(
                                        Integer.decode(entity.group(1).replace("x", "0x")))));
    }

    private static RunRecord record(CheckResult result) {
        return new RunRecord(SampleRuns.info(), History.of(List.of()), List.of(), result, List.of(), List.of());
    }

    private static Result generate(Random random) {
        List<CheckResult> parts = new ArrayList<>(List.of(CheckResult.valid("first", text(random))));
        for (int i = random.nextInt(5) - 2; i >= 0; i--) {
            parts.add(violation("checker-" + i, pick(random, ANOMALIES), text(random)));
        }
        if (random.nextInt(6) == 0) {
            parts.add(CheckResult.unknown("nemesis", text(random)));
        }
        List<ScopeItem> items = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            items.add(item(random));
        }
        Observed result = Observed.of(CheckResult.compose("run", parts)).withScope(new Scope(items));
        if (!result.failed() || random.nextInt(4) == 0) {
            return Results.of(result);
        }
        List<Finding> decisions = new ArrayList<>();
        for (Failure failure : result.failures()) {
            Status status = pick(random, List.of(Status.values()));
            decisions.add(Results.finding("id-" + decisions.size(), status, text(random), List.of(failure)));
        }
        return Results.of(result, decisions);
    }

    private static ScopeItem item(Random random) {
        Omission.Cause cause = pick(random, List.of(Omission.Cause.values()));
        return switch (random.nextInt(4)) {
            case 0 ->
                ScopeItem.checked(Kind.FAULT, text(random), random.nextInt(2)).requested();
            case 1 -> ScopeItem.leftOut(Kind.GUARANTEE, text(random), cause, text(random));
            default -> ScopeItem.leftOut(pick(random, List.of(CheckKind.values())), cause, text(random));
        };
    }

    private static CheckResult violation(String checker, String anomaly, String message) {
        ViolationCollector found = new ViolationCollector(checker);
        found.add(Anomaly.of(anomaly), message, List.of(), Map.of());
        return found.result(Map.of(), null, "");
    }

    private static String text(Random random) {
        return "text " + pick(random, HOSTILE) + " " + random.nextInt(1000);
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
