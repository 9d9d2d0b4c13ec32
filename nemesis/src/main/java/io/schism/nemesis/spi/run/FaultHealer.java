package io.schism.nemesis.spi.run;

import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Healed;
import io.schism.nemesis.spi.lifecycle.NemesisProblem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Heals the faults of a run, and keeps those that could not be healed for a later retry. Thread-safe. */
final class FaultHealer {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

    private final Controls controls;
    private final NemesisOptions options;
    private final ActiveFaults activeFaults;
    private final FaultEvents events;
    private final StartingNodes starting;
    private final StaleNames staleNames;
    private final List<Unhealed> unhealed = new ArrayList<>();

    /**
     * An injected fault, with the name and the targets under which its events are recorded.
     *
     * @param since the {@link System#nanoTime} before its injection
     * @param aftermath what it leaves in the nodes' caches
     */
    record Injected(
            PlannedFault planned,
            String name,
            List<Node> targets,
            ActiveFault handle,
            Duration extraTimeout,
            long since,
            StaleNames.Aftermath aftermath) {}

    /** A fault whose healing failed; {@code obstructed} is whether another fault was active meanwhile. */
    record Unhealed(Injected fault, boolean obstructed) {}

    FaultHealer(
            Controls controls,
            NemesisOptions options,
            ActiveFaults activeFaults,
            FaultEvents events,
            StartingNodes starting) {
        this.controls = controls;
        this.options = options;
        this.activeFaults = activeFaults;
        this.events = events;
        this.starting = starting;
        this.staleNames = new StaleNames(controls, options.verifyTimeout());
    }

    /** Returns what a fault may leave in the nodes' caches, and reserves the time for that. Call this before it is injected. */
    StaleNames.Aftermath expect(List<Effect> effects, List<Node> targets, Duration extraTimeout) {
        StaleNames.Aftermath aftermath = staleNames.before(effects, targets);
        activeFaults.allowFor(aftermath.longestWait().plus(extraTimeout));
        return aftermath;
    }

    /** Waits until the caches have forgotten a fault that was healed or rolled back at a {@link System#nanoTime}. */
    void awaitCaches(PlannedFault planned, String name, StaleNames.Aftermath aftermath, long undoneAt) {
        aftermath.await(name, undoneAt, () -> activeFaults.restarted(planned.id()), activeFaults::allUndone);
    }

    /** See {@link StaleNames#notes}. */
    List<String> notes() {
        return staleNames.notes();
    }

    /** Heals a fault or records a problem, and returns whether it was healed. */
    boolean heal(Injected fault) {
        long endedBefore = activeFaults.removals();
        Optional<String> error = attempt(fault, options.healRetryTimeout());
        if (error.isEmpty()) {
            return true;
        }
        boolean obstructed = activeFaults.size() > 1 || activeFaults.removals() > endedBefore;
        synchronized (this) {
            unhealed.add(new Unhealed(fault, obstructed));
        }
        report(fault, " could not be healed: " + error.get());
        return false;
    }

    /** Returns the faults that could not be healed, each only once. */
    synchronized List<Unhealed> takeUnhealed() {
        List<Unhealed> taken = List.copyOf(unhealed);
        unhealed.clear();
        return taken;
    }

    /**
     * Tries again to heal a fault. Its problem is withdrawn only if something explains the first failure, because the
     * cluster has otherwise stalled by itself.
     *
     * @param repaired whether a node that another fault had stopped was restarted since
     */
    void retry(Unhealed pending, boolean repaired) {
        Injected fault = pending.fault();
        int id = fault.planned().id();
        Optional<String> error = attempt(fault, options.healRetryTimeout().dividedBy(2));
        if (error.isPresent()) {
            events.withdrawNotHealed(id);
            report(fault, " could not be healed, even after the other faults had ended: " + error.get());
            return;
        }
        activeFaults.remove(id);
        if (pending.obstructed() || repaired) {
            events.withdrawNotHealed(id);
        }
    }

    /** Tries to heal a fault until the timeout, and returns the last error if that failed. */
    private Optional<String> attempt(Injected fault, Duration timeout) {
        long startNanos = events.now();
        Deadline deadline = Deadline.after(timeout);
        for (int attempt = 1; ; attempt++) {
            // An interrupt asks this thread to stop, but it must heal the fault first.
            boolean interrupted = Thread.interrupted();
            try {
                TimedCall.call(
                        "healing " + fault.name(),
                        options.healTimeout().plus(fault.extraTimeout()),
                        () -> closed(fault.handle()),
                        tooLate -> {});
                controls.hazards().end(fault.planned().id(), false);
                long undoneAt = System.nanoTime();
                awaitRestarted(fault);
                awaitCaches(fault.planned(), fault.name(), fault.aftermath(), undoneAt);
                Healed healed = new Healed(Duration.ofNanos(events.now() - startNanos), attempt);
                events.event(fault.planned(), fault.name(), fault.targets(), healed);
                return Optional.empty();
            } catch (FaultException e) {
                Optional<String> lost = controls.cluster().lost();
                if (lost.isPresent() || deadline.passed()) {
                    return Optional.of(lost.orElse(String.valueOf(e.getMessage())));
                }
                Polling.sleep(RETRY_INTERVAL);
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }

    /**
     * Keeps a fault on a slow cluster active until the nodes that it has restarted are ready. On any other, the few
     * seconds of a start count as the system's recovery, which limits and deadlines should cover.
     */
    private void awaitRestarted(Injected fault) {
        List<Node> restarted = fault.targets().stream()
                .filter(controls.nodes()::contains)
                .filter(node -> controls.processes().restartedAfter(node, fault.since()))
                .toList();
        if (restarted.isEmpty() || controls.cluster().timeScale() == 1) {
            return;
        }
        activeFaults.allowFor(starting.timeout().plus(fault.extraTimeout()));
        activeFaults.restarted(fault.planned().id());
        var _ = Polling.until(
                Boolean::booleanValue, () -> !starting.anyOf(restarted), RETRY_INTERVAL, starting.timeout());
    }

    private static boolean closed(ActiveFault handle) {
        handle.close();
        return true;
    }

    private void report(Injected fault, String predicate) {
        events.problem(
                fault.planned(),
                fault.name(),
                fault.targets(),
                NemesisProblem.Kind.NOT_HEALED,
                fault.name() + predicate);
    }
}
