package io.schism.nightly.internal.report;

import io.schism.base.spi.text.Texts;
import io.schism.nightly.internal.assess.CampaignAssessment;
import io.schism.nightly.internal.assess.CauseView;
import io.schism.nightly.internal.assess.FindingCard;
import io.schism.nightly.internal.assess.TargetChange;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.report.Banner;
import io.schism.results.spi.report.ChangeAnswer;
import io.schism.results.spi.report.MarkdownText;
import io.schism.results.spi.report.OpeningText;
import io.schism.results.spi.result.Opening;
import io.schism.results.spi.verdict.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Exports a campaign as console text, a Markdown build summary and Prometheus metrics. */
final class CampaignExports {
    /** A label and its text on the console. */
    private static final String FACT = "%-13s %s";

    /** The verdicts in the order of their exit codes. */
    private static final List<String> VERDICT_VALUES = List.of("valid", "invalid", "unknown");

    private CampaignExports() {}

    /** Returns a summary in GitHub-flavoured Markdown. */
    static String markdown(CampaignReport campaign) {
        CampaignAssessment assessed = campaign.assessed();
        Opening opening = campaign.opening();
        Overview overview = campaign.overview();
        StringBuilder text = new StringBuilder(OpeningText.markdown(
                        new Opening(
                                opening.title(),
                                opening.verdict(),
                                opening.color(),
                                opening.reason(),
                                opening.finding(),
                                List.of()),
                        "Nightly campaign " + assessed.name())
                + "\n" + markdown(overview.news()) + "\n");
        facts(campaign)
                .forEach(fact -> text.append("- **" + fact.label() + ":** " + MarkdownText.escape(fact.text()) + "\n"));
        text.append("- **Report:** [" + CampaignDirectory.PAGE + "](./" + CampaignDirectory.PAGE + ")\n");
        for (Overview.Answer upgrade : overview.upgrades()) {
            text.append("\n### " + MarkdownText.escape(upgrade.heading()) + "\n");
            upgrade.sentences().forEach(sentence -> text.append("\n" + MarkdownText.escape(sentence) + "\n"));
        }
        assessed.rejected().forEach(kind -> text.append(markdownCard(kind)));
        assessed.changes().forEach(change -> text.append(markdownAnswers(change)));
        String details = markdownDetails(campaign);
        text.append(details.isEmpty() ? "" : fold("Details", details));
        return assessed.scope().names().shorten(text.toString(), MarkdownText::escape);
    }

    /** Returns the lines between the verdict and the link. */
    private static List<Banner.Remark> facts(CampaignReport campaign) {
        return Stream.concat(
                        campaign.morning().stream(),
                        campaign.opening().notTested().stream()
                                .map(gaps -> new Banner.Remark("Not tested", Overview.sentence(gaps), "")))
                .toList();
    }

    private static String fold(String heading, String body) {
        return "\n<details><summary>" + heading + "</summary>\n" + body + "\n</details>\n";
    }

    private static String markdownDetails(CampaignReport campaign) {
        CampaignAssessment assessed = campaign.assessed();
        StringBuilder text = new StringBuilder(markdown(campaign.overview().risks()));
        campaign.overview().folds().forEach(fold -> text.append("\n" + fold.heading() + ":\n" + markdown(fold.rows())));
        if (!campaign.results().isEmpty()) {
            text.append("\n| result | verdict | reason |\n| --- | --- | --- |\n");
        }
        campaign.results()
                .forEach(row -> text.append(
                        "| %s | %s | %s |\n".formatted(row.name(), row.verdict(), MarkdownText.escape(row.reason()))));
        assessed.fixed().forEach(fixed -> text.append("\nFixed: " + MarkdownText.escape(fixed.describe()) + ".\n"));
        assessed.accepted()
                .forEach(kind -> text.append("\nAccepted: "
                        + MarkdownText.escape(kind.id() + " " + kind.heading() + ", " + kind.frequency()) + ".\n"));
        assessed.staleEntries()
                .forEach(entry -> text.append(
                        "\n" + MarkdownText.escape("Baseline entry " + entry.id() + " " + entry.note()) + ".\n"));
        assessed.completeness()
                .groups()
                .forEach(group -> text.append("\nInconclusive: " + MarkdownText.escape(group.describe()) + "\n"));
        if (!campaign.passing().isEmpty()) {
            text.append("\n| passed | runs |\n| --- | --: |\n");
            campaign.passing()
                    .forEach(line -> text.append("| %s on %s | %s |\n"
                            .formatted(line.workload(), MarkdownText.escape(line.target()), line.passed())));
        }
        assessed.scope().references().forEach(line -> text.append("\n" + MarkdownText.escape(line) + ".\n"));
        return text.toString();
    }

    private static String markdown(List<Overview.Row> rows) {
        StringBuilder text = new StringBuilder();
        if (!rows.isEmpty()) {
            text.append("\n| harm | cause | in | needs | what to do |\n| --- | --- | --- | --- | --- |\n");
        }
        for (Overview.Row row : rows) {
            text.append(Stream.of(row.harm(), tagged(row), row.software(), row.needs(), row.action())
                    .map(MarkdownText::escape)
                    .collect(Collectors.joining(" | ", "| ", " |\n")));
        }
        return text.toString();
    }

