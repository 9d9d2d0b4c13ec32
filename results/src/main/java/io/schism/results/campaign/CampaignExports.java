package io.schism.results.campaign;

import io.schism.checkers.Verdict;
import io.schism.results.report.Headline;
import io.schism.results.report.JunitXml;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Exports a campaign as a Markdown build summary, JUnit XML and Prometheus metrics. */
final class CampaignExports {
    private CampaignExports() {}

    /** Returns a summary in GitHub-flavoured Markdown. */
    static String markdown(CampaignReport campaign) {
        StringBuilder text = new StringBuilder("## " + Headline.glyph(campaign.verdict()) + " Nightly campaign "
                + campaign.day() + ": " + campaign.verdict().id() + "\n\n" + escapeMarkdown(campaign.reason()) + ".\n");
        if (!campaign.kinds().isEmpty()) {
            text.append("\n| failure | frequency | repeat |\n| --- | --- | --- |\n");
            campaign.kinds()
                    .forEach(kind -> text.append("| %s%s | %s | `%s` |\n"
                            .formatted(
                                    escapeMarkdown(kind.heading()),
                                    kind.bug().isEmpty()
                                            ? ""
                                            : " (" + (kind.accepted() ? "accepted " : "") + "known bug " + kind.bug()
                                                    + ")",
                                    kind.frequency(),
                                    kind.command())));
        }
        if (!campaign.passing().isEmpty()) {
            text.append(
                    "\n| passed | runs | upper bound on the failure rate (95 % confidence) |\n| --- | --: | --: |\n");
            campaign.passing()
                    .forEach(line -> text.append("| %s on %s | %s | %s |\n"
                            .formatted(line.workload(), escapeMarkdown(line.target()), line.passed(), line.bound())));
        }
        campaign.comparisons().changes().forEach(change -> text.append("\n" + escapeMarkdown(change) + "\n"));
        return text.append("\n" + escapeMarkdown(campaign.coverage()) + "\n").toString();
    }

    /** Returns all runs as JUnit XML. A canary (a run with a seeded bug) counts as passed if its verdict is invalid. */
    static String junit(CampaignReport campaign) {
        List<JunitXml.Case> cases = new ArrayList<>();
        Set<String> accepted = campaign.kinds().stream()
                .filter(FailureKind::accepted)
                .map(kind -> kind.representative().kind())
                .collect(Collectors.toSet());
        for (CampaignRun run : campaign.runs()) {
            cases.add(new JunitXml.Case(
                    "schism." + run.target().replace('.', '_').replace(", ", "."),
                    run.workload() + ", " + String.join("+", run.faults()),
                    run.duration(),
                    accepted.contains(run.kind()) ? Verdict.VALID : run.hasFailure() ? Verdict.INVALID : run.verdict(),
                    run.reason(),
                    (accepted.contains(run.kind())
                                    ? "Only the known bug " + run.explanation().bug()
                                            + " occurred, and it is accepted.\n"
                                    : "")
                            + CampaignReport.command(run)));
        }
        campaign.missing()
                .ifPresent(reason -> cases.add(
                        new JunitXml.Case("schism", "campaign completed", Duration.ZERO, Verdict.UNKNOWN, reason, "")));
        cases.add(new JunitXml.Case(
                "schism",
                "canary",
                Duration.ZERO,
                campaign.canaryDetected() ? Verdict.VALID : Verdict.UNKNOWN,
                campaign.canary(),
                ""));
        return JunitXml.of("schism nightly " + campaign.day(), cases);
    }

    /**
     * Returns metrics in the Prometheus text format, for the node exporter's textfile collector.
     *
     * @see <a href="https://prometheus.io/docs/instrumenting/exposition_formats/">Exposition formats</a>
     */
    static String prometheus(CampaignReport campaign) {
        StringBuilder text = new StringBuilder();
        metric(text, "verdict", "Verdict of the campaign: 0 valid, 1 invalid, 2 unknown.");
        int verdict = campaign.verdict() == Verdict.VALID ? 0 : campaign.verdict() == Verdict.INVALID ? 1 : 2;
        text.append("schism_campaign_verdict ").append(verdict).append('\n');
        metric(text, "runs", "Runs by verdict; failed means that the run ended without a verdict.");
        Map<String, Long> runsByVerdict = campaign.runs().stream()
                .collect(Collectors.groupingBy(CampaignRun::status, TreeMap::new, Collectors.counting()));
        runsByVerdict.forEach(
                (word, runs) -> text.append("schism_campaign_runs{verdict=\"%s\"} %d\n".formatted(word, runs)));
        metric(
                text,
                "failure_kinds",
                "Kinds of failure; new means neither a known bug nor seen in an earlier campaign.");
        long newKinds = campaign.kinds().stream()
                .filter(kind -> kind.isNew() && kind.bug().isEmpty())
                .count();
        text.append("schism_campaign_failure_kinds{new=\"true\"} %d\nschism_campaign_failure_kinds{new=\"false\"} %d\n"
                .formatted(newKinds, campaign.kinds().size() - newKinds));
        metric(text, "canary_detected", "1 if the canary's seeded bug was detected, otherwise 0.");
        text.append("schism_campaign_canary_detected ")
                .append(campaign.canaryDetected() ? 1 : 0)
                .append('\n');
        metric(
                text,
                "median",
                "Median over the runs of a workload on a target, in operations per second or in seconds.");
        campaign.comparisons()
                .medians()
                .forEach(median ->
                        text.append("schism_campaign_median{target=\"%s\",workload=\"%s\",metric=\"%s\"} %s\n"
                                .formatted(
                                        label(median.target()),
                                        label(median.workload()),
                                        median.metric(),
                                        String.format(Locale.ROOT, "%.6g", median.value()))));
        return text.toString();
    }

    /** Escapes Markdown and HTML, and defuses {@code @name} mentions, which would notify GitHub users. */
    static String escapeMarkdown(String text) {
        return text.replaceAll("\\s+", " ")
                .replaceAll("[\\\\`*_{}\\[\\]#|~!]", "\\\\$0")
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("@", "@\u200b");
    }

    private static void metric(StringBuilder text, String name, String help) {
        text.append("# HELP schism_campaign_%s %s\n# TYPE schism_campaign_%s gauge\n".formatted(name, help, name));
    }

    private static String label(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }
}
