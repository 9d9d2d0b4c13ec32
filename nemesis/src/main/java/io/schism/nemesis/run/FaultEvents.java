package io.schism.nemesis.run;

import io.schism.nemesis.run.FaultEvent.Begun;
import io.schism.nemesis.run.FaultEvent.Healed;
import io.schism.nemesis.run.FaultEvent.Planned;
import io.schism.nemesis.run.FaultEvent.Skipped;
import io.schism.nemesis.run.FaultEvent.What;
import io.schism.nemesis.run.NemesisSummary.Missed;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.nemesis.target.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Timestamps fault events, delivers them to the listener one at a time, and builds the summary. Thread-safe. */
final class FaultEvents {
    private final LongSupplier clock;
    private final Consumer<FaultEvent> listener;
    private final Map<Class<?>, Integer> counts = new HashMap<>();
    private final List<Problem> problems = new ArrayList<>();
    private final Map<String, List<Duration>> latencies = new LinkedHashMap<>();
    private final List<Missed> missed = new ArrayList<>();
    private final Set<String> happened = new HashSet<>();
    private int proved;

    FaultEvents(LongSupplier clock, Consumer<FaultEvent> listener) {
        this.clock = clock;
        this.listener = listener;
    }

    /** Returns the nanoseconds since the start of the run. */
    long now() {
        return clock.getAsLong();
    }

    /** Records an event at the current time. */
    synchronized void event(PlannedFault fault, String name, List<Node> targets, What what) {
        tell(new FaultEvent(fault, now(), name, targets, what));
    }

    /** Records that a fault became active at the given time. */
    synchronized void begun(PlannedFault fault, long time, String name, List<Node> targets, Begun begun) {
        latencies.computeIfAbsent(fault.fault(), family -> new ArrayList<>()).add(begun.latency());
        tell(new FaultEvent(fault, time, name, targets, begun));
    }

    synchronized void proved(PlannedFault fault) {
        proved++;
        happened.add(fault.fault());
    }

    /** Records that an injected fault showed no measurable effect. */
    synchronized void unproved(PlannedFault fault, String name, String why) {
        missed.add(new Missed(fault.fault(), name, true, why));
    }

    synchronized void skipped(PlannedFault fault, String name, List<Node> targets, String why) {
        missed.add(new Missed(fault.fault(), name, false, why));
        event(fault, name, targets, new Skipped(why));
    }

    /** Records that a fault was certainly active but had no activity to affect. */
    synchronized void idle(PlannedFault fault, String name, String why) {
        unproved(fault, name, why);
        happened.add(fault.fault());
    }

    synchronized void problem(PlannedFault fault, String name, List<Node> targets, Problem.Kind kind, String sentence) {
        Problem problem = new Problem(fault.id(), kind, sentence);
        problems.add(problem);
        event(fault, name, targets, problem);
    }

    /**
     * Records an injection that failed after it began destroying data. Listed first, because it may explain all other
     * problems.
     */
    synchronized void halfDone(PlannedFault fault, long since, String name, List<Node> targets, String why) {
        Problem problem =
                new Problem(fault.id(), Problem.Kind.HALF_DONE, name + " was only partially injected: " + why);
        problems.add(0, problem);
        tell(new FaultEvent(fault, since, name, targets, problem));
    }

    /** Records a failure of the nemesis itself. */
    synchronized void broken(String sentence) {
        problems.add(new Problem(0, Problem.Kind.DIED, sentence));
    }

    synchronized NemesisSummary summary() {
        return new NemesisSummary(
                count(Planned.class),
                count(Begun.class),
                proved,
                count(Healed.class),
                missed,
                happened,
                problems,
                latencies);
    }

    private int count(Class<? extends What> what) {
        return counts.getOrDefault(what, 0);
    }

    private void tell(FaultEvent event) {
        counts.merge(event.what().getClass(), 1, Integer::sum);
        try {
            listener.accept(event);
        } catch (RuntimeException e) {
            // The listener writes files. A full disk must not prevent healing, but the run can no longer be valid.
            problems.add(new Problem(
                    event.planned().id(),
                    Problem.Kind.DIED,
                    "the event " + event.what().getClass().getSimpleName() + " could not be recorded: " + e));
        }
    }
}
