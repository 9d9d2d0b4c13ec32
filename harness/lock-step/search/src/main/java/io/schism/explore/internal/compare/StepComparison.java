package io.schism.explore.internal.compare;

import io.schism.explore.internal.compare.Behavior.Variable;
import io.schism.lockstep.spi.engine.log.NodeActivity;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One step on the tested build and on the reference. Immutable.
 *
 * @param number its position in the schedule; 0 for the setup
 */
record StepComparison(int number, Reaction build, Reaction reference) {
    /** Node names, numbers and lists, which vary between occurrences of one difference. */
    private static final Pattern VALUES = Pattern.compile("( (to|of|by))? n\\d+\\b|^n\\d+ |[ =]-?\\d+\\b| \\[.*]");

    /**
     * What one build did.
     *
     * @param outputs its messages, responses and exits, by their descriptions
     * @param state its values of the variables that changed on either build, and differ between the builds
     */
    record Reaction(Map<String, NodeActivity> outputs, Map<Variable, String> state) {
        List<NodeActivity> outputsMissingFrom(Reaction other) {
            return outputs.entrySet().stream()
                    .filter(output -> !other.outputs.containsKey(output.getKey()))
                    .map(Map.Entry::getValue)
                    .toList();
        }
    }

    boolean differs() {
        return !build.outputs().keySet().equals(reference.outputs().keySet())
                || !build.state().isEmpty();
    }

    /** Names the first thing that {@linkplain #differs differs}, without node names and values. */
    String kind() {
        List<NodeActivity> added = build.outputsMissingFrom(reference);
        List<NodeActivity> removed = reference.outputsMissingFrom(build);
        if (added.isEmpty() && removed.isEmpty()) {
            Variable first = build.state().keySet().iterator().next();
            return "a node " + withoutValues(first.owner()) + " a different value of " + first.name();
        }
        boolean isAdded = removed.isEmpty()
                || (!added.isEmpty() && added.get(0).time() <= removed.get(0).time());
        NodeActivity first = (isAdded ? added : removed).get(0);
        return (isAdded ? removed : added)
                .stream()
                        .filter(other -> nameOf(other).equals(nameOf(first)))
                        .min(Comparator.comparing(other -> !other.subject().equals(first.subject())))
                        .map(other -> nameOf(first) + " with a different " + differingField(first, other))
                        .orElseGet(
                                () -> "only on the " + (isAdded ? "tested build" : "reference") + ", " + nameOf(first));
    }

    private static String nameOf(NodeActivity output) {
        return (output.subject().matches("n\\d+ .*") ? "a node " : "") + withoutValues(output.subject());
    }

    private static String withoutValues(String text) {
        return VALUES.matcher(text).replaceAll("");
    }

    private static String differingField(NodeActivity one, NodeActivity other) {
        return Stream.concat(one.fields().keySet().stream(), other.fields().keySet().stream())
                .filter(name ->
                        !Objects.equals(one.fields().get(name), other.fields().get(name)))
                .findFirst()
                .map(name -> "value of " + name)
                .orElse("value or node");
    }
}
