package io.schism.nemesis.spi.run;

import io.schism.base.spi.input.Durations;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.plan.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Fits the plan of a {@link Rehearsal} to its cluster. Each fault starts on a step of the upgrade or the rollback, and
 * is measured in election timeouts. While the versions are mixed, the leader is isolated or paused until there is
 * another, and one member is killed as it starts on its new build.
 */
final class RehearsalFaults implements FaultSource {
    /** The load before each change and after the last, so that each build reads what the other has written. */
    private static final Duration LOAD = Duration.ofSeconds(3);

    private static final String ROLLOUT = "upgrade:rolling";
    private static final String UPGRADE = "upgrade";
    private static final String ROLLBACK = "rollback";
    private static final List<String> ELECTION_FAULTS = List.of("partition", "pause");

    private final FaultCatalog catalog;
    private final Rehearsal kind;
    private final List<String> changes;
    private List<Change> planned = List.of();

    /** An upgrade or a rollback, with the faults that accompany it. */
    private record Change(String name, PlannedFault rollout, List<PlannedFault> faults) {}

    RehearsalFaults(FaultCatalog catalog, Rehearsal kind, boolean rollsBack) {
        this.catalog = catalog;
        this.kind = kind;
        this.changes = rollsBack ? List.of(UPGRADE, ROLLBACK) : List.of(UPGRADE);
    }

    @Override
    public Set<Control<?>> needs() {
        return catalog.needs(catalog.parse(
                kind == Rehearsal.UNDER_FAULTS ? ROLLOUT + ",kill," + String.join(",", ELECTION_FAULTS) : ROLLOUT));
    }

    @Override
    public String prepare(Context context) {
        Random random = new Random(context.seed());
        List<String> families = new ArrayList<>(ELECTION_FAULTS);
        Collections.shuffle(families, random);
        List<Change> all = new ArrayList<>();
        int id = 0;
        for (String change : changes) {
            PlannedFault rollout = rollout(change, random).withId(++id);
            List<PlannedFault> faults = new ArrayList<>();
            if (kind == Rehearsal.UNDER_FAULTS) {
                for (PlannedFault fault : accompanying(change, families, context.controls(), random)) {
                    faults.add(fault.withId(++id));
                }
            }
            all.add(new Change(change, rollout, faults));
            families = families.reversed();
        }
        planned = all;
        catalog.check(plan(), context.controls());
        return "with its " + String.join(" and ", changes) + ", " + kind.condition();
    }

    private PlannedFault rollout(String change, Random random) {
        boolean last = change.equals(changes.getLast());
        Trigger upgraded =
                new Trigger(UPGRADE, Map.of("step", "done", "change", UPGRADE, "after", Durations.format(LOAD)));
        PlannedFault rollout = fault(
                ROLLOUT,
                last ? LOAD : Duration.ZERO,
                last ? Map.of(PlannedFault.ENDS_RUN.name(), "true") : Map.of(),
                Optional.of(upgraded).filter(_ -> change.equals(ROLLBACK)),
                Optional.empty(),
                random);
        return change.equals(UPGRADE) ? rollout.delayedBy(LOAD) : rollout;
    }

    /** Returns the faults of one change, as far as the cluster can take them. */
    private List<PlannedFault> accompanying(String change, List<String> families, Controls controls, Random random) {
        FailoverHold failover = FailoverHold.of(catalog, controls);
        int nodes = controls.nodes().size();
        Trigger mixed = step(change, "serving", 1 + random.nextInt(Math.max(1, nodes - 1)));
        Predicate<PlannedFault> supported = fault -> catalog.variant(fault.fault(), fault.variant())
                .unsupportedReason(fault, controls)
                .isEmpty();
        Stream<PlannedFault> election = Stream.of("@leader", "@one")
                .flatMap(target -> families.stream().map(family -> family + target))
                .map(label -> fault(label, failover.hold(), Map.of(), Optional.of(mixed), failover.elected(), random))
                .filter(supported)
                .limit(1);
        PlannedFault crash = fault(
                "kill@one",
                failover.electionTimeout().dividedBy(2),
                Map.of(PlannedFault.NODES.name(), Trigger.EVENT_NODE),
                Optional.of(step(change, "started", 1 + random.nextInt(nodes))),
                Optional.empty(),
                random);
        return Stream.concat(election, Stream.of(crash).filter(supported)).toList();
    }

    private static Trigger step(String change, String step, int member) {
        return new Trigger(UPGRADE, Map.of("step", step, "change", change, "count", Integer.toString(member)));
    }

    private static PlannedFault fault(
            String label,
            Duration hold,
            Map<String, String> parameters,
            Optional<Trigger> on,
            Optional<Trigger> until,
            Random random) {
        FaultLabel name = FaultLabel.parse(label);
        return new PlannedFault(
                1, Duration.ZERO, hold, name.fault(), name.variant(), random.nextInt(1_000_000), parameters, on, until);
    }

    Plan plan() {
        return new Plan(planned.stream()
                .flatMap(change -> Stream.concat(Stream.of(change.rollout), change.faults.stream()))
                .toList());
    }

    @Override
    public void start(Nemesis nemesis, Feedback feedback) {
        nemesis.start(plan());
    }

    /** Each change must be exercised and, under faults, each fault that accompanies it. */
    @Override
    public Optional<Missing> missing(NemesisSummary summary) {
        return planned.stream()
                .flatMap(change -> Stream.concat(
                        lacking("the " + change.name, List.of(change.rollout), summary).stream(),
                        lackingFaults(change, summary)))
                .findFirst();
    }

    private Stream<Missing> lackingFaults(Change change, NemesisSummary summary) {
        String during = " during the " + change.name;
        return kind == Rehearsal.UNDER_FAULTS && change.faults.isEmpty()
                ? lacking("a fault" + during, List.of(), summary).stream()
                : change.faults.stream()
                        .flatMap(fault -> lacking(fault.label() + during, List.of(fault), summary).stream());
    }

    private static Optional<Missing> lacking(String name, List<PlannedFault> faults, NemesisSummary summary) {
        Predicate<PlannedFault> among = fault -> faults.stream().anyMatch(own -> own.id() == fault.id());
        return summary.exercisedAny(among)
                ? Optional.empty()
                : Optional.of(new Missing.Named(
                        name,
                        summary.missedReason(among)
                                .orElse(faults.isEmpty() ? "this cluster can take none" : "it did not complete")));
    }
}
