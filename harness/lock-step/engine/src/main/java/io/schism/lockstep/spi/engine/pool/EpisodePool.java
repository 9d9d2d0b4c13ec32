package io.schism.lockstep.spi.engine.pool;

import io.schism.api.application.Application;
import io.schism.api.system.SettingSpace;
import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import io.schism.core.spi.jvm.Heap;
import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.NodeIsolation;
import io.schism.lockstep.spi.api.ApiServers;
import io.schism.lockstep.spi.change.CodeChange;
import io.schism.lockstep.spi.engine.embedded.ClassLoading;
import io.schism.lockstep.spi.engine.embedded.SteppedApplication;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.steps.StoreLimits;
import io.schism.lockstep.spi.engine.workspace.Workspace;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import io.schism.lockstep.spi.schedule.ScheduleFile;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs episodes of one build in parallel, each on a thread and in a workspace of its own. Thread-safe. */
public final class EpisodePool implements AutoCloseable {
    private final LockStep system;
    private final Map<String, String> overrides;
    private final Optional<String> program;

    private final Map<Thread, Workspace> workspaces = new ConcurrentHashMap<>();
    private final EpisodeThreads threads;
    private final ServerCache cache;

    /** The pool whose threads this one shares, if it is a {@link #sibling}. */
    private final Optional<EpisodePool> owner;

    /** Held for reading while a workspace is in use, so that {@link #close} can wait for that. */
    private final ReadWriteLock inUse = new ReentrantReadWriteLock();

    private Optional<String> disksUnsupportedReason = Optional.empty();
    private volatile ClassLoading loading = ClassLoading.WARM;
    private volatile boolean keepsSettings;
    private volatile boolean closed;
    private volatile Consumer<Episode> stuckListener = episode -> {};

    /** How many episodes in a row have started with a nearly full heap. */
    private final AtomicInteger episodesUnderPressure = new AtomicInteger();

    /**
     * Creates a pool without starting anything.
     *
     * @param program the value of {@code --binary}
     * @param overrides the user's settings, which override those of every episode
     * @param size how many episodes run at once
     */
    public EpisodePool(LockStep system, Optional<String> program, Map<String, String> overrides, int size) {
        this(system, program, overrides, new EpisodeThreads(size), Optional.empty());
    }

    private EpisodePool(
            LockStep system,
            Optional<String> program,
            Map<String, String> overrides,
            EpisodeThreads threads,
            Optional<EpisodePool> owner) {
        this.overrides = Map.copyOf(overrides);
        this.system = SteppedApplication.wrap(system);
        this.program = program;
        this.threads = threads;
        this.owner = owner;
        cache = new ServerCache(this.system, program, this.overrides);
    }

    /** Creates a pool without overrides. */
    public EpisodePool(LockStep system, Optional<String> program, int size) {
        this(system, program, Map.of(), size);
    }

    /** Returns the application that the nodes run, unless they run Schism's own state machine. */
    public Optional<Application<?>> application() {
        return system instanceof SteppedApplication stepped ? Optional.of(stepped.application()) : Optional.empty();
    }

    /** Returns a new pool for another build, which shares the threads of this one and must be closed first. */
    public EpisodePool sibling(
            LockStep otherSystem, Optional<String> otherProgram, Map<String, String> otherOverrides) {
        return new EpisodePool(otherSystem, otherProgram, otherOverrides, threads, Optional.of(this));
    }

    /** Returns a {@link #sibling} for the control of the {@link #application}, with the same library and settings. */
    public EpisodePool control() {
        return sibling(((SteppedApplication) system).control(), program, overrides);
    }

    /** Limits the episodes of a search to the user's settings. Call this before the first episode. */
    public void keepSettings() {
        keepsSettings = true;
    }

    /** Makes later episodes call this build {@linkplain ApiServers#withApiOf with the API of another}. */
    public void useApiOf(ApiServers reference) {
        cache.useApiOf(reference);
    }

    /** Returns whether {@link #keepSettings} was called. */
    public boolean keepsSettings() {
        return keepsSettings;
    }

    /** Returns the settings that episodes draw from. */
    public SettingSpace settingSpace() {
        return keepsSettings ? SettingSpace.EMPTY : system.lockStepSettings(overrides);
    }

    /**
     * Returns the servers with the given settings.
     *
     * @throws UsageException if the system rejects the settings
     */
    public LockStep.Servers servers(Map<String, String> settings) {
        return cache.servers(settings);
    }

