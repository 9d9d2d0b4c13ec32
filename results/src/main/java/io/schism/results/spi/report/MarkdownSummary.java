package io.schism.results.spi.report;

import static io.schism.results.spi.report.MarkdownText.escape;

import io.schism.base.spi.text.Formats;
import io.schism.results.spi.report.ChangeSummary.ChangeExample;
import io.schism.results.spi.result.Opening;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Renders the {@code summary.md} of a run in lock-step, for the summary of a CI job or a review. Thread-safe. */
final class MarkdownSummary {
    private MarkdownSummary() {}

    /** Returns the verdict and, if the run had a reference, the answers about the change. */
    static String of(RunRecord run, Result result, Path directory) {
        RunInfo info = run.info();
        List<String> blocks = new ArrayList<>();
        blocks.add(OpeningText.markdown(Opening.of(result), info.workload() + " on " + info.software()));
        ChangeSummary.read(info, result, directory).ifPresent(change -> addChange(blocks, change));
        if (!info.commandLine().isEmpty()) {
            blocks.add("To repeat this run:");
            blocks.add(MarkdownText.block("sh", CommandLine.of(info.commandLine())));
        }
        blocks.add("- Report: [report.html](./report.html)");
        return blocks.stream().filter(block -> !block.isEmpty()).collect(Collectors.joining("\n\n", "", "\n"));
    }

    private static void addChange(List<String> blocks, ChangeSummary change) {
        blocks.add(change.answers().stream()
                .map(MarkdownSummary::row)
                .collect(Collectors.joining("\n", "| | This change |\n| --- | --- |\n", "")));
        blocks.add(change.caveat());
        blocks.add("- Tested build: " + escape(change.build()) + "\n- Reference: " + escape(change.reference())
                + (change.old().isEmpty() ? "" : "\n- Old: " + change.old()));
        String attribute = " open";
        for (ChangeExample example : change.examples()) {
            blocks.add("<details" + attribute + "><summary>" + Formats.xml(example.title()) + "</summary>");
            blocks.add(example.note());
            blocks.add(example.card().markdown().strip());
            blocks.add(MarkdownText.block("sh", example.command()));
            blocks.add("</details>");
            attribute = "";
        }
    }

    private static String row(ChangeAnswer answer) {
        return "| **" + answer.title() + "** | " + escape(answer.text())
                + answer.items().stream().map(item -> "<br>• " + escape(item)).collect(Collectors.joining()) + " |";
    }
}
