package io.schism.core.internal.faults;

import io.schism.base.spi.input.Durations;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.plan.Plan;
import io.schism.nemesis.spi.run.FaultSource;
import io.schism.nemesis.spi.run.Nemesis;
import io.schism.nemesis.spi.run.NemesisSummary;
import io.schism.results.spi.spec.FaultPlan;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The faults of {@code --plan}: those of a test file, or of a run's {@code faults.jsonl}. Any module or plug-in can
 * ship a test file as {@code META-INF/schism/plans/NAME.yaml}, which is then {@code builtin:NAME}.
 */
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
        FaultPlan.Inline faults = source instanceof FaultPlan.Reference file
                ? read(plugins, Path.of(file.location()))
                : (FaultPlan.Inline) source;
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
        FaultPlan.Inline faults = read(plugins, file);
        Duration limit = faults.plan().faults().stream()
                .map(fault -> fault.end().plus(fault.on().isPresent() ? TestSpec.EMPTY.get(TestKey.TIME_LIMIT) : TAIL))
                .max(Comparator.naturalOrder())
                .orElse(TAIL);
        return testIn(plugins, file)
                .orElseGet(() -> TestSpec.EMPTY.withPlan(faults))
                .withDefault(TestKey.TIME_LIMIT, limit);
    }

    private static FaultPlan.Inline read(Plugins plugins, Path file) {
        FaultPlan.Inline faults = testIn(plugins, file)
                .map(test -> test.inlinePlan()
                        .orElseThrow(() -> new UsageException(
                                "--plan " + file + " lists no faults under plan; run it with schism test FILE")))
                .orElseGet(() -> FaultPlan.Inline.readLog(file));
        if (faults.steps().isEmpty() && !RunStore.isFaultLog(file)) {
            throw new UsageException("--plan " + file + " has no faults; add one, or use --faults none");
        }
        return faults;
    }

    /** Reads a test file, which may be built in; empty for another kind of file. */
    private static Optional<TestSpec> testIn(Plugins plugins, Path file) {
        if (!file.toString().startsWith(TestSpec.BUILTIN)) {
            return Optional.of(file).filter(TestFile::hasExtension).map(TestFile::read);
        }
        String name = file.toString().substring(TestSpec.BUILTIN.length());
        try (InputStream found = plugins.classLoader().getResourceAsStream("META-INF/schism/plans/" + name + ".yaml")) {
            if (found == null) {
                throw new UsageException(
                        file + " does not exist; add the --plugin that has it, or see schism replay --list");
            }
            return Optional.of(TestFile.parse(new String(found.readAllBytes(), StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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
