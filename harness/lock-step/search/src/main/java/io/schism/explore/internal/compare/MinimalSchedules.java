package io.schism.explore.internal.compare;

import io.schism.base.InputException;
import io.schism.base.spi.file.DirectoryTree;
import io.schism.base.spi.file.Sha256;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.core.spi.verdict.UserSettings;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.explore.internal.search.ScheduleShrinker;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.Cutoff;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleFile;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.RunStoreException;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Shrinks the schedules of old failures toward the user's cluster, so that what remains is what a failure needs. Not
 * thread-safe.
 *
 * <p>Shrunk schedules are cached in a directory, so that later searches continue where this one has stopped. A
 * cached schedule counts only if it still shows the failure, so the files may be deleted at any time.
 */
public final class MinimalSchedules {
    private static final int NAME_DIGITS = 16;

    /** The suffix of a cached schedule whose shrinking has finished. */
    private static final String SHRUNK = ".schedule";

    private final EpisodePool pool;
    private final Catalog catalog;
    private final Path cache;

    /**
     * The smallest schedule found for a failure.
     *
     * @param companions the other symptoms that preceded the failure in every schedule that had it; empty unless it was
     *     {@linkplain Needs#shrunk shrunk}
     */
    record Minimal(Hit hit, Needs needs, Set<Symptom> companions) {
        /** Leaves out the companions that some known bugs explain. */
        Minimal without(Set<String> bugs) {
            Set<Symptom> others = new LinkedHashSet<>(companions);
            others.removeIf(symptom -> bugs.contains(symptom.bug()));
            return new Minimal(hit, needs, others);
        }
    }

    private record Stored(ScheduleFile schedule, boolean shrunk) {}

    /** Creates a shrinker for the open pool of the tested build. */
    public MinimalSchedules(EpisodePool pool, Catalog catalog, Path cache) {
        this.pool = pool;
        this.catalog = catalog;
        this.cache = cache;
    }

    Minimal unshrunk(Hit hit) {
        return new Minimal(hit, catalog.needs().of(hit, false), Set.of());
    }

    /**
     * Shrinks a failure. If the schedule of a known bug or of an earlier search needs nothing that the example lacks,
     * it takes the place of the example.
     */
    Minimal shrink(Hit example, Cutoff deadline) throws IOException {
        Goal goal = new Goal(example);
        String prefix = Sha256.ofText(catalog.system() + " " + goal.symptom, NAME_DIGITS);
        Hit start = example;
        for (Stored stored : stored(prefix, goal)) {
            Optional<Hit> same = pool.run(stored.schedule.shape(), Stepper.Script.of(stored.schedule.steps()), deadline)
                    .flatMap(goal::find)
                    .filter(goal::isRepresentedBy);
            if (same.isPresent() && (stored.shrunk || same.get().step() < start.step())) {
                start = same.get();
                if (stored.shrunk) {
                    goal.observe(start);
                    return goal.minimal(start);
                }
            }
        }
        goal.observe(start);
        Hit hit = ScheduleShrinker.shrink(pool, start, goal, deadline);
        Hit ordinary = withUserSettings(inOrder(hit, goal, deadline), goal, deadline);
        hit = ordinary.steps().equals(hit.steps()) ? ordinary : ScheduleShrinker.shrink(pool, ordinary, goal, deadline);
        if (deadline.getAsBoolean()) {
            Minimal minimal = goal.minimal(hit);
            store(prefix + "-" + Sha256.ofText(minimal.needs.describe(), NAME_DIGITS) + SHRUNK, hit.episode());
            return minimal;
        }
        if (hit.step() < start.step()) {
            store(prefix + ".partial", hit.episode());
        }
        return unshrunk(hit);
    }

    /** Tries the schedule with all messages delivered after each step, and on a cluster of an ordinary size. */
    private Hit inOrder(Hit hit, Goal goal, Cutoff deadline) throws IOException {
        List<ScheduleStep> steps = hit.steps().stream()
                .filter(step -> !step.kind().namesMessage())
                .flatMap(step -> Stream.of(step, ScheduleStep.of(StepKind.SETTLE)))
                .toList();
        ClusterShape shape = hit.episode().shape();
        int voters = catalog.needs().of(hit, false).settings().containsKey(Needs.NODES)
                ? UserSettings.ORDINARY_VOTERS
                : shape.voters();
        ClusterShape ordinary =
                new ClusterShape(voters, shape.learners(), shape.disks(), shape.settings(), shape.kind());
        return play(ordinary, steps, goal, deadline).orElse(hit);
    }

    /** Tries to do without each setting that differs from the user's. */
    private Hit withUserSettings(Hit start, Goal goal, Cutoff deadline) throws IOException {
        Hit hit = start;
        for (String name : catalog.needs().differingSettings(start).keySet()) {
            Map<String, String> others = new HashMap<>(hit.episode().shape().settings());
            others.remove(name);
            ClusterShape shape = hit.episode().shape().withSettings(others);
            List<ScheduleStep> preVoting = withPreVotes(hit.steps(), shape);
            Optional<Hit> without = play(shape, hit.steps(), goal, deadline);
            if (without.isEmpty() && !preVoting.equals(hit.steps())) {
                without = play(shape, preVoting, goal, deadline);
            }
            hit = without.orElse(hit);
        }
        return hit;
    }

