package io.schism.nemesis.spi.run;

import io.schism.base.spi.thread.DaemonThread;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.UsageException;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Planned;
import io.schism.nemesis.spi.plan.Plan;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Injects the faults of a run alongside its workload. Each fault runs on its own thread, so faults can overlap and a
 * slow one does not delay the others. Only those that are aimed at a role briefly wait for earlier ones to choose their
 * targets. Calls to the cluster have timeouts. If a nemesis thread dies, all faults are healed.
 *
 * <p>Each instance serves one run. Its {@link FaultSource}s {@link #start} a plan or {@link #inject} faults one by one.
 * {@link #stop} and {@link #close} are idempotent and thread-safe.
 */
public final class Nemesis implements AutoCloseable {
    static final String ENDED_FIRST = "the run ended first";

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private static final Duration PROBE_INTERVAL = Duration.ofMillis(100);

    /** How much of its delay a schedule makes up with each fault. */
    private static final Duration CATCH_UP = Duration.ofSeconds(1);

    /** The hold time of a fault that lasts until it is healed on request. */
    static final Duration INDEFINITELY = Duration.ofDays(365);

    private final FaultCatalog catalog;
    private final Controls controls;
    private final NemesisOptions options;
    private final FaultEvents events;
    private final StartingNodes starting;
    private final FaultHealer healer;
    private final ActiveFaults activeFaults = new ActiveFaults();
    private final CountDownLatch stopping = new CountDownLatch(1);
    /** The signal that ends each active fault that {@link #inject} started, by id. */
    private final Map<Integer, CountDownLatch> releases = new ConcurrentHashMap<>();

    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final Finales finales;
    private int lastId;

    /**
     * Creates a nemesis without starting it.
     *
     * @param clock nanoseconds since the start of the run, from the clock that timestamps the history
     * @param listener receives every event, one at a time, on nemesis threads; an exception is recorded as a problem
     */
    public Nemesis(FaultCatalog catalog, Controls controls, LongSupplier clock, Consumer<FaultEvent> listener) {
        this(
                catalog,
                controls,
                NemesisOptions.ofDefaults().scaled(controls.cluster().timeScale()),
                clock,
                listener);
    }

    /** Creates a nemesis with other timeouts than the defaults. */
    public Nemesis(
            FaultCatalog catalog,
            Controls controls,
            NemesisOptions options,
            LongSupplier clock,
            Consumer<FaultEvent> listener) {
        this.catalog = catalog;
        this.controls = controls;
        this.options = options;
        this.finales = new Finales(catalog);
        this.events = new FaultEvents(catalog, clock, listener);
        this.starting = new StartingNodes(controls, options.injectTimeout());
        this.healer = new FaultHealer(controls, options, activeFaults, events, starting);
    }

    /**
     * Starts executing the plan in the background. Call this before any other fault is injected, because the plan
     * brings its own IDs.
     *
     * @throws UsageException if the plan has an unknown or unsupported fault; nothing is injected in that
     *     case
     */
    public void start(Plan plan) {
        start(plan, Optional::empty, fault -> Duration.ZERO);
    }

    /**
     * Like {@link #start(Plan)}, but may skip or delay faults.
     *
     * @param obstacle called when a fault is due; returns the reason to skip it, if any
     * @param longestDelay by how much a fault may be delayed to wait for restarted nodes to become ready
     */
    public synchronized void start(
            Plan plan, Supplier<Optional<String>> obstacle, Function<PlannedFault, Duration> longestDelay) {
        catalog.check(plan, controls);
        lastId = plan.faults().stream().mapToInt(PlannedFault::id).max().orElse(lastId);
        announce(plan);
        launch("nemesis", () -> {
            Duration delay = Duration.ZERO;
            for (PlannedFault fault : plan.faults()) {
                // Later faults move too, or those that have become due meanwhile would all strike at once.
                awaitTurn(
                        fault.at(),
                        fault.at().plus(delay).minus(CATCH_UP),
                        fault.at().plus(longestDelay.apply(fault)));
                delay = now().minus(fault.at());
                var _ = dispatch(fault, options, obstacle);
            }
            finales.complete();
        });
    }

    private void awaitTurn(Duration planned, Duration moved, Duration latest) {
        Duration next = planned;
        while (!stoppedBefore(next)
                && now().compareTo(latest) < 0
                && (now().compareTo(moved) < 0 || starting.anyOf(controls.nodes()))) {
            next = now().plus(PROBE_INTERVAL);
        }
    }

    /**
     * Injects a fault now, in the background, and keeps it active until {@link #heal} or {@link #stop}. It is admitted,
     * verified and healed like a planned fault. Its {@code planned} event comes last, when its duration is known, so
     * the event log is a replayable plan. Thread-safe.
     *
     * @param parameters the parameters as in a plan; {@link PlannedFault#LEADER} only applies to a replay
     * @return the id of the fault
     * @throws UsageException if the fault is unknown or unsupported, or a parameter is invalid
     * @throws IllegalStateException if this nemesis has been stopped
     */
    public int inject(String family, String variantName, Map<String, String> parameters) {
        return inject(family, variantName, parameters, Optional.empty());
    }

    /** Like {@link #inject(String, String, Map)}, but starts on a trigger, which is armed when this returns. */
    int inject(String family, String variantName, Map<String, String> parameters, Optional<Trigger> on) {
        return inject(family, variantName, parameters, on, Duration.ZERO);
    }

    /**
     * Like {@link #inject(String, String, Map, Optional)}, for a caller that holds the event already.
     *
     * @param watched how long the caller has watched for the event; a replay arms the trigger that much earlier
     */
    public synchronized int inject(
            String family, String variantName, Map<String, String> parameters, Optional<Trigger> on, Duration watched) {
        if (stopping.getCount() == 0) {
            throw new IllegalStateException("the run is ending, so no fault can be injected");
        }
        FaultVariant variant = catalog.variant(family, variantName);
        int id = lastId + 1;
        Duration hold = variant.instantaneous() ? Duration.ZERO : INDEFINITELY;
        PlannedFault fault = new PlannedFault(
                id, now().minus(watched), hold, family, variantName, id, parameters, on, Optional.empty());
        catalog.check(new Plan(List.of(fault)), controls);
        lastId = id;
        CountDownLatch release = new CountDownLatch(1);
        releases.put(id, release);
        FaultRun run = new FaultRun(
                fault.without(PlannedFault.LEADER), catalog, controls, options, activeFaults, events, healer, release);
        on.ifPresent(run::arm);
        launch("nemesis fault " + id, () -> {
            try {
                run.run();
            } finally {
                releases.remove(id);
                run.announceAs(variant.instantaneous() ? fault : fault.withHold(run.held()));
            }
        });
        return id;
    }

    /** Runs code in the background that injects faults. It must end once {@link #stopped}. */
    public void drive(Runnable driver) {
        launch("nemesis", driver);
    }

    /** Returns whether this nemesis has been asked to stop. Thread-safe. */
    public boolean stopped() {
        return stopping.getCount() == 0;
    }

    /** Returns whether a fault that {@linkplain PlannedFault#ENDS_RUN ends the run} is over, or cannot start. Thread-safe. */
    public boolean finished() {
        return finales.over();
    }

    /** Ends the run, as a fault that {@linkplain PlannedFault#ENDS_RUN ends it} does. Thread-safe. */
    void finish() {
        finales.end();
    }

    /** Returns whether a fault that {@link #inject} returned has yet to end. Thread-safe. */
    public boolean active(int id) {
        return releases.containsKey(id);
    }

    /** Starts healing a fault that {@link #inject} returned. Does nothing if it has ended. Thread-safe. */
    public void heal(int id) {
        CountDownLatch release = releases.get(id);
        if (release != null) {
            release.countDown();
        }
    }

    /** Starts healing all faults that {@link #inject} has injected so far. Thread-safe. */
    public void healAll() {
        releases.values().forEach(CountDownLatch::countDown);
    }

    private synchronized void requestStop() {
        stopping.countDown();
        healAll();
    }

    /** Keeps the IDs from 1 to {@code last} for the caller. Call this before any fault is injected. */
    synchronized void reserveIds(int last) {
        lastId = last;
    }

    /** Returns an ID that no other fault of the run has. Thread-safe. */
    public synchronized int nextId() {
        return ++lastId;
    }

    /**
     * Records a fault as planned, waits for its time and starts its thread. Thread-safe.
     *
     * @param gracePeriod see {@link NemesisOptions#verifyGracePeriod}
     * @return empty if the run ended first
     */
    Optional<FaultRun> execute(PlannedFault fault, Duration gracePeriod) {
        announce(new Plan(List.of(fault)));
        return dispatch(fault, options.withVerifyGracePeriod(gracePeriod), Optional::empty);
    }

    /** Like {@link #execute(PlannedFault, Duration)}, with the usual grace period. */
    Optional<FaultRun> execute(PlannedFault fault) {
        return execute(fault, options.verifyGracePeriod());
    }

    /** Returns whether an active fault takes a node down or cuts a link. Thread-safe. */
    boolean masksAnything() {
        return activeFaults.maskAnything();
    }

    /** Returns whether an active fault targets a node, takes it down or cuts one of its links. Thread-safe. */
    boolean disturbs(Node node) {
        return activeFaults.disturb(node);
    }

    /** Waits until a condition holds or this nemesis is asked to stop. Thread-safe. */
    void awaitUnlessStopped(BooleanSupplier condition) {
        boolean done = false;
        while (!done) {
            done = stopped() || condition.getAsBoolean() || stoppedBefore(now().plus(POLL_INTERVAL));
        }
    }

    /** Returns the time since the start of the run. Thread-safe. */
    Duration now() {
        return Duration.ofNanos(events.now());
    }

    private void announce(Plan plan) {
        plan.faults().forEach(fault -> events.event(fault, fault.label(), List.of(), new Planned()));
    }

    /**
     * Waits until all planned faults have been injected and healed.
     *
     * @return false on timeout
     */
    boolean await(Duration timeout) {
        Deadline deadline = Deadline.after(timeout);
        boolean interrupted = false;
        for (int i = 0; i < threads.size(); i++) {
            // Each thread is added by an earlier one, so the list is complete once all of them have ended.
            interrupted |= joinUninterruptibly(threads.get(i), deadline);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return threads.stream().noneMatch(Thread::isAlive);
    }

    /**
     * Stops injecting and heals all faults, including injections that took effect after their timeout. Blocks until
     * done. A timeout is recorded as a problem in the summary.
     */
    public void stop() {
        requestStop();
        Duration timeout = options.stopTimeout().plus(activeFaults.longestExtraTimeout());
        if (!await(timeout)) {
            threads.stream()
                    .filter(Thread::isAlive)
                    .forEach(thread -> events.nemesisFailed(
                            thread.getName() + " did not stop within " + timeout.toSeconds() + " s"));
        }
    }

    /**
     * Tries once more to heal the faults that could not be healed, and blocks until done. Call this after
     * {@link #stop}, when no other fault can take the quorum that healing needs.
     *
     * @param repair called first if there is such a fault; restarts the nodes that other faults have left out of
     *     service, and returns whether there were any
     */
    public void retryHealing(BooleanSupplier repair) {
        List<FaultHealer.Unhealed> unhealed = healer.takeUnhealed();
        if (unhealed.isEmpty() || controls.cluster().lost().isPresent()) {
            return;
        }
        boolean repaired = repair.getAsBoolean();
        unhealed.forEach(pending ->
                launch("nemesis fault " + pending.fault().planned().id(), () -> healer.retry(pending, repaired)));
        stop();
    }

    /** Calls {@link #stop}. */
    @Override
    public void close() {
        stop();
    }

    /** Returns a summary of the faults so far. */
    public NemesisSummary summary() {
        return events.summary();
    }

    /** Says how the nodes' caches have prolonged the faults so far, in one line for each kind of cache. */
    public List<String> notes() {
        return healer.notes();
    }

    /** Starts a fault's thread at its planned time. Returns empty if it was skipped. */
    private Optional<FaultRun> dispatch(
            PlannedFault fault, NemesisOptions timeouts, Supplier<Optional<String>> obstacle) {
        Optional<String> skipped = stoppedBefore(fault.at()) ? Optional.of(ENDED_FIRST) : obstacle.get();
        if (skipped.isPresent()) {
            events.skipped(fault, fault.label(), List.of(), skipped.get());
            finales.skip(fault);
            return Optional.empty();
        }
        FaultRun run = new FaultRun(fault, catalog, controls, timeouts, activeFaults, events, healer, stopping);
        if (fault.on().isEmpty()) {
            activeFaults.enqueue(fault.id());
        }
        // A later fault of the plan may cause the event at once. Only a trigger that names a node may block to be
        // armed.
        fault.on()
                .filter(trigger -> trigger.get(Trigger.NODE).equals(Trigger.NODE.defaultValue()))
                .ifPresent(run::arm);
        finales.add(fault, run);
        launch("nemesis fault " + fault.id(), run);
        return Optional.of(run);
    }

    /** Waits until a time of the run, and returns whether this nemesis was asked to stop first. Thread-safe. */
    boolean stoppedBefore(Duration at) {
        try {
            return stopping.await(at.toNanos() - events.now(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            events.nemesisFailed("the nemesis was interrupted");
            stopping.countDown();
            return true;
        }
    }

    /** Starts a thread that {@link #stop} waits for. Thread-safe. */
    void launch(String name, Runnable work) {
        Thread thread = DaemonThread.of(name, work);
        thread.setUncaughtExceptionHandler((died, reason) -> {
            events.nemesisFailed(died.getName() + " died: " + reason);
            requestStop();
        });
        threads.add(thread);
        thread.start();
    }

    /**
     * Joins a thread uninterruptibly, so that an interrupt cannot cut healing short. Returns whether the calling thread
     * was interrupted.
     */
    private static boolean joinUninterruptibly(Thread thread, Deadline deadline) {
        boolean interrupted = false;
        while (!deadline.passed() && thread.isAlive()) {
            try {
                TimeUnit.NANOSECONDS.timedJoin(thread, deadline.remainingNanos());
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        return interrupted;
    }
}
