package io.schism.maelstrom.internal.workload;

import io.schism.checkers.history.Operation;
import io.schism.maelstrom.internal.bus.ErrorCodes;
import io.schism.maelstrom.internal.bus.NodeClient;
import io.schism.maelstrom.internal.bus.ResponseSchema;
import io.schism.maelstrom.internal.bus.ResponseSchema.FieldType;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.spi.DerivedWorkload;
import io.schism.workloads.spi.catalog.Workloads;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The {@code lin-kv} workload: the {@code register} workload over the Maelstrom protocol. */
final class LinKvWorkload implements MaelstromWorkload, DerivedWorkload {
    @Override
    public String name() {
        return MaelstromWorkloads.LIN_KV;
    }

    @Override
    public SessionWorkload original() {
        return Workloads.named("register");
    }

    @Override
    public Outcome execute(NodeClient node, Operation invocation) {
        Object key = Objects.requireNonNull(invocation.key(), "key");
        return switch (invocation.f()) {
            case "read" -> {
                NodeClient.NodeResponse read =
                        node.call("read", Map.of("key", key), ResponseSchema.of("read_ok", "value", FieldType.ANY));
                yield read.error() == ErrorCodes.KEY_DOES_NOT_EXIST
                        ? Outcome.ok(null)
                        : read.outcome(true, response -> Outcome.ok(response.value("value")));
            }
            case "write" -> {
                Object value = Objects.requireNonNull(invocation.value(), "value");
                yield node.call("write", Map.of("key", key, "value", value), ResponseSchema.of("write_ok"))
                        .outcome(false, response -> Outcome.ok(value));
            }
            case "cas" -> {
                List<?> values = (List<?>) Objects.requireNonNull(invocation.value(), "values");
                yield node.call(
                                "cas",
                                Map.of("key", key, "from", values.get(0), "to", values.get(1)),
                                ResponseSchema.of("cas_ok"))
                        .outcome(false, response -> Outcome.ok(values));
            }
            default -> throw Client.unknownOperation(invocation);
        };
    }
}
