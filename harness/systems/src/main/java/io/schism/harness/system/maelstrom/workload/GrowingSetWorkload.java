package io.schism.harness.system.maelstrom.workload;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.convergence.ConvergentSet;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.set.SetFull;
import io.schism.harness.system.maelstrom.bus.AnswerForm;
import io.schism.harness.system.maelstrom.bus.AnswerForm.Kind;
import io.schism.harness.system.maelstrom.bus.NodeClient;
import io.schism.workloads.WhereRecorded;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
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
 * @param element the request field that holds the element
 * @param elements the field of a read response that holds the elements
 */
record GrowingSetWorkload(String name, String type, String element, String elements) implements NodeWorkload {
    private static final int ONE_AGAIN_IN = 8;

    static GrowingSetWorkload broadcast() {
        return new GrowingSetWorkload(ProtocolWorkloads.BROADCAST, "broadcast", "message", "messages");
    }

    static GrowingSetWorkload set() {
        return new GrowingSetWorkload("g-set", "add", "element", "value");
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
        boolean again = name.equals("g-set");
        Generator adds = Generators.unfold(
                0L,
                (next, random) -> again && next > 0 && random.nextInt(ONE_AGAIN_IN) == 0
                        ? Task.of("add", random.nextLong(next)).then(next)
                        : Task.of("add", next).then(next + 1));
        return Generators.mix(adds, Generators.always(Task.of("read", null)));
    }

    @Override
    public Generator finalGenerator(WorkloadOptions options, History main) {
        Set<Object> known = ConvergentSet.known(main);
        return UntilAgreed.of(
                options.nodes(), value -> value instanceof Set<?> elementsRead && elementsRead.containsAll(known));
    }

    @Override
    public Outcome exchange(NodeClient node, Operation invocation) {
        return switch (invocation.f()) {
            case "add" -> {
                Object added = Objects.requireNonNull(invocation.value(), "element");
                yield node.ask(type, Map.of(element, added), AnswerForm.of(type + "_ok"))
                        .outcome(false, answer -> Outcome.ok(added));
            }
            case "read" ->
                node.ask("read", Map.of(), AnswerForm.of("read_ok", elements, Kind.LIST))
                        .outcome(true, answer -> Outcome.ok(answer.list(elements)));
            default -> throw Client.unknown(invocation);
        };
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        // Elements may still be propagating before the final reads, so SetFull only runs if there are final reads.
        return List.of(
                new UnlessStalled(new ConvergentSet()),
                new WhereRecorded(
                        operation -> UntilAgreed.FINAL.equals(operation.value()),
                        new UnlessStalled(new WithLatencies(new SetFull(false).withRepeats()))));
    }
}
