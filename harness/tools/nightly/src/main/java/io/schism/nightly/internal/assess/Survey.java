package io.schism.nightly.internal.assess;

import io.schism.nightly.internal.store.BugWarning;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.ClientHarm;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.verdict.Status;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The failures of a campaign that do not count against the tested builds, by cause, and how they compare with earlier
 * campaigns. Immutable.
 *
 * @param causes the causes, the most urgent first. They include those that only earlier campaigns saw in the same
 *     builds, because one night meets only some of a build's bugs.
 * @param knownBugs the number of known bugs among the old failures of this campaign
 * @param documented how many of those are documented behavior
 * @param unexplained the number of other causes among them
 * @param firstOn the systems that no earlier campaign has tested, so that nothing about them is new
 */
public record Survey(List<CauseView> causes, long knownBugs, long documented, long unexplained, List<String> firstOn) {

    static Survey of(
            Path directory, List<CampaignRun> runs, EarlierCampaigns earlier, Gate gate, List<BugWarning> listed) {
        EarlierFailures before = earlier.failures(gate);
        // A campaign that cannot be read may have tested any system, and seen any harm.
        boolean allRead = earlier.warnings().isEmpty();
        Predicate<String> surveyed = system -> allRead && earlier.haveTested(system);
        List<String> systems = runs.stream()
                .map(run -> run.tested().system())
                .distinct()
                .sorted()
                .toList();
        Set<List<String>> builds = runs.stream()
                .filter(run -> !run.build().isEmpty())
                .map(Survey::buildOf)
                .collect(Collectors.toSet());
        Map<Boolean, List<Sighting>> passing = runs.stream()
                .flatMap(run -> Sighting.in(directory, run, gate))
                .filter(sighting -> !sighting.finding().lead().exceedsLimit())
                .collect(Collectors.partitioningBy(Sighting::passes));
        List<Sighting> counting = passing.getOrDefault(false, List.of());
        Stream<Sighting> remembered = before.lastingIn(builds).stream()
                .filter(old -> counting.stream().noneMatch(old::sharesCauseWith));
        List<List<Sighting>> groups = Finding.group(
                Stream.concat(passing.getOrDefault(true, List.of()).stream(), remembered)
                        .toList(),
                Sighting::finding);

        List<CauseView> causes = groups.stream()
                .map(group -> CauseView.of(
                        group,
                        old(group, directory)
                                .flatMap(Sighting::perAnomaly)
                                .filter(sighting -> sighting.harm() != ClientHarm.NONE
                                        && surveyed.test(sighting.system())
                                        && !before.cover(sighting)
                                        && !earlier.lists().warnedOf(sighting, listed))
                                .min(Comparator.comparing(Sighting::harm).thenComparing(Sighting.BEST_EXAMPLE)),
                        directory,
                        runs))
                .sorted(CauseView.ROW_ORDER)
                .toList();
        List<Sighting> oneOfEach =
                groups.stream().flatMap(group -> old(group, directory).limit(1)).toList();
        long known = oneOfEach.stream().filter(Sighting::explained).count();
        return new Survey(
                causes,
                known,
                oneOfEach.stream()
                        .filter(old -> old.finding().diagnosis().documented())
                        .count(),
                oneOfEach.size() - known,
                systems.stream()
                        .filter(system -> allRead && !surveyed.test(system))
                        .toList());
    }

    /** Returns the failures that searches in lock-step have left undecided. */
    static List<CauseView> undecided(Path directory, List<CampaignRun> runs) {
        List<Sighting> sightings = runs.stream()
                .flatMap(run ->
                        run.undecidedFindings().stream().map(listed -> Sighting.passedOver(directory, run, listed)))
                .toList();
        return Finding.group(sightings, Sighting::finding).stream()
                .map(group -> CauseView.of(group, Optional.empty(), directory, runs))
                .sorted(CauseView.ROW_ORDER)
                .toList();
    }

    private static Stream<Sighting> old(List<Sighting> group, Path campaign) {
        return group.stream()
                .filter(sighting ->
                        sighting.status() == Status.OLD && sighting.campaign().equals(campaign));
    }

    private static List<String> buildOf(CampaignRun run) {
        return List.of(run.target(), run.build());
    }

    /** Returns whether this campaign had an old failure. */
    public boolean hasOld() {
        return knownBugs + unexplained > 0;
    }

    /** Returns the causes that have harmed a client as no earlier campaign saw or listed, the most harmful first. */
    public List<CauseView> newHarm() {
        return causes.stream()
                .filter(CauseView::newHarm)
                .sorted(Comparator.comparing(CauseView::harm))
                .toList();
    }
}
