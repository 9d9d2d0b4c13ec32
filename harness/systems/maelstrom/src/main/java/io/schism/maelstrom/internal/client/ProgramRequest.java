package io.schism.maelstrom.internal.client;

import io.schism.base.spi.json.Json;
import io.schism.checkers.UsageException;
import io.schism.maelstrom.internal.bus.ResponseSchema;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import shaded.schism.tools.jackson.databind.ObjectMapper;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/**
 * A request to a client program.
 *
 * @param body Maelstrom's request body, without {@code msg_id}
 * @param workload the workload that sends it; empty for other requests
 */
record ProgramRequest(ObjectNode body, String workload) {
    static final ObjectMapper JSON = Json.plainMapper();

    /** The fields that take the arguments of each {@code ClusterClient} operation, in general or in one workload. */
    private static final Map<String, List<String>> FIELDS = Map.ofEntries(
            Map.entry("read", List.of("key")),
            Map.entry("write", List.of("key", "value")),
            Map.entry("cas", List.of("key", "from", "to")),
            Map.entry("add", List.of("key", "element")),
            Map.entry("counter add", List.of("key", "delta")),
            Map.entry("txn", List.of("txn")),
            Map.entry("transfer", List.of("from", "to", "amount")),
            Map.entry("generate", List.of()),
            Map.entry("acquire", List.of("key")));

    /** The optional request for the program's workloads. It goes to a process of its own, which gets no init. */
    static final String DESCRIBE = "describe";

    /** A request that no program implements. It shows how a program that does not know {@link #DESCRIBE} behaves. */
    static final String UNKNOWN = "unknown";

    /** The optional request that prepares the store, for example by creating a table. */
    static final String SETUP = "setup";

    /** The optional request that asks whether the client's node is the leader. */
    static final String LEADER = "leader";

    private static final String PROBE_KEY = "schism-ready";

    static ProgramRequest of(String workload, String operation, List<Object> arguments) {
        ObjectNode body = JSON.createObjectNode().put("type", operation);
        if (workload.equals("bank") && operation.equals("read")) {
            return new ProgramRequest(body.set("keys", JSON.valueToTree(arguments)), workload);
        }
        List<String> fields = FIELDS.getOrDefault(workload + " " + operation, FIELDS.get(operation));
        if (fields == null) {
            throw new UsageException(
                    "--client has no request for the operation " + operation + "; use a built-in workload");
        }
        for (int i = 0; i < fields.size(); i++) {
            body.set(fields.get(i), JSON.valueToTree(arguments.get(i)));
        }
        return new ProgramRequest(body, workload);
    }

    /** Returns a request that the workload's checkers never see: a read of a key that nothing writes, if it has reads. */
    static ProgramRequest probe(String workload) {
        return switch (workload) {
            case "append", "wr" -> of(workload, "txn", List.of(List.of(Arrays.asList("r", PROBE_KEY, null))));
            case "unique-ids" -> of(workload, "generate", List.of());
            case "fencing" -> of(workload, "acquire", List.of(PROBE_KEY));
            default -> of(workload, "read", List.of(PROBE_KEY));
        };
    }

    static ProgramRequest init(String workload, ProgramPool.Destination destination) {
        return new ProgramRequest(
                JSON.createObjectNode()
                        .put("type", "init")
                        .put("node_id", destination.node().name())
                        .put("host", destination.address().getHostString())
                        .put("port", destination.address().getPort())
                        .put("workload", workload)
                        .put("timeout_ms", destination.timeout().toMillis()),
                "");
    }

    /** Returns one of the optional requests, which have no fields. */
    static ProgramRequest optional(String type) {
        return new ProgramRequest(JSON.createObjectNode().put("type", type), "");
    }

    String type() {
        return body.path("type").asString("");
    }

    ResponseSchema schema() {
        return switch (type()) {
            case "read" -> ResponseSchema.of("read_ok", "value", ResponseSchema.FieldType.ANY);
            case "txn" -> ResponseSchema.of("txn_ok", "txn", ResponseSchema.FieldType.LIST);
            case "generate" -> ResponseSchema.of("generate_ok", "id", ResponseSchema.FieldType.ANY);
            default -> ResponseSchema.of(type() + "_ok");
        };
    }
}
