package io.schism.results.spec;

import io.schism.nemesis.plan.Durations;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.plan.PlannedFault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
        int id = item.member("id", ValueTypes.INTEGER).orElse(position);
        FaultLabel label = item.member("fault", ValueTypes.TEXT)
                .map(FaultLabel::parse)
                .filter(parsed -> !parsed.variant().isEmpty())
                .orElseThrow(
                        () -> item.invalid("needs a fault with its target or variant, such as fault: kill@leader"));
        PlannedFault fault = new PlannedFault(
                id,
                item.member("at", ValueTypes.DURATION).orElse(Duration.ZERO),
                item.member("hold", ValueTypes.DURATION)
                        .orElseThrow(() -> item.invalid("needs the duration of the fault, such as hold: 3s")),
                label.fault(),
                label.variant(),
                item.member("seed", ValueTypes.LONG).orElse((long) id),
                item.member("parameters", ValueTypes.MAPPING).orElse(Map.of()),
                item.member("on", ValueTypes.MAPPING).map(PlannedFault.Trigger::of),
                item.member("until", ValueTypes.MAPPING).map(PlannedFault.Trigger::of));
        return new FaultPlan.Step(
                fault,
                item.member("hits", ROLE).orElse(""),
                item.member("optional", ValueTypes.SWITCH).orElse(false));
    }

    @Override
    public Object write(FaultPlan plan) {
        return plan instanceof FaultPlan.Inline inline
                ? inline.steps().stream().map(FaultPlanType::writeStep).toList()
                : ((FaultPlan.Reference) plan).location();
    }

    private static Map<String, Object> writeStep(FaultPlan.Step step) {
        PlannedFault fault = step.fault();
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
