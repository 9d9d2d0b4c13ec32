package io.schism.results.report;

import io.schism.checkers.Amounts;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.stats.UnexpectedErrors;
import io.schism.nemesis.Coverage;
import io.schism.results.RunInfo;
import io.schism.results.RunRecord;
import io.schism.results.cluster.Exposures;
import io.schism.results.cluster.RunDiagram;
import io.schism.results.figures.AvailabilityFigures;
import io.schism.results.figures.OperationFigures;
import io.schism.results.figures.RunFigures;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The console summary of a run: the verdict, its reason, key metrics and the commands to run next. The HTML report has
 * the rest.
 */
public final class ConsoleSummary {
    /** The key of a checker detail that holds a one-sentence summary to print after every run. */
    private static final String IN_SHORT = "summary";

    private static final int INDENT = 8;
    private static final int WIDTH = 80;
    private static final int COVERAGE_ROWS = 6;
    private static final String BOLD = "\u001b[1m";
    private static final String RESET = "\u001b[0m";

    private final StringBuilder text = new StringBuilder();
    private final boolean colours;

    private ConsoleSummary(boolean colours) {
        this.colours = colours;
    }

    /**
     * Returns the summary. Every line ends with a newline.
     *
     * @param directory the run directory, as the user typed it
     * @param colours whether to use ANSI colours
     */
    public static String of(RunRecord run, String directory, boolean colours) {
        ConsoleSummary summary = new ConsoleSummary(colours);
        summary.verdict(run);
        summary.events(run);
        summary.next(run.info(), directory);
        return summary.text.toString();
    }

    /**
     * Returns the message for a failed test. For an invalid run, this is the counterexample and the report's path. For
     * any other run it is the whole summary, because the problem may appear in any section.
     *
     * @param directory the run directory
     */
    public static String ofFailure(RunRecord run, String directory) {
        if (run.result() == null || run.result().verdict() != Verdict.INVALID) {
            return of(run, directory, false);
        }
        ConsoleSummary summary = new ConsoleSummary(false);
        summary.verdict(run);
        summary.next(run.info(), directory);
        return summary.text.toString();
    }

    private void verdict(RunRecord run) {
        Headline headline = Headline.of(run.result());
        RunInfo info = run.info();
        text.append(marked(colour(headline.verdict()), headline.verdict().toUpperCase(Locale.ROOT)))
                .append("  ")
                .append(info.workload())
                .append(" on ")
                .append(info.system())
                .append(", ")
                .append(info.environment())
                .append(", seed ")
                .append(info.seed())
                .append("\n\n");
        paragraph("", headline.reason(), BOLD);
        for (CheckResult checker : Headline.checkers(run.result())) {
            String words = checker.checker() + ": " + checker.reason();
            boolean inHeadline =
                    headline.reason().equals(words) || headline.reason().equals(checker.reason());
            if (checker.verdict() != Verdict.VALID && !inHeadline) {
                paragraph("", "also " + checker.verdict().word() + ", " + words, "");
            }
        }
        if (run.result() != null && run.result().verdict() == Verdict.INVALID) {
            contradiction(run);
        }
        text.append('\n');
    }

    private void contradiction(RunRecord run) {
        RunDiagram diagram = RunDiagram.of(run, Report.end(run));
        if (!diagram.table().isEmpty()) {
            text.append('\n');
            diagram.table().forEach(row -> line("", row.replaceAll("[\\p{Cc}\\p{Cf}]", "\uFFFD"), ""));
        }
        if (!diagram.cause().isEmpty()) {
            text.append('\n');
            paragraph("", diagram.cause(), "");
        }
    }

    private void events(RunRecord run) {
        load(run);
        errors(UnexpectedErrors.in(run.history()));
        for (CheckResult checker : Headline.checkers(run.result())) {
            if (checker.details().get(IN_SHORT) instanceof String words) {
                paragraph("metrics", words, "");
            }
        }
        line("faults", RunDescription.faultCounts(run.faults()), "");
        list(RunDescription.faultFamilies(run.faults()));
        if (run.result() != null && run.result().verdict() == Verdict.VALID) {
            coverage(Exposures.counted(run.result()));
        }
        RunDescription.concerns(run).forEach(concern -> paragraph("note", concern, ""));
        text.append('\n');
    }

    private void load(RunRecord run) {
        RunFigures figures = RunFigures.of(run.history());
        long total = figures.all().total();
        if (total + figures.bookkeeping() == 0) {
            line("load", "No operation was recorded.", "");
            return;
        }
        line(
                "load",
                Amounts.count(total, "operation") + " in " + Amounts.duration(figures.span())
                        + RunDescription.bookkeeping(figures),
                "");
        list(RunDescription.outcomes(figures));
        if (total == 0) {
            return;
        }
        AvailabilityFigures availability = AvailabilityFigures.of(run);
        List<Tables.Gaps> gaps = Tables.Gaps.of(availability);
        if (run.result() != null && run.result().verdict() == Verdict.INVALID) {
            unavailability("max unavailable", gaps, Tables.Gaps::longest); // leave the screen to the violation
            return;
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("", "ok", "failed", "indeterminate", "p50", "p99", "max unavailable"));
        if (figures.reads().total() > 0) {
            rows.add(row("reads", figures.reads(), availability.longestRead()));
        }
        if (figures.writes().total() > 0) {
            rows.add(row("writes", figures.writes(), availability.longestWrite()));
        }
        table(rows);
        // This is what a campaign compares with its outage limit.
        if (gaps.stream().anyMatch(kind -> !kind.longest().equals(kind.withMajority()))) {
            unavailability("max unavailable with a majority up", gaps, Tables.Gaps::withMajority);
        }
    }

