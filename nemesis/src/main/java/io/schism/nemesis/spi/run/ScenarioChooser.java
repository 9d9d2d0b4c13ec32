package io.schism.nemesis.spi.run;

import io.schism.base.spi.input.Durations;
import io.schism.checkers.UsageException;
import io.schism.checkers.history.Effect;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import io.schism.nemesis.spi.Coverage;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.plan.Plan;
import io.schism.nemesis.spi.plan.QuietPeriods;
import io.schism.nemesis.spi.run.FaultScenario.Step;
import io.schism.nemesis.spi.run.FaultScenario.Template;
import io.schism.nemesis.spi.run.FaultSource.Feedback;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the scenario that promises the most for its time, and draws its steps from the seed. A scenario promises more
 * for each coverage condition that it still owes the run, and if it has a fault or a trigger that the run has not used
 * yet. It promises far less with each turn that it has had, so that all scenarios get theirs. Not thread-safe.
 */
final class ScenarioChooser {
    /** The gain of a missing condition, where that of any scenario is 1. */
    private static final int CONDITION_GAIN = 32;

    /** The gain of using a fault or a trigger for the first time. */
    private static final int NOVELTY_GAIN = 3;

    /** The factor by which each turn reduces the gain. It exceeds the ratio between the costs of most scenarios. */
    private static final int TURN_DISCOUNT = 16;

    /** The turns after which a scenario owes nothing, because the system may be unable to meet its conditions. */
    private static final int MAX_TRIES = 4;

    /** The least cost of a turn: the time that clients take to return. */
    private static final Duration OVERHEAD = Duration.ofSeconds(1);

    /** The expected time that a fault costs beyond its hold time. Measurements replace it after one turn. */
    private static final Map<Effect, Duration> RECOVERY =
            Map.of(Effect.KILLS, Duration.ofSeconds(3), Effect.CHANGES_MEMBERS, Duration.ofSeconds(10));

    /** The longest that a scenario may have taken, with its recovery, to be repeated after a near miss. */
    private static final Duration LONGEST_REPEATED = Duration.ofSeconds(5);

    /** The least time between two such repetitions, because some systems have a near miss in every partition. */
    private static final Duration NEAR_MISS_INTERVAL = Duration.ofMinutes(1);

    private final FaultCatalog catalog;
    private final Controls controls;
    private final Timing timing;
    private final QuietPeriods quietPeriods;
    private final Random random;
    private final List<Candidate> candidates = new ArrayList<>();
    /** The names of the unsupported scenarios, by reason. */
    private final Map<String, List<String>> skipped = new LinkedHashMap<>();
    /** The faults and triggers of the scenarios that have run. */
    private final Set<String> used = new HashSet<>();
    /** The conditions that are not known to have occurred. */
    private final Set<Coverage> unconfirmed = EnumSet.allOf(Coverage.class);

    private @Nullable Candidate last;
    private Duration turnStart = Duration.ZERO;
    private Duration nextNearMiss = Duration.ZERO;

    /**
     * The times that a schedule depends on.
     *
     * @param electionTimeout the value of {@code T} in scenarios
     * @param quietPeriod the length of the {@link QuietPeriods}
     */
    record Timing(Duration timeLimit, Duration electionTimeout, Duration quietPeriod) {
        /** Returns the time without faults at the start of the run, and the time to spare at its end. */
        Duration margin() {
            return Collections.min(List.of(Duration.ofSeconds(2), timeLimit.dividedBy(10)));
        }

        /** Stretches a time that suits election timeouts of up to 1 s. */
        Duration stretched(Duration time) {
            return time.multipliedBy(Math.max(1000, electionTimeout.toMillis())).dividedBy(1000);
        }
    }

    /** One execution of a scenario. The steps have their times in the run, but not yet their IDs. */
    record Attempt(FaultScenario scenario, List<Step> steps) {}

    /** A supported scenario and what the run has learned about it. */
    private final class Candidate {
        final FaultScenario scenario;
        final Set<String> features = new HashSet<>();
        Duration cost;
        int turns;
        /** The factor for its hold times. */
        int stretch = 1;
        /** The seed's preference for its next turn, from 1 to 2. */
        double luck = 1 + random.nextDouble();

