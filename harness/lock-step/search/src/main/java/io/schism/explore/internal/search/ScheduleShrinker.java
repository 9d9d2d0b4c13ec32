package io.schism.explore.internal.search;

import io.schism.api.spi.shrink.DeltaDebugging;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.explore.internal.search.ShrinkTrial.Item;
import io.schism.lockstep.spi.api.ApiServers;
import io.schism.lockstep.spi.engine.cluster.ApplicationClients;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.EpisodeWorkload;
import io.schism.lockstep.spi.schedule.RequestText;
import io.schism.lockstep.spi.schedule.ScheduleFile;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.results.RoleChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Shrinks a failing schedule with {@link DeltaDebugging}, after trying whole classes of steps.
 * A trial succeeds if it has the same anomaly; the steps that did not apply, or follow the anomaly, are then dropped
 * too. Not thread-safe.
 */
public final class ScheduleShrinker {
    private final EpisodePool pool;
    private final Goal goal;
    private final BooleanSupplier proceed;
    private final Set<ShrinkTrial> tried = new HashSet<>();

    private Hit best;
    private ShrinkTrial current;

    /** What shrinking must preserve. */
    public interface Goal {
        /** Returns the failure of interest in a trial, if it has one. */
        Optional<Hit> in(Episode trial) throws IOException;
    }

    private ScheduleShrinker(EpisodePool pool, Hit hit, Goal goal, BooleanSupplier proceed) {
        this.goal = goal;
        this.pool = pool;
        this.proceed = proceed;
        best = hit;
        current = trialOf(hit);
    }

    /**
     * Returns the shortest episode found that has the same failure.
     *
     * @param proceed whether to take another step; must be thread-safe
     */
    public static Hit shrink(EpisodePool pool, Hit hit, BooleanSupplier proceed) throws IOException {
        return shrink(pool, hit, hit::in, proceed);
    }

    /** Returns the shortest episode found that meets a goal, which the given one must meet too. */
    public static Hit shrink(EpisodePool pool, Hit hit, Goal goal, BooleanSupplier proceed) throws IOException {
        return new ScheduleShrinker(pool, hit, goal, proceed).shrink();
    }

    private Hit shrink() throws IOException {
        if (current.shape().kind().application()) {
            shrinkOutline();
        }
        // Each call runs on both builds, and a drawn timer can make every step slow.
        var unusedCalls = indexOfFailing(current.withFewerCalls());
        var unusedSettings =
                indexOfFailing(withoutDocumentedSettings().stream().limit(1).toList());
        var unusedSuffix = indexOfFailing(suffixes());
        var unusedRaces = indexOfFailing(withLastRace());
        var unusedMessages = indexOfFailing(withoutMessages());
        var unusedStages = indexOfFailing(sinceSettling());
        for (ShrinkTrial before = null; !current.equals(before) && proceed.getAsBoolean(); ) {
            before = current;
            var _ = indexOfFailing(withoutPrefix());
            removeParks();
            simplify(this::simplerClusters);
            removeClasses();
            simplify(this::simplerSteps);
            DeltaDebugging.reduce(new RemovableSteps(item -> item.cause() == 0, ShrinkTrial::withoutEffectsOf));
            DeltaDebugging.reduce(new RemovableSteps(item -> item.cause() > 0, ShrinkTrial::withoutEffectsOf));
            DeltaDebugging.reduce(new RemovableSteps(item -> current.causesDelivery(item), ShrinkTrial::without), 1);
            simplifyRequests();
            simplify(this::simplerSettings);
        }
        // The best episode may have gone on after its failure. Trim it even if the trials have used up the time.
        if (!best.episode().steps().equals(current.steps())) {
            accept(pool.run(
                    current.shape(), Stepper.Script.of(current.steps()), tried.isEmpty() ? proceed : () -> true));
        }
        return best;
    }

    /**
     * Most failures of a state machine depend only on its commands and snapshots, which take far fewer trials to
     * shrink.
     */
    private void shrinkOutline() throws IOException {
        ClusterShape shape = current.on(EpisodeOutline.VOTERS, 0, false).shape();
        for (EpisodeOutline outline : EpisodeOutline.of(best)) {
            if (accept(pool.run(shape, outline, proceed))) {
                var _ = DeltaDebugging.minimal(
                        outline.stages(), stages -> accept(pool.run(shape, new EpisodeOutline(stages), proceed)));
                return;
            }
        }
    }

    private static ShrinkTrial trialOf(Hit hit) {
        return ShrinkTrial.of(hit.episode(), hit.step());
    }

    /** Many failures need only their last steps. Together, these trials have fewer steps than the schedule. */
    private List<ShrinkTrial> suffixes() {
        List<ShrinkTrial> trials = new ArrayList<>();
        for (int kept = 1; 2 * kept <= current.items().size(); kept *= 4) {
            trials.add(startingAfter(current.items().size() - kept));
        }
        return trials;
    }