    /**
     * Returns the {@linkplain LockStep.Servers#description description} of the build, with its digest if known. A
     * program is hashed only once; see {@link #intact}.
     */
    public Map<String, String> describe(Map<String, String> settings) {
        return cache.describe(settings);
    }

    /** Returns whether each program that has been {@linkplain #describe described} still has the same digest. */
    public boolean intact() {
        return cache.intact();
    }

    /**
     * Creates the workspaces. Call this before the first episode; later calls do nothing.
     *
     * @param onDisks see {@link Workspace#Workspace}
     */
    public void open(Optional<LockStep.Servers> onDisks) throws IOException {
        if (!workspaces.isEmpty()) {
            return;
        }
        for (Workspace workspace : threads.runOnEach(() -> createWorkspace(onDisks))) {
            disksUnsupportedReason = disksUnsupportedReason.or(workspace::disksUnsupportedReason);
        }
    }

    private Workspace createWorkspace(Optional<LockStep.Servers> onDisks) throws IOException {
        inUse.readLock().lock();
        try {
            if (closed) {
                throw new IOException("the pool was closed while it was opening");
            }
            Optional<Workspace> shared = owner.filter(pool -> pool.system.equals(system))
                    .map(pool -> pool.workspaces.get(Thread.currentThread()))
                    .flatMap(Workspace::shareDisks);
            Workspace workspace = shared.isPresent() ? shared.get() : new Workspace(onDisks);
            workspaces.put(Thread.currentThread(), workspace);
            return workspace;
        } finally {
            inUse.readLock().unlock();
        }
    }

    /** Returns other settings, overridden by the user's. */
    public Map<String, String> overridden(Map<String, String> settings) {
        return cache.overridden(settings);
    }

    /** Returns whether this build and this machine have the settings, requests and disks that a schedule needs. */
    public boolean supports(ScheduleFile schedule) {
        ClusterShape shape = schedule.shape();
        try {
            StoreLimits.require(servers(shape.settings()), shape.kind(), schedule.steps());
        } catch (InputException unsupported) {
            return false;
        }
        return !shape.disks() || disksUnsupportedReason.isEmpty();
    }

    /** See {@link Workspace#measure}. Call this while the pool is open and idle. */
    public void measure(CodeChange change) {
        workspaces.values().forEach(workspace -> workspace.measure(change));
    }

    /** Returns why episodes cannot run on disks, or empty if they can. */
    public Optional<String> disksUnsupportedReason() {
        return disksUnsupportedReason;
    }

    /**
     * Returns why episodes with these settings cannot take some of the extra steps. Call this while the pool is open.
     */
    public Map<ExtraSteps, String> unsupportedSteps(Map<String, String> settings) {
        Map<ExtraSteps, String> reasons = new EnumMap<>(ExtraSteps.class);
        workspaces
                .values()
                .forEach(workspace -> workspace
                        .crashPointsUnsupportedReason()
                        .ifPresent(reason -> reasons.put(ExtraSteps.CRASH_POINTS, reason)));
        if (!(servers(settings) instanceof EmbeddedServers embedded)) {
            reasons.put(ExtraSteps.PREEMPTION, "only the threads of Java nodes can be parked");
        } else if (embedded.preemptedClasses().isEmpty()) {
            reasons.put(ExtraSteps.PREEMPTION, "the library names no classes in preemptedClasses()");
        }
        return reasons;
    }

    /** See {@link Workspace#unmodeledFile}. Call this while the pool is open. */
    public Optional<String> unmodeledFile() {
        return workspaces.values().stream()
                .flatMap(workspace -> workspace.unmodeledFile().stream())
                .findFirst();
    }

    /** Returns how many episodes run at once, including those of its siblings. */
    public int size() {
        return threads.size();
    }

    /** Returns the total duration of the episodes that were {@linkplain #run run} one at a time on its threads. */
    public Duration awaitedTime() {
        return Duration.ofNanos(threads.awaitedNanos());
    }

    /** Returns whether the nodes of such a cluster can share static fields with those of other episodes. */
    public boolean mayShareClasses(ClusterShape shape) {
        return servers(shape.settings()) instanceof EmbeddedServers embedded
                && embedded.isolation() != NodeIsolation.ALWAYS;
    }

    /** Discards the shared classes after the running episodes. */
    public void renewClasses() {
        workspaces.values().forEach(Workspace::renewClasses);
    }

    /** Sets the receiver of every later episode that gets stuck. It is called on the episode's thread. */
    public void onStuck(Consumer<Episode> listener) {
        stuckListener = listener;
    }

    /** Gives every later episode fresh classes. */
    public void stopSharingClasses() {
        loading = ClassLoading.FRESH;
    }

