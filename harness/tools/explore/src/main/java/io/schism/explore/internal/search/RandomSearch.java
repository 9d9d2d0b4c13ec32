package io.schism.explore.internal.search;

import io.schism.api.system.EmbeddedServers;
import io.schism.api.system.LockStep;
import io.schism.api.system.SettingSpace;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.explore.internal.engine.Episode;
import io.schism.explore.internal.engine.Stepper;
import io.schism.explore.internal.schedule.ClusterShape;
import io.schism.explore.internal.schedule.EpisodeKind;
import io.schism.explore.internal.schedule.Occurrence;
import io.schism.explore.internal.schedule.ScheduleStep;
import io.schism.explore.internal.schedule.StepKind;
import io.schism.results.Failure;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Runs random episodes until one fails. The seed determines every episode, and they are examined in their order, so the
 * first failure does not depend on the number of cores. Not thread-safe.
 */
public final class RandomSearch {
    private static final int[] VOTERS = {1, 2, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5};
    private static final int[] LENGTHS = {150, 300, 600};
    private static final int[] EXTENSIONS = {0, 20, 60, 60};

    private final EpisodePool pool;
    private final long seed;
    private final SplittableRandom seeds;
    private SearchFocus focus = SearchFocus.NONE;
    private boolean checksLogs;
    private final Set<ExtraSteps> extras;

    /**
     * An episode and the failure of interest in it.
     *
     * @param step the number of the step that completed the failure; at least 1, even if the setup suffices
     */
    public record Hit(Episode episode, Failure failure, int step) {
        public Hit {
            step = Math.min(Math.max(1, step), episode.lines().size());
        }

        /** Selects the first violation of a failure. */
        public Hit(Episode episode, Failure failure) {
            this(episode, failure, episode.stepOf(failure));
        }

        /** Selects one of the {@linkplain Episode#violations violations} of an episode. */
        public static Hit of(Episode episode, Occurrence violation) {
            Failure failure = episode.failures().stream()
                    .filter(found -> found.anomaly().equals(violation.anomaly()))
                    .findFirst()
                    .orElseThrow();
            return new Hit(
                    episode, episode.evidenceOf(violation).map(failure::shownBy).orElse(failure), violation.step());
        }

        /** Returns its step and anomaly. */
        public Occurrence occurrence() {
            return new Occurrence(step, failure.anomaly());
        }

        /** Returns the steps up to the one that completed the failure. */
        public List<ScheduleStep> steps() {
            return episode.steps().subList(0, step);
        }

        /** Returns the same anomaly in another episode, if it has one. */
        public Optional<Hit> in(Episode other) {
            return other.find(failure).map(same -> new Hit(other, same));
        }
    }

    /** Receives every episode of a search, in order. */
    public interface Examiner {
        /** Returns the failure that ends the search, if any. */
        Optional<Hit> examine(Episode episode) throws IOException;
    }

    record Draw(ClusterShape shape, Stepper.Script script) {}

    /** Creates a search on an open pool. */
    public RandomSearch(EpisodePool pool, long seed) {
        this(pool, seed, EnumSet.allOf(ExtraSteps.class));
    }

    /** Creates a search that takes only some of the extra steps. */
    public RandomSearch(EpisodePool pool, long seed, Set<ExtraSteps> extras) {
        this.extras = extras;
        this.pool = pool;
        this.seed = seed;
        seeds = new SplittableRandom(seed);
    }

    /** Ends the episodes of Java nodes with {@code check-logs}. Call this before {@link #explore}. */
    public void checkLogs() {
        checksLogs = true;
    }

    /** Sets what later episodes concentrate on. */
    public void focusOn(SearchFocus newFocus) {
        focus = newFocus;
    }

    /**
     * Runs episodes on new clusters.
     *
     * @param voters the number of voters, or empty to draw it along with the learners
     * @param settings the settings to draw from
     * @param proceed whether to take another step; must be thread-safe
     */
    public Optional<Hit> explore(OptionalInt voters, SettingSpace settings, Examiner examiner, BooleanSupplier proceed)
            throws IOException {
        boolean disks = pool.disksUnsupportedReason().isEmpty();
        return search(random -> draw(random, voters, disks, settings), examiner, proceed);
    }

