package io.schism.results.spi.spec;

import io.schism.base.spi.input.InputValue;
import io.schism.checkers.UsageException;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.plan.FaultNotation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Reads and writes a {@link FaultPlan}: a location, or a list of faults. */
final class FaultPlanType implements ValueType<FaultPlan> {

    private static final ValueType<String> ROLE = ValueTypes.matching("leader|follower", "must be leader or follower");

    private static final Map<String, ValueType<?>> MEMBERS = new TreeMap<>(Map.of(
            "id", ValueTypes.INTEGER,
            "at", ValueTypes.DURATION,
            "fault", ValueTypes.TEXT,
            "hold", ValueTypes.DURATION,
            "seed", ValueTypes.LONG,
            "parameters", ValueTypes.MAPPING,
            "on", ValueTypes.MAPPING,
            "until", ValueTypes.MAPPING,
            "hits", ROLE,
            "optional", ValueTypes.SWITCH));

    @Override
    public FaultPlan read(InputValue input) {
        if (input.isScalar()) {
            return new FaultPlan.Reference(input.text());
        }
        List<FaultPlan.Step> steps = new ArrayList<>();
        for (InputValue item : input.items()) {
            steps.add(readStep(item, steps.size() + 1));
        }
        if (steps.isEmpty()) {
            throw input.invalid("has no faults; add one, or use faults: none");
        }
        return new FaultPlan.Inline(steps);
    }

    private static FaultPlan.Step readStep(InputValue item, int position) {
        item.requireKeysAmong(MEMBERS.keySet());
        PlannedFault fault = FaultNotation.read(item, position, value -> value);
        if (item.find("hold").isEmpty()) {
            throw item.invalid("needs the duration of the fault, such as hold: 3s");
        }
        return new FaultPlan.Step(fault, item.find("hits").map(ROLE::read).orElse(""), item.flag("optional"));
    }

    /** Reads a line of {@code faults.jsonl}; empty if it records another event than {@code planned}. */
    static Optional<FaultPlan.Step> readLogged(Map<String, Object> line, int number) {
        Map<String, Object> step = new LinkedHashMap<>(line);
        boolean recorded = line.containsKey("time");
        if (!"planned".equals(step.remove("event"))) {
            if (recorded && !line.containsKey("hold")) {
                return Optional.empty();
            }
            throw new UsageException("event must be planned");
        }
        step.put("fault", line.get("fault") + ":" + Objects.requireNonNullElse(step.remove("variant"), ""));
        for (String time : List.of("at", "hold")) {
            if (line.get(time) instanceof Number nanos && (recorded || nanos.doubleValue() == 0)) {
                step.put(time, nanos + "ns");
            }
        }
        if (recorded) {
            step.keySet().retainAll(MEMBERS.keySet());
            step.put("optional", true); // a replay never meets quite the same events
        }
        return Optional.of(readStep(InputValue.of("the line", step), number));
    }

    @Override
    public Object write(FaultPlan plan) {
        return plan instanceof FaultPlan.Inline inline
                ? inline.steps().stream().map(FaultPlanType::writeStep).toList()
                : ((FaultPlan.Reference) plan).location();
    }

    private static Map<String, Object> writeStep(FaultPlan.Step step) {
        Map<String, Object> members = FaultNotation.write(step.fault());
        if (!step.hits().isEmpty()) {
            members.put("hits", step.hits());
        }
        if (step.optional()) {
            members.put("optional", true);
        }
        return members;
    }

    @Override
    public Map<String, Object> schema() {
        return Map.of(
                "type",
                List.of("string", "array"),
                "minItems",
                1,
                "items",
                ValueTypes.objectSchema(MEMBERS, List.of("fault", "hold")));
    }

    @Override
    public List<String> format(FaultPlan plan) {
        if (plan instanceof FaultPlan.Reference reference) {
            return List.of(reference.location());
        }
        throw new IllegalStateException("an inline plan has no command-line form");
    }

    @Override
    public FaultPlan resolve(FaultPlan plan, Path directory) {
        return plan instanceof FaultPlan.Reference reference
                ? new FaultPlan.Reference(ValueTypes.PATH_OR_BUILTIN.resolve(reference.location(), directory))
                : plan;
    }

    @Override
    public boolean isSelfContained(FaultPlan plan) {
        return !(plan instanceof FaultPlan.Reference reference)
                || ValueTypes.PATH_OR_BUILTIN.isSelfContained(reference.location());
    }
}
