package io.schism.nemesis.internal.run;

import io.schism.nemesis.Coverage;
import io.schism.nemesis.catalog.FaultCatalog;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.internal.run.FaultScenario.Position;
import io.schism.nemesis.internal.run.FaultScenario.Step;
import io.schism.nemesis.internal.run.FaultScenario.Template;
import io.schism.nemesis.schedule.Durations;
import io.schism.nemesis.schedule.Plan;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.nemesis.schedule.PlannedFault.Trigger;
import io.schism.nemesis.schedule.QuietPeriods;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Schedules targeted faults during a run. Each round runs every {@link FaultScenario} in a seeded random order. From
 * the second round on, scenarios that have not run yet come first, and then those whose coverage condition has not
 * occurred, with longer faults. A scenario that is {@linkplain FaultScenario#dueAt due} precedes all of these. After a
 * near miss (a node responded while its data could have been stale), a short scenario is repeated immediately with
 * longer faults, at most once per round. Not thread-safe.
 */
public final class ScenarioScheduler {
    /** The value of {@code --faults} that selects targeted faults. */
    public static final String ID = "targeted";

    /**
     * The number of initial rounds that use {@link Feedback}. Later rounds do not, because feedback gets slower to
     * compute as the history grows.
     */
    private static final int COUNTED_ROUNDS = 4;

    private static final Duration QUIET = Duration.ofSeconds(2);

    /** The length of the first round, with an election timeout of up to 1 s. */
    private static final Duration ROUND = Duration.ofSeconds(28);

    /** The longest that a scenario may have taken, with its recovery, to be repeated after a near miss. */
    private static final Duration LONGEST_REPEATED = Duration.ofSeconds(5);

    /** Time reserved at the end of the run for the {@link Position#LAST} scenario, whose damage the final reads show. */
    private static final Duration FINAL_SCENARIO_RESERVE = Duration.ofSeconds(2);

    /**
     * Maximum wait between scenarios for a killed node to recover. Without the wait, the next scenario would break the
     * quorum.
     */
    private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(10);

    /**
     * Maximum wait between scenarios for a lagging node to catch up. On a busy machine, the node finishes catching up
     * during the next scenario.
     */
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofMillis(1200);

    private final FaultCatalog catalog;
    private final Controls controls;
    private final Timing timing;
    private final List<FaultScenario> supported = new ArrayList<>();
    /** The names of the unsupported scenarios, by reason. */
    private final Map<String, List<String>> skipped = new LinkedHashMap<>();

    private final Map<FaultScenario, Integer> misses = new HashMap<>();
    private final Deque<FaultScenario> round = new ArrayDeque<>();
    private final QuietPeriods quietPeriods;
    private final Random random;
    private int rounds;
    private int faults;
    private boolean repeated;
    /** Whether a scenario of this round was left out because the run ends too soon. */
    private boolean outOfTime;

    /** The previous scenario, whose first repetition started at {@link #lastStart}. */
    private @Nullable FaultScenario last;

    private Duration lastStart = Duration.ZERO;

    /** Feedback from the run's history so far. Called on a nemesis thread. */
    public interface Feedback {
        /** Returns the coverage conditions that this run can detect but that have not occurred yet. */
        Set<Coverage> missing();

        /** Returns whether {@link #missing} contains a condition, if possible without counting the others. */
        default boolean lacks(Coverage condition) {
            return missing().contains(condition);
        }

        /**
         * Returns whether a node has responded while its data could have been stale, at or after the given time since
         * the start of the run.
         */
        boolean nearMissSince(Duration time);

        /** Returns the number of requests that have succeeded so far. */
        long successes();
    }

    /**
     * The times that a schedule depends on.
     *
     * @param electionTimeout the value of {@code T} in scenarios
     * @param quietPeriod the length of the {@link QuietPeriods}
     */
    public record Timing(Duration timeLimit, Duration electionTimeout, Duration quietPeriod) {
        /** Stretches a time that suits election timeouts of up to 1 s. */
        private Duration stretched(Duration time) {
            return time.multipliedBy(Math.max(1000, electionTimeout.toMillis())).dividedBy(1000);
        }
    }

    /**
     * Determines which scenarios the controls support. The nodes need not be running yet.
     *
     * @throws IllegalArgumentException if a trigger names a node that does not exist
     */
    public ScenarioScheduler(Scenarios scenarios, FaultCatalog catalog, Controls controls, Timing timing, long seed) {
        this.catalog = catalog;
        this.controls = controls;
        this.timing = timing;
        this.quietPeriods = new QuietPeriods(timing.quietPeriod());
        // The first values of Random barely differ for adjacent seeds, so scramble the seed.
        random = new Random(new SplittableRandom(seed).nextLong());
        scenarios.all().forEach(this::addIfSupported);
        List<String> names = supported.stream().map(FaultScenario::name).toList();
        supported.removeIf(
                scenario -> scenario.fallbackFor().filter(names::contains).isPresent());
    }

    private void addIfSupported(FaultScenario scenario) {
        List<Template> usable = scenario.templates().stream()
                .filter(template -> unsupportedReason(template.sample()).isEmpty())
                .toList();
        usable.forEach(template ->
                catalog.check(new Plan(List.of(placed(template.sample().fault(), 1, Duration.ZERO, 0, 1))), controls));
        scenario.samples().stream()
                .filter(step -> !step.optional() || usable.isEmpty())
                .flatMap(step -> unsupportedReason(step).stream())
                .findFirst()
                .ifPresentOrElse(
                        reason -> skipped.computeIfAbsent(reason, key -> new ArrayList<>())
                                .add(scenario.name()),
                        () -> supported.add(scenario.with(usable)));
    }

    private Optional<String> unsupportedReason(Step step) {
        PlannedFault fault = step.fault();
        return catalog.variant(fault.fault(), fault.variant())
                .unsupportedReason(controls)
                .or(() -> fault.on().flatMap(this::unsupportedReason));
    }

    private Optional<String> unsupportedReason(Trigger trigger) {
        return catalog.source(trigger).unsupportedReason(controls);
    }

    /** Describes the unsupported scenarios, one line per reason. */
    public List<String> describeSkipped() {
        return skipped.entrySet().stream()
                .map(entry -> String.join(", ", entry.getValue()) + ": " + entry.getKey())
                .toList();
    }

    /** Returns the earliest start time of a fault, relative to the start of the run. */
    Duration startTime() {
        return Collections.min(List.of(QUIET, timing.timeLimit().dividedBy(10)));
    }

    /**
     * Returns the time, relative to the start of the run, until which to wait for a node to recover from the last
     * scenario. Leaves time for the final scenario.
     *
     * @param restarted whether that scenario restarted the node
     */
    Duration recoveryDeadline(Duration now, boolean restarted) {
        return Collections.min(List.of(
                now.plus(timing.stretched(restarted ? RESTART_TIMEOUT : CATCH_UP_TIMEOUT)), deadline(Position.ANY)));
    }

    /**
     * Returns the time by which a scenario must end. If a whole round fits into the run, the last seconds are reserved
     * for the final scenario, even if other scenarios ran late.
     */
    private Duration deadline(Position position) {
        if (!fitsWholeRound()) {
            return timing.timeLimit().minus(startTime());
        }
        return timing.timeLimit().minus(position == Position.LAST ? Duration.ZERO : FINAL_SCENARIO_RESERVE);
    }

    private boolean fitsWholeRound() {
        return timing.timeLimit().compareTo(timing.stretched(ROUND)) >= 0;
    }

    /**
     * Returns the steps of the next scenario that fits into the remaining time, or no steps if none does.
     *
     * @param clock supplies the time since the start of the run
     */
    List<Step> next(Supplier<Duration> clock, Feedback feedback) {
        if (last != null && shouldRepeat(last, clock.get(), feedback)) {
            List<Step> again = plan(last, clock.get(), deadline(Position.ANY), condition -> false);
            if (!again.isEmpty()) {
                return again;
            }
        }
        List<Step> steps = nextOfRound(clock, feedback);
        if (steps.isEmpty()) {
            // The last seconds of a run repeat what still fits, and do not begin the slower scenarios of a later round.
            Set<Coverage> missing = rounds > 0 && rounds < COUNTED_ROUNDS && !outOfTime ? feedback.missing() : Set.of();
            beginRound(outOfTime ? rounds : rounds + 1, missing);
            return nextOfRound(clock, feedback);
        }
        return steps;
    }

    private boolean shouldRepeat(FaultScenario scenario, Duration now, Feedback feedback) {
        Duration spent = now.minus(lastStart);
        if (spent.compareTo(scenario.repeatFor()) < 0) {
            return true;
        }
        if (repeated
                || spent.compareTo(timing.stretched(LONGEST_REPEATED)) > 0
                || rounds > COUNTED_ROUNDS
                || !feedback.nearMissSince(lastStart)) {
            return false;
        }
        repeated = true;
        misses.merge(scenario, 1, Integer::sum);
        return true;
    }

    private List<Step> nextOfRound(Supplier<Duration> clock, Feedback feedback) {
        Duration healed = clock.get();
        Duration start = round.isEmpty() ? healed : quietPeriods.nextStart(healed, healed, timing.timeLimit());
        while (!round.isEmpty()) {
            FaultScenario scenario = takeNext(start);
            if (scenario.position() == Position.LAST && scenario.equals(last) && supported.size() > 1) {
                continue;
            }
            Duration deadline = deadline(scenario.position());
            List<Step> steps = plan(scenario, start, deadline, feedback::lacks);
            if (steps.isEmpty()) {
                steps = plan(scenario, start, deadline, condition -> false);
            }
            if (!steps.isEmpty()) {
                last = scenario;
                lastStart = start;
                return steps;
            }
            outOfTime |= scenario.samples().stream()
                    .anyMatch(step -> step.ifMissing().isEmpty());
        }
        return List.of();
    }

    /** Removes the first scenario of the round that is due, or else its first. */
    private FaultScenario takeNext(Duration now) {
        FaultScenario next = round.stream()
                .filter(scenario -> scenario.fromRound() == rounds)
                .filter(scenario ->
                        scenario.dueAt().filter(due -> due.compareTo(now) <= 0).isPresent())
                .findFirst()
                .orElseGet(round::element);
        round.remove(next);
        return next;
    }

    private void beginRound(int number, Set<Coverage> missing) {
        rounds = Math.max(
                number,
                supported.stream().mapToInt(FaultScenario::fromRound).min().orElse(1));
        repeated = false;
        Predicate<FaultScenario> missed = scenario -> scenario.fromRound() < rounds
                && scenario.coverage().filter(missing::contains).isPresent();
        List<FaultScenario> scenarios = new ArrayList<>(supported);
        scenarios.removeIf(scenario -> scenario.fromRound() > rounds);
        Collections.shuffle(scenarios, random);
        scenarios.sort(Comparator.comparing((FaultScenario scenario) -> scenario.position() == Position.LAST)
                .thenComparing(scenario -> scenario.fromRound() < rounds)
                .thenComparing(scenario -> !missed.test(scenario))
                // A short run would end before its late scenarios. It starts with the first of the file instead.
                .thenComparing(scenario ->
                        fitsWholeRound() ? scenario.position() == Position.LATE : !scenario.equals(supported.get(0))));
        scenarios.stream().filter(missed).forEach(scenario -> misses.merge(scenario, 1, Integer::sum));
        round.addAll(scenarios);
    }

    /** Returns the scenario's steps from {@code start} on, or none if they would end too late. */
    private List<Step> plan(FaultScenario scenario, Duration start, Duration deadline, Predicate<Coverage> missing) {
        List<Step> all = scenario.templates().stream()
                .map(template -> template.resolve(timing.electionTimeout(), random::nextInt))
                .toList();
        List<Step> resolved = all.stream()
                .filter(step -> step.ifMissing().stream().allMatch(missing))
                .toList();
        // Do not wait for leading steps that are left out.
        Duration shift = Duration.ofMillis(start.toMillis()).plus(earliest(all)).minus(earliest(resolved));
        // All steps share a seed, so that every step that targets a follower chooses the same follower.
        long seed = random.nextLong();
        int stretch = 1 + misses.getOrDefault(scenario, 0);
        List<Step> steps = new ArrayList<>();
        for (Step step : resolved) {
            PlannedFault fault = placed(step.fault(), faults + steps.size() + 1, shift, seed, stretch);
            Duration wait = fault.on().map(on -> on.get(Trigger.WITHIN)).orElse(Duration.ZERO);
            if (fault.end().plus(wait).compareTo(deadline) > 0) {
                return List.of();
            }
            steps.add(step.with(fault));
        }
        faults += steps.size();
        return steps;
    }

    private static Duration earliest(List<Step> steps) {
        return steps.stream()
                .map(step -> step.fault().at())
                .min(Duration::compareTo)
                .orElse(Duration.ZERO);
    }

    /** Turns a step into an entry of the run's plan. Where its ending event is unobservable, it lasts for its hold time. */
    private PlannedFault placed(PlannedFault step, int id, Duration shift, long seed, int stretch) {
        return new PlannedFault(
                id,
                step.at().plus(shift),
                step.hold().multipliedBy(stretch),
                step.fault(),
                step.variant(),
                seed,
                step.parameters(),
                step.on(),
                step.until()
                        .filter(until -> unsupportedReason(until).isEmpty())
                        .map(until -> stretched(until, stretch)));
    }

    private static Trigger stretched(Trigger trigger, int stretch) {
        Map<String, String> conditions = new HashMap<>(trigger.conditions());
        conditions.replace(
                Trigger.AFTER.name(),
                Durations.format(trigger.get(Trigger.AFTER).multipliedBy(stretch)));
        return new Trigger(trigger.event(), conditions);
    }
}
