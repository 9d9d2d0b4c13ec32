package io.schism.harness.system.maelstrom.workload;

import io.schism.checkers.history.Operation;
import io.schism.harness.system.maelstrom.bus.AnswerForm;
import io.schism.harness.system.maelstrom.bus.AnswerForm.Kind;
import io.schism.harness.system.maelstrom.bus.NodeClient;
import io.schism.workloads.DerivedWorkload;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.register.RegisterWorkload;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The {@code lin-kv} workload: the {@code register} workload over the Maelstrom protocol. */
final class StoreOfNodesWorkload implements NodeWorkload, DerivedWorkload {
    private static final int MISSING = 20;

    @Override
    public String name() {
        return ProtocolWorkloads.LIN_KV;
    }

    @Override
    public SessionWorkload original() {
        return new RegisterWorkload();
    }

    @Override
    public Outcome exchange(NodeClient node, Operation invocation) {
        Object key = Objects.requireNonNull(invocation.key(), "key");
        return switch (invocation.f()) {
            case "read" -> {
                NodeClient.NodeAnswer read =
                        node.ask("read", Map.of("key", key), AnswerForm.of("read_ok", "value", Kind.ANY));
                yield read.error() == MISSING
                        ? Outcome.ok(null)
                        : read.outcome(true, answer -> Outcome.ok(answer.value("value")));
            }
            case "write" -> {
                Object value = Objects.requireNonNull(invocation.value(), "value");
                yield node.ask("write", Map.of("key", key, "value", value), AnswerForm.of("write_ok"))
                        .outcome(false, answer -> Outcome.ok(value));
            }
            case "cas" -> {
                List<?> values = (List<?>) Objects.requireNonNull(invocation.value(), "values");
                yield node.ask(
                                "cas",
                                Map.of("key", key, "from", values.get(0), "to", values.get(1)),
                                AnswerForm.of("cas_ok"))
                        .outcome(false, answer -> Outcome.ok(values));
            }
            default -> throw Client.unknown(invocation);
        };
    }
}
