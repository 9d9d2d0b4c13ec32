package io.schism.nemesis.spi.run;

import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.family.HealthWait;
import io.schism.nemesis.spi.family.Procedure.Surroundings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Takes a cluster through some {@link OrdinaryIncident}s, and then ends the run. Each fault begins once every member is healthy
 * and a write has succeeded. A cluster that does not get there is left to the check of the run's recovery. Faults are
 * recorded as planned when they are due, so the fault log is a replayable plan.
 */
final class IncidentFaults implements FaultSource {
    /** The load before each incident and after the last, so that each has new writes to lose. */
    static final Duration LOAD = Duration.ofSeconds(3);

    /** How long a member stays down, unless the others have to elect a leader meanwhile. */
    private static final Duration DOWNTIME = Duration.ofMillis(500);

    private final FaultCatalog catalog;
    private final List<OrdinaryIncident> incidents;
    private final Duration load;
    private @Nullable Controls controls;
    private List<Step> steps = List.of();

    /** The number of steps after which the cluster has served again. */
    private volatile int completed;

    private volatile String obstacle = Nemesis.ENDED_FIRST;

    /** One fault of an incident, with the reason why this cluster cannot take it. */
    private record Step(OrdinaryIncident incident, PlannedFault fault, Optional<String> unsupportedReason) {}

    /** A cluster on which no fault has been active since a time of the run. */
    private record Undisturbed(Nemesis nemesis, Duration since) implements Surroundings {
        @Override
        public long now() {
            return nemesis.now().toNanos();
        }

        @Override
        public Duration undisturbedFor() {
            return nemesis.now().minus(since);
        }

        @Override
        public boolean ending() {
            return nemesis.stopped();
        }
    }

    IncidentFaults(FaultCatalog catalog, List<OrdinaryIncident> incidents, Duration load) {
        this.load = load;
        this.catalog = catalog;
        this.incidents = List.copyOf(incidents);
    }

    @Override
    public Set<Control<?>> needs() {
        return catalog.needs(
                catalog.parse(incidents.stream().map(OrdinaryIncident::fault).collect(Collectors.joining(","))));
    }

    @Override
    public String prepare(Context context) {
        Controls cluster = context.controls();
        Random random = new Random(context.seed());
        List<Step> all = new ArrayList<>();
        for (OrdinaryIncident incident : incidents) {
            for (PlannedFault fault : faultsOf(incident, cluster, random)) {
                all.add(new Step(
                        incident,
                        fault.withId(all.size() + 1),
                        catalog.variant(fault.fault(), fault.variant()).unsupportedReason(fault, cluster)));
            }
        }
        controls = cluster;
        steps = List.copyOf(all);
        return "through " + incidents.stream().map(OrdinaryIncident::label).collect(Collectors.joining(", then "));
    }

    private List<PlannedFault> faultsOf(OrdinaryIncident incident, Controls cluster, Random random) {
        FaultLabel label = FaultLabel.parse(incident.fault());
        FailoverHold failover = FailoverHold.of(catalog, cluster);
        boolean elects =
                incident == OrdinaryIncident.LEADER_LOSS && cluster.nodes().size() > 1;
        PlannedFault fault = new PlannedFault(
                1,
                Duration.ZERO,
                elects ? failover.hold() : DOWNTIME,
                label.fault(),
                label.variant(),
                random.nextInt(1_000_000),
                Map.of(),
                Optional.empty(),
                failover.elected().filter(_ -> elects));
        if (incident != OrdinaryIncident.ROLLING_RESTART) {
            return List.of(fault);
        }
        List<Node> order = new ArrayList<>(cluster.nodes());
        Collections.shuffle(order, random);
        return order.stream()
                .map(node -> fault.with(PlannedFault.NODES, node.name()))
                .toList();
    }

    @Override
    public void start(Nemesis nemesis, Feedback feedback) {
        nemesis.reserveIds(steps.size());
        nemesis.drive(() -> {
            try {
                play(nemesis, feedback);
            } finally {
                nemesis.finish();
            }
        });
    }

    private void play(Nemesis nemesis, Feedback feedback) {
        if (!awaitService(nemesis, feedback, "before the first incident")) {
            return;
        }
        OrdinaryIncident previous = null;
        for (Step step : steps) {
            if (step.unsupportedReason.isEmpty()) {
                Duration due = nemesis.now().plus(step.incident == previous ? Duration.ZERO : load);
                previous = step.incident;
                nemesis.execute(step.fault.delayedBy(Duration.ofMillis(due.toMillis())))
                        .ifPresent(run -> nemesis.awaitUnlessStopped(run::ended));
                if (!awaitService(nemesis, feedback, "after " + step.incident.label())) {
                    return;
                }
            }
            completed = step.fault.id();
        }
        var _ = nemesis.stoppedBefore(nemesis.now().plus(load));
    }

    /** Waits until every member is healthy and a new write has succeeded, and returns whether that has happened. */
    private boolean awaitService(Nemesis nemesis, Feedback feedback, String when) {
        Controls cluster = Objects.requireNonNull(controls);
        Duration healed = nemesis.now();
        switch (new HealthWait(cluster, new Undisturbed(nemesis, healed)).await(_ -> {}, nemesis::stopped)) {
            case HealthWait.Healthy _ -> {
                Duration deadline =
                        nemesis.now().plus(cluster.sharedBuilds().referee().limit());
                nemesis.awaitUnlessStopped(
                        () -> feedback.wroteSince(healed) || nemesis.now().compareTo(deadline) > 0);
                if (feedback.wroteSince(healed)) {
                    return true;
                }
                obstacle = nemesis.stopped() ? Nemesis.ENDED_FIRST : "no write succeeded " + when;
            }
            case HealthWait.Stalled stalled -> obstacle = stalled.describe() + " " + when;
            case HealthWait.Interrupted(String reason) -> obstacle = reason;
        }
        return false;
    }

    /** Each fault must be verified, and the cluster must have served after it. */
    @Override
    public Optional<Missing> missing(NemesisSummary summary) {
        return steps.stream()
                .flatMap(step ->
                        lack(step, summary).<Missing>map(why -> new Missing.Named(step.incident.label(), why)).stream())
                .findFirst();
    }

    private Optional<String> lack(Step step, NemesisSummary summary) {
        int id = step.fault.id();
        if (step.unsupportedReason.isPresent() || id > completed) {
            return step.unsupportedReason.or(() -> Optional.of(obstacle));
        }
        return summary.exercisedAny(fault -> fault.id() == id)
                ? Optional.empty()
                : summary.missedReason(fault -> fault.id() == id).or(() -> Optional.of("it was not verified"));
    }
}
