package io.schism.maelstrom.internal.workload;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.maelstrom.internal.bus.NodeClient;
import io.schism.maelstrom.internal.bus.ResponseSchema;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import io.schism.workloads.spi.FinalReads;
import java.util.List;
import java.util.Map;

/** The {@code unique-ids} workload: nodes must generate globally unique IDs. */
final class GeneratedIdsWorkload implements MaelstromWorkload {
    private static final ResponseSchema RESPONSE_SCHEMA =
            ResponseSchema.of("generate_ok", "id", ResponseSchema.FieldType.ANY);

    @Override
    public String name() {
        return "unique-ids";
    }

    @Override
    public Description description() {
        return new Description(
                "request unique IDs",
                "no ID is generated twice",
                "An ID may be any JSON value",
                "duplicate IDs, whether from two nodes or from one node after a restart",
                "IDs that are out of order",
                "any other request");
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        return Generators.always(Task.of("generate", null));
    }

    /** Sends one last request to every node, to check that it still responds. */
    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        return FinalPhase.of(FinalReads.onEveryNode(List.of(Task.of("generate", null)), options.nodes()));
    }

    @Override
    public Outcome execute(NodeClient node, Operation invocation) {
        return node.call("generate", Map.of(), RESPONSE_SCHEMA)
                .outcome(false, response -> Outcome.ok(response.value("id")));
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(CheckerCatalog.incremental("unique-ids"));
    }
}
