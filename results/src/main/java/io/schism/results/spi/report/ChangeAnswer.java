package io.schism.results.spi.report;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.Texts;
import io.schism.results.spi.comparison.ChangeCoverage;
import io.schism.results.spi.comparison.ChangeReport;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One of the four answers about a change, in the words that every output uses. Its text has no control characters.
 * Immutable.
 *
 * @param label names the question on the console, in at most 7 characters
 * @param title names the question in a table
 * @param items the first details, each on one line, followed by a count of the others
 */
public record ChangeAnswer(String label, String title, String text, List<String> items) {
    private static final int MAX_ITEMS = 6;
    private static final int MAX_RANGES = 12;
    private static final int MAX_RESPONSE = 110;

    public ChangeAnswer {
        text = Abridged.line(text);
        items = Abridged.list(items, MAX_ITEMS, 0);
    }

    /** Says which of the changed lines ran. */
    public static ChangeAnswer reached(ChangeCoverage coverage) {
        List<String> missed = coverage.missed().stream()
                .map(file -> "never ran: " + file.file() + ":" + ranges(file.lines()))
                .toList();
        return new ChangeAnswer("reached", "Reached", describeCoverage(coverage), missed);
    }

    private static String describeCoverage(ChangeCoverage coverage) {
        Integer lines = coverage.lines();
        Integer reached = coverage.reached();
        if (lines == null || reached == null) {
            return "not measured: " + coverage.note();
        }
        String counts = lines == 0
                ? "no executable line was added or modified"
                : Formats.count(reached) + " of " + Formats.count(lines, "changed line") + " ran";
        return counts + (coverage.note().isEmpty() ? "" : "; " + coverage.note());
    }

    /** Joins ascending numbers, as in {@code 3-5, 9}. */
    private static String ranges(List<Integer> lines) {
        List<String> ranges = new ArrayList<>();
        int start = 0;
        for (int i = 0; i < lines.size(); i++) {
            if (i + 1 == lines.size() || lines.get(i + 1) != lines.get(i) + 1) {
                ranges.add(lines.get(start) + (i == start ? "" : "-" + lines.get(i)));
                start = i + 1;
            }
        }
        return String.join(", ", Abridged.list(ranges, MAX_RANGES, 0));
    }

    /** Says whether the tested build has a failure that the reference lacks. */
    static ChangeAnswer newFailures(Result result, ReferenceComparison comparison) {
        Optional<Failure> found = newFailure(result, comparison);
        List<String> undecided = comparison.undecided().stream()
                .map(finding -> "undecided: " + finding.describeAnomalies() + " (" + finding.reproducerName() + "); "
                        + finding.lead().comparison().describe())
                .toList();
        String episodes = Formats.count(comparison.episodes(), "episode");
        String text;
        if (found.isPresent()) {
            Failure failure = found.get();
            text = wasCompared(failure)
                    ? failure.name() + ": " + failure.comparison().describe()
                    : failure.message();
        } else if (!undecided.isEmpty()) {
            text = "unknown: " + Formats.count(undecided.size(), "failure") + " could be old or new";
        } else {
            text = switch (result.verdict()) {
                case VALID -> "no new failure in " + episodes;
                case UNKNOWN -> "unknown: the search of " + episodes + " was inconclusive";
                case INVALID -> "none shown in " + episodes + "; the failure is old, and --against would accept it";
            };
        }
        return new ChangeAnswer("new", "New", text, undecided);
    }

    /** Without {@code --against}, a run also rejects the failures that the comparison lists. Those are not new. */
    static Optional<Failure> newFailure(Result result, ReferenceComparison comparison) {
        List<Failure> rejected = result.decided().stream()
                .filter(finding -> finding.status() == Status.NEW)
                .flatMap(finding -> finding.failures().stream())
                .toList();
        boolean listed = Stream.concat(comparison.old().stream(), comparison.undecided().stream())
                .flatMap(finding -> finding.anomalies().stream())
                .anyMatch(anomaly -> rejected.stream().map(Failure::anomaly).anyMatch(anomaly::equals));
        return rejected.stream()
                .filter(ChangeAnswer::wasCompared)
                .findFirst()
                .or(() -> listed ? Optional.empty() : rejected.stream().findFirst());
    }

    /** Returns whether there is evidence from the reference, which a difference under {@code --expect-same} has not. */
    private static boolean wasCompared(Failure failure) {
        return !(failure.comparison() instanceof ReferenceEvidence.NoReference);
    }

    /** Lists the failures of the reference that the tested build no longer has. */
    public static ChangeAnswer fixed(ChangeReport report) {
        String text;
        if (!report.fixed().isEmpty()) {
            text = Formats.count(report.fixed().size(), "failure") + " of the reference";
        } else if (report.failure() != null) {
            text = "unknown: the search ended with a failure";
        } else if (report.comparedEpisodes() == 0) {
            text = "unknown: no episode was compared";
        } else {
            text = "no fix seen";
        }
        if (report.unplayedSchedules() > 0
                && (report.failure() == null || !report.fixed().isEmpty())) {
            text += "; not played: " + Formats.count(report.unplayedSchedules(), "schedule") + " of known bugs";
        }
        return new ChangeAnswer(
                "fixed",
                "Fixed",
                text,
                report.fixed().stream().map(ChangeAnswer::describe).toList());
    }

    /** Lists the confirmed differences in behavior. */
    public static ChangeAnswer differences(ChangeReport report) {
        String episodes = Formats.count(report.comparedEpisodes(), "compared episode");
        String text;
        if (!report.differences().isEmpty()) {
            text = Formats.count(report.differences().size(), "difference") + " in " + episodes;
        } else if (report.comparedEpisodes() == 0) {
            text = "unknown: no episode was compared";
        } else {
            text = "no " + (report.unconfirmedDifferences() > 0 ? "confirmed " : "") + "difference in " + episodes;
        }
        if (report.cutShort() > 0) {
            text += " (" + Formats.count(report.cutShort()) + " only in part)";
        }
        if (report.unconfirmedDifferences() > 0) {
            text += "; " + Formats.count(report.unconfirmedDifferences(), "episode") + " had an unconfirmed one";
        }
        return new ChangeAnswer(
                "differs",
                "Behaves differently",
                text,
                report.differences().stream().map(ChangeAnswer::describe).toList());
    }

    private static String describe(ChangeReport.Fix fix) {
        return (fix.bug().isEmpty() ? "" : fix.bug() + ": ") + fix.anomaly() + " (" + fix.reproducer()
                + "); the reference had it in " + fix.reference().describe() + " replays, and this build in "
                + fix.build().describe();
    }

    private static String describe(ChangeReport.Difference difference) {
        ChangeReport.Response response = difference.response();
        String text = difference.kind() + " (" + Formats.count(difference.episodes(), "episode") + ", "
                + difference.reproducer() + ")";
        return response == null
                ? text
                : (response.accepted() ? "accepted " : "") + response.id() + ": " + text + "; the reference returned "
                        + Texts.truncate(response.reference(), MAX_RESPONSE) + ", and this build "
                        + Texts.truncate(response.build(), MAX_RESPONSE);
    }
}