    private static String tagged(Overview.Row row) {
        return row.tag().isEmpty() ? row.title() : row.tag().toUpperCase(Locale.ROOT) + ": " + row.title();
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

    /** Lists the harm, the cause and what to do. */
    private static void listRow(Overview.Row row, String title, List<String> lines) {
        boolean namesHarm = title.toLowerCase(Locale.ROOT).contains(row.harm().toLowerCase(Locale.ROOT));
        lines.add(namesHarm ? title : row.harm() + ": " + title);
        if (!row.needs().isEmpty()) {
            lines.add("cause   " + row.needs());
        }
        lines.add("to do   " + row.action());
    }

    private static String markdownCard(FindingCard kind) {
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
        return text + "\n" + MarkdownText.block("sh", card.command()) + "\n";
    }

    /**
     * Returns the failures that need attention, the worst first, then the answers about a changed build, and then the
     * verdict with its facts, which stay on the screen. A quiet campaign has only those.
     */
    static List<String> console(CampaignReport campaign) {
        CampaignAssessment assessed = campaign.assessed();
        List<String> lines = new ArrayList<>();
        for (FindingCard kind : assessed.rejected()) {
            Overview.Row row = Overview.rowOf(List.of(kind), assessed);
            listRow(row, row.title(), lines);
            lines.add(kind.title());
            lines.addAll(campaign.consoleCard(kind).lines());
            kind.sideBySide().ifPresent(builds -> lines.addAll(builds.lines()));
            if (!kind.comparison().isEmpty()) {
                lines.add("trials  " + kind.comparison());
            }
            lines.add("seen    " + kind.frequency());
            if (kind.entry() != null) {
                lines.add("        " + kind.finding().reason());
            }

            lines.add("accept  " + kind.acceptCommand());
            lines.add("");
        }
        for (Overview.Row row : campaign.overview().news()) {
            for (CauseView cause : row.causes()) {
                listRow(row, tagged(row), lines);
                lines.add("seen    " + cause.lead().rate() + "; "
                        + cause.example().worst().comparison().describe());
                lines.add("replay  " + cause.example().command());
                lines.add("");
            }
        }
        assessed.changes().forEach(change -> listAnswers(change, lines));
        for (Overview.Answer upgrade : campaign.overview().upgrades()) {
            lines.add(upgrade.heading());
            upgrade.sentences().forEach(sentence -> lines.add("  " + sentence));
            lines.add("");
        }
        Opening opening = campaign.opening();
        lines.add(opening.title() + "  " + opening.reason());
        facts(campaign).forEach(fact -> lines.add(FACT.formatted(fact.label().toLowerCase(Locale.ROOT), fact.text())));
        lines.add(FACT.formatted("report", assessed.directory().resolve(CampaignDirectory.PAGE)));
        return lines.stream()
                .map(assessed.scope().names()::shorten)
                .map(Texts::blankControls)
                .toList();
    }

    /**
     * Returns metrics in the Prometheus text format, for the node exporter's textfile collector.
     *
     * @see <a href="https://prometheus.io/docs/instrumenting/exposition_formats/">Exposition formats</a>
     */
    static String prometheus(CampaignReport campaign) {
        CampaignAssessment assessed = campaign.assessed();
        StringBuilder text = new StringBuilder();
        metric(text, "verdict", "Verdict of the campaign: 0 valid, 1 invalid, 2 unknown.");
        int verdict = VERDICT_VALUES.indexOf(campaign.verdict().id());
        text.append("schism_campaign_verdict ").append(verdict).append('\n');
        metric(text, "runs", "Runs by verdict; failed means that the run ended without a verdict.");
        Map<String, Long> runsByVerdict = assessed.runs().stream()
                .collect(Collectors.groupingBy(CampaignRun::status, TreeMap::new, Collectors.counting()));
        runsByVerdict.forEach(
                (word, runs) -> text.append("schism_campaign_runs{verdict=\"%s\"} %d\n".formatted(word, runs)));
        metric(text, "result", "Verdict of each separate result: 0 valid, 1 invalid, 2 unknown.");
        assessed.result()
                .assessment()
                .rows()
                .forEach(row -> text.append("schism_campaign_result{result=\"%s\"} %d\n"
                        .formatted(row.name(), VERDICT_VALUES.indexOf(row.verdict()))));
        metric(text, "failure_kinds", "Kinds of failure by status; all but the accepted ones fail the campaign.");
        for (String status : List.of("new", "ongoing", "expired", "undecided", "accepted")) {
            long kinds = assessed.kinds().stream()
                    .filter(kind -> kind.status().equals(status))
                    .count();
            text.append("schism_campaign_failure_kinds{status=\"%s\"} %d\n".formatted(status, kinds));
        }
        metric(text, "upstream_bugs", "Known bugs that the reference build has too.");
        text.append(
                "schism_campaign_upstream_bugs %d\n".formatted(assessed.survey().knownBugs()));
        metric(
                text,
                "unexplained_old_failures",
                "Kinds of failure that the reference has too, and that no known bug explains.");
        text.append("schism_campaign_unexplained_old_failures %d\n"
                .formatted(assessed.survey().unexplained()));
        metric(text, "new_harm", "Causes of old failures that harmed a client as no earlier campaign listed.");
        text.append("schism_campaign_new_harm %d\n"
                .formatted(assessed.survey().newHarm().size()));
        metric(text, "retries", "Attempts that repeated an inconclusive one.");
        text.append(
                "schism_campaign_retries %d\n".formatted(assessed.completeness().retries()));
        metric(text, "inconclusive_attempts", "Inconclusive attempts by reason, whether or not they were retried.");
        assessed.completeness()
                .groups()
                .forEach(group -> text.append("schism_campaign_inconclusive_attempts{reason=\"%s\"} %d\n"
                        .formatted(label(group.reason()), group.count())));
        metric(text, "canary_detected", "1 if the checkers detected a planted violation and missed none, otherwise 0.");
        text.append("schism_campaign_canary_detected ")
                .append(assessed.completeness().canaryDetected() ? 1 : 0)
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
