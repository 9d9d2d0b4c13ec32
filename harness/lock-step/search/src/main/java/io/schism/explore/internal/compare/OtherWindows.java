package io.schism.explore.internal.compare;

import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.engine.cluster.SetupOptions;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.process.Preemption.Chooser;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Variations of a schedule that parks a thread at a place that the reference lacks. A change may only have moved the
 * window of an old race, so each of them parks a thread of the reference at another site that it passes in that step.
 */
final class OtherWindows {
    /** Bounds the effort for one {@code park} step. A server passes far more sites in one step. */
    private static final int MAX_SITES = 32;

    /** Bounds the effort for a schedule that there was no time to shrink, since no time limit ends these trials. */
    static final int MAX_TOTAL_STEPS = 40_000;

    private final List<ScheduleStep> steps;
    private final EpisodeLog.Park park;
    private final Reference reference;

    /** The index of the {@code park} step. */
    private final int trap;

    /** The index of the step in which the thread parked. */
    private final int parking;

    private OtherWindows(Episode episode, EpisodeLog.Park park, Reference reference) {
        this.reference = reference;
        steps = episode.steps();
        this.park = park;
        trap = IntStream.range(0, park.step() - 1)
                .filter(index -> namesSite(steps.get(index), StepKind.PARK))
                .max()
                .orElseThrow();
        parking = episode.stepOf(park) - 1;
    }

    /**
     * Returns the variations for each park that a replay did not repeat. Plays the reference to list its sites.
     *
     * @return empty if such a thread parked in an {@code unpark} step, whose sites cannot be listed, if the reference
     *     passes no site in that step, or if the variations would take too long
     */
    static Optional<List<Stepper.Script>> of(Hit hit, Reference reference, Episode replay) throws IOException {
        List<Stepper.Script> scripts = new ArrayList<>();
        for (EpisodeLog.Park park : replay.parksMissedOf(hit.episode(), hit.step())) {
            OtherWindows windows = new OtherWindows(hit.episode(), park, reference);
            if (windows.steps.get(windows.parking).kind() == StepKind.UNPARK) {
                return Optional.empty();
            }
            List<Stepper.Script> ofPark = windows.scripts(hit.episode());
            scripts.addAll(ofPark);
            if (ofPark.isEmpty() || scripts.size() * windows.steps.size() > MAX_TOTAL_STEPS) {
                return Optional.empty();
            }
        }
        return Optional.of(scripts);
    }

    private List<Stepper.Script> scripts(Episode original) throws IOException {
        Set<String> passed = new LinkedHashSet<>();
        Predicate<String> recorder = site -> {
            passed.add(site);
            return false;
        };
        var _ = reference.run(original, script(recorder, List.of()), () -> true);
        return passed.stream()
                .sorted(Comparator.comparing((String site) -> !isInSameFunction(site))
                        .thenComparingInt(this::depthOf))
                .limit(MAX_SITES)
                .map(this::parkingAt)
                .toList();
    }

    private boolean isInSameFunction(String site) {
        return functionOf(site).equals(functionOf(park.stop().name()));
    }

    private static String functionOf(String site) {
        return site.substring(0, site.indexOf(':'));
    }

    /** Returns the index of the first frame of the parked thread in the class of a site, or the number of frames. */
    private int depthOf(String site) {
        String suffix = "." + site.substring(0, functionOf(site).lastIndexOf('.'));
        return (int) park.stop().arrival().stack().stream()
                .takeWhile(frame -> !("." + frame.getClassName()).endsWith(suffix))
                .count();
    }

    private Stepper.Script parkingAt(String site) {
        List<ScheduleStep> rest = steps.subList(parking + 1, steps.size()).stream()
                .map(step -> namesSite(step, StepKind.UNPARK) ? step.with(site) : step)
                .toList();
        return script(site::equals, rest);
    }

    /**
     * Returns a script that parks a thread at a site of the reference, and then plays the remaining steps. It cannot
     * use a {@code park} step, because the reference translates those from the sites of the tested build.
     */
    private Stepper.Script script(Predicate<String> parksAt, List<ScheduleStep> rest) {
        List<ScheduleStep> before = new ArrayList<>(steps.subList(0, parking));
        before.remove(trap);
        return Stepper.Script.withSetup(SetupOptions.of(steps), cluster -> {
            Stepper.Script.of(before).play(cluster);
            cluster.parkWhere(
                    node -> node.name().equals(park.node()) ? (site, weight) -> parksAt.test(site) : Chooser.NOWHERE);
            cluster.apply(steps.get(parking));
            cluster.parkWhere(node -> Chooser.NOWHERE);
            ReplayScript.lenient(rest, 0).play(cluster);
        });
    }

    private boolean namesSite(ScheduleStep step, StepKind kind) {
        return step.kind() == kind
                && step.nodes().contains(park.node())
                && step.subject().equals(park.stop().name());
    }
}
