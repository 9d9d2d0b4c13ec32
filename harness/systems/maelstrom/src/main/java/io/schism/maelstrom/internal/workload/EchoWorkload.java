package io.schism.maelstrom.internal.workload;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.maelstrom.internal.bus.NodeClient;
import io.schism.maelstrom.internal.bus.ResponseSchema;
import io.schism.maelstrom.internal.checker.Echo;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import io.schism.workloads.spi.FinalReads;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The {@code echo} workload: nodes must return the payload of each request. */
final class EchoWorkload implements MaelstromWorkload {
    private static final ResponseSchema RESPONSE_SCHEMA =
            ResponseSchema.of("echo_ok", "echo", ResponseSchema.FieldType.ANY);

    @Override
    public String name() {
        return "echo";
    }

    @Override
    public Description description() {
        return new Description(
                "send a string and expect it back",
                "every response echoes its request",
                "An introductory exercise for the Maelstrom protocol",
                "incorrect responses",
                "bugs that involve several nodes",
                "any other request");
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        return Generators.unfold(
                0L, (number, random) -> Task.of("echo", "Please echo " + number).then(number + 1));
    }

    /** Sends one last request to every node, to check that it still responds. */
    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        return FinalPhase.of(
                FinalReads.onEveryNode(List.of(Task.of("echo", "Please echo once more")), options.nodes()));
    }

    @Override
    public Outcome execute(NodeClient node, Operation invocation) {
        return node.call("echo", Map.of("echo", Objects.requireNonNull(invocation.value(), "text")), RESPONSE_SCHEMA)
                .outcome(true, response -> Outcome.ok(response.value("echo")));
    }

    @Override
    public boolean isReadOnly(Operation invocation) {
        return true;
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(new Echo());
    }
}
