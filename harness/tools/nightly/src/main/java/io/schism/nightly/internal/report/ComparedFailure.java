package io.schism.nightly.internal.report;

import io.schism.checkers.Anomaly;
import io.schism.checkers.spi.Formats;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.results.Failure;
import io.schism.results.ReferenceComparison;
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
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A failure that does not count against the tested build: an upstream bug, or one that a search could not classify.
 *
 * @param status {@code first seen}, {@code ongoing}, {@code gone} or {@code undecided}
 * @param occurrences the episodes or runs that had it, out of {@code total}
 * @param unit {@code episode} or {@code run}
 * @param harm the anomalies that clients or operators saw
 * @param evidence why it does not count against the tested build
 * @param link its shortest schedule, or else a report, relative to the campaign's directory; may be empty
 * @param command the command that replays it; may be empty
 */
record ComparedFailure(
        String status,
        String id,
        String target,
        long occurrences,
        long total,
        String unit,
        String message,
        List<String> harm,
        String evidence,
        String link,
        String command) {
    private record Sighting(CampaignRun run, Attribution attribution) {
        List<String> key() {
            return List.of(Fingerprint.series(run.target()), attribution.id());
        }

        Optional<ReferenceComparison.Finding> finding() {
            return Optional.ofNullable(attribution.finding());
        }

        List<Failure> failures() {
            return Fingerprint.group(run.target(), run.failures()).getOrDefault(attribution.id(), List.of());
        }

        Stream<Anomaly> harm() {
            return finding()
                    .map(found -> Stream.concat(
                            found.otherAnomalies().stream(),
                            Stream.of(found.anomaly())
                                    .filter(own -> own.systemFailure().isPresent()
                                            || own.guarantee().isPresent())))
                    .orElseGet(() -> failures().stream()
                            .filter(failure -> !failure.checker().equals(ProtocolReport.NAME))
                            .map(Failure::anomaly));
        }
    }

    /** Returns the old failures of a campaign, and then those that only the previous campaign on their target had. */
    static List<ComparedFailure> upstream(Path directory, List<CampaignRun> runs, EarlierCampaigns earlier) {
        Set<List<String>> before = sightings(earlier.runs(), Attribution::old).keySet();
        Map<List<String>, List<Sighting>> now = sightings(runs, Attribution::old);
        List<ComparedFailure> bugs = new ArrayList<>();
        now.forEach(
                (key, group) -> bugs.add(of(before.contains(key) ? "ongoing" : "first seen", group, runs, directory)));
        bugs.sort(Comparator.comparing(ComparedFailure::status)
                .thenComparing(bug -> bug.harm.isEmpty())
                .thenComparingLong(bug -> -bug.occurrences));

        Set<String> targets = testedTargets(runs);
        for (int i = earlier.campaigns().size() - 1; i >= 0; i--) {
            EarlierCampaigns.Campaign previous = earlier.campaigns().get(i);
            sightings(previous.runs(), Attribution::old).forEach((key, group) -> {
                if (targets.contains(key.get(0)) && !occurs(key, runs)) {
                    bugs.add(of("gone", group, previous.runs(), directory).absentFrom(runs, previous.name()));
                }
            });
            targets.removeAll(testedTargets(previous.runs()));
        }
        return bugs;
    }

    /** Returns the failures that searches in lock-step could not classify. */
    static List<ComparedFailure> undecided(Path directory, List<CampaignRun> runs) {
        return sightings(runs, found -> found.undecided() && found.finding() != null).values().stream()
                .map(group -> of("undecided", group, runs, directory))
                .toList();
    }

    private static Set<String> testedTargets(List<CampaignRun> runs) {
        return runs.stream()
                .filter(run -> !run.inconclusive()
                        && !run.regression()
                        && (!run.exploration() || run.metrics().containsKey(CampaignRun.EPISODES)))
                .map(run -> Fingerprint.series(run.target()))
                .collect(Collectors.toCollection(HashSet::new));
    }

    private static boolean occurs(List<String> key, List<CampaignRun> runs) {
        return sightings(runs, any -> true).containsKey(key)
                || runs.stream().anyMatch(run -> run.fingerprints().contains(key.get(1)));
    }

    private static Map<List<String>, List<Sighting>> sightings(
            List<CampaignRun> runs, Predicate<Attribution> selected) {
        return runs.stream()
                .flatMap(run -> run.attributions().stream().filter(selected).map(found -> new Sighting(run, found)))
                .collect(Collectors.groupingBy(Sighting::key, LinkedHashMap::new, Collectors.toList()));
    }

    private static ComparedFailure of(String status, List<Sighting> group, List<CampaignRun> runs, Path directory) {
        Sighting shortest = Collections.min(
                group,
                Comparator.comparing(each ->
                        each.finding().map(ReferenceComparison.Finding::steps).orElse(0)));
        CampaignRun run = shortest.run;
        Optional<Path> schedule = shortest.finding()
                .map(ReferenceComparison.Finding::reproducer)
                .filter(name -> name.matches("\\w[\\w./-]*"))
                .map(name -> Path.of(run.directory(), name));
        return new ComparedFailure(
                status,
                shortest.attribution.id(),
                run.target(),
                group.stream()
                        .mapToLong(each -> each.finding()
                                .map(ReferenceComparison.Finding::episodes)
                                .orElse(1L))
                        .sum(),
                opportunities(run.target(), runs),
                run.exploration() ? "episode" : "run",
                shortest.finding()
                        .map(ReferenceComparison.Finding::message)
                        .or(() -> shortest.failures().stream()
                                .map(Failure::message)
                                .findFirst())
                        .orElse(""),
                group.stream()
                        .flatMap(Sighting::harm)
                        .map(Anomaly::id)
                        .distinct()
                        .sorted()
                        .toList(),
                shortest.attribution.evidence(),
                schedule.map(Path::toString).orElse(CampaignReport.report(run)),
                CampaignReport.command(directory, run, schedule));
    }

    private static long opportunities(String target, List<CampaignRun> runs) {
        return runs.stream()
                .filter(run -> Fingerprint.series(run.target()).equals(Fingerprint.series(target)))
                .filter(run -> !run.regression() || run.hasFailure())
                .mapToLong(run -> run.exploration()
                        ? run.metrics().getOrDefault(CampaignRun.EPISODES, 0.0).longValue()
                        : 1)
                .sum();
    }

    private ComparedFailure absentFrom(List<CampaignRun> runs, String lastSeen) {
        return new ComparedFailure(
                status,
                id,
                target,
                0,
                opportunities(target, runs),
                unit,
                message,
                harm,
                "campaign " + lastSeen + " had it in " + rate(),
                "",
                "");
    }

    String rate() {
        return Formats.count(occurrences) + " of " + Formats.count(total, unit);
    }

    String describeHarm() {
        return harm.isEmpty() ? "none seen" : String.join(", ", harm);
    }

    /** Describes it in one line. */
    String describe() {
        return id + " on " + target + " (" + status + "): " + rate() + "; harm: " + describeHarm();
    }
}
