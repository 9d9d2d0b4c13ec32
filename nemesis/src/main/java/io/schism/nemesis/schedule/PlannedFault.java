package io.schism.nemesis.schedule;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One entry of a {@link Plan}: what comes when. Whom it hits is drawn when it comes, from {@link #seed()}.
 *
 * @param id its number within the plan, from 1
 * @param at when it is injected, since the start of the run
 * @param hold how long it stays in force; zero for what is done in a moment
 * @param fault the family: {@code partition}, {@code kill}, …
 * @param variant which of the family: {@code halves}, {@code leader}, …
 * @param seed everything that is drawn for this fault comes from it
 * @param parameters what the plan sets, by the name of the {@link Parameter}
 */
public record PlannedFault(
        int id, Duration at, Duration hold, String fault, String variant, long seed, Map<String, String> parameters) {
    /** The parameter that names a {@link Target}. */
    public static final String TARGET = "target";

    /** Names the nodes to hit, for plans that people write. */
    public static final Parameter<String> NODES =
            Parameter.text("nodes", "", "names of the nodes to hit, such as n2,n3; empty to let the seed choose");

    /** Every fault takes it. */
    public static final Parameter<Boolean> KEEP_QUORUM = Parameter.choice(
            "keepQuorum",
            "false",
            "leave the fault out when it would take the majority, alone or together with those in force",
            List.of(true, false),
            String::valueOf);

    /** A fault of which the plan sets nothing; for questions about what is usual. */
    public static final PlannedFault USUAL =
            new PlannedFault(1, Duration.ZERO, Duration.ZERO, "any", "usual", 0, Map.of());

    public PlannedFault {
        FaultLabel label = new FaultLabel(fault, variant);
        fault = label.fault();
        variant = label.variant();
        Map<String, String> copy = new LinkedHashMap<>(parameters);
        copy.computeIfPresent(TARGET, (key, target) -> Aliases.resolve(Aliases.Kind.TARGET, target));
        parameters = Collections.unmodifiableMap(copy);
        if (id < 1) {
            throw new IllegalArgumentException("id (" + id + ") of a planned fault must be 1 or more");
        }
        if (at.isNegative()) {
            throw new IllegalArgumentException("at (" + at + ") of fault " + id + " must not be negative");
        }
        if (hold.isNegative()) {
            throw new IllegalArgumentException("hold (" + hold + ") of fault " + id + " must not be negative");
        }
    }

    /** The same fault, so much later. */
    public PlannedFault later(Duration delay) {
        return new PlannedFault(id, at.plus(delay), hold, fault, variant, seed, parameters);
    }

    /** The same fault, in force for another time. */
    public PlannedFault held(Duration other) {
        return new PlannedFault(id, at, other, fault, variant, seed, parameters);
    }

    /** {@code partition:halves}, as {@code --faults} takes it. */
    public String label() {
        return FaultLabel.of(fault, variant);
    }

    /** When it ends. */
    public Duration end() {
        return at.plus(hold);
    }

    /**
     * What the plan sets, or else the default.
     *
     * @throws IllegalArgumentException when it is none of the parameter's values
     */
    public <T> T get(Parameter<T> parameter) {
        return parameter.parse(parameters.getOrDefault(parameter.name(), parameter.usual()));
    }

    /** As {@link #get(Parameter)}, for parameters without a fixed default: {@code drawn} is taken when the plan sets none. */
    public <T> T get(Parameter<T> parameter, T drawn) {
        String text = parameters.get(parameter.name());
        return text == null ? drawn : parameter.parse(text);
    }
}
