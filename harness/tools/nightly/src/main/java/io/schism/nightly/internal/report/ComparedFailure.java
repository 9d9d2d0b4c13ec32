package io.schism.nightly.internal.report;

import io.schism.checkers.Anomaly;
import io.schism.checkers.spi.Formats;
import io.schism.checkers.spi.check.Harm;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.results.spi.comparison.ReferenceComparison.Finding;
import io.schism.results.spi.verdict.Decision;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One cause of failures that do not count against the tested build: an old one, or one that a search left undecided.
 *
 * @param status {@code first seen}, {@code ongoing}, {@code gone} or {@code undecided}
 * @param id the known bug that explains it, or else its fingerprint or, in lock-step, its anomaly
 * @param report where the known bug is described; empty if the failure is unexplained
 * @param rates how often each target had it
 * @param harm the anomalies that clients or operators saw
 * @param evidence why it does not count against the tested build
 * @param link its shortest schedule, or else a run's report, relative to the campaign's directory; may be empty
 * @param command the command that replays it; may be empty
 */
record ComparedFailure(
        String status,
        String id,
        String report,
        List<Rate> rates,
        String message,
        List<Anomaly> harm,
        String evidence,
        String link,
        String command) {
    private static final Comparator<ComparedFailure> URGENCY = Comparator.comparing(ComparedFailure::explained)
            .thenComparing(failure -> failure.harm.stream()
                    .map(Harm::of)
                    .min(Comparator.naturalOrder())
                    .orElse(Harm.BROKEN_RULE))
            .thenComparing(ComparedFailure::id);

    /**
     * How often one target had a failure.
     *
     * @param unit {@code episode} or {@code run}
     */
    record Rate(String target, long occurrences, long total, String unit) {
        private Rate in(List<CampaignRun> runs, long times) {
            return new Rate(target, times, opportunities(target, runs), unit);
        }

        private String describe() {
            return Formats.count(occurrences) + " of " + Formats.count(total, unit) + " on " + target;
        }
    }

    /** A failure in one run, or in some episodes of one search. */
    private record Sighting(
            CampaignRun run,
            String id,
            boolean explained,
            String message,
            List<Anomaly> anomalies,
            ReferenceEvidence comparison,
            Optional<Finding> finding) {
        static Sighting of(CampaignRun run, Finding found) {

            boolean explained = !found.bug().isEmpty();
            return new Sighting(
                    run,
                    explained ? found.bug() : found.anomaly().id(),
                    explained,
                    found.message(),
                    found.anomalies(),
                    found.comparison(),
                    Optional.of(found));
        }

        static Sighting of(CampaignRun run, Decision decision) {
            Failure first = decision.failure();

            return new Sighting(
                    run,
                    decision.id(),
                    !first.bug().isEmpty(),
                    first.message(),
                    decision.failures().stream().map(Failure::anomaly).toList(),
                    first.comparison(),
                    Optional.empty());
        }

        /** A known bug is one cause on every target. Nothing shows that of an unexplained failure. */
        List<String> cause() {
            return explained ? List.of(id) : List.of(id, Fingerprint.series(run.target()));
        }
    }

    /**
     * Returns the old failures of a campaign: the unexplained ones first, each group ordered by harm. They are followed
     * by those that only the previous campaign on their target had.
     */
    static List<ComparedFailure> old(Path directory, List<CampaignRun> runs, EarlierCampaigns earlier, Gate gate) {
        Set<List<String>> before = oldCauses(earlier.runs(), gate).keySet();
        Map<List<String>, List<Sighting>> now = oldCauses(runs, gate);
        List<ComparedFailure> failures = new ArrayList<>();
        now.forEach((cause, group) ->
                failures.add(of(before.contains(cause) ? "ongoing" : "first seen", group, runs, directory)));
        failures.sort(URGENCY);

        Set<List<String>> listed = new HashSet<>(now.keySet());
        listed.addAll(undecidedCauses(runs).keySet());
        Set<String> targets = testedTargets(runs);
        for (int i = earlier.campaigns().size() - 1; i >= 0; i--) {
            EarlierCampaigns.Campaign previous = earlier.campaigns().get(i);
            List<CampaignRun> retested = previous.runs().stream()
                    .filter(run -> targets.contains(Fingerprint.series(run.target())))
                    .toList();
            oldCauses(retested, gate).forEach((cause, group) -> {
                if (listed.add(cause)
                        && runs.stream().noneMatch(run -> run.fingerprints().contains(group.get(0).id))) {
                    failures.add(of("gone", group, retested, directory).absentFrom(runs, previous.name()));
                }
            });
            targets.removeAll(testedTargets(retested));
        }
        return failures;
    }

    /** Returns the failures that searches in lock-step have left undecided. */
    static List<ComparedFailure> undecided(Path directory, List<CampaignRun> runs) {
        return undecidedCauses(runs).values().stream()
                .map(group -> of("undecided", group, runs, directory))
                .sorted(URGENCY)
                .toList();
    }

    private static Map<List<String>, List<Sighting>> oldCauses(List<CampaignRun> runs, Gate gate) {
        return byCause(runs.stream()
                .flatMap(run -> Stream.concat(
                        run.oldFindings().stream().map(found -> Sighting.of(run, found)),
                        gate.decide(run).stream()
                                .filter(decision -> decision.status() == Status.OLD)
                                .map(decision -> Sighting.of(run, decision)))));
    }

    private static Map<List<String>, List<Sighting>> undecidedCauses(List<CampaignRun> runs) {
        return byCause(runs.stream()
                .flatMap(run -> run.undecidedFindings().stream().map(found -> Sighting.of(run, found))));
    }

    private static Map<List<String>, List<Sighting>> byCause(Stream<Sighting> sightings) {
        return sightings.collect(Collectors.groupingBy(Sighting::cause, LinkedHashMap::new, Collectors.toList()));
    }

    private static Set<String> testedTargets(List<CampaignRun> runs) {
        return runs.stream()
                .filter(run -> !run.inconclusive() && !run.regression() && run.wasCompared())
                .map(run -> Fingerprint.series(run.target()))
                .collect(Collectors.toCollection(HashSet::new));
    }

    private static ComparedFailure of(String status, List<Sighting> group, List<CampaignRun> runs, Path directory) {
        Sighting shortest = Collections.min(
                group,
                Comparator.comparing(each -> each.finding.map(Finding::steps).orElse(Integer.MAX_VALUE)));
        CampaignRun run = shortest.run;
        Optional<Path> schedule = shortest.finding
                .map(Finding::reproducer)
                .filter(name -> name.matches("\\w[\\w./-]*"))
                .map(name -> Path.of(run.directory(), name));
        return new ComparedFailure(
                status,
                shortest.id,
                shortest.explained ? "docs/reference/bugs.md#" + shortest.id : "",
                rates(group, runs),
                shortest.message,
                group.stream()
                        .flatMap(each -> each.anomalies.stream())
                        .filter(anomaly -> Harm.of(anomaly) != Harm.BROKEN_RULE)
                        .distinct()
                        .sorted(Comparator.<Anomaly, Harm>comparing(Harm::of).thenComparing(Anomaly::id))
                        .toList(),
                shortest.comparison.describe(),
                schedule.map(Path::toString).orElse(CampaignReport.report(run)),
                CampaignReport.command(directory, run, schedule));
    }

    private static List<Rate> rates(List<Sighting> group, List<CampaignRun> runs) {
        Map<String, List<Sighting>> byTarget = group.stream()
                .collect(Collectors.groupingBy(
                        each -> Fingerprint.series(each.run.target()), TreeMap::new, Collectors.toList()));
        List<Rate> rates = new ArrayList<>();
        for (List<Sighting> onTarget : byTarget.values()) {
            CampaignRun run = onTarget.get(0).run;
            long occurrences = onTarget.stream()
                    .mapToLong(each -> each.finding.map(Finding::episodes).orElse(1L))
                    .sum();
            rates.add(new Rate(run.target(), occurrences, opportunities(run.target(), runs), run.unit()));
        }
        return rates;
    }

    private static long opportunities(String target, List<CampaignRun> runs) {
        return runs.stream()
                .filter(run -> Fingerprint.series(run.target()).equals(Fingerprint.series(target)))
                .filter(run -> !run.regression() || run.hasFailure())
                .mapToLong(CampaignRun::opportunities)
                .sum();
    }

    private ComparedFailure absentFrom(List<CampaignRun> runs, String lastSeen) {
        return new ComparedFailure(
                status,
                id,
                report,
                rates.stream().map(rate -> rate.in(runs, 0)).toList(),
                message,
                harm,
                "campaign " + lastSeen + " had it in " + rate(),
                "",
                "");
    }

    /** Returns whether a known bug explains it. Otherwise, it could also be an artifact of Schism. */
    boolean explained() {
        return !report.isEmpty();
    }

    boolean occurred() {
        return rates.stream().anyMatch(rate -> rate.occurrences > 0);
    }

    String title() {
        return explained() ? id : "unexplained " + id;
    }

    String rate() {
        return rates.stream().map(Rate::describe).collect(Collectors.joining("; "));
    }

    String describeHarm() {
        return harm.isEmpty() ? "none seen" : harm.stream().map(Anomaly::id).collect(Collectors.joining(", "));
    }

    /** Describes it in one line. */
    String describe() {
        return title() + " (" + status + "): " + rate() + "; harm: " + describeHarm()
                + (explained() ? "; see " + report : "");
    }
}
