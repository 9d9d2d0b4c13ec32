package io.schism.nightly.internal.report;

import io.schism.checkers.spi.Formats;
import io.schism.results.spi.comparison.SideBySide;
import io.schism.results.spi.page.Page;
import io.schism.results.spi.report.ChangeAnswer;
import io.schism.results.spi.report.MarkdownText;
import io.schism.results.spi.store.Json;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonUnwrapped;

/** Exports a campaign as console text, a Markdown build summary, JSON and Prometheus metrics. */
final class CampaignExports {
    /** A release can have dozens of old failures, which must not push a new one off the screen. */
    private static final int MAX_OLD_ON_CONSOLE = 5;

    /** The verdicts in the order of their exit codes. */
    private static final List<String> VERDICT_VALUES = List.of("valid", "invalid", "unknown");

    private CampaignExports() {}

    /** Returns a summary in GitHub-flavoured Markdown. */
    static String markdown(CampaignReport campaign) {
        StringBuilder text = new StringBuilder("## " + Page.glyph(campaign.verdict()) + " Nightly campaign "
                + campaign.name() + ": " + campaign.status() + "\n\n" + MarkdownText.escape(campaign.reason()) + ".\n");
        if (!campaign.results().isEmpty()) {
            text.append("\n| result | verdict | reason |\n| --- | --- | --- |\n");
        }
        campaign.results()
                .forEach(row -> text.append(
                        "| %s | %s | %s |\n".formatted(row.name(), row.verdict(), MarkdownText.escape(row.reason()))));
        campaign.rejected().forEach(kind -> text.append(markdownCard(kind)));
        campaign.changes().forEach(change -> text.append(markdownAnswers(change)));
        text.append(markdownTable("Undecided in lock-step", campaign.unclassified()));
        text.append(markdownTable("Old failures", campaign.old()));
        campaign.fixed().forEach(fixed -> text.append("\nFixed: " + MarkdownText.escape(fixed.describe()) + ".\n"));
        campaign.accepted()
                .forEach(kind -> text.append("\nAccepted: "
                        + MarkdownText.escape(kind.id() + " " + kind.heading() + ", " + kind.frequency()) + ".\n"));
        campaign.staleEntries()
                .forEach(entry -> text.append(
                        "\n" + MarkdownText.escape("Baseline entry " + entry.id() + " " + entry.note()) + ".\n"));
        campaign.completeness()
                .groups()
                .forEach(group -> text.append("\nInconclusive: " + MarkdownText.escape(group.describe()) + "\n"));
        if (!campaign.passing().isEmpty()) {
            text.append("\n| passed | runs |\n| --- | --: |\n");
            campaign.passing()
                    .forEach(line -> text.append("| %s on %s | %s |\n"
                            .formatted(line.workload(), MarkdownText.escape(line.target()), line.passed())));
        }
        Stream.concat(campaign.scope().references().stream(), campaign.missed().stream())
                .forEach(line -> text.append("\n" + MarkdownText.escape(line) + ".\n"));
        return text.toString();
    }

    private static String markdownTable(String heading, List<ComparedFailure> failures) {
        StringBuilder text = new StringBuilder("\n### " + heading
                + "\n\n| status | failure | rate | harm | reproducer or report |\n| --- | --- | --- | --- | --- |\n");
        for (ComparedFailure failure : failures) {
            text.append(
                    Stream.of(failure.status(), failure.title(), failure.rate(), failure.describeHarm(), failure.link())
                            .map(MarkdownText::escape)
                            .collect(Collectors.joining(" | ", "| ", " |\n")));
        }
        return failures.isEmpty() ? "" : text.toString();
    }

    private static String markdownAnswers(TargetChange change) {
        StringBuilder text = new StringBuilder("\n### " + MarkdownText.escape(change.heading()) + "\n\n");
        for (ChangeAnswer answer : change.answers()) {
            text.append("- **" + answer.title() + ":** " + MarkdownText.escape(answer.text()) + "\n");
            answer.items().forEach(item -> text.append("  - " + MarkdownText.escape(item) + "\n"));
        }
        return text.toString();
    }

    private static void listAnswers(TargetChange change, List<String> lines) {
        lines.add(change.heading());
        for (ChangeAnswer answer : change.answers()) {
            lines.add("%-7s %s".formatted(answer.label(), answer.text()));
            answer.items().forEach(item -> lines.add("        " + item));
        }
        lines.add("");
    }

    private static void listOld(List<ComparedFailure> failures, List<String> lines) {
        list("old", failures.stream().limit(MAX_OLD_ON_CONSOLE).toList(), lines);
        if (failures.size() > MAX_OLD_ON_CONSOLE) {
            lines.add("old  " + (failures.size() - MAX_OLD_ON_CONSOLE) + " more; see the report");
        }
    }

