package io.schism.results.spi.report;

import io.schism.results.spi.cluster.RunDiagram;
import io.schism.results.spi.logs.MergedLog;
import io.schism.results.spi.result.Opening;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.verdict.BugLabel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Formats a run as a bug report in GitHub-flavored Markdown, for readers who do not have the run. Single-use. */
final class IssueText {
    private final RunRecord run;
    private final RunInfo info;
    private final Presentation presentation;
    private final LeaseIds leaseIds;
    private final LocalPaths paths;
    private final StringBuilder text = new StringBuilder();

    private IssueText(RunRecord run, LeaseIds leaseIds, LocalPaths paths) {
        this.run = run;
        this.info = run.info();
        this.presentation = Presentation.of(run);
        this.leaseIds = leaseIds;
        this.paths = paths;
    }

    /** Returns the report. Its first line is the title. */
    static String of(
            RunRecord run,
            Result result,
            String title,
            Optional<BugLabel> bug,
            RunDiagram diagram,
            Optional<String> activeFaults,
            MergedLog logs,
            Path directory) {
        IssueText issue = new IssueText(run, LeaseIds.of(run, logs.format()), new LocalPaths(run.info(), directory));
        issue.paragraph("# " + issue.escape(title));
        issue.outcome(result, bug, diagram, activeFaults);
        issue.logs(logs);
        issue.setup();
        issue.steps();
        issue.testFile(directory.resolve(TestFile.NAME));
        bug.filter(BugLabel::confirmed)
                .map(BugLabel::standalone)
                .filter(file -> !file.isEmpty())
                .ifPresent(file ->
                        issue.paragraph("This bug also has a standalone reproduction that does not need Schism: "
                                + issue.escape(file) + " in Schism's source repository."));
        return issue.text.toString().stripTrailing() + "\n";
    }

    private void outcome(Result result, Optional<BugLabel> bug, RunDiagram diagram, Optional<String> activeFaults) {
        paragraph(OpeningText.markdown(Opening.of(result).map(this::portable), ""));
        paragraph(escape(VerdictMeaning.of(result, info.timeFormat())));
        bug.ifPresent(label -> paragraph(escape(label.summary())));
        if (!diagram.table().isEmpty()) {
            paragraph("## Evidence");
            paragraph(presentation.timeLegend()
                    + (info.origin() == null ? "" : ", at " + info.origin())
                    + ". ✗ marks the response that no correct system could have returned.");
            code("text", leaseIds.printedIn(String.join("\n", diagram.fullTable())));
            if (!diagram.cause().isEmpty()) {
                paragraph(escape(diagram.cause()));
            }
        }
        activeFaults.ifPresent(sentence -> paragraph(escape(sentence)));
        diagram.facts().forEach(fact -> paragraph(escape(leaseIds.printedIn(fact))));
    }

    private void logs(MergedLog logs) {
        long time = RunDiagram.violationTime(run).orElse(Report.end(run));
        List<String> lines = logs.excerpt(time, leaseIds.spellings());
        if (logs.empty()) {
            return;
        }
        paragraph("## Node logs");
        if (lines.isEmpty()) {
            paragraph("The merged log has no line near " + info.timeFormat().moment(time) + ".");
            return;
        }
        List<String> members = logs.nodeByMemberId().entrySet().stream()
                .map(member -> member.getValue() + " = " + member.getKey())
                .sorted()
                .toList();
        paragraph(escape("Selected lines around " + info.timeFormat().moment(time) + "."
                + (members.isEmpty() ? "" : " Member IDs: " + String.join(", ", members) + ".")));
        code("text", paths.removeFrom(String.join("\n", lines)));
    }

    private void setup() {
        paragraph("## Version and settings");
        text.append("| Name | Value |\n| --- | --- |\n");
        row("environment", info.environment());
        info.versions().forEach(this::row);
        info.settings().forEach((name, value) -> {
            if (!info.versions().containsKey(name)) {
                row(name, value);
            }
        });
        text.append('\n');
    }

    private void row(String name, String value) {
        if (!value.isEmpty()) {
            text.append("| " + escape(name) + " | " + escape(value) + " |\n");
        }
    }

    private void steps() {
        paragraph("## Steps to reproduce");
        List<String> steps = presentation.stepsToReproduce();
        for (int i = 0; i < steps.size(); i++) {
            text.append(i + 1).append(". ").append(escape(steps.get(i))).append('\n');
        }
        text.append(steps.isEmpty() ? "" : "\n");
        if (!info.commandLine().isEmpty()) {
            if (!steps.isEmpty()) {
                paragraph(
                        "This Schism command repeats the requests and faults. Thread and network timing will differ.");
            }
            code("sh", CommandLine.of(paths.portableCommand()));
        }
        presentation
                .reproducer()
                .ifPresent(file ->
                        paragraph("The search wrote the steps to `" + file + "`, which `schism replay` plays again."));
    }

    /** Adds the stored test if it lists faults, which no command line can spell out. */
    private void testFile(Path stored) {
        if (info.hasInlinePlan() && Files.isRegularFile(stored)) {
            paragraph("The test file of that command:");
            code("yaml", paths.removeFrom(TestFile.format(TestFile.read(stored)).stripTrailing()));
        }
    }

    private void paragraph(String markdown) {
        text.append(markdown).append("\n\n");
    }

    private void code(String language, String content) {
        paragraph(MarkdownText.block(language, content));
    }

    private String portable(String prose) {
        return paths.removeFrom(leaseIds.printedIn(prose));
    }

    private String escape(String prose) {
        return MarkdownText.escape(portable(prose));
    }
}
