package io.schism.maelstrom.internal.workload;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.maelstrom.internal.bus.NodeClient;
import io.schism.maelstrom.internal.bus.ResponseSchema;
import io.schism.maelstrom.internal.bus.ResponseSchema.FieldType;
import io.schism.maelstrom.internal.checker.ConvergentCounter;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongPredicate;

/**
 * The {@code g-counter} and {@code pn-counter} workloads: increments on any node must converge to one sum.
 *
 * @param name the workload name
 * @param minDelta the smallest delta; the largest is 4
 */
record MaelstromCounterWorkload(String name, int minDelta) implements MaelstromWorkload {
    private static final int MAX_DELTA = 4;

    static MaelstromCounterWorkload gCounter() {
        return new MaelstromCounterWorkload("g-counter", 0);
    }

    static MaelstromCounterWorkload pnCounter() {
        return new MaelstromCounterWorkload("pn-counter", -5);
    }

    @Override
    public Description description() {
        return new Description(
                minDelta < 0 ? "increment, decrement and read a counter" : "increment and read a counter",
                "every node converges to the sum of all acknowledged additions",
                "At the end, all nodes are polled until they agree, for up to 10 s",
                "lost or double-counted additions",
                "incorrect reads before the final reads, which may return any value",
                "any other request");
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        return Generators.repeat(random -> random.nextBoolean()
                ? Task.of("read", null)
                : Task.of("add", (long) random.nextInt(minDelta, MAX_DELTA + 1)));
    }

    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        List<Operation> main = new ArrayList<>();
        return FinalPhase.of(main::add, () -> {
            LongPredicate isValidSum = ConvergentCounter.validSums(History.of(main));
            return ConvergenceReads.of(options.nodes(), value -> value instanceof Long sum && isValidSum.test(sum));
        });
    }

    @Override
    public Outcome execute(NodeClient node, Operation invocation) {
        return switch (invocation.f()) {
            case "add" -> {
                Object delta = Objects.requireNonNull(invocation.value(), "delta");
                yield node.call("add", Map.of("delta", delta), ResponseSchema.of("add_ok"))
                        .outcome(false, response -> Outcome.ok(delta));
            }
            case "read" ->
                node.call("read", Map.of(), ResponseSchema.of("read_ok", "value", FieldType.INTEGER))
                        .outcome(true, response -> Outcome.ok(response.value("value")));
            default -> throw Client.unknownOperation(invocation);
        };
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(new StallAwareChecker(new ConvergentCounter()));
    }
}