    /**
     * Of the races in a scenario, usually only the last matters. It may need the data of all earlier steps, which a
     * single node replays far more quickly.
     */
    private List<ShrinkTrial> withLastRace() {
        List<Item> parks = current.items().stream()
                .filter(item -> item.step().kind() == StepKind.PARK)
                .toList();
        if (parks.isEmpty() || !current.shape().kind().store()) {
            return List.of();
        }
        ShrinkTrial lastRace = current.without(parks.subList(0, parks.size() - 1)::contains);
        return List.of(lastRace.onOneNode(), lastRace);
    }

    /**
     * A step that settles delivers messages itself, so a crash or a stall in it often needs none of the earlier
     * deliveries. They are most of a schedule, and are the steps that another build may be unable to follow. Without
     * them, later requests can hide the failure, so the first trials keep only a few.
     */
    private List<ShrinkTrial> withoutMessages() {
        List<ShrinkTrial> trials = new ArrayList<>();
        if (best.failure().systemFailure().isPresent()) {
            ShrinkTrial outline = current.without(item -> item.step().kind().namesMessage());
            List<Item> items = outline.items();
            for (int kept = 1; kept < items.size() - 1; kept *= 2) {
                List<Item> omitted = items.subList(kept, items.size() - 1);
                trials.add(outline.without(omitted::contains));
            }
            trials.add(outline);
        }
        return trials;
    }

    /** A cluster that has settled is much like a new one, so this starts after each such step, from the last. */
    private List<ShrinkTrial> sinceSettling() {
        List<ShrinkTrial> trials = new ArrayList<>();
        for (Item settling : current.items()) {
            if (settling.step().kind().adapts()) {
                trials.add(0, startingAfter(settling.number()));
            }
        }
        return trials;
    }

    /** Removes the first steps. Their last leader takes the place of the first. */
    private ShrinkTrial startingAfter(int step) {
        Node leader = best.episode().roles().stream()
                .filter(change -> change.role() == RoleChange.Role.LEADER && EpisodeLog.stepAt(change.time()) <= step)
                .map(change -> new Node(change.node()))
                .reduce(ClusterShape.node(1), (earlier, later) -> later);
        return current.without(item -> item.number() <= step).swapping(leader, ClusterShape.node(1));
    }

    /** Starts at one of the last elections. */
    private List<ShrinkTrial> withoutPrefix() {
        List<ShrinkTrial> trials = new ArrayList<>();
        for (RoleChange change : best.episode().roles()) {
            int step = EpisodeLog.stepAt(change.time());
            if (change.role() == RoleChange.Role.LEADER
                    && step > 0
                    && step < current.steps().size()) {
                trials.add(startingAfter(step));
            }
        }
        Collections.reverse(trials);
        return trials;
    }

    /** Repeats a kind of simplification for as long as one of its trials reproduces the failure. */
    private void simplify(Supplier<List<ShrinkTrial>> trials) throws IOException {
        int failing;
        do {
            failing = indexOfFailing(trials.get());
        } while (failing >= 0);
    }

