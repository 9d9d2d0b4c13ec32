package io.schism.nemesis.spi.catalog;

import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Rejects triggers that could never fire with a {@link UsageException}, before the run starts. */
final class TriggerValidation {
    private TriggerValidation() {}

    /** Checks the names and values in a fault's triggers. */
    static void check(PlannedFault fault, FaultCatalog catalog) {
        fault.triggers().forEach(trigger -> checkConditions(fault, trigger, catalog));
        if (fault.until().isPresent()
                && (fault.hold().isZero() || fault.until().get().conditions().containsKey(Trigger.WITHIN.name()))) {
            throw invalid("\"until\"", fault, "waits for at most \"hold\"; set a positive \"hold\", and no \"within\"");
        }
        String nodes = fault.get(PlannedFault.NODES);
        boolean usesEvent = Stream.of(nodes.split(","))
                .map(String::strip)
                .anyMatch(List.of(Trigger.EVENT_NODE, Trigger.PEER_NODE)::contains);
        if (usesEvent && fault.on().isEmpty()) {
            throw invalid("parameter nodes (" + nodes + ")", fault, "refers to an event; add \"on\"");
        }
    }

    private static void checkConditions(PlannedFault fault, Trigger trigger, FaultCatalog catalog) {
        Map<String, Parameter<?>> known = new LinkedHashMap<>();
        Stream.concat(catalog.source(trigger).conditions().stream(), Trigger.COMMON.stream())
                .forEach(condition -> known.put(condition.name(), condition));
        trigger.conditions().forEach((name, value) -> {
            Parameter<?> condition = known.get(name);
            if (condition == null) {
                throw invalid(
                        "condition (" + name + ")",
                        fault,
                        "is not known; use one of " + String.join(", ", known.keySet()));
            }
            if (!condition.accepts(value)) {
                throw invalid("condition " + name + " (" + value + ")", fault, "must be " + condition.range());
            }
        });
    }

    /** Checks that this cluster can produce the events of a fault's triggers. */
    static void checkSupported(PlannedFault fault, FaultCatalog catalog, Controls controls) {
        for (Trigger trigger : fault.triggers()) {
            catalog.source(trigger).unsupportedReason(controls).ifPresent(reason -> {
                throw invalid("event (" + trigger.event() + ")", fault, "is not supported here: " + reason);
            });
        }
        List<String> nodes = new ArrayList<>(List.of("any", "leader", "follower"));
        controls.nodes().forEach(node -> nodes.add(node.name()));
        fault.on().ifPresent(trigger -> checkNode(fault, trigger, nodes));
        nodes.addAll(List.of("target", "other"));
        fault.until().ifPresent(trigger -> checkNode(fault, trigger, nodes));
    }

    private static void checkNode(PlannedFault fault, Trigger trigger, List<String> allowed) {
        String node = trigger.get(Trigger.NODE);
        if (!allowed.contains(node)) {
            throw invalid("condition node (" + node + ")", fault, "must be one of " + String.join(", ", allowed));
        }
    }

    private static InputException invalid(String what, PlannedFault fault, String problem) {
        return new UsageException(what + " of fault " + fault.id() + ", " + fault.label() + ", " + problem);
    }
}
