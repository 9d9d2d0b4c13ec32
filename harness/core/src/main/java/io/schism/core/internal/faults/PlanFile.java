package io.schism.core.internal.faults;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.schism.checkers.spi.Formats;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.catalog.FaultCatalog;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.plan.Durations;
import io.schism.nemesis.plan.Plan;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.run.FaultSource;
import io.schism.nemesis.spi.run.Nemesis;
import io.schism.nemesis.spi.run.NemesisSummary;
import io.schism.results.spec.FaultPlan;
import io.schism.results.spec.TestFile;
import io.schism.results.spec.TestKey;
import io.schism.results.spec.TestSpec;
import io.schism.results.spi.store.Json;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The faults of {@code --plan}: a run's {@code faults.jsonl}, a handwritten file, or a built-in plan. */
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
     * @throws IllegalArgumentException if the file is unreadable, invalid, or empty without being that of a run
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
        return TestSpec.EMPTY.with(TestKey.TIME_LIMIT, limit).withPlan(faults);
    }

    /** Reads a built-in plan, a file in JSON Lines, or the plan of a test file. */
    private static FaultPlan.Inline read(Plugins plugins, Path file) {
        if (TestFile.hasExtension(file)) {
            return TestFile.read(file)
                    .inlinePlan()
                    .orElseThrow(() -> new IllegalArgumentException(
                            "--plan " + file + " lists no faults under plan; run it with schism test FILE"));
        }
        List<Map<String, Object>> lines = objects(plugins, file);
        List<PlannedFault> faults = Plan.fromMaps(lines).faults();
        if (faults.isEmpty() && !RunStore.isFaultLog(file)) {
            throw new IllegalArgumentException("--plan " + file + " has no faults; add one, or use --faults none");
        }
        Set<Integer> optional = Plan.optionalIds(lines);
        return new FaultPlan.Inline(faults.stream()
                .map(fault -> new FaultPlan.Step(fault, "", optional.contains(fault.id())))
                .toList());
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
    public Optional<String> missing(NemesisSummary summary) {
        for (PlannedFault fault : plan.faults()) {
            if (fault.at().compareTo(timeLimit) >= 0) {
                return Optional.of(fault.label() + " is scheduled at " + Durations.format(fault.at())
                        + ", after the end of the run; increase --time-limit");
            }
            Predicate<PlannedFault> suffices = optional.contains(fault.id())
                    ? other -> other.fault().equals(fault.fault())
                    : other -> other.id() == fault.id();
            if (!summary.exercisedAny(suffices)) {
                return Optional.of("fault " + fault.id() + " of the plan, " + fault.label() + ", was not exercised"
                        + summary.missedReason(suffices)
                                .map(reason -> ": " + reason)
                                .orElse(""));
            }
        }
        return Optional.empty();
    }

    private static List<Map<String, Object>> objects(Plugins plugins, Path file) {
        List<Map<String, Object>> lines = new ArrayList<>();
        int number = 0;
        try {
            for (String line : linesOf(plugins, file)) {
                number++;
                lines.add(Json.object(line));
            }
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(
                    "--plan " + file + " is not a fault plan: line " + number
                            + " is not a JSON object; use the faults.jsonl of a run or builtin:NAME",
                    e);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "--plan " + file + " cannot be read; use the faults.jsonl of a run or builtin:NAME", e);
        }
        return lines;
    }

    private static List<String> linesOf(Plugins plugins, Path file) throws IOException {
        Optional<List<String>> builtin = BugPlans.lines(plugins, file.toString());
        return builtin.isPresent() ? builtin.get() : Files.readAllLines(file);
    }
}
