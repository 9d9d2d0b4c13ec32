package io.schism.explore.internal.compare;

import io.schism.checkers.Anomaly;
import io.schism.checkers.spi.check.Harm;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.engine.pool.Cutoff;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.verdict.Diagnosis;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the causes of the old failures of a search, and what each of them needs. Not thread-safe.
 *
 * <p>Failures have one cause if their shrunk schedules share it. A failure that no catalog entry matches therefore
 * belongs to a known bug if shrinking cannot separate it from a violation of that bug, or if it is one of the
 * {@linkplain KnownBug#symptoms symptoms} of that bug. Unexplained failures are grouped by {@link Diagnosis#cause}.
 *
 * <p>This only names failures whose status is already decided, so it cannot make a new failure old.
 */
public final class Diagnoser {
    private static final Comparator<Cause> BEST_EXAMPLE =
            Comparator.comparing(Cause::harm).thenComparing(cause -> cause.diagnosis.needs(), Needs.ORDINARY_FIRST);

    /** A failure that no client has seen gets this fraction of the time. */
    private static final int HARMLESS_DIVISOR = 4;

    /** A bug that more than one in this many episodes have can accompany any failure, so it explains none. */
    private static final int COMMON_DIVISOR = 8;

    private final Catalog catalog;
    private final MinimalSchedules schedules;

    /**
     * The failures of a search that have one cause.
     *
     * @param example the most harmful of them, in its most ordinary schedule
     * @param anomalies their anomalies, starting with that of the example
     * @param episodes the numbers of the episodes that had them
     * @param bug the id of the known bug; empty if the cause is unexplained
     */
    public record Cause(
            Hit example,
            List<Anomaly> anomalies,
            Set<Integer> episodes,
            String bug,
            Diagnosis diagnosis,
            ReferenceEvidence evidence) {
        private Harm harm() {
            return Harm.of(anomalies.get(0));
        }

        private Cause merge(Cause other) {
            Cause best = Collections.min(List.of(this, other), BEST_EXAMPLE);
            Set<Integer> all = new HashSet<>(episodes);
            all.addAll(other.episodes);
            List<Anomaly> symptoms = Stream.of(best, this, other)
                    .flatMap(cause -> cause.anomalies.stream())
                    .distinct()
                    .toList();
            return new Cause(best.example, symptoms, all, bug, best.diagnosis, best.evidence);
        }
    }

    /** Creates a diagnoser for the tested build of a catalog. */
    public Diagnoser(Catalog catalog, MinimalSchedules schedules) {
        this.catalog = catalog;
        this.schedules = schedules;
    }

    /** Returns one cause for each group, without playing any episode. */
    public List<Cause> unshrunk(List<FailureGroup> groups) {
        return groups.stream()
                .map(group -> causeOf(group, schedules.unshrunk(group.first().example()), group.episodes()))
                .toList();
    }

    /**
     * Shrinks the examples of the groups, the most harmful first, and returns their causes, the worst first.
     * What the time does not suffice for keeps its unshrunk schedule.
     *
     * @param episodes the number of episodes in the search
     * @param perFailure the most time for shrinking one schedule
     * @param progress receives each anomaly before it is shrunk
     */
    public List<Cause> diagnose(
            List<FailureGroup> groups, long episodes, Cutoff deadline, Duration perFailure, Consumer<Anomaly> progress)
            throws IOException {
        // Unexplained failures precede equally harmful ones that already have a name.
        Comparator<FailureGroup> order = Comparator.comparing(this::harmOf).thenComparing(FailureGroup::explained);
        Set<String> common = groups.stream()
                .filter(group -> group.explained() && (long) group.episodes().size() * COMMON_DIVISOR > episodes)
                .map(FailureGroup::bug)
                .collect(Collectors.toSet());
        Map<String, Cause> causes = new LinkedHashMap<>();
        for (FailureGroup group : groups.stream().sorted(order).toList()) {
            progress.accept(group.anomalies().get(0));
            boolean harmless = harmOf(group).compareTo(Harm.OUTAGE) > 0;
            for (Cause cause : shrink(group, common, deadline, perFailure.dividedBy(harmless ? HARMLESS_DIVISOR : 1))) {
                causes.merge(cause.diagnosis.cause(), cause, Cause::merge);
            }
        }
        return causes.values().stream()
                .sorted(Comparator.comparing(this::findingOf, FailureGroup.LISTED))
                .toList();
    }

    private Finding findingOf(Cause cause) {
        return catalog.findingOf(Status.OLD, cause.example, cause.bug, cause.anomalies, cause.episodes.size());
    }

    private Harm harmOf(FailureGroup group) {
        return group.finding(Status.OLD, catalog).risk();
    }

    /**
     * Two bugs can have the same anomaly, so an unexplained example whose episode lacks what the first one needs is
     * a cause of its own. Otherwise, a known bug could absorb it.
     */
    private List<Cause> shrink(FailureGroup group, Set<String> common, Cutoff deadline, Duration perFailure)
            throws IOException {
        List<MinimalSchedules.Minimal> found = new ArrayList<>();
        List<Cause> further = new ArrayList<>();
        Set<Integer> episodes = group.episodes();
        found.add(schedules
                .shrink(group.first().example(), deadline.within(perFailure))
                .without(common));
        for (Suspect.Example other : group.first().furtherExamples()) {
            if (found.stream()
                    .allMatch(minimal ->
                            minimal.needs().shrunk() && !other.needs().include(minimal.needs()))) {
                MinimalSchedules.Minimal minimal = schedules
                        .shrink(other.hit(), deadline.within(perFailure))
                        .without(common);
                found.add(minimal);
                further.add(causeOf(group, minimal, Set.of(other.episode())));
                episodes.remove(other.episode());
            }
        }
        further.add(0, causeOf(group, found.get(0), episodes));
        return further;
    }

    private Cause causeOf(FailureGroup group, MinimalSchedules.Minimal minimal, Set<Integer> episodes) {
        Hit example = minimal.hit();
        Optional<KnownBug> bug = group.explained() ? catalog.find(group.bug()) : catalog.bugBehind(minimal);
        return new Cause(
                example,
                Stream.concat(
                                group.anomalies().stream(),
                                minimal.companions().stream().map(Symptom::anomaly))
                        .distinct()
                        .toList(),
                episodes,
                bug.map(KnownBug::id).orElse(""),
                Diagnosis.of(example.failure().anomaly(), bug, catalog.version(), minimal.needs()),
                group.first().evidence());
    }
}
