package io.schism.nemesis.run;

import io.schism.nemesis.DaemonThread;
import io.schism.nemesis.catalog.FaultCatalog;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.run.FaultEvent.Planned;
import io.schism.nemesis.schedule.Plan;
import io.schism.nemesis.schedule.PlannedFault;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Carries a plan out beside the workload. Every fault has a thread of its own, so that faults overlap and a slow one delays no other; a
 * call into a port that hangs is given up after its time limit. When one of these threads dies, all faults are healed.
 *
 * <p>Made for one run: {@link #start} once, {@link #stop} or {@link #close} any number of times, from any thread.
 */
public final class Nemesis implements AutoCloseable {
    static final String ENDED_FIRST = "the run ended first";

    /** Time for clients to come back, so that the next fault meets a cluster at work. */
    private static final Duration BETWEEN_AIMS = Duration.ofMillis(700);

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(50);

    private final FaultCatalog catalog;
    private final Controls controls;
    private final NemesisOptions options;
    private final FaultEvents events;
    private final FaultsInForce inForce = new FaultsInForce();
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final List<Thread> threads = new CopyOnWriteArrayList<>();

    /**
     * A nemesis that has not started.
     *
     * @param clock nanoseconds since the start of the run, the one that stamps the history
     * @param listener gets every event, one at a time, on the nemesis' threads; if it throws, the summary is not sound
     */
    public Nemesis(
            FaultCatalog catalog,
            Controls controls,
            NemesisOptions options,
            LongSupplier clock,
            Consumer<FaultEvent> listener) {
        this.catalog = catalog;
        this.controls = controls;
        this.options = options;
        this.events = new FaultEvents(clock, listener);
    }

    /**
     * Starts to carry out the plan and returns at once.
     *
     * @throws IllegalArgumentException when the plan has a fault that is not known or cannot be had here; nothing was done then
     */
    public void start(Plan plan) {
        catalog.check(plan, controls);
        refuseSecondStart();
        announce(plan);
        launch("nemesis", () -> dispatch(plan));
    }

    /**
     * Starts to carry out one aim after the other and returns at once. Each begins when the one before is healed and the cluster has recovered, or has had its time for that. Its
     * faults are told as planned then, so the events are a plan that can be repeated.
     */
    public void start(Aiming aiming, Aiming.Seen seen) {
        refuseSecondStart();
        launch("nemesis", () -> {
            boolean stopped = stoppedBefore(aiming.begin());
            while (!stopped) {
                Plan plan = aiming.next(this::now, seen);
                if (plan.faults().isEmpty()) {
                    return;
                }
                int first = threads.size();
                dispatchInOrder(plan);
                awaitUnlessStopped(() -> endedFrom(first));
                Duration patience = aiming.waitsUntil(now());
                Duration rested = Collections.min(List.of(now().plus(BETWEEN_AIMS), patience));
                awaitUnlessStopped(() -> now().compareTo(rested) > 0 && (now().compareTo(patience) > 0 || recovered()));
                stopped = stopping.getCount() == 0;
            }
        });
    }

    /** Each fault keeps its distance from the effect of the one before. Finding the leader can take long, and they would overtake each other. */
    private void dispatchInOrder(Plan plan) {
        Duration late = Duration.ZERO;
        for (PlannedFault fault : plan.faults()) {
            Plan one = new Plan(List.of(fault.later(late)));
            int begun = summary().begun();
            int first = threads.size();
            announce(one);
            dispatch(one);
            awaitUnlessStopped(() -> summary().begun() > begun || endedFrom(first));
            late = Duration.ofMillis(Math.max(0, now().minus(fault.at()).toMillis()));
        }
    }

    private boolean endedFrom(int firstThread) {
        return threads.stream().skip(firstThread).noneMatch(Thread::isAlive);
    }

    private boolean recovered() {
        return controls.cluster().leader().isPresent()
                && controls.nodes().stream()
                        .allMatch(node -> controls.cluster().healthy(node).orElse(true));
    }

    private void awaitUnlessStopped(BooleanSupplier condition) {
        boolean over = false;
        while (!over) {
            over = stoppedBefore(now().plus(BETWEEN_LOOKS)) || condition.getAsBoolean();
        }
    }

    private Duration now() {
        return Duration.ofNanos(events.now());
    }

    private void refuseSecondStart() {
        if (!threads.isEmpty()) {
            throw new IllegalStateException("this nemesis was started before; make one for every run");
        }
    }

    private void announce(Plan plan) {
        plan.faults().forEach(fault -> events.event(fault, fault.label(), List.of(), new Planned(fault)));
    }

    /**
     * Waits until the whole plan is carried out and healed.
     *
     * @return whether that was so within the limit
     */
    public boolean await(Duration limit) {
        long deadline = System.nanoTime() + limit.toNanos();
        boolean interrupted = false;
        for (int i = 0; i < threads.size(); i++) {
            // The first is the dispatcher: once it has ended, no thread is added.
            interrupted |= joined(threads.get(i), deadline);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return threads.stream().noneMatch(Thread::isAlive);
    }

    /**
     * Injects nothing more and heals all faults, also those whose injection was given up and took effect late. Returns when that is done, or
     * when its time limit has passed; then the summary is not sound.
     */
    public void stop() {
        stopping.countDown();
        Duration limit = options.end();
        if (!await(limit)) {
            threads.stream()
                    .filter(Thread::isAlive)
                    .forEach(thread ->
                            events.broken(thread.getName() + " did not end within " + limit.toSeconds() + " s"));
        }
    }

    /** As {@link #stop}. */
    @Override
    public void close() {
        stop();
    }

    /** What has been done so far. */
    public NemesisSummary summary() {
        return events.summary();
    }

    private void dispatch(Plan plan) {
        for (PlannedFault fault : plan.faults()) {
            if (stoppedBefore(fault.at())) {
                events.skipped(fault, fault.label(), List.of(), ENDED_FIRST);
                continue;
            }
            FaultRun run = new FaultRun(
                    fault,
                    catalog.variant(fault.fault(), fault.variant()),
                    controls,
                    options,
                    inForce,
                    events,
                    stopping);
            launch("nemesis fault " + fault.id(), run);
        }
    }

    private boolean stoppedBefore(Duration at) {
        try {
            return stopping.await(at.toNanos() - events.now(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            events.broken("the nemesis was interrupted");
            stopping.countDown();
            return true;
        }
    }

    private void launch(String name, Runnable work) {
        Thread thread = DaemonThread.of(name, work);
        thread.setUncaughtExceptionHandler((died, reason) -> {
            events.broken(died.getName() + " died: " + reason);
            stopping.countDown();
        });
        threads.add(thread);
        thread.start();
    }

    /** Waits for a thread, even when interrupted: that must not end the healing early. */
    private static boolean joined(Thread thread, long deadline) {
        boolean interrupted = false;
        long left = deadline - System.nanoTime();
        while (left > 0 && thread.isAlive()) {
            try {
                TimeUnit.NANOSECONDS.timedJoin(thread, left);
            } catch (InterruptedException e) {
                interrupted = true;
            }
            left = deadline - System.nanoTime();
        }
        return interrupted;
    }
}
