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
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Opening;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.store.CheckerList;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.Failure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The console summary of a run: its {@link Opening}, the evidence, key metrics and the commands to run next. The HTML report has
 * the rest. The summary of a valid or accepted run is cut to {@value #MAX_LINES_IF_VALID} lines, but always says what
 * the run missed, and names each violation of a Raft rule.
 */
public final class ConsoleSummary {
    /** The number of findings that are described in addition to the worst. */
    private static final int MAX_FURTHER_FINDINGS = 6;

    private static final int MAX_LINES_IF_VALID = 15;

    private final SummaryLayout layout = new SummaryLayout();
    private final ConsoleStyle style;
    private final RunRecord run;

    private final Result result;
    private final Opening opening;

    private ConsoleSummary(RunRecord run, Result result, boolean colours) {
        this.style = new ConsoleStyle(colours);
        this.run = run;
        this.result = result;
        this.opening = Opening.of(result);
    }

    /**
     * Returns the summary. Every line ends with a newline. It needs none of the run's files.
     *
     * @param directory the run directory, as the user typed it
     * @param colours whether to use ANSI colours
     */
    public static String of(RunRecord run, Result result, String directory, boolean colours) {
        ConsoleSummary summary = new ConsoleSummary(run, result, colours);
        Optional<Failure.Card> card = summary.card(directory);
        summary.opening(card);
        summary.events();
        summary.nextSteps(card, directory);
        if (summary.result.verdict() == Verdict.VALID) {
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
    public static String ofFailure(RunRecord run, Result result, String directory) {
        if (result.verdict() != Verdict.INVALID) {
            return of(run, result, directory, false);
        }
        ConsoleSummary summary = new ConsoleSummary(run, result, false);
        summary.opening(summary.card(directory));
        run.notes().forEach(note -> summary.paragraph("note", note));
        summary.nextSteps(Optional.empty(), directory);
        return summary.layout.text();
    }

    /** Returns the card of the worst finding, which has one once it has an id. */
    private Optional<Failure.Card> card(String directory) {
        return result.decided().stream()
                .findFirst()
                .map(worst -> Report.card(run, worst.id(), worst.failures(), List.of(), directory));
    }

    /** Prints the opening, with the evidence between the reason and the gaps. */
    private void opening(Optional<Failure.Card> card) {
        RunInfo info = run.info();
        String subject = info.subject() + " on " + info.system() + ", " + info.environment() + ", seed " + info.seed();
        layout.add(Priority.ESSENTIAL, List.of(OpeningText.title(opening, subject, style)));
        blankLine();
        layout.add(Priority.ESSENTIAL, OpeningText.reason(opening, style));
        // The caller lists what the baseline accepts, and the report has the evidence.
        if (result.verdict() != Verdict.VALID) {
            evidence(card);
        }
        List<Assessment.Row> rows = RunBanner.limits(result);
        if (!rows.isEmpty()) {
            blankLine();
            rows.forEach(row ->
                    paragraph(Priority.DETAIL, "", row.name() + ": " + row.verdict() + " (" + row.reason() + ")"));
        }
        blankLine();
        layout.add(Priority.ESSENTIAL, OpeningText.gaps(opening, Report.hint(run, result), style));
    }

    private void evidence(Optional<Failure.Card> card) {
        boolean ledByReason = opening.furtherFinding().isEmpty();
        card.filter(any -> !ledByReason).ifPresent(worst -> worst.events().forEach(event -> paragraph("", event)));
        CheckerList.of(result.observed()).stream()
                .filter(checker -> checker.verdict() == Verdict.UNKNOWN)
                .skip(result.withoutBaseline() == Verdict.UNKNOWN ? 1 : 0) // the reason is that of the first
                .filter(checker -> !checker.checker().equals(Assessment.LIMITS)) // they have a row of their own
                .forEach(checker -> paragraph("", "also unknown, " + checker.checker() + ": " + checker.reason()));
        if (result.withoutBaseline() == Verdict.INVALID) {
            violation(ledByReason);
            furtherFailures();
        }
    }

    private void violation(boolean ledByReason) {
        RunDiagram diagram = RunDiagram.of(run, Report.end(run));
        if (ledByReason && diagram.drawsLaterViolation()) {
            Failure first = result.observed().failures().getFirst();
            facts(diagram.eventsBefore(first), diagram.activeFaults(List.of(), first));
            return;
        }
        if (!diagram.table().isEmpty()) {
            blankLine();
            diagram.table().forEach(row -> line("", row));
        }
        if (!diagram.cause().isEmpty()) {
            blankLine();
            paragraph("", diagram.cause());
        }
        facts(diagram.facts(), diagram.activeFaults(List.of()));
    }

    private void facts(List<String> facts, Optional<String> activeFaults) {
        if (!facts.isEmpty()) {
            blankLine();
            facts.forEach(fact -> paragraph("", fact));
        }
        activeFaults.ifPresent(sentence -> paragraph("", sentence));
    }

    /** Counts the failures by kind, and describes the findings after the worst. */
    private void furtherFailures() {
        List<Failure> violations = result.attribution().failures().stream()
                .filter(failure -> !failure.exceedsLimit())
                .toList();
        List<Failure> anomalies = violations.stream()
                .filter(failure -> failure.systemFailure().isEmpty())
                .toList();
        if (violations.size() > 1) {
            blankLine();
        }
        if (anomalies.size() > 1) {
            paragraph("found", anomalies.stream().map(ConsoleSummary::count).collect(Collectors.joining(", ")));
        }
        // The count suffices for the consequences of another violation.
        result.findings().stream()
                .skip(1)
                .map(Finding::lead)
                .filter(failure -> !failure.exceedsLimit())
                .limit(MAX_FURTHER_FINDINGS)
                .forEach(failure -> paragraph("also", failure.message()));
        violations.stream()
                .filter(failure -> failure.systemFailure().isPresent())
                .forEach(failure -> paragraph("system", count(failure)));
    }

    private static String count(Failure failure) {
        return failure.anomaly() + " × " + Formats.count(failure.count());
    }

    private void events() {
        RunDescription.guarantee(run, result.withoutBaseline()).ifPresent(sentence -> paragraph("model", sentence));
        load();
        errors(Aggregates.of(run).unexpected(), run.isExcerpt() ? "history/" : "history.jsonl");
        for (CheckResult checker : CheckerSection.checkers(run.result())) {
            checker.details(CheckResult.Summary.class)
                    .ifPresent(metrics -> paragraph(Priority.NOTE, "metrics", metrics.summary()));
        }
        line("faults", RunDescription.allFaultCounts(run));
        layout.add(Priority.DETAIL, style.list(RunDescription.faultFamilies(run.faults())));

        CheckerSection.checkers(run.result()).stream()
                .filter(checker -> checker.checker().equals(ProtocolReport.NAME))
                .forEach(checker -> protocol(checker, run.info()));
        RunDescription.caveats(run, result.withoutBaseline())
                .forEach(concern -> paragraph(Priority.NOTE, "note", concern));
        blankLine();
    }

    /** Never cuts a violation, whatever excused it, nor a gap in the check, or whether a product was checked. */
    private void protocol(CheckResult checker, RunInfo info) {
        if (checker.verdict() != Verdict.VALID) {
            ProtocolReport.excusedIn(checker).ifPresent(excused -> paragraph("raft", excused));
            return;
        }
        boolean routine = checker.details(ProtocolReport.class)
                .filter(report -> !info.versions().containsKey(RunInfo.RAFT_LIBRARY))
                .filter(report -> report.notChecked().isEmpty() && report.syncs() > 0)
                .filter(report -> report.findings().isEmpty() && report.excused() == 0)
                .isPresent();
        paragraph(routine ? Priority.NOTE : Priority.ESSENTIAL, "raft", checker.reason());
    }

    private void load() {
        RunMetrics metrics = Aggregates.of(run).metrics();
        long total = metrics.all().total();
        if (total + metrics.bookkeeping() == 0) {
            line("load", "No operation was recorded.");
            return;
        }
        line(
                "load",
                Formats.count(total, "operation") + " in " + Formats.duration(metrics.span())
                        + RunDescription.bookkeeping(metrics));
        layout.add(Priority.ESSENTIAL, style.list(RunDescription.outcomes(metrics)));
        if (total == 0) {
            return;
        }
        AvailabilityMetrics availability = AvailabilityMetrics.in(RunDescription.availability(run));
        List<Tables.Gaps> gaps = Tables.Gaps.of(availability);
        unavailability("max unavailable", gaps, Tables.Gaps::longest);
        if (result.observed().failed()) {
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

    /** Prints the unexpected errors. A count without a message tells nothing, so the first always stays. */
    private void errors(UnexpectedErrors errors, String history) {
        if (errors.total() == 0) {
            return;
        }
        line("errors", Formats.count(errors.total()) + " unexpected");
        // Not wrapped, so that a message can be searched for.
        List<String> lines = new ArrayList<>();
        errors.groups().forEach(error -> lines.add(style.line("", RunDescription.error(error))));
        long hidden = errors.total()
                - errors.groups().stream()
                        .mapToLong(UnexpectedErrors.Group::count)
                        .sum();
        if (hidden > 0) {
            lines.add(style.line("", "and " + Formats.count(hidden) + " more in " + history));
        }
        layout.add(Priority.ESSENTIAL, lines.subList(0, 1));
        layout.add(Priority.PERFORMANCE, lines.subList(1, lines.size()));
    }

    private void nextSteps(Optional<Failure.Card> card, String directory) {
        card.ifPresent(worst -> {
            line("id", Texts.oneLine(worst.id()));
            line("build", Texts.oneLine(worst.build()));
        });
        if (result.observed().unwritten().isEmpty() || Files.exists(Path.of(directory, "report.html"))) {
            command("report", directory + "/report.html");
        }
        if (run.info().commandLine().isEmpty()) {
            command("repeat", "the same test with seed = " + run.info().seed());
        } else if (card.isPresent()) {
            command("replay", card.get().command());
        } else {
            command("repeat", CommandLine.of(run.info().commandLine()));
        }
    }

    private void paragraph(String label, String text) {
        paragraph(Priority.ESSENTIAL, label, text);
    }

    private void paragraph(Priority priority, String label, String text) {
        layout.add(priority, style.paragraph(label, text));
    }

    private void line(String label, String text) {
        layout.add(Priority.ESSENTIAL, List.of(style.line(label, text)));
    }

    private void command(String label, String command) {
        layout.add(Priority.ESSENTIAL, List.of(style.command(label, command)));
    }

    private void blankLine() {
        layout.add(Priority.SPACING, List.of(""));
    }
}
