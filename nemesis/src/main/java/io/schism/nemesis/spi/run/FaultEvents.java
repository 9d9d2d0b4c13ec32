package io.schism.nemesis.spi.run;

import io.schism.nemesis.control.Node;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Begun;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Details;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Healed;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Planned;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Skipped;
import io.schism.nemesis.spi.lifecycle.NemesisProblem;
import io.schism.nemesis.spi.run.NemesisSummary.Missed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Timestamps fault events, delivers them to the listener one at a time, and builds the summary. Thread-safe. */
final class FaultEvents {
    private final FaultCatalog catalog;
    private final LongSupplier clock;
    private final Consumer<FaultEvent> listener;
    private final Map<Class<?>, Integer> counts = new HashMap<>();
    private final List<NemesisProblem> problems = new ArrayList<>();
    private final Map<String, List<Duration>> latencies = new LinkedHashMap<>();
    private final List<Missed> missed = new ArrayList<>();
    private final List<PlannedFault> exercised = new ArrayList<>();
    private int verified;

    FaultEvents(FaultCatalog catalog, LongSupplier clock, Consumer<FaultEvent> listener) {
        this.catalog = catalog;
        this.clock = clock;
        this.listener = listener;
    }

    /** Returns the nanoseconds since the start of the run. */
    long now() {
        return clock.getAsLong();
    }

    /** Records an event at the current time. */
    synchronized void event(PlannedFault fault, String name, List<Node> targets, Details details) {
        emit(fault, now(), name, targets, details);
    }

    /** Records that a fault became active at the given time. */
    synchronized void begun(PlannedFault fault, long time, String name, List<Node> targets, Begun begun) {
        latencies.computeIfAbsent(fault.fault(), family -> new ArrayList<>()).add(begun.latency());
        emit(fault, time, name, targets, begun);
    }

    synchronized void verified(PlannedFault fault) {
        verified++;
        exercised.add(fault);
    }

    /** Records that an injected fault showed no measurable effect. */
    synchronized void unverified(PlannedFault fault, String name, String reason) {
        missed.add(new Missed(fault, name, true, reason));
    }

    synchronized void skipped(PlannedFault fault, String name, List<Node> targets, String reason) {
        missed.add(new Missed(fault, name, false, reason));
        event(fault, name, targets, new Skipped(reason));
    }

    /** Records that links were impaired while the nodes sent nothing, which shows that they do without them. */
    synchronized void idleLinks(PlannedFault fault, String name, String reason) {
        unverified(fault, name, reason);
        exercised.add(fault);
    }

    synchronized void problem(
            PlannedFault fault, String name, List<Node> targets, NemesisProblem.Kind kind, String message) {
        NemesisProblem problem = new NemesisProblem(fault.id(), kind, message);
        problems.add(problem);
        event(fault, name, targets, problem);
    }

    /**
     * Records a fault injection that failed with an effect that cannot be undone. The summary lists this problem first,
     * because it may have caused all other problems of the run.
     */
    synchronized void partiallyInjected(
            PlannedFault fault, long since, String name, List<Node> targets, String reason) {
        NemesisProblem problem = new NemesisProblem(
                fault.id(), NemesisProblem.Kind.PARTIALLY_INJECTED, name + " was only partially injected: " + reason);
        problems.add(0, problem);
        emit(fault, since, name, targets, problem);
    }

    /** Removes from the summary that a fault could not be healed. The event remains in the log. */
    synchronized void withdrawNotHealed(int fault) {
        problems.removeIf(problem -> problem.fault() == fault && problem.kind() == NemesisProblem.Kind.NOT_HEALED);
    }

    /** Records a failure of the nemesis itself. */
    synchronized void nemesisFailed(String message) {
        problems.add(new NemesisProblem(0, NemesisProblem.Kind.DIED, message));
    }

    synchronized NemesisSummary summary() {
        return new NemesisSummary(
                count(Planned.class),
                count(Begun.class),
                verified,
                count(Healed.class),
                missed,
                exercised,
                problems,
                latencies);
    }

    private int count(Class<? extends Details> details) {
        return counts.getOrDefault(details, 0);
    }

    private void emit(PlannedFault fault, long time, String name, List<Node> targets, Details details) {
        FaultEvent event =
                new FaultEvent(fault, catalog.effects(fault.fault(), fault.variant()), time, name, targets, details);
        counts.merge(event.what().getClass(), 1, Integer::sum);
        try {
            listener.accept(event);
        } catch (RuntimeException e) {
            // The listener writes files. A full disk must not prevent healing, but the run can no longer be valid.
            problems.add(new NemesisProblem(
                    event.planned().id(),
                    NemesisProblem.Kind.DIED,
                    "the event " + event.what().getClass().getSimpleName() + " could not be recorded: " + e));
        }
    }
}