        Candidate(FaultScenario scenario) {
            this.scenario = scenario;
            Duration span = Duration.ZERO;
            for (Template template : scenario.templates()) {
                PlannedFault fault = template.resolve(timing.electionTimeout(), size -> size / 2)
                        .fault();
                features.add(fault.label());
                fault.on().ifPresent(trigger -> features.add(trigger.event()));
                Duration recovery = catalog.effects(fault.fault(), fault.variant()).stream()
                        .map(effect -> RECOVERY.getOrDefault(effect, Duration.ZERO))
                        .reduce(Duration.ZERO, Duration::plus);
                span = Collections.max(List.of(span, latestEnd(fault).plus(recovery)));
            }
            cost = Collections.max(List.of(span, scenario.repeatFor())).plus(OVERHEAD);
        }

        /** Another scenario meets a condition in another way, so before its first turn this one owes them all. */
        long owed() {
            return scenario.coverage().stream()
                    .filter(condition -> turns == 0 || (turns < MAX_TRIES && unconfirmed.contains(condition)))
                    .count();
        }

        /** Returns the logarithm of the gain per time, which stays in range however many turns there have been. */
        double score() {
            long gain = 1 + CONDITION_GAIN * owed() + (used.containsAll(features) ? 0 : NOVELTY_GAIN);
            return Math.log(luck * gain / cost.toMillis()) - turns * Math.log(TURN_DISCOUNT);
        }
    }

    /**
     * Determines which scenarios the controls support. The nodes need not be running yet.
     *
     * @throws UsageException if a trigger names a node that does not exist
     */
    ScenarioChooser(Scenarios scenarios, FaultCatalog catalog, Controls controls, Timing timing, long seed) {
        this.catalog = catalog;
        this.controls = controls;
        this.timing = timing;
        this.quietPeriods = new QuietPeriods(timing.quietPeriod());
        // The first values of Random barely differ for adjacent seeds, so scramble the seed.
        random = new Random(new SplittableRandom(seed).nextLong());
        scenarios.all().forEach(this::addIfSupported);
        List<String> names =
                candidates.stream().map(each -> each.scenario.name()).toList();
        candidates.removeIf(
                each -> each.scenario.fallbackFor().filter(names::contains).isPresent());
    }

    private void addIfSupported(FaultScenario scenario) {
        List<Template> usable = scenario.templates().stream()
                .filter(template -> unsupportedReason(template.sample()).isEmpty())
                .toList();
        usable.forEach(template ->
                catalog.check(new Plan(List.of(placed(template.sample().fault(), Duration.ZERO, 0, 1))), controls));
        scenario.samples().stream()
                .filter(step -> !step.optional() || usable.isEmpty())
                .flatMap(step -> unsupportedReason(step).stream())
                .findFirst()
                .ifPresentOrElse(
                        reason -> skip(scenario, reason), () -> candidates.add(new Candidate(scenario.with(usable))));
    }

    private void skip(FaultScenario scenario, String reason) {
        if (!scenario.optional()) {
            skipped.computeIfAbsent(reason, key -> new ArrayList<>()).add(scenario.name());
        }
    }

    private Optional<String> unsupportedReason(Step step) {
        PlannedFault fault = step.fault();
        return catalog.variant(fault.fault(), fault.variant())
                .unsupportedReason(fault, controls)
                .or(() -> fault.on().flatMap(this::unsupportedReason));
    }

    private Optional<String> unsupportedReason(Trigger trigger) {
        return catalog.source(trigger).unsupportedReason(controls);
    }

    /** Describes the unsupported scenarios, one line per reason. */
    List<String> describeSkipped() {
        return skipped.entrySet().stream()
                .map(entry -> String.join(", ", entry.getValue()) + ": " + entry.getKey())
                .toList();
    }

