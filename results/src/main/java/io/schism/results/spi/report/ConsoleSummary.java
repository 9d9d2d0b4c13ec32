package io.schism.results.spi.report;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.Texts;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.availability.AvailabilityMetrics;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.stats.UnexpectedErrors;
import io.schism.results.spi.cluster.RunDiagram;
import io.schism.results.spi.metrics.Aggregates;
import io.schism.results.spi.metrics.OperationMetrics;
import io.schism.results.spi.metrics.RunMetrics;
import io.schism.results.spi.report.SummaryLayout.Priority;
import io.schism.results.spi.result.RunScope;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeHint;
import io.schism.results.spi.result.ScopeText;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.verdict.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The console summary of a run: the verdict, its reason, key metrics and the commands to run next. The HTML report has
 * the rest. The summary of a valid or accepted run is cut to {@value #MAX_LINES_IF_VALID} lines, but always says what
 * the run missed, and names a new violation of a Raft rule.
 */
public final class ConsoleSummary {
    /** The number of anomalies that are described in addition to the headline's. */
    private static final int MAX_FURTHER_ANOMALIES = 6;

    private static final int INDENT = 8;
    private static final int WIDTH = 80;
    private static final int MAX_LINES_IF_VALID = 15;
    private static final String ACCEPTED = "accepted";
    private static final String BOLD = "\u001b[1m";
    private static final String RESET = "\u001b[0m";

    private final SummaryLayout layout = new SummaryLayout();
    private final boolean colours;

    private final List<Failure.Card> cards;

    private ConsoleSummary(List<Failure.Card> cards, boolean colours) {
        this.cards = cards;
        this.colours = colours;
    }

    /**
     * Returns the summary. Every line ends with a newline.
     *
     * @param directory the run directory, as the user typed it
     * @param colours whether to use ANSI colours
     */
    public static String of(RunRecord run, String directory, boolean colours) {
        return of(run, Headline.of(run.result()).verdict(), List.of(), directory, colours);
    }

    /**
     * Returns the summary with a status, such as {@code accepted}, in place of the verdict.
     *
     * @param cards the cards of the run's failures; the summary leads with the first
     */
    public static String of(RunRecord run, String status, List<Failure.Card> cards, String directory, boolean colours) {
        ConsoleSummary summary = new ConsoleSummary(cards, colours);
        boolean accepted = status.equals(ACCEPTED);
        summary.title(run.info(), status);
        if (accepted) {
            // The caller lists what the baseline accepts, and the report has the evidence.
            cards.stream().findFirst().ifPresent(card -> summary.paragraph("", card.violation(), ""));
        } else {
            summary.verdict(run);
            summary.failures(run);
        }
        summary.events(run, status);
        summary.nextSteps(run.info(), directory);
        if (accepted || (run.result() != null && run.result().verdict() == Verdict.VALID)) {
            summary.layout.fit(MAX_LINES_IF_VALID);
        }
        return summary.layout.text();
    }

    /**
     * Returns the message for a failed test. For an invalid run, this is the counterexample, the notes and the
     * report's path. For any other run it is the whole summary, because the problem may appear in any section.
     *
     * @param directory the run directory
     */
    public static String ofFailure(RunRecord run, String directory) {
        if (run.result() == null || run.result().verdict() != Verdict.INVALID) {
            return of(run, directory, false);
        }
        ConsoleSummary summary = new ConsoleSummary(List.of(), false);
        summary.title(run.info(), Verdict.INVALID.id());
        summary.verdict(run);
        run.notes().forEach(note -> summary.paragraph("note", note, ""));
        summary.nextSteps(run.info(), directory);
        return summary.layout.text();
    }

    private void title(RunInfo info, String status) {
        layout.add(
                Priority.ESSENTIAL,
                List.of(styled(colour(status), status.toUpperCase(Locale.ROOT)) + "  " + Texts.oneLine(info.subject())
                        + " on " + info.system() + ", " + info.environment() + ", seed " + info.seed()));
        blankLine();
    }

    private void verdict(RunRecord run) {
        Headline headline = Headline.of(run.result());
        Optional<Failure.Card> earlier =
                cards.stream().findFirst().filter(card -> !headline.reason().contains(card.violation()));
        earlier.ifPresent(card -> {
            paragraph("", card.violation(), BOLD);
            card.events().forEach(event -> paragraph("", event, ""));
            blankLine();
        });
        paragraph(earlier.isPresent() ? "also" : "", headline.reason(), earlier.isPresent() ? "" : BOLD);
        for (CheckResult checker : Headline.checkers(run.result())) {
            String content = checker.checker() + ": " + checker.reason();
            boolean inHeadline = headline.reason().equals(content)
                    || headline.reason().equals(checker.reason())
                    || earlier.filter(card -> checker.reason().startsWith(card.violation()))
                            .isPresent()
                    || headline.results().stream().anyMatch(row -> row.reason().endsWith(checker.reason()));
            if (checker.verdict() != Verdict.VALID && !inHeadline) {
                paragraph("", "also " + checker.verdict().id() + ", " + content, "");
            }
        }
        if (run.result() != null && run.result().verdict() == Verdict.INVALID) {
            violation(run, run.result(), earlier.isEmpty());
        }
        if (!headline.results().isEmpty()) {
            blankLine();
            headline.results()
                    .forEach(row -> paragraph(
                            Priority.DETAIL, "", row.name() + ": " + row.verdict() + " (" + row.reason() + ")"));
        }
        blankLine();
    }

    private void violation(RunRecord run, CheckResult result, boolean ledByReason) {
        RunDiagram diagram = RunDiagram.of(run, Report.end(run));
        if (ledByReason && diagram.drawsLaterViolation()) {
            facts(diagram.eventsBefore(Failure.in(result).get(0)));
            return;
        }
        if (!diagram.table().isEmpty()) {
            blankLine();
            diagram.table().forEach(row -> line("", Texts.markControls(row), ""));
        }
        if (!diagram.cause().isEmpty()) {
            blankLine();
            paragraph("", diagram.cause(), "");
        }
        facts(diagram.facts());
    }

    private void facts(List<String> facts) {
        if (!facts.isEmpty()) {
            blankLine();
            facts.forEach(fact -> paragraph("", Texts.markControls(fact), ""));
        }
    }

    /** Lists the anomalies if a checker found several kinds, because its reason describes only one. */
    private void anomalies(String headline, List<Failure> failures) {
        if (failures.stream().map(Failure::checker).distinct().count() < failures.size()) {
            paragraph(
                    "found",
                    failures.stream()
                            .map(failure -> failure.anomaly() + " × " + Formats.count(failure.count()))
                            .collect(Collectors.joining(", ")),
                    "");
            // The count suffices for the consequences of another violation.
            (cards.isEmpty()
                            ? failures.stream().map(Failure::message)
                            : cards.stream().skip(1).map(Failure.Card::violation))
                    .filter(message -> !headline.contains(message))
                    .limit(MAX_FURTHER_ANOMALIES)
                    .forEach(message -> paragraph("also", Texts.markControls(message), ""));
        }
    }

    private void failures(RunRecord run) {
        if (run.result() != null) {
            List<Failure> failures = Failure.in(run.result());
            anomalies(
                    run.result().reason(),
                    failures.stream()
                            .filter(failure -> failure.systemFailure().isEmpty())
                            .toList());
            failures.stream()
                    .filter(failure -> failure.systemFailure().isPresent())
                    .forEach(failure ->
                            paragraph("system", failure.anomaly() + " × " + Formats.count(failure.count()), ""));
        }
    }

    private void events(RunRecord run, String status) {
        RunDescription.guarantee(run).ifPresent(sentence -> paragraph("model", sentence, ""));
        load(run);
        errors(Aggregates.of(run).unexpected(), run.isExcerpt() ? "history/" : "history.jsonl");
        for (CheckResult checker : Headline.checkers(run.result())) {
            checker.details(CheckResult.Summary.class)
                    .ifPresent(metrics -> paragraph(Priority.NOTE, "metrics", metrics.summary()));
        }
        line("faults", RunDescription.faultCounts(run.faults()), "");
        list(Priority.DETAIL, RunDescription.faultFamilies(run.faults()));

        Headline.checkers(run.result()).stream()
                .filter(checker -> checker.checker().equals(ProtocolReport.NAME) && checker.verdict() == Verdict.VALID)
                .forEach(checker -> protocol(checker, run.info()));
        if (run.result() != null && !status.equals(Verdict.INVALID.id())) {
            Scope scope = RunScope.of(run.result());
            if (!scope.gaps().isEmpty()) {
                String hint = ScopeHint.of(scope, run.info(), run.faults()).orElse("");
                paragraph(
                        "scope", ("Not tested: " + String.join("; ", ScopeText.gaps(scope)) + ". " + hint).strip(), "");
            }
        }
        RunDescription.caveats(run).forEach(concern -> paragraph(Priority.NOTE, "note", concern));
        blankLine();
    }

    /** Known bugs may be cut short, but not a new violation, a gap in the check, or whether a product was checked. */
    private void protocol(CheckResult result, RunInfo info) {
        boolean routine = result.details(ProtocolReport.class)
                .filter(report -> !info.versions().containsKey(RunInfo.RAFT_LIBRARY))
                .filter(report -> report.notChecked().isEmpty() && report.syncs() > 0)
                .filter(report -> report.findings().stream().allMatch(ProtocolReport.Finding::excused))
                .isPresent();
        paragraph(routine ? Priority.NOTE : Priority.ESSENTIAL, "raft", result.reason());
    }

    private void load(RunRecord run) {
        RunMetrics metrics = Aggregates.of(run).metrics();
        long total = metrics.all().total();
        if (total + metrics.bookkeeping() == 0) {
            line("load", "No operation was recorded.", "");
            return;
        }
        line(
                "load",
                Formats.count(total, "operation") + " in " + Formats.duration(metrics.span())
                        + RunDescription.bookkeeping(metrics),
                "");
        list(Priority.ESSENTIAL, RunDescription.outcomes(metrics));
        if (total == 0) {
            return;
        }
        AvailabilityMetrics availability = AvailabilityMetrics.in(RunDescription.availability(run));
        List<Tables.Gaps> gaps = Tables.Gaps.of(availability);
        unavailability("max unavailable", gaps, Tables.Gaps::longest);
        if (run.result() != null && run.result().verdict() == Verdict.INVALID) {
            return; // keep the violation on screen
        }
        // Also print the unavailability while a majority was up, which --max-outage limits.
        if (gaps.stream().anyMatch(kind -> !kind.longest().equals(kind.withMajority()))) {
            unavailability("max unavailable with a majority up", gaps, Tables.Gaps::withMajority);
        }
        performance(
                "p50 / p99",
                Stream.concat(latency("reads", metrics.reads()), latency("writes", metrics.writes()))
                        .toList());
    }

    private void unavailability(String title, List<Tables.Gaps> gaps, Function<Tables.Gaps, String> duration) {
        performance(
                title,
                gaps.stream()
                        .map(kind -> kind.kind() + " " + duration.apply(kind))
                        .toList());
    }

    private static Stream<String> latency(String kind, OperationMetrics metrics) {
        return metrics.ok() == 0
                ? Stream.empty()
                : Stream.of(kind + " " + Formats.duration(metrics.p50()) + " / " + Formats.duration(metrics.p99()));
    }

    private void performance(String title, List<String> values) {
        if (!values.isEmpty()) {
            paragraph(Priority.PERFORMANCE, "", title + ": " + String.join(", ", values));
        }
    }

    private void errors(UnexpectedErrors errors, String history) {
        if (errors.total() > 0) {
            List<String> lines =
                    new ArrayList<>(List.of(pad("errors") + Formats.count(errors.total()) + " unexpected"));
            // Not wrapped, so that a message can be searched for.
            errors.groups().forEach(error -> lines.add(pad("") + RunDescription.error(error)));
            long hidden = errors.total()
                    - errors.groups().stream()
                            .mapToLong(UnexpectedErrors.Group::count)
                            .sum();
            if (hidden > 0) {
                lines.add(pad("") + "and " + Formats.count(hidden) + " more in " + history);
            }
            layout.add(Priority.NOTE, lines);
        }
    }

    /** Prints comma-separated items, breaking lines only between items. */
    private void list(Priority priority, List<String> items) {
        List<String> parts = new ArrayList<>();
        items.forEach(item -> parts.add(Texts.oneLine(item) + (parts.size() + 1 < items.size() ? "," : "")));
        layout.add(priority, wrap("", parts, ""));
    }

    private void nextSteps(RunInfo info, String directory) {
        Optional<Failure.Card> lead = cards.stream().findFirst();
        lead.ifPresent(card -> {
            line("id", Texts.oneLine(card.id()), "");
            line("build", Texts.oneLine(card.build()), "");
        });
        command("report", directory + "/report.html");
        if (info.commandLine().isEmpty()) {
            command("repeat", "the same test with seed = " + info.seed());
        } else if (lead.isPresent()) {
            command("replay", lead.get().command());
        } else {
            command("repeat", CommandLine.of(info.commandLine()));
        }
    }

    /** Prints a label, followed by text that is wrapped in its own column. */
    private void paragraph(String name, String content, String style) {
        layout.add(Priority.ESSENTIAL, wrap(name, CommandLine.unbreakableParts(Texts.oneLine(content)), style));
    }

    private void paragraph(Priority priority, String name, String content) {
        layout.add(priority, wrap(name, CommandLine.unbreakableParts(Texts.oneLine(content)), ""));
    }

    private List<String> wrap(String name, List<String> words, String style) {
        List<String> lines = new ArrayList<>(Texts.wrap(words, WIDTH - INDENT));
        for (int i = 0; i < lines.size(); i++) {
            lines.set(i, pad(i == 0 ? name : "") + styled(style, lines.get(i)));
        }
        return lines;
    }

    private void line(String name, String content, String style) {
        layout.add(Priority.ESSENTIAL, List.of(pad(name) + styled(style, content.stripTrailing())));
    }

    private void blankLine() {
        layout.add(Priority.SPACING, List.of(""));
    }

    /** Prints a command without wrapping, so that it can be copied. */
    private void command(String name, String command) {
        line(name, Texts.oneLine(command), BOLD);
    }

    private static String pad(String name) {
        return name + " ".repeat(INDENT - name.length());
    }

    private String styled(String style, String content) {
        return colours && !style.isEmpty() ? style + content + RESET : content;
    }

    private static String colour(String verdict) {
        return switch (verdict) {
            case "valid" -> "\u001b[1;32m";
            case "invalid" -> "\u001b[1;31m";
            default -> "\u001b[1;33m";
        };
    }
}
