package io.schism.maelstrom.internal.client;

import io.schism.maelstrom.internal.bus.ResponseSchema;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import shaded.schism.com.fasterxml.jackson.databind.DeserializationFeature;
import shaded.schism.com.fasterxml.jackson.databind.ObjectMapper;
import shaded.schism.com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * A request to a client program.
 *
 * @param body Maelstrom's request body, without {@code msg_id}
 * @param ofSet whether the key holds a set instead of a register
 */
record ProgramRequest(ObjectNode body, boolean ofSet) {
    static final ObjectMapper JSON = new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    /** The fields that take the arguments of each {@code ClusterClient} operation. */
    private static final Map<String, List<String>> FIELDS = Map.of(
            "read",
            List.of("key"),
            "write",
            List.of("key", "value"),
            "cas",
            List.of("key", "from", "to"),
            "add",
            List.of("key", "element"),
            "txn",
            List.of("txn"));

    /** The optional request that prepares the store, for example by creating a table. */
    static final String SETUP = "setup";

    /** The optional request that asks whether the client's node is the leader. */
    static final String LEADER = "leader";

    private static final String PROBE_KEY = "schism-ready";

    static ProgramRequest of(String workload, String operation, List<Object> arguments) {
        ObjectNode body = JSON.createObjectNode().put("type", operation);
        List<String> fields = Objects.requireNonNull(FIELDS.get(operation), operation);
        for (int i = 0; i < fields.size(); i++) {
            body.set(fields.get(i), JSON.valueToTree(arguments.get(i)));
        }
        return new ProgramRequest(body, workload.equals("set"));
    }

    /** Returns a read of a key that nothing writes. */
    static ProgramRequest probe(String workload) {
        return workload.equals("append")
                ? of(workload, "txn", List.of(List.of(Arrays.asList("r", PROBE_KEY, null))))
                : of(workload, "read", List.of(PROBE_KEY));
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
                false);
    }

    /** Returns one of the optional requests, which have no fields. */
    static ProgramRequest optional(String type) {
        return new ProgramRequest(JSON.createObjectNode().put("type", type), false);
    }

    String type() {
        return body.path("type").asText();
    }

    ResponseSchema schema() {
        return switch (type()) {
            case "read" -> ResponseSchema.of("read_ok", "value", ResponseSchema.FieldType.ANY);
            case "txn" -> ResponseSchema.of("txn_ok", "txn", ResponseSchema.FieldType.LIST);
            default -> ResponseSchema.of(type() + "_ok");
        };
    }
}
