package io.schism.results.night;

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
final class NightFiles {
    private NightFiles() {}

    /** Returns a summary in GitHub-flavoured Markdown. */
    static String markdown(NightReport night) {
        StringBuilder text = new StringBuilder("## " + Headline.glyph(night.verdict()) + " Nightly campaign "
                + night.day() + ": " + night.verdict().word() + "\n\n" + plain(night.reason()) + ".\n");
        if (!night.kinds().isEmpty()) {
            text.append("\n| failure | frequency | repeat |\n| --- | --- | --- |\n");
            night.kinds()
                    .forEach(kind -> text.append("| %s%s | %s | `%s` |\n"
                            .formatted(
                                    plain(kind.heading()),
                                    kind.bug().isEmpty()
                                            ? ""
                                            : " (" + (kind.accepted() ? "accepted " : "") + "known bug " + kind.bug()
                                                    + ")",
                                    kind.frequency(),
                                    kind.command())));
        }
        if (!night.passing().isEmpty()) {
            text.append(
                    "\n| passed | runs | upper bound on the failure rate (95 % confidence) |\n| --- | --: | --: |\n");
            night.passing()
                    .forEach(line -> text.append("| %s on %s | %s | %s |\n"
                            .formatted(line.workload(), plain(line.target()), line.passed(), line.bound())));
        }
        night.comparisons().changes().forEach(change -> text.append("\n" + plain(change) + "\n"));
        return text.append("\n" + plain(night.coverage()) + "\n").toString();
    }

    /** Returns all runs as JUnit XML. The canary's test case passes if the canary run was invalid. */
    static String junit(NightReport night) {
        List<JunitXml.Case> cases = new ArrayList<>();
        Set<String> accepted = night.kinds().stream()
                .filter(FailureKind::accepted)
                .map(kind -> kind.clearest().kind())
                .collect(Collectors.toSet());
        for (NightRun run : night.runs()) {
            cases.add(new JunitXml.Case(
                    "schism." + run.place().replace('.', '_').replace(", ", "."),
                    run.workload() + ", " + String.join("+", run.faults()),
                    run.took(),
                    accepted.contains(run.kind()) ? Verdict.VALID : run.broke() ? Verdict.INVALID : run.verdict(),
                    run.reason(),
                    (accepted.contains(run.kind())
                                    ? "Only the known bug " + run.explanation().bug()
                                            + " occurred, and it is accepted.\n"
                                    : "")
                            + NightReport.command(run)));
        }
        night.missing()
                .ifPresent(why -> cases.add(
                        new JunitXml.Case("schism", "campaign completed", Duration.ZERO, Verdict.UNKNOWN, why, "")));
        cases.add(new JunitXml.Case(
                "schism",
                "canary",
                Duration.ZERO,
                night.alive() ? Verdict.VALID : Verdict.UNKNOWN,
                night.canary(),
                ""));
        return JunitXml.of("schism nightly " + night.day(), cases);
    }

    /**
     * Returns metrics in the Prometheus text format, for the node exporter's textfile collector.
     *
     * @see <a href="https://prometheus.io/docs/instrumenting/exposition_formats/">Exposition formats</a>
     */
    static String prometheus(NightReport night) {
        StringBuilder text = new StringBuilder();
        metric(text, "verdict", "Verdict of the campaign: 0 valid, 1 invalid, 2 unknown.");
        int verdict = night.verdict() == Verdict.VALID ? 0 : night.verdict() == Verdict.INVALID ? 1 : 2;
        text.append("schism_night_verdict ").append(verdict).append('\n');
        metric(text, "runs", "Runs by verdict; failed means that the run ended without a verdict.");
        Map<String, Long> words = night.runs().stream()
                .collect(Collectors.groupingBy(NightRun::word, TreeMap::new, Collectors.counting()));
        words.forEach((word, runs) -> text.append("schism_night_runs{verdict=\"%s\"} %d\n".formatted(word, runs)));
        metric(
                text,
                "failure_kinds",
                "Kinds of failure; new means neither a known bug nor seen in an earlier campaign.");
        long fresh = night.kinds().stream()
                .filter(kind -> kind.isNew() && kind.bug().isEmpty())
                .count();
        text.append("schism_night_failure_kinds{new=\"true\"} %d\nschism_night_failure_kinds{new=\"false\"} %d\n"
                .formatted(fresh, night.kinds().size() - fresh));
        metric(text, "canary_found", "1 if the canary's seeded bug was detected, otherwise 0.");
        text.append("schism_night_canary_found ").append(night.alive() ? 1 : 0).append('\n');
        metric(
                text,
                "figure",
                "Median over the runs of a workload on a target, in operations per second or in seconds.");
        night.comparisons()
                .medians()
                .forEach(median -> text.append("schism_night_figure{place=\"%s\",workload=\"%s\",figure=\"%s\"} %s\n"
                        .formatted(
                                label(median.place()),
                                label(median.workload()),
                                median.figure(),
                                String.format(Locale.ROOT, "%.6g", median.value()))));
        return text.toString();
    }

    /** Escapes Markdown and HTML, and breaks mentions, which would notify strangers. */
    static String plain(String text) {
        return text.replaceAll("\\s+", " ")
                .replaceAll("[\\\\`*_{}\\[\\]#|~!]", "\\\\$0")
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("@", "@\u200b");
    }

    private static void metric(StringBuilder text, String name, String help) {
        text.append("# HELP schism_night_%s %s\n# TYPE schism_night_%s gauge\n".formatted(name, help, name));
    }

    private static String label(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }
}
