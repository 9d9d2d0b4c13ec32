package io.schism.nemesis.spi.run;

import io.schism.base.spi.input.Durations;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.run.FaultScenario.Step;
import io.schism.nemesis.spi.run.ScenarioChooser.Attempt;
import io.schism.nemesis.spi.run.ScenarioChooser.Timing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one {@link FaultScenario} after another, as {@link ScenarioChooser} selects them. Each begins once the cluster
 * has recovered from the previous one and a write has succeeded. Faults are recorded as planned when they are
 * scheduled, so the fault log is a replayable plan.
 */
final class ScenarioScheduler implements FaultSource {

    /** How long a step without a measurable effect may hold up the next scenario. */
    private static final Duration GRACE_PERIOD = Duration.ofMillis(1500);

    private final Scenarios scenarios;
    private final FaultCatalog catalog;
    private final boolean required;
    /** The steps of each attempt at a required scenario, with their IDs, by the name of the scenario. */
    private final Map<String, List<List<Step>>> attempts = new ConcurrentHashMap<>();

    private @Nullable Prepared prepared;

    private record Prepared(Controls controls, Timing timing, ScenarioChooser chooser) {}

    /**
     * Creates a scheduler without starting it.
     *
     * @param required whether the user has named the scenarios, so that each must be exercised
     */
    ScenarioScheduler(Scenarios scenarios, FaultCatalog catalog, boolean required) {
        this.scenarios = required
                ? new Scenarios(
                        scenarios.all().stream().map(FaultScenario::required).toList())
                : scenarios;
        this.catalog = catalog;
        this.required = required;
    }

    @Override
    public Set<Control<?>> needs() {
        return scenarios.needs(catalog);
    }

    @Override
    public String prepare(Context context) {
        Controls controls = context.controls();
        Duration longest = context.timeScale(controls.cluster().timeScale()).apply(Duration.ofSeconds(1));
        Optional<Duration> shorter =
                controls.cluster().electionTimeout().filter(timeout -> timeout.compareTo(longest) < 0);
        Timing timing = new Timing(context.timeLimit(), shorter.orElse(longest), context.quietPeriod());
        ScenarioChooser chooser = new ScenarioChooser(scenarios, catalog, controls, timing, context.seed());
        chooser.describeSkipped().forEach(context.skipped());
        prepared = new Prepared(controls, timing, chooser);
        return "with targeted faults"
                + shorter.map(timeout -> " (election timeout " + Durations.format(timeout) + ")")
                        .orElse("");
    }

    @Override
    public void start(Nemesis nemesis, Feedback feedback) {
        Prepared run = Objects.requireNonNull(prepared);
        ScenarioGap gap = new ScenarioGap(nemesis, run.controls(), run.timing(), feedback);
        nemesis.drive(() -> {
            gap.awaitStart();
            while (!nemesis.stopped()) {
                Optional<Attempt> attempt = run.chooser().next(nemesis::now, feedback);
                if (attempt.isEmpty()) {
                    return;
                }
                long startNanos = System.nanoTime();
                execute(attempt.get(), nemesis, run.timing().timeLimit());
                gap.awaitRecovery(startNanos);
            }
        });
    }

    /**
     * Starts each fault relative to the time at which the previous fault took effect, and waits until all have ended.
     * Finding the leader can be slow, so fixed start times could reorder the faults.
     */
    private void execute(Attempt attempt, Nemesis nemesis, Duration timeLimit) {
        List<Step> steps = new ArrayList<>();
        List<FaultRun> runs = new ArrayList<>();
        for (Step step : attempt.steps()) {
            Duration previousDue =
                    attempt.steps().get(Math.max(0, steps.size() - 1)).fault().at();
            Duration due = Collections.min(List.of(previousDue, step.fault().at()));
            Duration late =
                    Duration.ofMillis(Math.max(0, nemesis.now().minus(due).toMillis()));
            PlannedFault fault = step.fault().withId(nemesis.nextId()).delayedBy(late);
            steps.add(step.with(fault));
            if (fault.at().compareTo(timeLimit) >= 0) {
                continue; // a replay could not inject it either
            }
            nemesis.execute(fault, GRACE_PERIOD).ifPresent(run -> {
                runs.add(run);
                if (!step.background()) {
                    run.awaitSettled();
                }
            });
        }
        if (required) {
            attempts.computeIfAbsent(attempt.scenario().name(), name -> new CopyOnWriteArrayList<>())
                    .add(steps);
        }
        nemesis.awaitUnlessStopped(() -> runs.stream().allMatch(FaultRun::ended));
    }

    /** Each required scenario must have run completely at least once. Otherwise, any fault suffices. */
    @Override
    public Optional<Missing> missing(NemesisSummary summary) {
        if (required) {
            Set<Integer> exercised =
                    summary.exercised().stream().map(PlannedFault::id).collect(Collectors.toSet());
            Predicate<FaultScenario> complete =
                    scenario -> attemptsAt(scenario).stream().anyMatch(steps -> isComplete(steps, exercised));
            return scenarios.all().stream()
                    .filter(scenario -> withAlternatives(scenario).noneMatch(complete))
                    .findFirst()
                    .map(scenario -> new Missing.Named(
                            "scenario " + scenario.name(), "never ran completely: " + why(scenario, summary)));
        }
        Predicate<PlannedFault> own = fault -> !fault.fault().equals(BackgroundLag.FAULT.fault());
        return summary.exercisedAny(own)
                ? Optional.empty()
                : Optional.of(Missing.anyFault(summary.missedReason(own)
                        .orElse("no write succeeded, or no scenario is possible with this cluster and --time-limit")));
    }

    private static boolean isComplete(List<Step> steps, Set<Integer> exercised) {
        Predicate<Step> done = step -> exercised.contains(step.fault().id());
        return steps.stream().anyMatch(done) && steps.stream().allMatch(done.or(Step::optional));
    }

    /** Returns a scenario, its fallbacks, and the one for which it is a fallback. Only one of them runs. */
    private Stream<FaultScenario> withAlternatives(FaultScenario scenario) {
        return scenarios.all().stream()
                .filter(other -> other.equals(scenario)
                        || other.fallbackFor().equals(Optional.of(scenario.name()))
                        || scenario.fallbackFor().equals(Optional.of(other.name())));
    }

    private List<List<Step>> attemptsAt(FaultScenario scenario) {
        return attempts.getOrDefault(scenario.name(), List.of());
    }

    private String why(FaultScenario scenario, NemesisSummary summary) {
        return attemptsAt(scenario).stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparing(Step::optional))
                .flatMap(step -> summary
                        .missedReason(fault -> fault.id() == step.fault().id())
                        .stream()
                        .map(reason -> step.fault().label() + ": " + reason))
                .findFirst()
                .or(() -> Objects.requireNonNull(prepared).chooser().skipReason(scenario))
                .orElse("no write succeeded, or the run was too short; increase --time-limit");
    }
}