    /** Returns why a scenario is unsupported, or empty if it is supported. */
    Optional<String> skipReason(FaultScenario scenario) {
        return skipped.entrySet().stream()
                .filter(entry -> entry.getValue().contains(scenario.name()))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /**
     * Returns what to run next, or empty if no scenario fits into the remaining time.
     *
     * @param clock supplies the time since the start of the run
     */
    Optional<Attempt> next(Supplier<Duration> clock, Feedback feedback) {
        Candidate previous = last;
        if (previous != null) {
            Duration spent = clock.get().minus(turnStart);
            previous.cost = spent.plus(OVERHEAD);
            if (spent.compareTo(previous.scenario.repeatFor()) < 0 || repeatAfterNearMiss(previous, spent, feedback)) {
                Optional<Attempt> again = plan(previous, clock.get(), previous.stretch, condition -> false);
                if (again.isPresent()) {
                    return again;
                }
            }
        }
        // Counting the coverage is slow, so do it only if a scenario is about to be repeated for its sake.
        if (ranked().limit(1).anyMatch(best -> best.turns > 0 && best.owed() > 0)) {
            unconfirmed.retainAll(feedback.missing());
        }
        Duration now = clock.get();
        Duration start = quietPeriods.nextStart(now, now, timing.timeLimit());
        for (Candidate candidate : ranked().toList()) {
            int stretch = candidate.stretch + (candidate.turns > 0 && candidate.owed() > 0 ? 1 : 0);
            Optional<Attempt> attempt = plan(candidate, start, stretch, feedback::lacks)
                    .or(() -> plan(candidate, start, stretch, condition -> false));
            if (attempt.isPresent()) {
                candidate.turns++;
                candidate.stretch = stretch;
                candidate.luck = 1 + random.nextDouble();
                used.addAll(candidate.features);
                last = candidate;
                turnStart = start;
                return attempt;
            }
        }
        return Optional.empty();
    }

    private Stream<Candidate> ranked() {
        return candidates.stream()
                .sorted(Comparator.comparingDouble(Candidate::score).reversed());
    }

    /** Decides whether to repeat a short scenario, with longer faults, because a node may have served stale data. */
    private boolean repeatAfterNearMiss(Candidate candidate, Duration spent, Feedback feedback) {
        if (turnStart.compareTo(nextNearMiss) < 0
                || candidate.turns > MAX_TRIES
                || spent.compareTo(timing.stretched(LONGEST_REPEATED)) > 0
                || !feedback.nearMissSince(turnStart)) {
            return false;
        }
        nextNearMiss = turnStart.plus(NEAR_MISS_INTERVAL);
        candidate.stretch++;
        return true;
    }

    /** Draws the scenario's steps from {@code start} on. Returns empty if they would end too late. */
    private Optional<Attempt> plan(Candidate candidate, Duration start, int stretch, Predicate<Coverage> missing) {
        List<Step> all = candidate.scenario.templates().stream()
                .map(template -> template.resolve(timing.electionTimeout(), random::nextInt))
                .toList();
        List<Step> resolved = all.stream()
                .filter(step -> step.ifMissing().stream().allMatch(missing))
                .toList();
        // Do not wait for leading steps that are left out.
        Duration shift = Duration.ofMillis(start.toMillis()).plus(earliest(all)).minus(earliest(resolved));
        // All steps share a seed, so that every step that targets a follower chooses the same follower.
        long seed = random.nextLong();
        List<Step> steps = resolved.stream()
                .map(step -> step.with(placed(step.fault(), shift, seed, stretch)))
                .toList();
        // Steps can run late, so only a scenario that would otherwise not run at all may use the last seconds.
        Duration deadline = timing.timeLimit().minus(candidate.turns == 0 ? Duration.ZERO : timing.margin());
        boolean fits = start.compareTo(candidate.scenario.notBefore()) >= 0
                && steps.stream().allMatch(step -> latestEnd(step.fault()).compareTo(deadline) < 0);
        return fits && !steps.isEmpty() ? Optional.of(new Attempt(candidate.scenario, steps)) : Optional.empty();
    }

    private static Duration latestEnd(PlannedFault fault) {
        return fault.end().plus(fault.on().map(on -> on.get(Trigger.WITHIN)).orElse(Duration.ZERO));
    }

    private static Duration earliest(List<Step> steps) {
        return steps.stream()
                .map(step -> step.fault().at())
                .min(Duration::compareTo)
                .orElse(Duration.ZERO);
    }

    /**
     * Turns a step into an entry of the run's plan. Where its ending event is unobservable, it lasts for its hold time.
     */
    private PlannedFault placed(PlannedFault step, Duration shift, long seed, int stretch) {
        return new PlannedFault(
                step.id(),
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
