package io.schism.explore.internal.search;

import io.schism.api.system.SettingSpace;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.explore.internal.policy.ApiProgram;
import io.schism.explore.internal.policy.ChoicePlayer;
import io.schism.explore.internal.policy.LockStepScenario;
import io.schism.explore.internal.policy.RandomEpisode;
import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.change.SourceFunction;
import io.schism.lockstep.spi.engine.cluster.SetupOptions;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.EpisodeKind;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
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

    /**
     * How many episodes are drawn before the first has been examined. The lead grows by one with every fourth episode,
     * so that guides take effect early, and a long search keeps many threads busy.
     */
    private static final int FIRST_LEAD = 6;

    private static final int MAX_LEAD = 256;

    private final List<SearchGuide> guides = new ArrayList<>(List.of(new FailingSettings()));
    private CompletionListener listener = (episode, origin, searching) -> {};
    private final EpisodePool pool;
    private final long seed;
    private final SplittableRandom seeds;
    private SearchFocus focus = SearchFocus.NONE;
    private Optional<ProgramGuide> programs = Optional.empty();
    private boolean strict;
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
        Optional<Hit> examine(Episode episode, Origin origin) throws IOException;
    }

    /** Receives the episodes of a search on their own threads, in any order, before they are examined. */
    public interface CompletionListener {
        /** Takes an episode. {@code searching} is thread-safe, and false once the search has ended. */
        void completed(Episode episode, Origin origin, BooleanSupplier searching);
    }

    /**
     * How an episode was chosen.
     *
     * @param index its position in the search, counted from 0
     * @param proposal what a {@link SearchGuide} has proposed; empty for an episode of the {@link EpisodeSource}
     */
    public record Origin(long index, Optional<SearchGuide.Proposal> proposal) {}

    record Draw(ClusterShape shape, Stepper.Script script, Optional<SearchGuide.Proposal> proposal) {
        Draw(ClusterShape shape, Stepper.Script script) {
            this(shape, script, Optional.empty());
        }
    }

    private record Queued(Future<Optional<Episode>> episode, Origin origin) {}

    /** Creates a search on an open pool, which takes the given extra steps. */
    public RandomSearch(EpisodePool pool, long seed, Set<ExtraSteps> extras) {
        this.extras = extras;
        this.pool = pool;
        this.seed = seed;
        seeds = new SplittableRandom(seed);
    }

    /**
     * Adds the checks that need a working reference: {@code check-setup}, and {@code check-logs} for Java nodes. Call
     * this before {@link #explore}.
     */
    public void checkStrictly() {
        strict = true;
    }

    /** Adds a guide of {@link #explore}. The first guide that has a proposal decides. */
    public void guideBy(SearchGuide guide) {
        guides.add(guide);
    }

    /** Adds API programs, which take precedence over the proposals of all other guides. */
    public void mixIn(ProgramGuide guide) {
        programs = Optional.of(guide);
        guides.add(0, guide);
    }

    /** See {@link SearchGuide#aimAt}. */
    public void aimAt(Set<SourceFunction> changed, boolean altersSynchronization) {
        guides.forEach(guide -> guide.aimAt(changed, altersSynchronization));
    }

    /** Returns how many directed episodes precede the first random one. */
    public int openingLength() {
        return guides.stream().mapToInt(SearchGuide::openingLength).sum();
    }

    /** Sets the listener of {@link #explore}. */
    public void onCompletion(CompletionListener newListener) {
        listener = newListener;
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
        SplittableRandom guidance = new SplittableRandom(~seed);
        Function<RandomGenerator, Draw> unguided = random -> draw(random, voters, disks, settings);
        return search(
                random -> guided(unguided.apply(random), unguided, guidance.split()),
                (episode, origin) -> {
                    guides.forEach(guide -> guide.observe(episode, origin.proposal()));
                    return examiner.examine(episode, origin);
                },
                listener,
                proceed);
    }

    private Draw guided(Draw drawn, Function<RandomGenerator, Draw> unguided, RandomGenerator random) {
        for (SearchGuide guide : guides) {
            Optional<SearchGuide.Proposal> proposal =
                    guide.propose(drawn.shape(), () -> unguided.apply(random).shape(), random);
            if (proposal.isPresent()) {
                List<ScheduleStep> prefix = proposal.get().prefix();
                Stepper.Script script = cluster -> {
                    if (programs.isPresent() && ApiProgram.recognizes(prefix)) {
                        programs.get().play(new ChoicePlayer(cluster), random, prefix);
                        return;
                    }
                    Stepper.Script.of(prefix).play(cluster);
                    Optional<LockStepScenario> scenario = proposal.get().scenario();
                    if (scenario.isPresent()) {
                        playAndCheckLogs(
                                cluster,
                                stepper -> scenario.get()
                                        .play(
                                                new ChoicePlayer(stepper),
                                                random,
                                                proposal.get().disruptions()));
                    } else {
                        play(
                                cluster,
                                random,
                                cluster.length() + anyOf(prefix.isEmpty() ? LENGTHS : EXTENSIONS, random));
                    }
                };
                return new Draw(proposal.get().shape(), Stepper.Script.withSetup(setup(), script), proposal);
            }
        }
        return drawn;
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
                new ClusterShape(
                        shape.voters(), hasLearners(servers) ? shape.learners() : 0, onDisks, shape.settings(), kind),
                Stepper.Script.withSetup(setup(), cluster -> play(cluster, random, length)));
    }

    private SetupOptions setup() {
        return SetupOptions.DEFAULT.withChecked(strict);
    }

    private static boolean hasLearners(LockStep.Servers servers) {
        return !(servers instanceof EmbeddedServers library)
                || library.supports(new LockStep.Request.Add(ClusterShape.node(2), true));
    }

    private void play(Stepper cluster, RandomGenerator random, int length) throws IOException {
        playAndCheckLogs(cluster, stepper -> playRandom(stepper, random, length));
    }

    private void playRandom(Stepper cluster, RandomGenerator random, int length) throws IOException {
        new RandomEpisode(extras, focus.steps(), focus.requests()).play(new ChoicePlayer(cluster), random, length);
    }

    private void playAndCheckLogs(Stepper cluster, Stepper.Script steps) throws IOException {
        boolean checksLogs = strict && pool.servers(cluster.shape().settings()) instanceof EmbeddedServers;
        if (checksLogs) {
            cluster.watchLogs();
        }
        steps.play(cluster);
        if (checksLogs) {
            cluster.apply(ScheduleStep.of(StepKind.CHECK_LOGS));
        }
    }

    /** Returns random episodes like those of {@link #explore}, but independent of them. */
    public EpisodeSource episodes(OptionalInt voters, SettingSpace settings) {
        long firstSeed = new SplittableRandom(~seed).nextLong();
        return new EpisodeSource() {
            @Override
            public Optional<Episode> play(EpisodePool build, long index, BooleanSupplier proceed) throws IOException {
                Draw draw = draw(
                        new SplittableRandom(firstSeed + index),
                        voters,
                        pool.disksUnsupportedReason().isEmpty(),
                        settings);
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
                    playRandom(cluster, random, cluster.length() + anyOf(EXTENSIONS, random));
                }),
                (episode, origin) -> harmIn(episode).map(harm -> new Hit(episode, harm)),
                (episode, origin, searching) -> {},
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

    private Optional<Hit> search(
            Function<RandomGenerator, Draw> draws,
            Examiner examiner,
            CompletionListener completion,
            BooleanSupplier proceed)
            throws IOException {
        // More episodes than threads are queued, so that a long one does not leave the other threads idle.
        // A single thread gets one at a time, because the next would only delay the trials of a failure.
        Queue<Queued> queued = new ArrayDeque<>();
        // Queued episodes run between the trials of a failure, and those of an application can be slow.
        int capacity = pool.application().isPresent() ? pool.size() + 1 : 1 + 4 * (pool.size() - 1);
        AtomicBoolean ended = new AtomicBoolean();
        BooleanSupplier searching = () -> !ended.get() && proceed.getAsBoolean();
        Queue<Draw> drawn = new ArrayDeque<>();
        try {
            for (long examined = 0; proceed.getAsBoolean(); examined++) {
                // What a guide has seen when it proposes an episode must not depend on the number of threads.
                while (drawn.size() + queued.size() < Math.min(FIRST_LEAD + examined / 4, MAX_LEAD)) {
                    drawn.add(draws.apply(seeds.split()));
                }
                while (queued.size() < capacity && !drawn.isEmpty()) {
                    Draw draw = drawn.remove();
                    Origin origin = new Origin(examined + queued.size(), draw.proposal());
                    queued.add(new Queued(
                            pool.submit(
                                    draw.shape(),
                                    draw.script(),
                                    searching,
                                    episode -> completion.completed(episode, origin, searching)),
                            origin));
                }
                Queued next = queued.remove();
                Optional<Episode> episode = EpisodePool.await(next.episode());
                Optional<Hit> hit =
                        episode.isPresent() ? examiner.examine(episode.get(), next.origin()) : Optional.empty();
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
