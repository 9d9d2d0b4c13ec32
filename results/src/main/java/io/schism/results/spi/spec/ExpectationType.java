package io.schism.results.spi.spec;

import io.schism.base.spi.input.InputValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads and writes an {@link Expectation}: a mapping, or only the guarantee. */
final class ExpectationType implements ValueType<Expectation> {

    private static final Map<String, ValueType<?>> MEMBERS = new TreeMap<>(Map.of(
            "guarantee", ValueTypes.TEXT,
            "bug", ValueTypes.TEXT,
            "violation", ValueTypes.TEXT,
            "build", ValueTypes.TEXT,
            "failed", ValueTypes.INTEGER,
            "runs", ValueTypes.INTEGER,
            "conditions", ValueTypes.NAMES));

    @Override
    public Expectation read(InputValue input) {
        if (input.isScalar()) {
            return Expectation.of(input.text());
        }
        input.requireKeysAmong(MEMBERS.keySet());
        return new Expectation(
                input.find("guarantee").map(ValueTypes.TEXT::read).orElse(""),
                input.find("bug").map(ValueTypes.TEXT::read).orElse(""),
                input.find("violation").map(ValueTypes.TEXT::read).orElse(""),
                input.find("build").map(ValueTypes.TEXT::read).orElse(""),
                input.find("failed").map(ValueTypes.INTEGER::read).orElse(0),
                input.find("runs").map(ValueTypes.INTEGER::read).orElse(0),
                input.find("conditions").map(ValueTypes.NAMES::read).orElse(List.of()));
    }

    @Override
    public Object write(Expectation expectation) {
        Map<String, Object> members = new LinkedHashMap<>();
        members.put("guarantee", expectation.guarantee());
        members.put("bug", expectation.bug());
        members.put("violation", expectation.violation());
        members.put("build", expectation.build());
        members.put("failed", expectation.failed());
        members.put("runs", expectation.runs());
        members.put("conditions", expectation.conditions());
        members.values().removeAll(List.<Object>of("", 0, List.of()));
        return members;
    }

    @Override
    public Map<String, Object> schema() {
        return Map.of("oneOf", List.of(Map.of("type", "string"), ValueTypes.objectSchema(MEMBERS, List.of())));
    }
}