    private static void list(String label, List<ComparedFailure> failures, List<String> lines) {
        for (ComparedFailure failure : failures) {
            lines.add(label + "  " + failure.describe());
            if (!failure.explained()) {
                lines.add("        " + (failure.command().isEmpty() ? failure.evidence() : failure.command()));
            }
        }
    }

    private static String markdownCard(FailureKind kind) {
        Failure.Card card = kind.card();
        StringBuilder text = new StringBuilder("\n### " + MarkdownText.escape(kind.title()) + "\n\n**"
                + MarkdownText.escape(card.violation().strip()) + "**\n\n");
        card.events().forEach(event -> text.append("- " + MarkdownText.escape(event) + "\n"));
        if (!card.consequences().isEmpty()) {
            text.append("- Also: " + MarkdownText.escape(card.consequences()) + "\n");
        }
        if (!card.build().isEmpty()) {
            text.append("- Build: " + MarkdownText.escape(card.build()) + "\n");
        }
        if (!kind.comparison().isEmpty()) {
            text.append("- Trials: " + MarkdownText.escape(kind.comparison()) + "\n");
        }
        text.append("- " + MarkdownText.escape(kind.frequency()) + "\n");
        if (card.report().matches("[\\w./-]+")) {
            text.append("- Report: [" + MarkdownText.escape(card.report()) + "](./" + card.report() + ")\n");
        }
        kind.sideBySide().ifPresent(builds -> text.append("\n" + builds.markdown()));
        return text + "\n```sh\n" + card.command().replaceAll("[`\\r\\n]", " ") + "\n```\n";
    }

    /** Returns the failures, the notes on the baseline and the verdict, as plain text. */
    static List<String> console(CampaignReport campaign) {
        List<String> lines = new ArrayList<>();
        for (FailureKind kind : campaign.rejected()) {
            lines.add(kind.title());
            lines.addAll(campaign.consoleCard(kind).lines());
            kind.sideBySide().ifPresent(builds -> lines.addAll(builds.lines()));
            if (!kind.comparison().isEmpty()) {
                lines.add("trials  " + kind.comparison());
            }
            lines.add("seen    " + kind.frequency());
            if (kind.entry() != null) {
                lines.add("        " + kind.decision().reason());
            }

            lines.add("accept  " + kind.acceptCommand());
            lines.add("");
        }
        campaign.changes().forEach(change -> listAnswers(change, lines));
        int notesFrom = lines.size();
        list("UNDECIDED", campaign.unclassified(), lines);
        listOld(campaign.old(), lines);
        campaign.fixed().forEach(fixed -> lines.add("FIXED  " + fixed.describe()));
        campaign.accepted()
                .forEach(kind -> lines.add("accepted  " + kind.withCaveat(kind.id()) + "  " + kind.heading() + ", "
                        + Formats.count(kind.occurrences().violations(), "violation") + " in "
                        + Formats.count(kind.occurrences().times(), "run")));
        campaign.staleEntries().forEach(entry -> lines.add("baseline  " + entry.id() + " " + entry.note()));
        if (campaign.rejected().isEmpty()) {
            lines.addAll(campaign.missed());
        }
        campaign.completeness().groups().forEach(group -> lines.add("inconclusive  " + group.describe()));
        if (lines.size() > notesFrom) {
            lines.add("");
        }
        lines.add(campaign.status().toUpperCase(Locale.ROOT) + "  " + campaign.reason());
        campaign.results()
                .forEach(row -> lines.add("        %-6s  %-7s  %s".formatted(row.name(), row.verdict(), row.reason())));
        return lines.stream()
                .map(line -> line.replaceAll("[\\p{Cc}\\p{Cf}]", " "))
                .toList();
    }

    /** Returns {@code summary.json}. */
    static String json(CampaignReport campaign) {
        List<FailureSummary> failures = campaign.kinds().stream()
                .map(kind -> new FailureSummary(
                        new FailureIdentity(
                                kind.id(),
                                kind.status(),
                                kind.representative().target(),
                                kind.failure().checker(),
                                kind.failure().kind(),
                                kind.bug()),
                        kind.occurrences().times(),
                        kind.occurrences().violations(),
                        kind.reason(),
                        kind.report(),
                        kind.card().command(),
                        kind.comparison(),
                        kind.card(),
                        kind.builds()))
                .toList();
        return Json.indented(new Summary(
                        campaign.status(),
                        campaign.reason(),
                        campaign.name(),
                        campaign.assessment(),
                        campaign.scope().references(),
                        CampaignMetrics.episodes(campaign.runs()),
                        campaign.changes(),
                        new FailureLists(
                                failures,
                                campaign.old(),
                                campaign.unclassified(),
                                campaign.fixed(),
                                campaign.staleEntries()),
                        new UntestedWork(
                                campaign.completeness().groups(),
                                campaign.scope().omitted(),
                                campaign.scope().leftOut())))
                + "\n";
    }