    private void unavailability(String title, List<Tables.Gaps> gaps, Function<Tables.Gaps, String> duration) {
        if (!gaps.isEmpty()) {
            List<String> kinds = gaps.stream()
                    .map(kind -> kind.kind() + " " + duration.apply(kind))
                    .toList();
            line("", title + ": " + String.join(", ", kinds), "");
        }
    }

    private static List<String> row(String kind, OperationFigures figures, @Nullable Double unavailableMillis) {
        return List.of(
                kind,
                Amounts.count(figures.ok()),
                Amounts.count(figures.refused() + figures.unserved()),
                Amounts.count(figures.info()),
                figures.ok() == 0 ? "–" : Amounts.duration(figures.p50()),
                figures.ok() == 0 ? "–" : Amounts.duration(figures.p99()),
                Amounts.millis(unavailableMillis));
    }

    private void errors(UnexpectedErrors errors) {
        if (errors.total() > 0) {
            line("errors", Amounts.count(errors.total()) + " unexpected", "");
            // Not wrapped, so that a message can be searched for.
            errors.groups().forEach(error -> line("", RunDescription.error(error), ""));
            long hidden = errors.total()
                    - errors.groups().stream()
                            .mapToLong(UnexpectedErrors.Group::count)
                            .sum();
            if (hidden > 0) {
                line("", "and " + Amounts.count(hidden) + " more in history.jsonl", "");
            }
        }
    }

    private void coverage(Map<Coverage, @Nullable Long> counts) {
        if (counts.isEmpty()) {
            return;
        }
        List<Map.Entry<String, String>> rows = new ArrayList<>();
        counts.forEach((item, count) -> {
            if (count != null && count > 0) {
                rows.add(Map.entry(Amounts.count(count), item.label(count)));
            }
        });
        line("covered", rows.size() + " of " + counts.size() + " failure conditions", "");
        List<Map.Entry<String, String>> shown = rows.subList(0, Math.min(COVERAGE_ROWS, rows.size()));
        int width = shown.stream().mapToInt(row -> row.getKey().length()).max().orElse(0);
        shown.forEach(row -> line("", padLeft(row.getKey(), width) + "  " + row.getValue(), ""));
        if (shown.size() < rows.size()) {
            line("", "and " + (rows.size() - shown.size()) + " more in the report", "");
        }
        Exposures.gaps(counts).forEach(gap -> paragraph("", gap, ""));
    }

    /** Prints rows with the first column aligned left and the others aligned right. */
    private void table(List<List<String>> rows) {
        for (List<String> row : rows) {
            StringBuilder cells = new StringBuilder();
            for (int i = 0; i < row.size(); i++) {
                int column = i;
                int width = rows.stream()
                        .mapToInt(each -> each.get(column).length())
                        .max()
                        .orElse(0);
                String cell = row.get(i);
                cells.append(i == 0 ? cell + " ".repeat(width - cell.length()) : padLeft(cell, width + 2));
            }
            line("", cells, "");
        }
    }

    private static String padLeft(String cell, int width) {
        return " ".repeat(width - cell.length()) + cell;
    }

    /** Prints comma-separated items, breaking lines only between items. */
    private void list(List<String> items) {
        StringBuilder line = new StringBuilder();
        for (String item : items) {
            if (line.length() > 0 && INDENT + line.length() + ", ,".length() + item.length() > WIDTH) {
                line("", line.append(','), "");
                line.setLength(0);
            }
            line.append(line.length() == 0 ? "" : ", ").append(printable(item));
        }
        if (line.length() > 0) {
            line("", line, "");
        }
    }

    private void next(RunInfo info, String directory) {
        command("report", directory + "/report.html");
        if (!info.commandLine().isEmpty()) {
            command("repeat", CommandLine.of(info.commandLine()));
            return;
        }
        command("repeat", "the same test with seed = " + info.seed());
    }

    /** Prints a label, followed by text that is wrapped in its own column. */
    private void paragraph(String name, String words, String mark) {
        StringBuilder line = new StringBuilder();
        String before = name;
        for (String word : CommandLine.unbreakableParts(printable(words))) {
            if (INDENT + line.length() + word.length() > WIDTH && line.length() > 0) {
                line(before, line, mark);
                before = "";
                line.setLength(0);
            }
            line.append(word).append(' ');
        }
        line(before, line, mark);
    }

    private void line(String name, CharSequence words, String mark) {
        text.append(pad(name))
                .append(marked(mark, words.toString().stripTrailing()))
                .append('\n');
    }

    /** Prints a command without wrapping, so that it can be copied. */
    private void command(String name, String command) {
        text.append(pad(name)).append(marked(BOLD, printable(command))).append('\n');
    }

    private static String pad(String name) {
        return name + " ".repeat(INDENT - name.length());
    }

    private String marked(String mark, String words) {
        return colours && !mark.isEmpty() ? mark + words + RESET : words;
    }

    /** Removes control characters: text from a tested system must not move the cursor or change colours. */
    private static String printable(String words) {
        return words.replaceAll("\\s+", " ").replaceAll("[\\p{Cc}\\p{Cf}]", "\uFFFD");
    }

    private static String colour(String verdict) {
        return switch (verdict) {
            case "valid" -> "\u001b[1;32m";
            case "invalid" -> "\u001b[1;31m";
            default -> "\u001b[1;33m";
        };
    }
}