    /** A setting may have turned pre-vote off, so this lets each candidate win one. Steps that do not apply are void. */
    private static List<ScheduleStep> withPreVotes(List<ScheduleStep> steps, ClusterShape shape) {
        if (steps.stream().anyMatch(step -> step.subject().equals(MessageType.PRE_VOTE.id()))) {
            return steps;
        }
        List<ScheduleStep> expanded = new ArrayList<>();
        for (ScheduleStep step : steps) {
            expanded.add(step);
            for (Node voter : step.kind() == StepKind.TIMEOUT ? ClusterShape.nodes(shape.voters()) : List.<Node>of()) {
                Node candidate = step.nodes().get(0);
                expanded.add(delivery(MessageType.PRE_VOTE, candidate, voter));
                expanded.add(delivery(MessageType.PRE_VOTE_RESPONSE, voter, candidate));
            }
        }
        return expanded;
    }

    private static ScheduleStep delivery(MessageType type, Node from, Node to) {
        return new ScheduleStep(StepKind.DELIVER, List.of(from, to), type.id(), 0);
    }

    private Optional<Hit> play(ClusterShape shape, List<ScheduleStep> steps, Goal goal, Cutoff deadline)
            throws IOException {
        try {
            return pool.run(shape, Stepper.Script.of(steps), deadline).flatMap(goal::in);
        } catch (InputException dependentSettings) {
            return Optional.empty();
        }
    }

    /** Returns the schedules that may show a symptom. A cached file is not trusted to choose unheard-of settings. */
    private List<Stored> stored(String prefix, Goal goal) throws IOException {
        Map<String, String> had = goal.original.episode().shape().settings();
        List<Stored> schedules = new ArrayList<>();
        for (Path file : DirectoryTree.entries(cache)) {
            String name = String.valueOf(file.getFileName());
            if (name.startsWith(prefix)) {
                try {
                    schedules.add(new Stored(ScheduleFile.parse(Files.readString(file)), name.endsWith(SHRUNK)));
                } catch (InputException | CharacterCodingException damaged) {
                    // Shrinking starts afresh, and replaces it.
                }
            }
        }
        schedules.removeIf(stored -> !stored.schedule.shape().settings().entrySet().stream()
                .allMatch(setting -> had.entrySet().contains(setting)
                        || pool.settingSpace().offers(setting.getKey(), setting.getValue())));
        Optional.ofNullable(catalog.schedules().get(goal.symptom.bug()))
                .ifPresent(shipped -> schedules.add(new Stored(shipped, false)));
        schedules.removeIf(stored -> !pool.supports(stored.schedule));
        return schedules;
    }

    private void store(String name, Episode episode) throws IOException {
        Files.createDirectories(cache);
        try {
            AtomicFile.write(
                    cache.resolve(name),
                    new ScheduleFile(catalog.system(), episode.shape(), episode.lines()).format(List.of()));
        } catch (RunStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Preserves a symptom in a cluster that is no smaller than it must be, and tracks what accompanies it. */
    private final class Goal implements ScheduleShrinker.Goal {
        private final Hit original;
        private final Symptom symptom;
        private final Set<Symptom> companions;
        private int fewestVoters;

        Goal(Hit original) {
            this.original = original;
            symptom = catalog.symptomOf(original);
            companions = new LinkedHashSet<>(symptomsUpTo(original));
            companions.remove(symptom);
            observe(original);
        }

        @Override
        public Optional<Hit> in(Episode trial) {
            Optional<Hit> same = find(trial);
            same.ifPresent(this::observe);
            return same;
        }

        Optional<Hit> find(Episode trial) {
            return trial.shape().voters() < fewestVoters || original.in(trial).isEmpty()
                    ? Optional.empty()
                    : Optional.ofNullable(catalog.symptomsIn(trial).get(symptom));
        }

        void observe(Hit hit) {
            companions.retainAll(symptomsUpTo(hit));
            fewestVoters =
                    Math.min(UserSettings.ORDINARY_VOTERS, hit.episode().shape().voters());
        }

        /** An unexplained anomaly can have several causes, so another schedule must not need other faults either. */
        boolean isRepresentedBy(Hit other) {
            Needs had = catalog.needs().of(original, false);
            Needs needed = catalog.needs().of(other, true);
            return had.include(symptom.explained() ? new Needs(List.of(), needed.settings(), true) : needed);
        }

        Minimal minimal(Hit hit) {
            return new Minimal(hit, catalog.needs().of(hit, true), companions);
        }

        private Set<Symptom> symptomsUpTo(Hit hit) {
            return catalog.symptomsIn(
                            hit.episode(),
                            hit.episode().violations().stream()
                                    .filter(violation -> violation.step() <= hit.step())
                                    .toList())
                    .keySet();
        }
    }
}
