package io.schism.results.spi.report;

import io.schism.base.spi.text.Formats;
import io.schism.results.spi.comparison.ChangeReport;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.comparison.SideBySide;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.store.RunFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * What a search with a reference says about the change, for the console, the report and {@code summary.md}. Immutable.
 *
 * @param build names the tested build
 * @param reference names the reference
 * @param answers reached, new, fixed and behaves differently; only new if the run has no {@link ChangeReport}
 * @param caveat what limits the answers; may be empty
 * @param old counts the old failures; empty if there is none
 * @param examples the run's failure and the most frequent differences, on both builds
 */
public record ChangeSummary(
        String build,
        String reference,
        List<ChangeAnswer> answers,
        String caveat,
        String old,
        List<ChangeExample> examples) {
    private static final int MAX_EXAMPLES = 6;

    /**
     * A schedule on both builds.
     *
     * @param note its length, and whether the search continued from it; may be empty
     * @param schedule its name in the run directory
     * @param command plays it again
     */
    public record ChangeExample(String title, String note, String schedule, String command, SideBySideCard card) {}

    /**
     * Reads the comparison of a run; empty if it had no reference.
     *
     * @throws io.schism.results.spi.store.RunStoreException if a file is damaged
     */
    public static Optional<ChangeSummary> read(RunInfo info, Result result, Path directory) {
        return RunFile.COMPARISON.read(directory).map(comparison -> of(info, result, directory, comparison));
    }

    /** Like {@link #read}, for a comparison that is at hand. */
    public static ChangeSummary of(RunInfo info, Result result, Path directory, ReferenceComparison comparison) {
        ReferenceComparison.Build reference = comparison.reference();
        Optional<ChangeReport> change = RunFile.CHANGE.read(directory).filter(_ -> !reference.unchanged());
        ChangeAnswer failures = ChangeAnswer.newFailures(result, comparison);
        boolean endedEarly = change.isPresent()
                && ChangeAnswer.newFailure(result, comparison).isPresent();
        boolean onlySettingsDiffer =
                info.build().equals(reference.describe()) && !info.settings().isEmpty();
        String settings = onlySettingsDiffer ? " with " + info.describeSettings() : "";
        return new ChangeSummary(
                name(info.test().find(TestKey.BINARY).orElse(""), info.build() + settings),
                name(reference.program(), reference.describe()),
                change.map(report -> List.of(
                                ChangeAnswer.reached(report.change()),
                                failures,
                                ChangeAnswer.fixed(report),
                                ChangeAnswer.differences(report)))
                        .orElse(List.of(failures)),
                endedEarly
                        ? "A search ends at its first new failure. These answers cover "
                                + Formats.count(comparison.episodes(), "episode") + "."
                        : "",
                countOld(comparison),
                change.map(report -> examples(report, schedule -> replay(info, reference, directory.resolve(schedule))))
                        .orElse(List.of()));
    }

    /** Two builds of one branch have the same version, so the name starts with the user's path. */
    private static String name(String program, String description) {
        return Abridged.line(
                program.isEmpty() || CommandLine.isPlain(program)
                        ? description
                        : PathAliases.OF_THIS_PROCESS.apply(program) + ", " + description);
    }

    private static String countOld(ReferenceComparison comparison) {
        if (comparison.old().isEmpty()) {
            return "";
        }
        long unexplained =
                comparison.old().stream().filter(old -> old.bug().isEmpty()).count();
        return Formats.count(comparison.old().size(), "failure") + " that the reference has too (" + unexplained
                + " unexplained); see the report";
    }

    private static List<ChangeExample> examples(ChangeReport report, UnaryOperator<String> replay) {
        List<ChangeExample> examples = new ArrayList<>();
        SideBySide failure = report.failure();
        // The failure may be one of the differences.
        if (failure != null
                && report.differences().stream()
                        .map(ChangeReport.Difference::builds)
                        .noneMatch(failure::equals)) {
            String schedule = "reproducer.schedule";
            examples.add(new ChangeExample(
                    "The failure on both builds", "", schedule, replay.apply(schedule), SideBySideCard.of(failure)));
        }
        for (ChangeReport.Difference difference : report.differences()) {
            ChangeReport.Response response = difference.response();
            String continued = difference.continuations() == 0
                    ? "no episode"
                    : Formats.count(difference.continuations(), "episode");
            examples.add(new ChangeExample(
                    Abridged.line("Difference: " + difference.kind()),
                    Formats.count(difference.steps(), "step") + "; "
                            + (response == null
                                    ? continued + " continued from there to look for harm."
                                    : response.trials() + "."),
                    difference.reproducer(),
                    replay.apply(difference.reproducer()),
                    SideBySideCard.of(difference.builds())));
        }
        return examples.stream().limit(MAX_EXAMPLES).toList();
    }

    private static String replay(RunInfo info, ReferenceComparison.Build reference, Path schedule) {
        boolean twoBuilds = !reference.program().isEmpty()
                && info.test()
                        .find(TestKey.BINARY)
                        .filter(binary -> !binary.equals(reference.program()))
                        .isPresent();
        return CommandLine.replay(info, schedule.toString())
                + (twoBuilds ? " " + CommandLine.of(List.of("--against", reference.program(), "--repeat", "1")) : "");
    }
}