    private record Summary(
            String verdict,
            String reason,
            String name,
            Assessment results,
            List<String> references,
            long episodes,
            List<TargetChange> changes,
            @JsonUnwrapped FailureLists found,
            @JsonUnwrapped UntestedWork untested) {}

    private record FailureLists(
            List<FailureSummary> failures,
            List<ComparedFailure> old,
            List<ComparedFailure> undecided,
            List<EarlierCampaigns.Fixed> fixed,
            List<CampaignReport.StaleEntry> staleEntries) {}

    private record UntestedWork(
            List<Completeness.Group> inconclusive, List<String> omitted, List<Scope.LeftOut> leftOut) {}

    private record FailureIdentity(
            String id, String status, String target, String checker, String anomaly, String bug) {}

    private record FailureSummary(
            @JsonUnwrapped FailureIdentity identity,
            long runs,
            long violations,
            String message,
            String report,
            String repeat,
            String comparison,
            Failure.Card card,
            @Nullable SideBySide builds) {}

    /**
     * Returns metrics in the Prometheus text format, for the node exporter's textfile collector.
     *
     * @see <a href="https://prometheus.io/docs/instrumenting/exposition_formats/">Exposition formats</a>
     */
    static String prometheus(CampaignReport campaign) {
        StringBuilder text = new StringBuilder();
        metric(text, "verdict", "Verdict of the campaign: 0 valid, 1 invalid, 2 unknown.");
        int verdict = VERDICT_VALUES.indexOf(campaign.verdict().id());
        text.append("schism_campaign_verdict ").append(verdict).append('\n');
        metric(text, "runs", "Runs by verdict; failed means that the run ended without a verdict.");
        Map<String, Long> runsByVerdict = campaign.runs().stream()
                .collect(Collectors.groupingBy(CampaignRun::status, TreeMap::new, Collectors.counting()));
        runsByVerdict.forEach(
                (word, runs) -> text.append("schism_campaign_runs{verdict=\"%s\"} %d\n".formatted(word, runs)));
        metric(text, "result", "Verdict of each separate result: 0 valid, 1 invalid, 2 unknown.");
        campaign.assessment()
                .rows()
                .forEach(row -> text.append("schism_campaign_result{result=\"%s\"} %d\n"
                        .formatted(row.name(), VERDICT_VALUES.indexOf(row.verdict()))));
        metric(text, "failure_kinds", "Kinds of failure by status; all but the accepted ones fail the campaign.");
        for (String status : List.of("new", "ongoing", "expired", "undecided", "accepted")) {
            long kinds = campaign.kinds().stream()
                    .filter(kind -> kind.status().equals(status))
                    .count();
            text.append("schism_campaign_failure_kinds{status=\"%s\"} %d\n".formatted(status, kinds));
        }
        metric(text, "upstream_bugs", "Known bugs that the reference build has too.");
        text.append("schism_campaign_upstream_bugs %d\n".formatted(campaign.upstreamBugs()));
        metric(
                text,
                "unexplained_old_failures",
                "Kinds of failure that the reference has too, and that no known bug explains.");
        text.append("schism_campaign_unexplained_old_failures %d\n"
                .formatted(campaign.oldFailures() - campaign.upstreamBugs()));
        metric(text, "retries", "Attempts that repeated an inconclusive one.");
        text.append(
                "schism_campaign_retries %d\n".formatted(campaign.completeness().retries()));
        metric(text, "inconclusive_attempts", "Inconclusive attempts by reason, whether or not they were retried.");
        campaign.completeness()
                .groups()
                .forEach(group -> text.append("schism_campaign_inconclusive_attempts{reason=\"%s\"} %d\n"
                        .formatted(label(group.reason()), group.count())));
        metric(text, "canary_detected", "1 if the canary's seeded bug was detected, otherwise 0.");
        text.append("schism_campaign_canary_detected ")
                .append(campaign.completeness().canaryDetected() ? 1 : 0)
                .append('\n');
        return text.toString();
    }

    private static void metric(StringBuilder text, String name, String help) {
        text.append("# HELP schism_campaign_%s %s\n# TYPE schism_campaign_%s gauge\n".formatted(name, help, name));
    }

    private static String label(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }
}
