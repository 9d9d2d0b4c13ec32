package io.schism.explore.internal.compare;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.bugs.KnownBugs;
import io.schism.base.InputException;
import io.schism.checkers.Anomaly;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.UsageException;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.explore.internal.search.EpisodeSource;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.checks.InternalErrors;
import io.schism.lockstep.spi.engine.cluster.SetupOptions;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.ParkTranslation;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.engine.steps.StoreLimits;
import io.schism.lockstep.spi.process.SiteMapping;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.results.spi.comparison.ReferenceComparison;
import java.io.IOException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The build that the tested one is compared with. Only {@link #prefetch} is thread-safe. */
public final class Reference implements AutoCloseable {
    private static final Set<SystemFailure> HALTS = Set.of(
            SystemFailure.CRASH, SystemFailure.DEADLOCK, SystemFailure.FAILED_RESTART, SystemFailure.NO_PROGRESS);

    private final EpisodePool pool;

    private final Map<String, String> defaults;
    private final Map<String, String> description;
    private final ReferenceComparison.Build build;
    private Consumer<Episode> observer = episode -> {};
    private Optional<EpisodePool> tested = Optional.empty();
    private Optional<SiteMapping> alignment = Optional.empty();
    private boolean synchronizesDifferently;
    private final Map<Episode, Future<Optional<Replay>>> prefetched =
            Collections.synchronizedMap(new IdentityHashMap<>());

    /** At most one entry. The trials, the reproducer and the report of a failure all need the same replay. */
    private final IdentityHashMap<Episode, Replay> latest = new IdentityHashMap<>();

    /**
     * The replay of an episode, which the observers have not yet received.
     *
     * @param played the episodes that it took, of which the last is that of the outcome
     * @param comparison null unless it was prepared in advance
     */
    private record Replay(
            ReferenceReplay outcome,
            List<Episode> played,
            @Nullable EpisodeComparison comparison) {}

    /**
     * What the reference did with the steps of an episode.
     *
     * @param violations its violations, with the step numbers of that episode
     */
    record ReferenceReplay(Episode episode, ReplayScript script, List<Occurrence> violations) {
        boolean has(Anomaly anomaly) {
            return violations.stream().anyMatch(violation -> violation.anomaly().equals(anomaly));
        }

        /** Returns whether it took and checked every step that led to a failure of the tested build. */
        boolean followed(Hit hit) {
            return tookSteps(hit) && episode.parkedLike(hit.episode(), hit.step());
        }

        /** Like {@link #followed}, but its threads may have parked at other places, or not at all. */
        boolean tookSteps(Hit hit) {
            boolean brokenRule = hit.failure().checker().equals(ProtocolReport.NAME);
            boolean checkedProgress =
                    hit.failure().systemFailure().isEmpty() || episode.checkedProgressLike(hit.episode());
            return script.appliedThrough(hit.step())
                    && checkedProgress
                    && !haltedBefore(hit)
                    && episode.conclusive()
                    && (!brokenRule
                            || episode.protocol().notChecked().size()
                                    <= hit.episode().protocol().notChecked().size());
        }

        /**
         * Returns whether only the reference crashed or stalled on the way to a failure. The fix of such a bug lets the
         * same steps go further, where they may meet an old one.
         */
        private boolean haltedBefore(Hit hit) {
            // If both builds halt in one step, the way in which they do is comparable.
            int lastStep = halts(hit.failure().anomaly()) ? hit.step() - 1 : hit.step();
            return violations.stream()
                    .filter(violation -> violation.step() <= lastStep && halts(violation.anomaly()))
                    .anyMatch(halt -> !hit.episode().violations().contains(halt));
        }

        static boolean halts(Anomaly anomaly) {
            return anomaly.systemFailure().filter(HALTS::contains).isPresent();
        }
    }

    /**
     * Selects the build without starting it.
     *
     * @param program names it as {@code --binary} does; empty for the default build
     * @param defaults the usual settings of an episode
     * @param tested the description of the tested build with those settings; empty if the user has changed any
     * @throws UsageException if the build is missing or incompatible
     */
    public Reference(
            LockStep system, Optional<String> program, Map<String, String> defaults, Map<String, String> tested) {
        this(new EpisodePool(system, program, 1), program, defaults, tested);
    }

    /** Returns the reference of an application: the same library and settings, with a minimal state machine. */
    public static Reference controlOf(EpisodePool application) {
        return new Reference(application.control(), Optional.empty(), Map.of(), Map.of());
    }

    /** Like {@link #Reference(LockStep, Optional, Map, Map)}, on a new pool that it closes. */
    public Reference(
            EpisodePool pool, Optional<String> program, Map<String, String> defaults, Map<String, String> tested) {
        this.pool = pool;
        this.defaults = defaults;
        try {
            description = pool.describe(defaults);
        } catch (InputException | EnvironmentException e) {
            // A system words its errors for the tested build.
            String reason =
                    String.valueOf(e.getMessage()).replace("--binary: ", "").replace("--binary", "--against");
            throw new UsageException("the reference " + program.orElse("build") + " cannot be used: " + reason, e);
        }
        String digest = description.getOrDefault("sha256", "");
        // The description includes a program's path, because two copies of a wrapper script can start different builds.
        boolean unchanged = !digest.isEmpty() && description.equals(tested);
        String software = description.getOrDefault("software", program.orElse("the default build")) + " "
                + description.getOrDefault("version", "");
        build = pool.application()
                .map(control -> new ReferenceComparison.Build(
                        control.library().name() + " with a minimal state machine", "", false, ""))
                .orElseGet(
                        () -> new ReferenceComparison.Build(software.strip(), digest, unchanged, program.orElse("")));
    }

    /** Returns whether this is the {@linkplain #controlOf control} of an application. */
    public boolean isControl() {
        return pool.application().isPresent();
    }

    /** Returns the name and the digest of the build. */
    public ReferenceComparison.Build build() {
        return build;
    }

    /**
     * Starts the build once, so that a search without a failure does not pass against a broken reference.
     *
     * @throws IOException unless its nodes form a cluster and serve a write
     */
    public void open(int voters) throws IOException {
        if (!build.unchanged()) {
            pool.open(Optional.of(pool.servers(defaults)));
            Episode first = run(
                            new ClusterShape(voters, 0, false, defaults, StoreLimits.usualKind(pool.servers(defaults))),
                            Stepper.Script.of(List.of(ScheduleStep.of(StepKind.HEAL))),
                            () -> true)
                    .orElseThrow();
            if (first.stuck().isPresent()) {
                throw new IOException(
                        "the reference cannot be used: " + first.stuck().get().describe());
            }
            if (first.history().operations().stream().noneMatch(operation -> operation.type() == Operation.Type.OK)) {
                throw new IOException(
                        "the reference serves no request even without faults; pass another build to --against");
            }
        }
    }

    /** Returns whether the program still has the digest that it had when it was selected. */
    public boolean intact() {
        return pool.intact() && description.equals(pool.describe(defaults));
    }

    /** Returns the violations that the reference has in the steps of an episode. */
    public List<Occurrence> violationsIn(Episode episode) throws IOException {
        return replay(episode).violations();
    }

    /**
     * Returns whether an internal error may be an old one whose method was renamed: the reference threw the same type
     * of exception from at least as many methods as the tested build.
     */
    static boolean hasCounterpart(Episode played, Hit hit) {
        Anomaly error = hit.failure().anomaly();
        long tested = countSimilar(error, hit.episode().violations());
        return tested > 0 && countSimilar(error, played.violations()) >= tested;
    }

    private static long countSimilar(Anomaly error, List<Occurrence> among) {
        return among.stream()
                .map(Occurrence::anomaly)
                .filter(other -> InternalErrors.haveSameType(error, other))
                .distinct()
                .count();
    }

    /** Names the build whose episodes this one replays, so that their {@code park} steps can be translated. */
    public void compareWith(EpisodePool testedBuild) {
        tested = Optional.of(testedBuild);
        alignment = ParkTranslation.align(testedBuild.servers(defaults), pool.servers(defaults));
    }

    /**
     * Declares that the builds differ in their use of locks or shared variables. A place at which a thread of the
     * tested build is parked may then have no equivalent here.
     */
    public void expectOtherSynchronization() {
        synchronizesDifferently = true;
    }

    boolean synchronizesDifferently() {
        return synchronizesDifferently;
    }

    /** See {@link EpisodePool#onStuck}. */
    public void onStuck(Consumer<Episode> listener) {
        pool.onStuck(listener);
    }

    /** Adds a receiver of every later episode. */
    void observe(Consumer<Episode> receiver) {
        observer = observer.andThen(receiver);
    }

    /**
     * Returns the tested build as a reference that replays the episodes of this one. It is open, and must not be
     * closed.
     */
    Reference reversed() {
        Reference reversed = new Reference(tested.orElseThrow(), Optional.empty(), defaults, Map.of());
        reversed.compareWith(pool);
        return reversed;
    }

    /** Returns whether it is an unmodified release. */
    public boolean isRelease() {
        return KnownBugs.isRelease(description);
    }

    String version() {
        return description.getOrDefault("version", "");
    }

    /** Returns the description of the build with the settings of an episode. */
    Map<String, String> describe(Map<String, String> settings) {
        return pool.servers(settings).description();
    }

    /** Returns the pool that runs this build. */
    public EpisodePool pool() {
        return pool;
    }

    /**
     * Replays an episode and compares both builds, so that the thread that examines all episodes need not. Call this on
     * the thread that has played it. An error is thrown when the result is needed.
     */
    public void prefetch(Episode episode, BooleanSupplier proceed) {
        prefetched.put(
                episode,
                pool.submitNext(() -> playExactly(episode, proceed)
                        .map(replay -> isControl()
                                ? replay
                                : new Replay(
                                        replay.outcome(),
                                        replay.played(),
                                        new EpisodeComparison(episode, replay.outcome())))));
    }

    /** Frees the replay of an episode that was {@linkplain #prefetch prefetched}. */
    public void release(Episode episode) {
        prefetched.remove(episode);
    }

    ReferenceReplay replay(Episode episode) throws IOException {
        return observedReplay(episode).outcome();
    }

    /** Returns an episode beside its replay. */
    EpisodeComparison compare(Episode episode) throws IOException {
        Replay replay = observedReplay(episode);
        EpisodeComparison prepared = replay.comparison();
        return prepared != null ? prepared : new EpisodeComparison(episode, replay.outcome());
    }

    private Replay observedReplay(Episode episode) throws IOException {
        Future<Optional<Replay>> started = prefetched.get(episode);
        Optional<Replay> ready = started == null ? Optional.empty() : EpisodePool.await(started);
        Replay replay = ready.isPresent() ? ready.get() : latestOrNewReplay(episode);
        replay.played().forEach(observer);
        return replay;
    }

    private Replay latestOrNewReplay(Episode episode) throws IOException {
        Replay replay = latest.get(episode);
        if (replay == null) {
            replay = playExactly(episode, () -> true).orElseThrow();
            latest.clear();
            latest.put(episode, replay);
        }
        return replay;
    }

    private Optional<Replay> playExactly(Episode episode, BooleanSupplier proceed) throws IOException {
        Optional<ReferenceReplay> first = playUnobserved(episode, episode.steps(), proceed);
        if (first.isEmpty()) {
            return Optional.empty();
        }
        ReferenceReplay outcome = first.get();
        boolean agrees = episode.conclusive() && outcome.violations().containsAll(episode.violations());
        boolean skipsUnseen = episode.parks().stream()
                .anyMatch(park -> park.stop().skipped().size() < park.stop().skip());
        if (tested.isEmpty()
                || isControl()
                || !skipsUnseen
                || outcome.episode().parkedLike(episode, episode.lines().size())
                || agrees) {
            return Optional.of(new Replay(outcome, List.of(outcome.episode()), null));
        }
        // The skipped arrivals may include some that the reference lacks. Only a replay records their stacks.
        Optional<Episode> traced = tested.get().run(episode.shape(), Stepper.Script.of(episode.steps()), proceed);
        return traced.isEmpty()
                ? Optional.empty()
                : playUnobserved(traced.get(), episode.steps(), proceed)
                        .map(second -> new Replay(second, List.of(outcome.episode(), second.episode()), null));
    }

    private Optional<ReferenceReplay> playUnobserved(
            Episode original, List<ScheduleStep> steps, BooleanSupplier proceed) throws IOException {
        ReplayScript script = ReplayScript.exact(steps, 0);
        return unobserved(() -> pool.run(original.shape(), translate(original, script), proceed))
                .map(played -> new ReferenceReplay(played, script, script.violationsOf(played)));
    }

    /** Plays steps that derive from an episode of the tested build, on the same cluster. */
    ReferenceReplay play(Episode original, ReplayScript steps) throws IOException {
        Episode episode = run(original, steps, () -> true).orElseThrow();
        return new ReferenceReplay(episode, steps, steps.violationsOf(episode));
    }

    Optional<Episode> run(Episode original, Stepper.Script script, BooleanSupplier proceed) throws IOException {
        return run(original.shape(), translate(original, script), proceed);
    }

    private Stepper.Script translate(Episode original, Stepper.Script script) {
        Stepper.Script steps = isControl() ? new WithRejections(original, script) : script;
        return alignment.isPresent() ? new ParkTranslation(alignment.get(), original, steps) : steps;
    }

    /** Keeps the commands out of the control's log that the application kept out of its own. */
    private record WithRejections(Episode original, Stepper.Script steps) implements Stepper.Script {
        @Override
        public SetupOptions setup() {
            return steps.setup();
        }

        @Override
        public void play(Stepper cluster) throws IOException {
            cluster.application().orElseThrow().rejectAsIn(original.history());
            steps.play(cluster);
        }
    }

    Optional<Episode> run(ClusterShape shape, Stepper.Script script, BooleanSupplier proceed) throws IOException {
        return observed(() -> pool.run(shape, script, proceed));
    }

    Optional<Episode> run(EpisodeSource source, long index, BooleanSupplier proceed) throws IOException {
        return observed(() -> source.play(pool, index, proceed));
    }

    private interface Playback {
        Optional<Episode> run() throws IOException;
    }

    private Optional<Episode> observed(Playback playback) throws IOException {
        Optional<Episode> episode = unobserved(playback);
        episode.ifPresent(observer);
        return episode;
    }

    private static Optional<Episode> unobserved(Playback playback) throws IOException {
        try {
            return playback.run();
        } catch (IOException | InputException e) {
            throw new IOException("the reference cannot be used: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() throws IOException {
        pool.close();
    }
}