    Draw draw(RandomGenerator random, OptionalInt chosenVoters, boolean disks, SettingSpace settings) {
        // Three voters give a state machine every role, and more would only test its library.
        OptionalInt voters = pool.application().isPresent() ? OptionalInt.of(chosenVoters.orElse(3)) : chosenVoters;
        ClusterShape shape = new ClusterShape(
                voters.orElseGet(() -> anyOf(VOTERS, random)),
                voters.isEmpty() && random.nextInt(8) == 0 ? 1 : 0,
                random.nextBoolean() && disks,
                settings.draw(random));
        int length = anyOf(LENGTHS, random);
        LockStep.Servers servers = pool.servers(shape.settings());
        EpisodeKind kind = focus.draw(servers, random);
        // Only on a shared clock can a disk be slow, so more of those episodes get one.
        boolean onDisks = shape.disks() || (disks && kind.sharedClock() && random.nextBoolean());
        return new Draw(
                new ClusterShape(shape.voters(), shape.learners(), onDisks, shape.settings(), kind),
                cluster -> play(cluster, random, length));
    }

    private void play(Stepper cluster, RandomGenerator random, int length) throws IOException {
        Policy.play(cluster, random, length, extras, focus);
        if (checksLogs && pool.servers(cluster.shape().settings()) instanceof EmbeddedServers) {
            cluster.apply(ScheduleStep.of(StepKind.CHECK_LOGS));
        }
    }

    /** Returns the episodes that the first call of {@link #explore} runs with the same arguments. */
    public EpisodeSource episodes(OptionalInt voters, SettingSpace settings) {
        return new EpisodeSource() {
            @Override
            public Optional<Episode> play(EpisodePool build, long index, BooleanSupplier proceed) throws IOException {
                SplittableRandom sequence = new SplittableRandom(seed);
                for (long i = 0; i < index; i++) {
                    var unused = sequence.split();
                }
                Draw draw = draw(
                        sequence.split(), voters, pool.disksUnsupportedReason().isEmpty(), settings);
                return build.run(draw.shape(), draw.script(), proceed);
            }

            @Override
            public Stepper.Script continuation(long continuationSeed) {
                return cluster -> {
                    RandomGenerator random = new SplittableRandom(continuationSeed);
                    RandomSearch.this.play(cluster, random, cluster.length() + anyOf(EXTENSIONS, random));
                };
            }
        };
    }

    /** Continues an episode that has broken a rule with random steps, until a client or an operator would see harm. */
    public Optional<Hit> extend(Episode start, BooleanSupplier proceed) throws IOException {
        return search(
                random -> new Draw(start.shape(), cluster -> {
                    Stepper.Script.of(start.steps()).play(cluster);
                    Policy.play(cluster, random, cluster.length() + anyOf(EXTENSIONS, random), extras, focus);
                }),
                episode -> harmIn(episode).map(harm -> new Hit(episode, harm)),
                proceed);
    }

    /** Returns an episode's first failure that is not merely a broken rule. */
    public static Optional<Failure> harmIn(Episode episode) {
        return episode.failures().stream()
                .filter(failure -> !failure.checker().equals(ProtocolReport.NAME))
                .findFirst();
    }

    private static int anyOf(int[] values, RandomGenerator random) {
        return values[random.nextInt(values.length)];
    }

    private Optional<Hit> search(Function<RandomGenerator, Draw> draws, Examiner examiner, BooleanSupplier proceed)
            throws IOException {
        // More episodes than threads are queued, so that a long one does not leave the other threads idle.
        Queue<Future<Optional<Episode>>> queued = new ArrayDeque<>();
        // Shrinking waits for the queued episodes, and those of an application can be slow.
        int capacity = pool.application().isPresent() ? pool.size() + 1 : 4 * pool.size();
        AtomicBoolean ended = new AtomicBoolean();
        try {
            while (proceed.getAsBoolean()) {
                while (queued.size() < capacity) {
                    Draw draw = draws.apply(seeds.split());
                    queued.add(pool.submit(draw.shape(), draw.script(), () -> !ended.get() && proceed.getAsBoolean()));
                }
                Optional<Episode> episode = EpisodePool.await(queued.remove());
                Optional<Hit> hit = episode.isPresent() ? examiner.examine(episode.get()) : Optional.empty();
                if (hit.isPresent()) {
                    return hit;
                }
            }
            return Optional.empty();
        } finally {
            ended.set(true);
        }
    }
}
