package io.schism.core.internal.faults;

import io.schism.api.system.TestDefaults;
import io.schism.checkers.UsageException;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.Target;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.catalog.FaultSelection;
import io.schism.nemesis.spi.plan.AvailableFaults;
import io.schism.nemesis.spi.plan.FaultDistribution;
import io.schism.nemesis.spi.plan.Plan;
import io.schism.nemesis.spi.plan.PlanGenerator;
import io.schism.nemesis.spi.plan.TimeScale;
import io.schism.nemesis.spi.run.ExtraTurns;
import io.schism.nemesis.spi.run.FaultSource;
import io.schism.nemesis.spi.run.Nemesis;
import io.schism.nemesis.spi.run.NemesisSummary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The faults of a {@code --faults} list, in a schedule that the seed generates before the run. */
final class RandomFaults implements FaultSource {
    private static final Duration SHORTEST_RUN_WITH_SKEW = Duration.ofSeconds(20);

    /**
     * The outage after which optional faults pause. If each strikes before the cluster has recovered from the last, the
     * rest of the run tests nothing.
     */
    private static final Duration MAX_OUTAGE = Duration.ofSeconds(10);

    private static final int MAX_REDRAWS = 100;

    private final RunConfiguration configuration;
    private final FaultCatalog catalog;
    private final FaultSelection selection;
    private Set<Control<?>> needs;
    private Plan plan = Plan.NONE;
    private Optional<Duration> interval = Optional.empty();
    private Duration maxOutage = MAX_OUTAGE;
    private boolean noneSupported;
    private boolean awaitsRestarts;
    /** When the fault-free end of the run begins. */
    private Duration quietFrom = Duration.ZERO;

    private Duration timeLimit = Duration.ZERO;

    private ExtraTurns turns = new ExtraTurns(Plan.NONE, Duration.ZERO);

    /**
     * Parses the fault selection.
     *
     * @throws UsageException if a fault or parameter is unknown
     */
    RandomFaults(RunConfiguration configuration) {
        this.configuration = configuration;
        this.catalog = configuration.plugins().faults();
        this.selection = selected();
        this.needs = catalog.needs(selection);
    }

    private FaultSelection selected() {
        FaultSelection selected = catalog.parse(configuration.faults())
                .withTargets(configuration.targets())
                .withOnlyNamed(TestDefaults.of(configuration.system()).optInFaults());
        boolean partitionsNodes = selected.items().stream()
                .anyMatch(item ->
                        item.fault().equals("partition") && item.variant().isEmpty());
        if (partitionsNodes && configuration.nodes() < 2 && !selected.everything()) {
            throw new UsageException("--faults partition requires at least 2 nodes; use --nodes 3,"
                    + " or partition:client-node to partition the clients from the node");
        }
        return selected;
    }

    boolean isEmpty() {
        return selection.items().isEmpty();
    }

    @Override
    public Set<Control<?>> needs() {
        return needs;
    }

    /** Returns the controls of the selected faults and of the default skew, whether or not they are available. */
    Set<Control<?>> wanted() {
        Set<Control<?>> wanted = new HashSet<>(catalog.needs(selection));
        if (addsSkew()) {
            wanted.add(Control.CLOCKS);
        }
        return wanted;
    }

    @Override
    public String prepare(Context context) {
        plan = isEmpty() ? Plan.NONE : draw(context);
        needs = catalog.needs(plan);
        turns = new ExtraTurns(plan, context.timeLimit());
        maxOutage = MAX_OUTAGE.multipliedBy(context.controls().cluster().timeScale());
        return PlanFile.describe(plan);
    }

    Plan plan() {
        return plan;
    }

    /** Returns the mean time between the prepared faults; empty if there are none. */
    Optional<Duration> interval() {
        return interval;
    }

    private AvailableFaults available(FaultSelection faults, Controls controls) {
        return catalog.availableFaults(faults, controls, configuration.profile(), configuration.keepQuorum());
    }

