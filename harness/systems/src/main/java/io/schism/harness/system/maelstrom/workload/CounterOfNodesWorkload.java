package io.schism.harness.system.maelstrom.workload;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.convergence.ConvergentCounter;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.harness.system.maelstrom.bus.AnswerForm;
import io.schism.harness.system.maelstrom.bus.AnswerForm.Kind;
import io.schism.harness.system.maelstrom.bus.NodeClient;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongPredicate;

/**
 * The {@code g-counter} and {@code pn-counter} workloads: increments on any node must converge to one sum.
 *
 * @param name the workload name
 * @param lowest the smallest delta; the largest is 4
 */
record CounterOfNodesWorkload(String name, int lowest) implements NodeWorkload {
    private static final int LARGEST = 4;

    static CounterOfNodesWorkload growing() {
        return new CounterOfNodesWorkload("g-counter", 0);
    }

    static CounterOfNodesWorkload both() {
        return new CounterOfNodesWorkload("pn-counter", -5);
    }

    @Override
    public Description description() {
        return new Description(
                lowest < 0 ? "increment, decrement and read a counter" : "increment and read a counter",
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
                : Task.of("add", (long) random.nextInt(lowest, LARGEST + 1)));
    }

    @Override
    public Generator finalGenerator(WorkloadOptions options, History main) {
        LongPredicate right = ConvergentCounter.rightSums(main);
        return UntilAgreed.of(options.nodes(), value -> value instanceof Long sum && right.test(sum));
    }

    @Override
    public Outcome exchange(NodeClient node, Operation invocation) {
        return switch (invocation.f()) {
            case "add" -> {
                Object delta = Objects.requireNonNull(invocation.value(), "delta");
                yield node.ask("add", Map.of("delta", delta), AnswerForm.of("add_ok"))
                        .outcome(false, answer -> Outcome.ok(delta));
            }
            case "read" ->
                node.ask("read", Map.of(), AnswerForm.of("read_ok", "value", Kind.INTEGER))
                        .outcome(true, answer -> Outcome.ok(answer.value("value")));
            default -> throw Client.unknown(invocation);
        };
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(new UnlessStalled(new ConvergentCounter()));
    }
}