    private List<ShrinkTrial> simplerClusters() {
        ClusterShape shape = current.shape();
        List<ShrinkTrial> trials = new ArrayList<>();
        if (shape.kind().workload() != EpisodeWorkload.APPEND) {
            trials.add(current.onOneNode());
        }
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

    /** These mostly succeed without making later trials cheaper, so they wait until whole classes of steps are gone. */
    private List<ShrinkTrial> simplerSteps() {
        List<ShrinkTrial> trials = new ArrayList<>();
        if (current.shape().kind().workload() == EpisodeWorkload.APPEND) {
            trials.add(current.replacing(StepKind.WRITE, StepKind.WRITE)); // without call IDs
        }
        trials.add(current.replacing(StepKind.WRITE_LARGE, StepKind.WRITE));
        trials.add(current.replacing(StepKind.POWER, StepKind.POWER)); // without its options
        trials.add(current.replacing(StepKind.ADMINISTER, StepKind.SETTLE));
        trials.add(current.replacing(StepKind.HEAL, StepKind.HEAL));
        return trials;
    }

    private List<ShrinkTrial> simplerSettings() {
        List<ShrinkTrial> trials = new ArrayList<>(withoutDocumentedSettings());
        pool.settingSpace()
                .simplerThan(current.shape().settings())
                .forEach(settings -> trials.add(current.withSettings(settings)));
        return trials;
    }

    /** Drops the settings that come from the build's documentation: all of them, and then each. */
    private List<ShrinkTrial> withoutDocumentedSettings() {
        Map<String, String> drawn = current.shape().settings();
        List<ShrinkTrial> trials = new ArrayList<>();
        Set<String> documented = new TreeSet<>(drawn.keySet());
        documented.removeAll(pool.settingSpace().names());
        if (pool.servers(drawn) instanceof ApiServers && !documented.isEmpty()) {
            trials.add(current.withSettings(without(drawn, documented)));
            documented.forEach(name -> trials.add(current.withSettings(without(drawn, Set.of(name)))));
        }
        return trials;
    }

    private static Map<String, String> without(Map<String, String> settings, Set<String> names) {
        Map<String, String> rest = new TreeMap<>(settings);
        rest.keySet().removeAll(names);
        return rest;
    }

    /** The messages that a resumed thread sent are then sent earlier, so their deliveries stay. */
    private void removeParks() throws IOException {
        RemovableSteps parks = new RemovableSteps(item -> item.step().kind() == StepKind.PARK, ShrinkTrial::without);
        DeltaDebugging.reduce(parks, parks.removable().size());
    }

    private void removeClasses() throws IOException {
        List<Predicate<Item>> classes = new ArrayList<>();
        if (current.shape().kind().application()) {
            List<ScheduleFile.Line> lines = best.episode().lines();
            var _ = indexOfFailing(
                    List.of(current.without(item -> ApplicationClients.wasRefused(lines.get(item.number() - 1)))));
        }
        classes.add(item -> item.step().kind().isRequest());
        for (StepKind kind : StepKind.values()) {
            if (kind != StepKind.DELIVER) {
                classes.add(item -> item.step().kind() == kind);
            }
        }
        for (Node node : ClusterShape.nodes(ScheduleStep.MAX_NODES)) {
            classes.add(item -> item.step().nodes().contains(node));
        }
        for (String message : current.steps().stream()
                .filter(step -> step.callId() == 0)
                .map(ScheduleStep::subject)
                .distinct()
                .toList()) {
            classes.add(item -> item.step().subject().equals(message)
                    && (item.step().kind().needsStore() || !current.causesDelivery(item)));
        }
        while (!classes.isEmpty()) {
            int last = current.items().size();
            int failing = indexOfFailing(classes.stream()
                    .map(unwanted -> current.withoutEffectsOf(unwanted.and(item -> item.number() < last)))
                    .toList());
            classes.subList(0, failing < 0 ? classes.size() : failing + 1).clear();
        }
    }

    private void simplifyRequests() throws IOException {
        for (int i = 0; i < current.steps().size(); ) {
            ScheduleStep step = current.steps().get(i);
            List<ShrinkTrial> trials = step.request().stream()
                    .flatMap(request -> RequestText.simplerThan(request).stream())
                    .map(simpler -> current.replacing(step.argument(), RequestText.format(simpler)))
                    .toList();
            i += indexOfFailing(trials) < 0 ? 1 : 0;
        }
    }

    /** The steps of the current schedule that one pass tries to remove, by their numbers. */
    private final class RemovableSteps implements DeltaDebugging.Reducible<IOException> {
        private final Predicate<Item> eligible;
        private final BiFunction<ShrinkTrial, Predicate<Item>, ShrinkTrial> removal;

        RemovableSteps(Predicate<Item> eligible, BiFunction<ShrinkTrial, Predicate<Item>, ShrinkTrial> removal) {
            this.eligible = eligible;
            this.removal = removal;
        }

        @Override
        public List<Integer> removable() {
            return current.items().stream().filter(eligible).map(Item::number).toList();
        }

        @Override
        public int removeFirstUnneeded(List<List<Integer>> chunks) throws IOException {
            return indexOfFailing(chunks.stream()
                    .map(Set::copyOf)
                    .map(unwanted -> removal.apply(current, item -> unwanted.contains(item.number())))
                    .toList());
        }
    }

    /** Runs the trials that are new, a few at a time. Accepts the first that fails, and returns its index, or -1. */
    private int indexOfFailing(List<ShrinkTrial> trials) throws IOException {
        int next = 0;
        while (next < trials.size() && proceed.getAsBoolean()) {
            List<Integer> indexes = new ArrayList<>();
            List<Future<Optional<Episode>>> episodes = new ArrayList<>();
            for (; next < trials.size() && episodes.size() < pool.size(); next++) {
                ShrinkTrial trial = trials.get(next);
                if (isPromising(trial)) {
                    indexes.add(next);
                    episodes.add(pool.submitNext(() -> pool.run(trial.shape(), trial, proceed)));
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

    /** The last step has completed the failure, so a trial without it is not worth its time. */
    private boolean isPromising(ShrinkTrial trial) {
        List<Item> items = trial.items();
        return !items.isEmpty()
                && items.getLast().number() == current.items().size()
                && !trial.equals(current)
                && tried.add(trial);
    }

    private boolean accept(Optional<Episode> episode) throws IOException {
        // A failure during setup needs no step, but a schedule file without one counts as truncated.
        Optional<Hit> same =
                episode.isPresent() && !episode.get().steps().isEmpty() ? goal.in(episode.get()) : Optional.empty();
        same.ifPresent(hit -> {
            best = hit;
            current = trialOf(best);
        });
        return same.isPresent();
    }
}
