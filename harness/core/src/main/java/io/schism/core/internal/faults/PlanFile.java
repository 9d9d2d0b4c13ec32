package io.schism.core.internal.faults;

import io.schism.base.spi.input.Durations;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import io.schism.core.spi.options.PlanSources;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.plan.Plan;
import io.schism.nemesis.spi.run.FaultSource;
import io.schism.nemesis.spi.run.Nemesis;
import io.schism.nemesis.spi.run.NemesisSummary;
import io.schism.results.spi.spec.FaultPlan;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The faults of {@code --plan}. */
public final class PlanFile implements FaultSource {

    /** The load that follows the last fault of a plan that is run on its own. */
    private static final Duration TAIL = Duration.ofSeconds(3);

    private final FaultCatalog catalog;
    private final Duration timeLimit;
    private final Plan plan;
    private final Set<Integer> optional;

    /**
     * Reads and validates a plan.
     *
     * @throws UsageException if the file is unreadable, invalid, or empty without being that of a run
     */
    PlanFile(Plugins plugins, FaultPlan source, Duration timeLimit) {
        FaultPlan.Inline faults = PlanSources.read(plugins, source);
        this.catalog = plugins.faults();
        this.timeLimit = timeLimit;
        this.plan = faults.plan();
        this.optional = faults.steps().stream()
                .filter(FaultPlan.Step::optional)
                .map(step -> step.fault().id())
                .collect(Collectors.toSet());
        catalog.check(plan);
    }

    /** Returns the test that injects a plan. A fault that waits for an event gets the default time limit to do so. */
    public static TestSpec asTest(Plugins plugins, Path file) {
        FaultPlan named = new FaultPlan.Reference(file.toString());
        if (PlanSources.generated(plugins, named).isPresent()) {
            return PlanSources.withRoomForPlan(plugins, TestSpec.EMPTY.withPlan(named));
        }
        FaultPlan.Inline faults = PlanSources.read(plugins, file);
        Duration limit = faults.plan().faults().stream()
                .map(fault -> fault.end().plus(fault.on().isPresent() ? TestSpec.EMPTY.get(TestKey.TIME_LIMIT) : TAIL))
                .max(Comparator.naturalOrder())
                .orElse(TAIL);
        TestSpec test = PlanSources.testIn(plugins, file).orElseGet(() -> TestSpec.EMPTY.withPlan(faults));
        return PlanSources.withRoomForPlan(plugins, test).withDefault(TestKey.TIME_LIMIT, limit);
    }

    @Override
    public Set<Control<?>> needs() {
        return catalog.needs(plan);
    }

    @Override
    public String prepare(Context context) {
        catalog.check(plan, context.controls());
        return describe(plan);
    }

    static String describe(Plan plan) {
        return plan.faults().isEmpty()
                ? "without faults"
                : "with " + Formats.count(plan.faults().size(), "fault");
    }

    @Override
    public void start(Nemesis nemesis, Feedback feedback) {
        nemesis.start(plan);
    }

    /** Each fault must be exercised. For an optional one, any other of its family suffices. */
    @Override
    public Optional<Missing> missing(NemesisSummary summary) {
        for (PlannedFault fault : plan.faults()) {
            String name = fault.label() + " of the plan";
            if (fault.at().compareTo(timeLimit) >= 0) {
                return Optional.of(new Missing.Named(
                        name,
                        "scheduled at " + Durations.format(fault.at())
                                + ", after the end of the run; increase --time-limit"));
            }
            Predicate<PlannedFault> suffices = optional.contains(fault.id())
                    ? other -> other.fault().equals(fault.fault())
                    : other -> other.id() == fault.id();
            if (!summary.exercisedAny(suffices)) {
                return Optional.of(new Missing.Named(
                        name,
                        "fault " + fault.id() + " was not exercised"
                                + summary.missedReason(suffices)
                                        .map(reason -> ": " + reason)
                                        .orElse("")));
            }
        }
        return Optional.empty();
    }
}
