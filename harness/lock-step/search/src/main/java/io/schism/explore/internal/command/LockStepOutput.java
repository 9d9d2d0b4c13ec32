package io.schism.explore.internal.command;

import io.schism.base.spi.text.Texts;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.explore.internal.run.FailureStory;
import io.schism.lockstep.spi.schedule.ScheduleFile;
import io.schism.results.spi.report.OpeningText;
import io.schism.results.spi.run.RunInfo;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Prints the results of {@code explore} and of the replay of a schedule. */
record LockStepOutput(PrintWriter out) {
    /** The words that fit into a line of 80 columns after a label, or one word that does not. */
    private static final Pattern LINE = Pattern.compile("\\S.{0,71}(?= |$)|\\S+");

    private static final Pattern ITEM_LINE = Pattern.compile("\\S.{0,69}(?= |$)|\\S+");
    private static final int MAX_STEPS = 30;

    /** Prints the opening, and the story of the failure if there is one. */
    void headline(RunOutcome outcome, String suffix, Optional<FailureStory> story) {
        RunInfo info = outcome.record().info();
        out.println();
        OpeningText.console(
                        FailureStory.opening(outcome.result(), story),
                        info.workload() + " on " + info.software() + suffix,
                        story.flatMap(FailureStory::rule).stream().toList(),
                        false)
                .forEach(out::println);
        out.println();
        story.ifPresent(found -> row("story", String.join(" ", found.events())));
    }

    /** Prints the last steps of a schedule with their numbers and reactions. */
    void steps(List<ScheduleFile.Line> lines) {
        for (int number = Math.max(1, lines.size() - MAX_STEPS + 1); number <= lines.size(); number++) {
            command(
                    "%6d".formatted(number),
                    withoutPayload(lines.get(number - 1)).toString());
        }
    }

    /** A payload can be long and binary, so only the file has it. */
    private static ScheduleFile.Line withoutPayload(ScheduleFile.Line line) {
        return line.step()
                .applicationRequest()
                .map(request -> new ScheduleFile.Line(line.step().with(request.describe()), line.reaction()))
                .orElse(line);
    }

    /** Prints a label and a text, which is wrapped. Prints nothing if the text is empty. */
    void row(String label, String text) {
        Matcher line = LINE.matcher(Texts.oneLine(text));
        for (String prefix = label; line.find(); prefix = "") {
            command(prefix, line.group());
        }
    }

    /** Prints an item of a list below a row. */
    void item(String text) {
        Matcher line = ITEM_LINE.matcher(Texts.oneLine(text));
        for (String bullet = "- "; line.find(); bullet = "  ") {
            command("", bullet + line.group());
        }
    }

    /** Prints a label and a command or a path, which stays on one line. */
    void command(String label, String text) {
        out.println("%-7s %s".formatted(label, text));
    }
}
