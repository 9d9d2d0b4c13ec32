package io.schism.explore.internal.search;

import io.schism.explore.internal.engine.Episode;
import io.schism.explore.internal.engine.Stepper;
import io.schism.explore.internal.schedule.ClusterShape;
import io.schism.explore.internal.schedule.ScheduleStep;
import io.schism.explore.internal.schedule.StepKind;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.nemesis.control.Node;
import io.schism.results.Failure;
import io.schism.results.RoleChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Shrinks a failing schedule with delta debugging (Zeller and Hildebrandt, 2002), after trying whole classes of steps.
 * A trial succeeds if it has the same anomaly; the steps that did not apply, or follow the anomaly, are then dropped
 * too. Not thread-safe.
 */
public final class ScheduleShrinker {
    private final EpisodePool pool;
    private final BooleanSupplier proceed;
    private final Set<Trial> tried = new HashSet<>();
    private Hit best;
    private Trial current;

    private record Trial(ClusterShape shape, List<ScheduleStep> steps) {
        Trial with(List<ScheduleStep> newSteps) {
            return new Trial(shape, newSteps);
        }

        Trial without(Predicate<ScheduleStep> unwanted) {
            return with(steps.stream().filter(unwanted.negate()).toList());
        }

        Trial without(int from, int to) {
            List<ScheduleStep> rest = new ArrayList<>(steps);
            rest.subList(Math.max(0, from), to).clear();
            return with(rest);
        }

        Trial replacing(StepKind kind, StepKind simpler) {
            return with(steps.stream()
                    .map(step -> step.kind() == kind ? new ScheduleStep(simpler, step.nodes(), "", 0) : step)
                    .toList());
        }

        Trial swapping(Node one, Node other) {
            UnaryOperator<Node> swap = node -> node.equals(one) ? other : node.equals(other) ? one : node;
            return with(steps.stream()
                    .map(step -> new ScheduleStep(
                            step.kind(), step.nodes().stream().map(swap).toList(), step.message(), step.newer()))
                    .toList());
        }

        Trial on(int voters, int learners, boolean disks) {
            return new Trial(new ClusterShape(voters, learners, disks, shape.settings()), steps);
        }
    }

    private ScheduleShrinker(EpisodePool pool, Hit hit, BooleanSupplier proceed) {
        this.pool = pool;
        this.proceed = proceed;
        best = hit;
        current = trialOf(hit);
    }

    /**
     * Returns the shortest episode found that has the same failure.
     *
     * @param proceed whether to start another trial
     */
    public static Hit shrink(EpisodePool pool, Hit hit, BooleanSupplier proceed) throws IOException {
        return new ScheduleShrinker(pool, hit, proceed).shrink();
    }

    private Hit shrink() throws IOException {
        for (Trial before = null; !current.equals(before) && proceed.getAsBoolean(); ) {
            before = current;
            var unused = indexOfFailing(withoutPrefix());
            int simplified;
            do {
                simplified = indexOfFailing(simplerClusters());
            } while (simplified >= 0);
            removeClasses();
            for (int chunk = Integer.highestOneBit(current.steps().size()) / 4; chunk > 0; chunk /= 2) {
                removeChunks(chunk);
            }
            removeChunks(1);
        }
        // The best episode may have gone on after its failure.
        if (!best.episode().steps().equals(current.steps())) {
            accept(pool.run(current.shape(), Stepper.Script.of(current.steps())));
        }
        return best;
    }

    private static Trial trialOf(Hit hit) {
        List<ScheduleStep> steps = hit.episode().steps();
        // A schedule has at least one step, even if setting up the cluster suffices.
        int end = Math.min(steps.size(), Math.max(1, hit.episode().stepOf(hit.failure())));
        return new Trial(hit.episode().shape(), steps.subList(0, end));
    }