    /**
     * Queues an episode, and passes it to a listener on its own thread before the result is available. Get that with
     * {@link #await}.
     *
     * @param proceed is asked before each step, on another thread; the result is empty once it returns false
     */
    public Future<Optional<Episode>> submit(
            ClusterShape shape, Stepper.Script script, BooleanSupplier proceed, Consumer<Episode> listener) {
        return threads.submit(() -> {
            Optional<Episode> episode = play(shape, script, loading, proceed);
            episode.ifPresent(listener);
            return episode;
        });
    }

    /**
     * Keeps the queued episodes of this pool and its siblings from starting, so that all threads are free for {@link
     * #run} and {@link #submitNext}. Call {@link #resumeQueued} before waiting for one of them.
     */
    public void suspendQueued() {
        threads.suspendQueued();
    }

    /** Undoes {@link #suspendQueued}. Idempotent. */
    public void resumeQueued() {
        threads.resumeQueued();
    }

    /** Runs an episode, and returns empty if {@code proceed} abandons it. See {@link Stepper#run}. */
    public Optional<Episode> run(ClusterShape shape, Stepper.Script script, BooleanSupplier proceed)
            throws IOException {
        return threads.runNext(() -> play(shape, script, loading, proceed));
    }

    /** Returns whether a cluster forms. One that does not is no stuck episode, because its settings may be invalid. */
    public boolean forms(ClusterShape shape) throws IOException {
        return threads.runNext(() -> play(shape, stepper -> {}, loading, () -> true, stuck -> {}))
                .filter(episode -> episode.stuck().isEmpty())
                .isPresent();
    }

    /** Like {@link #run}, but no static field of an earlier episode can affect the result. */
    public Optional<Episode> runFresh(ClusterShape shape, Stepper.Script script, BooleanSupplier proceed)
            throws IOException {
        return threads.runNext(() -> play(shape, script, ClassLoading.FRESH, proceed));
    }

    /** Starts a task that may {@link #run} episodes, ahead of the queued ones. A thread of the pool runs it at once. */
    public <T> Future<T> submitNext(Callable<T> task) {
        return threads.submitNext(task);
    }

    /** Runs an episode with fresh classes to its end. */
    public Episode runFresh(ClusterShape shape, Stepper.Script script) throws IOException {
        return runFresh(shape, script, () -> true).orElseThrow();
    }

    private Optional<Episode> play(
            ClusterShape shape, Stepper.Script script, ClassLoading classes, BooleanSupplier proceed)
            throws IOException {
        return play(shape, script, classes, proceed, stuckListener);
    }

    private Optional<Episode> play(
            ClusterShape shape,
            Stepper.Script script,
            ClassLoading classes,
            BooleanSupplier proceed,
            Consumer<Episode> onStuck)
            throws IOException {
        BooleanSupplier wanted = () -> !closed && proceed.getAsBoolean();
        inUse.readLock().lock();
        try {
            if (!wanted.getAsBoolean()) {
                return Optional.empty();
            }
            checkHeap();
            Workspace workspace = Objects.requireNonNull(workspaces.get(Thread.currentThread()));
            Episode episode = Stepper.run(servers(shape.settings()), shape, workspace, script, classes, wanted);
            if (episode.stuck().isPresent()) {
                onStuck.accept(episode);
            }
            return Optional.of(episode);
        } catch (CancellationException abandoned) {
            return Optional.empty();
        } finally {
            inUse.readLock().unlock();
        }
    }

    /** Frees what static fields retain. If that does not help, gives up before the garbage collector thrashes. */
    private void checkHeap() throws IOException {
        if (!Heap.nearlyFull()) {
            episodesUnderPressure.set(0);
        } else if (episodesUnderPressure.incrementAndGet() <= 2 * size()) {
            renewClasses();
        } else {
            throw new IOException(Heap.describe("is nearly full"));
        }
    }

    /** Waits for a task. Exhausted memory is an {@link IOException}, like any other failure of the machine. */
    public static <T> T await(Future<T> result) throws IOException {
        return EpisodeThreads.await(result);
    }

    /** Abandons the running episodes after their current step, and removes the workspaces. */
    @Override
    public void close() throws IOException {
        closed = true;
        if (owner.isEmpty()) {
            threads.shutdown();
        }
        try {
            if (inUse.writeLock().tryLock(2, TimeUnit.MINUTES)) {
                inUse.writeLock().unlock();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        for (Workspace workspace : workspaces.values()) {
            workspace.close();
        }
        workspaces.clear();
    }
}
