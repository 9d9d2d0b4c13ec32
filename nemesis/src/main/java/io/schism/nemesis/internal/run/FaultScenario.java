package io.schism.nemesis.internal.run;

import io.schism.nemesis.Coverage;
import io.schism.nemesis.schedule.PlannedFault;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntUnaryOperator;

/**
 * A sequence of faults that provokes a condition under which replicated systems tend to fail. {@link Scenarios} reads
 * them, and {@link ScenarioScheduler} runs them in rounds. Immutable.
 *
 * @param coverage the condition that the scenario is meant to provoke
 * @param fromRound the first round that includes the scenario, starting at 1
 * @param dueAt the time since the start of the run from which the scenario runs next, in its first round only
 * @param repeatFor for how long the scenario is started again in each round, so that a quick system meets it more often
 * @param fallbackFor a scenario that replaces this one wherever it is supported
 */
public record FaultScenario(
        String name,
        Optional<Coverage> coverage,
        int fromRound,
        Position position,
        Optional<Duration> dueAt,
        Duration repeatFor,
        Optional<String> fallbackFor,
        List<Template> templates) {
    public FaultScenario {
        templates = List.copyOf(templates);
    }

    /** Where in a round a scenario runs. */
    enum Position {
        ANY,
        /** After the others, because recovery may be slow. */
        LATE,
        /** At the end, for which the last seconds of the run are reserved. */
        LAST
    }

    /** A step as it is written, with alternative values and with times in election timeouts. */
    @FunctionalInterface
    interface Template {
        /**
         * Returns the step with concrete values.
         *
         * @param choice maps the number of alternatives to the index of the chosen one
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
    record Step(PlannedFault fault, boolean optional, boolean background, Optional<Coverage> ifMissing) {
        Step with(PlannedFault other) {
            return new Step(other, optional, background, ifMissing);
        }
    }

    FaultScenario with(List<Template> others) {
        return new FaultScenario(name, coverage, fromRound, position, dueAt, repeatFor, fallbackFor, others);
    }

    List<Step> samples() {
        return templates.stream().map(Template::sample).toList();
    }
}