    /** Starts at one of the last elections, whose winner takes the place of the first leader. */
    private List<Trial> withoutPrefix() {
        List<Trial> trials = new ArrayList<>();
        for (RoleChange change : best.episode().roles()) {
            int step = Episode.stepAt(change.time());
            if (change.role() == RoleChange.Role.LEADER
                    && step > 0
                    && step < current.steps().size()) {
                trials.add(current.without(0, step).swapping(new Node(change.node()), ClusterShape.node(1)));
            }
        }
        Collections.reverse(trials);
        return trials;
    }

    private List<Trial> simplerClusters() {
        ClusterShape shape = current.shape();
        List<Trial> trials = new ArrayList<>();
        trials.add(current.replacing(StepKind.WRITE_LARGE, StepKind.WRITE));
        trials.add(current.replacing(StepKind.POWER, StepKind.CRASH).on(shape.voters(), shape.learners(), false));
        trials.add(current.on(shape.voters(), 0, shape.disks()));
        if (shape.voters() > 3 && shape.learners() == 0) {
            Node last = ClusterShape.node(shape.voters());
            for (int number = shape.voters(); number > 1; number--) {
                trials.add(current.swapping(ClusterShape.node(number), last).on(shape.voters() - 1, 0, shape.disks()));
            }
        }
        return trials;
    }

    private void removeClasses() throws IOException {
        List<Predicate<ScheduleStep>> classes = new ArrayList<>();
        classes.add(step -> step.kind().isRequest());
        for (String prefix : List.of("read", "heartbeat", "propose", "append")) {
            classes.add(step ->
                    step.message().startsWith(prefix) || step.kind().id().startsWith(prefix));
        }
        for (StepKind kind : StepKind.values()) {
            if (kind != StepKind.DELIVER && kind != StepKind.TIMEOUT) {
                classes.add(step -> step.kind() == kind);
            }
        }
        for (Node node : ClusterShape.nodes(ScheduleStep.MAX_NODES)) {
            classes.add(step -> step.nodes().contains(node));
        }
        while (!classes.isEmpty()) {
            int failing = indexOfFailing(classes.stream().map(current::without).toList());
            classes.subList(0, failing < 0 ? classes.size() : failing + 1).clear();
        }
    }

    /** Goes from the end to the start, because a step can matter only to later ones. The last step always does. */
    private void removeChunks(int chunk) throws IOException {
        int end = current.steps().size() - 1;
        while (end > 0 && proceed.getAsBoolean()) {
            List<Trial> trials = new ArrayList<>();
            for (int to = end; to > 0 && trials.size() < pool.size(); to -= chunk) {
                trials.add(current.without(to - chunk, to));
            }
            int failing = indexOfFailing(trials);
            end = Math.min(
                    end - chunk * (failing < 0 ? trials.size() : failing + 1),
                    current.steps().size() - 1);
        }
    }

    /** Runs the trials that are new, a few at a time. Accepts the first that fails, and returns its index, or -1. */
    private int indexOfFailing(List<Trial> trials) throws IOException {
        int next = 0;
        while (next < trials.size() && proceed.getAsBoolean()) {
            List<Integer> indexes = new ArrayList<>();
            List<CompletableFuture<Episode>> episodes = new ArrayList<>();
            for (; next < trials.size() && episodes.size() < pool.size(); next++) {
                Trial trial = trials.get(next);
                if (!trial.equals(current) && !trial.steps().isEmpty() && tried.add(trial)) {
                    indexes.add(next);
                    episodes.add(pool.submit(trial.shape(), Stepper.Script.of(trial.steps())));
                }
            }
            for (int i = 0; i < episodes.size(); i++) {
                if (accept(EpisodePool.await(episodes.get(i)))) {
                    return indexes.get(i);
                }
            }
        }
        return -1;
    }

    private boolean accept(Episode episode) {
        Optional<Failure> same = episode.find(best.failure());
        same.ifPresent(failure -> {
            best = new Hit(episode, failure);
            current = trialOf(best);
        });
        return same.isPresent();
    }
}
