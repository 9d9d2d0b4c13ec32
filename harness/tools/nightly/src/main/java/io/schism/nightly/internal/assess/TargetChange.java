package io.schism.nightly.internal.assess;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.nightly.internal.store.CampaignMetrics;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Purpose;
import io.schism.results.spi.comparison.ChangeCoverage;
import io.schism.results.spi.comparison.ChangeCoverage.SourceLines;
import io.schism.results.spi.comparison.ChangeReport;
import io.schism.results.spi.comparison.ChangeReport.Difference;
import io.schism.results.spi.comparison.ChangeReport.Fix;
import io.schism.results.spi.report.ChangeAnswer;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.store.RunFile;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.verdict.Status;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What all searches on one target have learned about its change from the reference. Immutable.
 *
 * @param target the name of the target in lock-step
 * @param newFailures the ids of the new failures that the searches found
 * @param conclusive whether no search left a failure undecided, or stayed inconclusive after its retry
 * @param report their merged reports, whose schedules are relative to the campaign's directory
 */
public record TargetChange(
        String target, long episodes, List<String> newFailures, boolean conclusive, ChangeReport report) {
    private record Search(CampaignRun run, ChangeReport report) {
        String locate(String schedule) {
            return run.directory() + "/" + schedule;
        }
    }

    /** Returns the change of each target on which a search has compared two builds. */
    static List<TargetChange> of(Path directory, List<CampaignRun> runs, Gate gate) {
        Map<String, List<CampaignRun>> byTarget = runs.stream()
                .filter(run -> run.purpose() instanceof Purpose.Planned)
                .collect(Collectors.groupingBy(CampaignRun::target, TreeMap::new, Collectors.toList()));
        List<TargetChange> changes = new ArrayList<>();
        byTarget.forEach((target, own) -> {
            List<Search> searches = own.stream()
                    .flatMap(run -> storedBy(run, directory).map(report -> new Search(run, report)).stream())
                    .toList();
            if (!searches.isEmpty()) {
                changes.add(new TargetChange(
                        target,
                        CampaignMetrics.episodes(own),
                        newFailuresIn(own, gate),
                        areConclusive(own),
                        merge(searches, runs)));
            }
        });
        return changes;
    }

    /** Returns the report of a run in a campaign's directory; empty unless it is a search with a readable one. */
    public static Optional<ChangeReport> storedBy(CampaignRun run, Path directory) {
        if (run.directory().isEmpty()) {
            return Optional.empty();
        }
        try {
            return RunFile.CHANGE.read(directory.resolve(run.directory()));
        } catch (RunStoreException damaged) {
            return Optional.empty(); // no verdict depends on it, and its episodes then do not count as compared
        }
    }

    private static List<String> newFailuresIn(List<CampaignRun> runs, Gate gate) {
        return runs.stream()
                .flatMap(run -> gate.decide(run).stream())
                .filter(decision -> decision.status() == Status.NEW)
                .map(Finding::id)
                .distinct()
                .toList();
    }

    private static boolean areConclusive(List<CampaignRun> runs) {
        Map<Purpose, CampaignRun> lastAttempts = new LinkedHashMap<>();
        runs.forEach(run -> lastAttempts.put(run.purpose(), run));
        return runs.stream().allMatch(run -> run.undecidedFindings().isEmpty())
                && lastAttempts.values().stream().noneMatch(CampaignRun::inconclusive);
    }

    private static ChangeReport merge(List<Search> searches, List<CampaignRun> runs) {
        List<ChangeReport> reports = searches.stream().map(Search::report).toList();
        return new ChangeReport(
                reports.stream()
                        .map(ChangeReport::change)
                        .reduce(TargetChange::mergeCoverage)
                        .orElseThrow(),
                reports.stream().mapToLong(ChangeReport::comparedEpisodes).sum(),
                reports.stream().mapToLong(ChangeReport::cutShort).sum(),
                reports.stream().mapToLong(ChangeReport::unconfirmedDifferences).sum(),
                differences(searches),
                fixes(searches, runs),
                reports.stream().mapToInt(ChangeReport::unplayedSchedules).min().orElseThrow(),
                null);
    }

    /** A line is missed only if both have missed it. A search that measured nothing has reached nothing. */
    private static ChangeCoverage mergeCoverage(ChangeCoverage one, ChangeCoverage other) {
        Integer before = one.reached();
        if (before == null || other.reached() == null) {
            return before == null ? other : one;
        }
        int reached = before;
        List<SourceLines> missed = new ArrayList<>();
        for (SourceLines file : one.missed()) {
            List<Integer> inBoth = other.missed().stream()
                    .filter(same -> same.file().equals(file.file()))
                    .flatMap(same -> same.lines().stream())
                    .filter(file.lines()::contains)
                    .toList();
            reached += file.lines().size() - inBoth.size();
            if (!inBoth.isEmpty()) {
                missed.add(new SourceLines(file.file(), inBoth));
            }
        }
        return new ChangeCoverage(one.lines(), reached, missed, one.note().isEmpty() ? other.note() : one.note());
    }

    private static List<Difference> differences(List<Search> searches) {
        Map<String, Difference> byKind = new LinkedHashMap<>();
        for (Search search : searches) {
            for (Difference found : search.report.differences()) {
                Difference located = new Difference(
                        found.kind(),
                        found.episodes(),
                        search.locate(found.reproducer()),
                        found.steps(),
                        found.continuations(),
                        found.builds(),
                        found.response());
                byKind.merge(found.kind(), located, TargetChange::mergeDifference);
            }
        }
        return byKind.values().stream()
                .sorted(Comparator.comparingLong(Difference::episodes).reversed())
                .toList();
    }

    private static Difference mergeDifference(Difference one, Difference other) {
        Difference shorter = other.steps() < one.steps() ? other : one;
        return new Difference(
                one.kind(),
                one.episodes() + other.episodes(),
                shorter.reproducer(),
                shorter.steps(),
                one.continuations() + other.continuations(),
                shorter.builds(),
                shorter.response());
    }

    private static List<Fix> fixes(List<Search> searches, List<CampaignRun> runs) {
        Map<String, Fix> byCause = new LinkedHashMap<>();
        for (Search search : searches) {
            List<CampaignRun> ofBuild =
                    runs.stream().filter(run -> mayShareBuild(run, search.run)).toList();
            for (Fix fix : search.report.fixed()) {
                if (ofBuild.stream().noneMatch(run -> lists(run, fix) || mayHaveAccepted(run, fix, search.run))) {
                    byCause.putIfAbsent(
                            fix.bug().isEmpty() ? fix.anomaly() : fix.bug(),
                            new Fix(
                                    fix.anomaly(),
                                    fix.bug(),
                                    fix.message(),
                                    search.locate(fix.reproducer()),
                                    fix.reference(),
                                    fix.build()));
                }
            }
        }
        return List.copyOf(byCause.values());
    }

    private static boolean mayShareBuild(CampaignRun one, CampaignRun other) {
        return one.build().isEmpty() || other.build().isEmpty() || one.build().equals(other.build());
    }

    private static boolean lists(CampaignRun run, Fix fix) {
        return run.failures().stream().anyMatch(failure -> isSame(fix, failure.bug(), List.of(failure.anomaly())))
                || Stream.concat(run.oldFindings().stream(), run.undecidedFindings().stream())
                        .anyMatch(found -> isSame(fix, found.bug(), found.anomalies()));
    }

    /** Failures with the same anomaly are the same, unless different known bugs explain them. */
    private static boolean isSame(Fix fix, String bug, List<Anomaly> anomalies) {
        return (bug.isEmpty() || fix.bug().isEmpty())
                ? anomalies.stream().map(Anomaly::id).anyMatch(fix.anomaly()::equals)
                : bug.equals(fix.bug());
    }

    /**
     * A search keeps only the id of a failure that the baseline accepts. That may be an unexplained failure that
     * another search has seen fixed, unless that search had the id too.
     */
    private static boolean mayHaveAccepted(CampaignRun run, Fix fix, CampaignRun finder) {
        return fix.bug().isEmpty()
                ? !CampaignMetrics.accepted(finder).containsAll(CampaignMetrics.accepted(run))
                : run.passedOver(fix.bug());
    }

    public String heading() {
        return "The change on " + target;
    }

    /** Returns what was reached, what is new, what is fixed and what behaves differently. */
    public List<ChangeAnswer> answers() {
        return List.of(
                ChangeAnswer.reached(report.change()),
                new ChangeAnswer("new", "New", describeNewFailures(), List.of()),
                ChangeAnswer.fixed(report),
                ChangeAnswer.differences(report));
    }

    private String describeNewFailures() {
        if (!newFailures.isEmpty()) {
            return Formats.count(newFailures.size(), "new failure") + ": " + String.join(", ", newFailures);
        }
        return conclusive
                ? "no new failure in " + Formats.count(episodes, "episode")
                : "unknown: a search was inconclusive";
    }
}
