package io.schism.explore.internal.compare;

import io.schism.explore.internal.engine.Episode;
import io.schism.explore.internal.engine.SetupOptions;
import io.schism.explore.internal.engine.Stepper;
import io.schism.explore.internal.schedule.ScheduleStep;
import io.schism.explore.internal.schedule.StepKind;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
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

    private final List<ScheduleStep> steps;
    private final Episode.Park park;

    /** The index of the {@code park} step. */
    private final int trap;

    private OtherWindows(List<ScheduleStep> steps, Episode.Park park) {
        this.steps = steps;
        this.park = park;
        trap = IntStream.range(0, park.step() - 1)
                .filter(index -> namesSite(steps.get(index), StepKind.PARK))
                .max()
                .orElseThrow();
    }

    /** Returns the variations for each park that a replay did not repeat. Plays the reference to list its sites. */
    static List<Stepper.Script> of(Hit hit, Reference reference, Episode replay) throws IOException {
        List<Stepper.Script> scripts = new ArrayList<>();
        for (Episode.Park park : hit.episode().parks()) {
            boolean repeated = replay.parks().stream()
                    .anyMatch(other -> other.stop().arrival().equals(park.stop().arrival()));
            if (park.step() <= hit.step() && !repeated) {
                scripts.addAll(new OtherWindows(hit.episode().steps(), park).scripts(hit.episode(), reference));
            }
        }
        return scripts;
    }

    private List<Stepper.Script> scripts(Episode original, Reference reference) throws IOException {
        Set<String> passed = new LinkedHashSet<>();
        Predicate<String> recorder = site -> {
            passed.add(site);
            return false;
        };
        var unused = reference.run(original, script(recorder, List.of()), () -> true);
        return passed.stream()
                .sorted(Comparator.comparingInt(this::depthOf))
                .limit(MAX_SITES)
                .map(this::parkingAt)
                .toList();
    }

    /** Returns the index of the first frame of the parked thread in the class of a site, or the number of frames. */
    private int depthOf(String site) {
        String suffix = "." + site.substring(0, site.indexOf('.'));
        return (int) park.stop().arrival().stack().stream()
                .takeWhile(frame -> !frame.getClassName().endsWith(suffix))
                .count();
    }

    private Stepper.Script parkingAt(String site) {
        List<ScheduleStep> rest = steps.subList(park.step(), steps.size()).stream()
                .map(step -> namesSite(step, StepKind.UNPARK) ? step.with(site) : step)
                .toList();
        return script(site::equals, rest);
    }

    /** Uses a chooser, because the site of a {@code park} step would be translated as one of the tested build. */
    private Stepper.Script script(Predicate<String> parksAt, List<ScheduleStep> rest) {
        List<ScheduleStep> before = new ArrayList<>(steps.subList(0, park.step() - 1));
        Node parking = before.remove(trap).nodes().get(0);
        return Stepper.Script.withSetup(SetupOptions.of(steps), cluster -> {
            Stepper.Script.of(before).play(cluster);
            cluster.parkWhere(node -> (site, weight) -> node.name().equals(parking) && parksAt.test(site));
            cluster.apply(steps.get(park.step() - 1));
            cluster.parkWhere(node -> (site, weight) -> false);
            ReplayScript.lenient(rest, 0).play(cluster);
        });
    }

    private boolean namesSite(ScheduleStep step, StepKind kind) {
        return step.kind() == kind && step.subject().equals(park.stop().name());
    }
}
