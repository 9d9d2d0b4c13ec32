package io.schism.nemesis.spi.plan;

import io.schism.base.spi.input.Durations;
import io.schism.base.spi.input.InputValue;
import io.schism.checkers.UsageException;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * How a fault is written in the plan of a test or of a scenario, such as
 * {@code {at: 1s, fault: kill@leader, hold: 3s, until: {event: role}}}. Thread-safe.
 */
public final class FaultNotation {
    private FaultNotation() {}

    /**
     * Reads a fault, without checking that it exists. Ignores keys that do not describe it.
     *
     * @param position its place in the plan, counted from 1; the default of its id, and so of its seed
     * @param resolver returns the scalar to use for a time, a parameter or a condition
     * @throws UsageException if it is malformed
     */
    public static PlannedFault read(InputValue step, int position, UnaryOperator<InputValue> resolver) {
        FaultLabel label = step.find("fault")
                .map(fault -> FaultLabel.parse(fault.text()))
                .filter(parsed -> !parsed.variant().isEmpty())
                .orElseThrow(
                        () -> step.invalid("needs a fault with its target or variant, such as fault: kill@leader"));
        int id = step.find("id").map(value -> value.number(Integer::valueOf)).orElse(position);
        long seed = step.find("seed").map(value -> value.number(Long::valueOf)).orElse((long) id);
        Duration at = step.find("at").map(resolver).map(Durations::read).orElse(Duration.ZERO);
        Duration hold = step.find("hold").map(resolver).map(Durations::read).orElse(Duration.ZERO);
        Map<String, String> parameters =
                step.find("parameters").map(value -> fields(value, resolver)).orElse(Map.of());
        Optional<Trigger> on = step.find("on").map(value -> trigger(value, resolver));
        Optional<Trigger> until = step.find("until").map(value -> trigger(value, resolver));
        return step.interpret(
                () -> new PlannedFault(id, at, hold, label.fault(), label.variant(), seed, parameters, on, until));
    }

    private static Trigger trigger(InputValue trigger, UnaryOperator<InputValue> resolver) {
        return new Trigger(trigger.get("event").text(), fields(trigger.without(List.of("event")), resolver));
    }

    private static Map<String, String> fields(InputValue mapping, UnaryOperator<InputValue> resolver) {
        Map<String, String> fields = new LinkedHashMap<>();
        mapping.members()
                .forEach((name, value) -> fields.put(name, resolver.apply(value).text()));
        return fields;
    }

    /** Returns a new map of JSON values from which {@link #read} gives an equal fault. */
    public static Map<String, Object> write(PlannedFault fault) {
        Map<String, Object> members = new LinkedHashMap<>();
        members.put("id", fault.id());
        members.put("at", Durations.format(fault.at()));
        members.put("fault", fault.label());
        members.put("hold", Durations.format(fault.hold()));
        members.put("seed", fault.seed());
        if (!fault.parameters().isEmpty()) {
            members.put("parameters", fault.parameters());
        }
        fault.on().ifPresent(trigger -> members.put("on", trigger.fields()));
        fault.until().ifPresent(trigger -> members.put("until", trigger.fields()));
        return members;
    }
}
