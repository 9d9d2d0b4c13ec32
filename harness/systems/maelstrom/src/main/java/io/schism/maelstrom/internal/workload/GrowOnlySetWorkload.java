package io.schism.maelstrom.internal.workload;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.set.SetFull;
import io.schism.maelstrom.internal.bus.NodeClient;
import io.schism.maelstrom.internal.bus.ResponseSchema;
import io.schism.maelstrom.internal.bus.ResponseSchema.FieldType;
import io.schism.maelstrom.internal.checker.ConvergentSet;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import io.schism.workloads.spi.check.ConditionalChecker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The {@code broadcast} and {@code g-set} workloads: an element added on one node must eventually reach all nodes. The
 * two use different message types and field names, but both are recorded as {@code add} and {@code read} operations.
 *
 * @param name the workload name
 * @param type the type of the request that adds an element
 * @param elementField the request field that holds the element
 * @param elementsField the field of a read response that holds the elements
 */
record GrowOnlySetWorkload(String name, String type, String elementField, String elementsField)
        implements MaelstromWorkload {
    private static final int DUPLICATE_ONE_IN = 8;

    static GrowOnlySetWorkload broadcast() {
        return new GrowOnlySetWorkload(MaelstromWorkloads.BROADCAST, "broadcast", "message", "messages");
    }

    static GrowOnlySetWorkload set() {
        return new GrowOnlySetWorkload("g-set", "add", "element", "value");
    }

    @Override
    public Description description() {
        return new Description(
                "add integers to a replicated set and read the whole set",
                "every node eventually holds every acknowledged element exactly once",
                "At the end, all nodes are polled until they agree, for up to 10 s",
                "lost, undelivered, duplicated or unexpected elements; propagation latency",
                "stale reads, which are only counted",
                "any other request");
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        // g-set sometimes re-adds an element to test deduplication. Broadcast messages are always unique.
        boolean addsDuplicates = name.equals("g-set");
        Generator adds = Generators.unfold(
                0L,
                (next, random) -> addsDuplicates && next > 0 && random.nextInt(DUPLICATE_ONE_IN) == 0
                        ? Task.of("add", random.nextLong(next)).then(next)
                        : Task.of("add", next).then(next + 1));
        return Generators.mix(adds, Generators.always(Task.of("read", null)));
    }

    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        List<Operation> main = new ArrayList<>();
        return FinalPhase.of(main::add, () -> {
            Set<Object> known = ConvergentSet.known(History.of(main));
            return ConvergenceReads.of(
                    options.nodes(), value -> value instanceof Set<?> elementsRead && elementsRead.containsAll(known));
        });
    }

    @Override
    public Outcome execute(NodeClient node, Operation invocation) {
        return switch (invocation.f()) {
            case "add" -> {
                Object added = Objects.requireNonNull(invocation.value(), "element");
                yield node.call(type, Map.of(elementField, added), ResponseSchema.of(type + "_ok"))
                        .outcome(false, response -> Outcome.ok(added));
            }
            case "read" ->
                node.call("read", Map.of(), ResponseSchema.of("read_ok", elementsField, FieldType.LIST))
                        .outcome(true, response -> Outcome.ok(response.list(elementsField)));
            default -> throw Client.unknownOperation(invocation);
        };
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        // Elements may still be propagating before the final reads, so SetFull only runs if there are final reads.
        return List.of(
                new StallAwareChecker(new ConvergentSet()),
                new ConditionalChecker(
                        operation -> ConvergenceReads.FINAL.equals(operation.value()),
                        new StallAwareChecker(new PropagationLatencyChecker(new SetFull(false).withRepeats()))));
    }
}
