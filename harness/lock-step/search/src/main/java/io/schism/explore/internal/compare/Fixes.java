package io.schism.explore.internal.compare;

import io.schism.explore.internal.search.EpisodeSource;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.explore.internal.search.ScheduleShrinker;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.pool.Cutoff;
import io.schism.lockstep.spi.schedule.ScheduleFile;
import io.schism.results.spi.verdict.Trials;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Finds the failures of the reference that the tested build no longer has. Not thread-safe.
 *
 * <p>The candidates are the schedules of known bugs, and every symptom that the reference shows during the search. A
 * change can make a schedule miss a bug without fixing it, so the tested build must also lack the symptom in the whole
 * search, with other random numbers, and in the {@link Variants} and {@linkplain Mutation mutations} of the schedule.
 */
public final class Fixes {
    private static final int SEEDS = 8;
    private static final int MUTATIONS = 8;

    private final Reference reference;

    /** The tested build in the role of a reference, which replays the episodes of the real one. */
    private final Reference tested;

    private final Catalog catalog;
    private final EpisodeSource source;
    private final Set<Symptom> ofBuild = new HashSet<>();
    private final Map<Symptom, Hit> ofReference = new LinkedHashMap<>();
    private final Map<String, ScheduleFile> unplayed;
    private final Map<Symptom, Verified> verified = new LinkedHashMap<>();

    /**
     * A fix with its evidence.
     *
     * @param hit the failure on the reference
     * @param bug the id of the known bug, or an empty string
     */
    public record Verified(Hit hit, String bug, Trials reference, Trials build) {}

    /**
     * Starts to watch the episodes of a reference that has been {@linkplain Reference#compareWith paired} with a build.
     */
    public Fixes(Reference reference, Catalog catalog, EpisodeSource source) {
        this.reference = reference;
        this.catalog = catalog;
        this.source = source;
        tested = reference.reversed();
        unplayed = new LinkedHashMap<>(catalog.schedules());
        tested.observe(this::addOfBuild);
        reference.observe(this::addOfReference);
    }

    /** Notes the symptoms in an episode of the tested build, none of which is fixed. */
    public void addOfBuild(Episode episode) {
        ofBuild.addAll(catalog.symptomsIn(episode).keySet());
    }

    /** Replays an episode of the tested build on the reference, whose symptoms in it become candidates. */
    public void replayOnReference(Episode episode) throws IOException {
        var _ = reference.replay(episode); // which passes it to the observer
    }

    private void addOfReference(Episode episode) {
        catalog.symptomsIn(episode)
                .forEach((symptom, hit) -> ofReference.merge(
                        symptom, hit, (first, latest) -> latest.step() < first.step() ? latest : first));
    }

    /**
     * Plays the schedules of the known bugs that the tested build has not shown, and on the reference those that it
     * passes.
     */
    public void playKnownSchedules(BooleanSupplier proceed) throws IOException {
        for (Map.Entry<String, ScheduleFile> known : new LinkedHashMap<>(unplayed).entrySet()) {
            String bug = known.getKey();
            ScheduleFile schedule = known.getValue();
            if (buildHas(bug)
                    || (play(tested, schedule, proceed) && (buildHas(bug) || play(reference, schedule, proceed)))) {
                unplayed.remove(bug);
            }
        }
    }

    private static boolean play(Reference build, ScheduleFile schedule, BooleanSupplier proceed) throws IOException {
        return build.pool().supports(schedule)
                && build.run(schedule.shape(), ReplayScript.lenient(schedule.steps(), 0), proceed)
                        .filter(Episode::conclusive)
                        .isPresent();
    }

    /**
     * Examines the candidates, the shortest first.
     *
     * @param perShrink the time for shrinking a candidate that no known bug explains
     */
    public void verify(Cutoff deadline, Duration perShrink) throws IOException {
        List<Hit> candidates = ofReference.values().stream()
                .sorted(Comparator.comparingInt(Hit::step))
                .toList();
        for (Hit hit : candidates) {
            Symptom symptom = catalog.symptomOf(hit);
            if (deadline.getAsBoolean() && isOpen(symptom)) {
                Hit shrunk = symptom.explained()
                        ? hit
                        : ScheduleShrinker.shrink(
                                reference.pool(), hit, catalog.sameSymptomAs(hit), deadline.within(perShrink));
                verify(symptom, shrunk, deadline);
            }
        }
    }

    private void verify(Symptom symptom, Hit hit, Cutoff deadline) throws IOException {
        Episode failing = hit.episode();
        Reference.ReferenceReplay replay = tested.replay(failing);
        if (Reference.hasCounterpart(replay.episode(), hit)) {
            return;
        }
        Trials ofOld = Trials.NONE;
        Trials ofNew = Trials.NONE;
        for (int seed = 0; seed < SEEDS; seed++) {
            if (!passes(symptom, hit, ReplayScript.lenient(failing.steps(), seed), deadline)) {
                return;
            }
            ofNew = ofNew.plus(false);
            ofOld = ofOld.plus(reference
                    .run(failing.shape(), ReplayScript.lenient(failing.steps(), seed), () -> true)
                    .flatMap(hit::in)
                    .isPresent());
        }
        // A failure that the reference has only with the recorded random numbers says little about another build.
        if (ofOld.failed() < ofOld.passed()) {
            return;
        }
        for (ReplayScript nearby : schedulesNear(hit, replay.episode())) {
            if (!passes(symptom, hit, nearby, deadline)) {
                return;
            }
        }
        verified.put(symptom, new Verified(hit, symptom.bug(), ofOld, ofNew));
    }

    private List<ReplayScript> schedulesNear(Hit hit, Episode passing) {
        List<ReplayScript> scripts = new ArrayList<>();
        Variants.of(hit.episode().lines(), passing.lines(), passing.shape().voters())
                .forEach(variant -> scripts.add(ReplayScript.lenient(variant, 0)));
        RandomGenerator random = new SplittableRandom(0);
        for (int attempt = 0; attempt < MUTATIONS; attempt++) {
            scripts.add(Mutation.of(hit, attempt, random).script(source));
        }
        return scripts;
    }

    /** Returns whether the tested build has played a script to the end without the symptom. */
    private boolean passes(Symptom symptom, Hit hit, ReplayScript script, Cutoff deadline) throws IOException {
        return tested.run(hit.episode(), script, deadline)
                        .filter(Episode::conclusive)
                        .isPresent()
                && !buildHas(symptom);
    }

    private boolean isOpen(Symptom symptom) {
        return !buildHas(symptom)
                && !(symptom.explained()
                        && verified.keySet().stream()
                                .anyMatch(fixed -> fixed.bug().equals(symptom.bug())));
    }

    /** A change can alter the evidence of a known bug, so that it is no longer recognized, or the other way round. */
    private boolean buildHas(Symptom symptom) {
        return symptom.explained()
                ? buildHas(symptom.bug()) || ofBuild.contains(new Symptom(symptom.anomaly(), ""))
                : ofBuild.stream().anyMatch(shown -> shown.anomaly().equals(symptom.anomaly()));
    }

    private boolean buildHas(String bug) {
        return ofBuild.stream().anyMatch(symptom -> symptom.bug().equals(bug));
    }

    /** Returns the fixes that no episode of the tested build has contradicted. */
    public List<Verified> verified() {
        return verified.entrySet().stream()
                .filter(fix -> !buildHas(fix.getKey()))
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Returns the number of known schedules that were not played, for lack of time or of a feature. */
    public int unplayed() {
        return unplayed.size();
    }
}
