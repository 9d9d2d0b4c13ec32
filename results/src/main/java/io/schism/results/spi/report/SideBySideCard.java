package io.schism.results.spi.report;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.Texts;
import io.schism.results.spi.comparison.SideBySide;
import io.schism.results.spi.comparison.SideBySide.StepRow;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A {@link SideBySide} that is short enough to read, for the console, Markdown and the template {@code side-by-side}.
 * Its text has no control characters. Immutable.
 *
 * @param context sentences on the cluster, its settings, the injected errors and the first difference
 */
public record SideBySideCard(List<String> context, List<ShownStep> steps) {
    private static final int STEPS_BEFORE = 3;
    private static final int STEPS_FROM_DIFFERENCE = 5;
    private static final int LAST_STEPS = 3;
    private static final int FIRST_REACTIONS = 3;
    private static final int LAST_REACTIONS = 2;

    /** More than an episode draws, because any of them can be the cause. */
    private static final int MAX_SETTINGS = 64;

    private static final int MAX_INJECTED = 4;
    private static final int WIDTH = 80;
    private static final String INDENT = " ".repeat(8);

    /**
     * A step, or a note on omitted steps.
     *
     * @param both the reactions that the builds share
     * @param build the other reactions of the tested build; empty unless the builds differ
     * @param reference the other reactions of the reference; empty unless the builds differ
     */
    public record ShownStep(String number, String step, List<String> both, List<String> build, List<String> reference) {
        /** Returns whether the builds reacted differently. */
        public boolean differs() {
            return !build.isEmpty();
        }
    }

    /** Keeps the steps around the first difference and the last ones, which have the failure if there is one. */
    public static SideBySideCard of(SideBySide builds) {
        List<StepRow> rows = builds.rows();
        int first = (int) rows.stream().takeWhile(row -> !row.differs()).count();
        int end = Math.min(rows.size(), first + STEPS_FROM_DIFFERENCE);
        int resume = Math.max(end, rows.size() - LAST_STEPS);
        List<ShownStep> steps = new ArrayList<>();
        rows.subList(Math.max(0, first - STEPS_BEFORE), end).forEach(row -> steps.add(show(row)));
        if (resume > end) {
            steps.add(new ShownStep("…", Formats.count(resume - end, "more step"), List.of(), List.of(), List.of()));
        }
        rows.subList(resume, rows.size()).forEach(row -> steps.add(show(row)));
        return new SideBySideCard(context(builds), List.copyOf(steps));
    }

    private static List<String> context(SideBySide builds) {
        List<String> sentences = new ArrayList<>();
        sentences.add("Cluster: " + Abridged.line(builds.cluster()) + ".");
        List<String> settings = new TreeMap<>(builds.settings())
                .entrySet().stream().map(String::valueOf).toList();
        if (!settings.isEmpty()) {
            sentences.add("Settings: " + String.join(", ", Abridged.list(settings, MAX_SETTINGS, 0)) + ".");
        }
        if (!builds.injected().isEmpty()) {
            sentences.add("Injected: " + String.join("; ", Abridged.list(builds.injected(), 0, MAX_INJECTED)) + ".");
        }
        sentences.add(builds.rows().stream()
                .filter(StepRow::differs)
                .findFirst()
                .map(row -> "The builds first differ in " + (row.number() == 0 ? "the setup" : "step " + row.number())
                        + ".")
                .orElse("No difference was observed in these steps."));
        return List.copyOf(sentences);
    }

    /** Separates the shared reactions, so that many of them cannot displace the one that differs. */
    private static ShownStep show(StepRow row) {
        List<String> build = without(row.build(), row.reference());
        List<String> reference = without(row.reference(), row.build());
        if (row.differs() && build.isEmpty() && reference.isEmpty()) { // only the order differs
            build = row.build();
            reference = row.reference();
        }
        List<String> both = without(row.build(), build);
        List<String> nothing = row.differs() ? List.of(both.isEmpty() ? "nothing" : "nothing else") : List.of();
        return new ShownStep(
                Integer.toString(row.number()),
                Abridged.line(row.step()),
                Abridged.list(both, 1, 1),
                build.isEmpty() ? nothing : Abridged.list(build, FIRST_REACTIONS, LAST_REACTIONS),
                reference.isEmpty() ? nothing : Abridged.list(reference, FIRST_REACTIONS, LAST_REACTIONS));
    }

    /** Removes one occurrence for each of the others, since sending a message twice is a difference. */
    private static List<String> without(List<String> reactions, List<String> others) {
        List<String> rest = new ArrayList<>(reactions);
        others.forEach(rest::remove);
        return rest;
    }

    /** Returns the lines for a console of 80 columns, on which one build is above the other. They are indented by 8. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        context.forEach(sentence -> lines.addAll(wrap(INDENT, sentence)));
        for (ShownStep step : steps) {
            lines.addAll(wrap("%6s  ".formatted(step.number()), step.step()));
            step.both().forEach(reaction -> lines.addAll(wrap(INDENT + "  both       ", reaction)));
            step.reference().forEach(reaction -> lines.addAll(wrap(INDENT + "- reference  ", reaction)));
            step.build().forEach(reaction -> lines.addAll(wrap(INDENT + "+ build      ", reaction)));
        }
        return lines;
    }

    private static List<String> wrap(String prefix, String text) {
        List<String> lines = new ArrayList<>();
        for (String line : Texts.wrap(CommandLine.unbreakableParts(Texts.oneLine(text)), WIDTH - prefix.length())) {
            lines.add((lines.isEmpty() ? prefix : " ".repeat(prefix.length())) + line);
        }
        return lines;
    }

    /** Returns a paragraph and a table, in which the reactions that differ are bold. It ends with a newline. */
    public String markdown() {
        StringBuilder text =
                new StringBuilder(context.stream().map(MarkdownText::escape).collect(Collectors.joining("<br>")));
        text.append("\n\n| | Step | Reference | Tested build |\n| --: | --- | --- | --- |\n");
        for (ShownStep step : steps) {
            text.append("| %s | %s | %s | %s |\n"
                    .formatted(
                            step.number(),
                            MarkdownText.escape(step.step()),
                            cell(step.both(), step.reference()),
                            cell(step.both(), step.build())));
        }
        return text.toString();
    }

    private static String cell(List<String> shared, List<String> own) {
        return Stream.concat(
                        shared.stream().map(MarkdownText::escape),
                        own.stream().map(reaction -> "<b>" + MarkdownText.escape(reaction) + "</b>"))
                .collect(Collectors.joining("<br>"));
    }
}
