package io.schism.nemesis.spi.run;

import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.Coverage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntUnaryOperator;

/**
 * A sequence of faults that provokes a condition under which replicated systems tend to fail. {@link Scenarios} reads
 * them, and {@link ScenarioScheduler} runs them. Immutable.
 *
 * @param coverage the conditions that the run relies on this scenario to provoke
 * @param repeatFor for how long the scenario is started again once it is chosen, so that a quick system meets it more
 *     often
 * @param fallbackFor a scenario that replaces this one wherever it is supported
 * @param notBefore the time in a run before which it is not chosen, unless the user has named it
 * @param optional whether it is for some systems only, so that others do not report it as skipped
 */
public record FaultScenario(
        String name,
        Set<Coverage> coverage,
        Duration repeatFor,
        Optional<String> fallbackFor,
        Duration notBefore,
        boolean optional,
        List<Template> templates) {
    public FaultScenario {
        coverage = Set.copyOf(coverage);
        templates = List.copyOf(templates);
    }

    /** A step as it is written, with alternatives, ranges, and times in election timeouts. */
    @FunctionalInterface
    interface Template {
        /**
         * Returns the step with concrete values.
         *
         * @param choice maps the number of alternatives, or of milliseconds in a range, to the index of the chosen one
         */
        Step resolve(Duration electionTimeout, IntUnaryOperator choice);

        /** Returns the step with its first alternatives. Its fault and its events are the same in all others. */
        default Step sample() {
            return resolve(Duration.ofSeconds(1), alternatives -> 0);
        }
    }

    /**
     * One fault of a scenario.
     *
     * @param optional whether the scenario also runs where this step is unsupported
     * @param background whether the next step starts without waiting for this one to take effect
     * @param ifMissing a condition; once it has occurred, the step is left out
     */
    public record Step(PlannedFault fault, boolean optional, boolean background, Optional<Coverage> ifMissing) {
        Step with(PlannedFault other) {
            return new Step(other, optional, background, ifMissing);
        }
    }

    FaultScenario with(List<Template> others) {
        return new FaultScenario(name, coverage, repeatFor, fallbackFor, notBefore, optional, others);
    }

    /** Returns the scenario as it runs when the user has named it: at any time, and never skipped silently. */
    FaultScenario required() {
        return new FaultScenario(name, coverage, repeatFor, fallbackFor, Duration.ZERO, false, templates);
    }

    public List<Step> samples() {
        return templates.stream().map(Template::sample).toList();
    }
}