    private Plan draw(Context context) {
        Controls controls = context.controls();
        Consumer<String> skipped = context.skipped();
        FaultSelection possible = byDefault() ? supported(controls, skipped) : selection;
        noneSupported = possible.items().isEmpty();
        AvailableFaults repertoire = available(possible, controls);
        // Longer faults at the user's own interval would pile up.
        int slowness = controls.cluster().timeScale();
        TimeScale scale = context.timeScale(configuration.faultInterval().isPresent() ? 1 : slowness);
        repertoire.describeSkipped().forEach(skipped);
        FaultDistribution options = FaultDistribution.of(configuration.profile(), context.timeLimit(), slowness)
                .scaled(scale);
        options = configuration.faultInterval().map(options::withInterval).orElse(options);
        // Leave room in the schedule for every requested fault: if one is never injected, the verdict is
        // unknown.
        options = faultsOptional()
                ? options
                : options.withRoomFor(repertoire.families().size());
        options = configuration.keepQuorum() ? options.keepingQuorum() : options;
        interval = Optional.of(options.interval()).filter(any -> !repertoire.isEmpty());
        timeLimit = options.timeLimit();
        quietFrom = timeLimit.minus(options.quietAfter());
        // A high intensity is meant to hit nodes that are starting, but a slow cluster would never be up.
        awaitsRestarts = configuration.profile() != Intensity.HIGH || slowness > 1;
        Plan drawn = plan(repertoire, options);
        return addsSkew() && options.overlaps() ? withClockSkew(drawn, controls, skipped) : drawn;
    }

    private boolean addsSkew() {
        return configuration.optionalFaults()
                && configuration.faults().equals(TestDefaults.USUAL_FAULTS)
                && configuration.targets().isEmpty()
                && configuration.timeLimit().compareTo(SHORTEST_RUN_WITH_SKEW) >= 0;
    }

    private boolean byDefault() {
        return configuration.optionalFaults()
                && configuration
                        .faults()
                        .equals(TestDefaults.of(configuration.system()).defaultFaults());
    }

    /** Leaves out and reports the items that this cluster cannot take. The user's {@code --targets} must match one. */
    private FaultSelection supported(Controls controls, Consumer<String> skipped) {
        List<FaultSelection.Item> items = new ArrayList<>();
        for (FaultSelection.Item item : selection.items()) {
            unsupportedReason(item, controls)
                    .ifPresentOrElse(reason -> skipped.accept(item + ": " + reason), () -> items.add(item));
        }
        return items.isEmpty() && !selection.targets().isEmpty() ? selection : selecting(items);
    }

    private Optional<String> unsupportedReason(FaultSelection.Item item, Controls controls) {
        List<Optional<String>> reasons = catalog.family(item.fault()).variants().stream()
                .map(variant -> variant.unsupportedReason(controls))
                .toList();
        if (reasons.stream().allMatch(Optional::isPresent)) {
            return reasons.get(0);
        }
        try {
            var _ = available(selecting(List.of(item)), controls);
            return Optional.empty();
        } catch (UsageException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private FaultSelection selecting(List<FaultSelection.Item> items) {
        return new FaultSelection(items, selection.everything(), selection.targets(), selection.onlyNamed());
    }

    /** A short run has room for few faults. By default, one of them is a partition, which finds the most bugs. */
    private Plan plan(AvailableFaults repertoire, FaultDistribution options) {
        Duration quietPeriod = configuration.selectedWorkload().quietPeriod();
        Plan drawn = PlanGenerator.plan(repertoire, options, configuration.seed(), quietPeriod);

        if (!byDefault() || partitionsNodes(drawn)) {
            return drawn;
        }
        return new Random(configuration.seed())
                .longs(MAX_REDRAWS)
                .mapToObj(seed -> PlanGenerator.plan(repertoire, options, seed, quietPeriod))
                .filter(RandomFaults::partitionsNodes)
                .findFirst()
                .orElse(drawn);
    }

    private static boolean partitionsNodes(Plan plan) {
        return plan.faults().stream()
                .anyMatch(fault ->
                        fault.fault().equals("partition") && !fault.variant().contains("client"));
    }

    /**
     * Makes the leader's clock jump just before the first fault, by more than leases and timeouts last. A skew excuses
     * leases that end early or late, so there is only one, and most of the run comes after it. If the
     * leader cannot be told, any node's clock jumps.
     */
    private Plan withClockSkew(Plan drawn, Controls controls, Consumer<String> skipped) {
        PlannedFault skew = new PlannedFault(
                drawn.faults().size() + 1,
                Duration.ofSeconds(2),
                Duration.ofSeconds(4),
                "clock",
                "bump",
                configuration.seed(),
                Map.of(
                        PlannedFault.TARGET,
                        (controls.cluster().rolesUnsupportedReason().isEmpty() ? Target.LEADER : Target.ONE).id(),
                        "offset",
                        configuration.seed() % 2 == 0 ? "30s" : "-30s"));
        Optional<String> unsupported =
                catalog.variant(skew.fault(), skew.variant()).unsupportedReason(skew, controls);
        unsupported.ifPresent(reason -> skipped.accept(skew.fault() + ": " + reason));
        return unsupported.isPresent()
                ? drawn
                : new Plan(
                        Stream.concat(drawn.faults().stream(), Stream.of(skew)).toList());
    }

    @Override
    public void start(Nemesis nemesis, Feedback feedback) {
        nemesis.start(
                plan,
                () -> faultsOptional() && feedback.writeOutage().compareTo(maxOutage) > 0
                        ? Optional.of("no write had succeeded for " + maxOutage.toSeconds() + " s")
                        : Optional.empty(),
                this::longestDelay);
        if (!faultsOptional() && configuration.profile().overlaps()) {
            selection.items().forEach(item -> turns.require(nemesis, item::matches));
        }
    }

    /** Returns by how much a fault may be delayed, so that each required item still gets its first turn in time. */
    Duration longestDelay(PlannedFault fault) {
        if (!awaitsRestarts) {
            return Duration.ZERO;
        }
        return selection.items().stream()
                .filter(item -> !faultsOptional())
                .flatMap(item -> plan.faults().stream().filter(item::matches).limit(1))
                .filter(first -> first.at().compareTo(fault.at()) >= 0)
                .map(first -> quietFrom.minus(first.at()))
                .min(Comparator.naturalOrder())
                .orElse(timeLimit);
    }

    /** Each item of the selection must be exercised. If faults are optional, any one of them suffices. */
    @Override
    public Optional<Missing> missing(NemesisSummary summary) {
        Predicate<PlannedFault> own = turns::includes;
        if (noneSupported && !summary.exercisedAny(own)) {
            return Optional.of(Missing.anyFault("none of the default faults is supported here; see the notes"));
        }
        if (faultsOptional()) {
            return isEmpty() ? Optional.empty() : unlessExercised(own, summary).map(Missing::anyFault);
        }
        return selection.items().stream()
                .flatMap(item -> {
                    Predicate<PlannedFault> named = own.and(item::matches);
                    String what = injected(named, summary) ? "met nothing: " : "never injected: ";
                    return unlessExercised(named, summary)
                            .<Missing>map(why -> new Missing.Named(item.toString(), what + why))
                            .stream();
                })
                .findFirst();
    }

    private static boolean injected(Predicate<PlannedFault> faults, NemesisSummary summary) {
        return summary.missed().stream().anyMatch(missed -> missed.injected() && faults.test(missed.fault()));
    }

    private static Optional<String> unlessExercised(Predicate<PlannedFault> faults, NemesisSummary summary) {
        return summary.exercisedAny(faults)
                ? Optional.empty()
                : Optional.of(summary.missedReason(faults)
                        .orElse("the run was too short; increase --time-limit or decrease --fault-interval"));
    }

    private boolean faultsOptional() {
        return selection.everything() || configuration.optionalFaults();
    }
}
