package io.schism.harness.system.maelstrom.workload;

import io.schism.checkers.history.Operation;
import io.schism.harness.system.maelstrom.bus.NodeClient;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Session;
import java.util.List;
import java.util.function.IntFunction;

/** A workload whose operations are Maelstrom protocol requests. */
interface NodeWorkload extends SessionWorkload {
    /** Executes an operation as a single request. */
    Outcome exchange(NodeClient node, Operation invocation);

    /** Returns whether the operation is read-only, in which case any error counts as a definite failure. */
    default boolean reads(Operation invocation) {
        return invocation.f().equals("read");
    }

    @Override
    default List<Class<?>> needs() {
        return List.of(NodeClient.class);
    }

    @Override
    default double usualRate() {
        return 100;
    }

    @Override
    default int usualProcesses() {
        return 2;
    }

    @Override
    default Client client(Session session) {
        NodeClient node = session.need(NodeClient.class);
        return new Client() {
            @Override
            public Outcome invoke(Operation invocation) {
                return exchange(node, invocation);
            }

            @Override
            public boolean readOnly(Operation invocation) {
                return reads(invocation);
            }
        };
    }

    /** Returns a function from a process to the name of the node that it is bound to. */
    static IntFunction<String> names(WorkloadOptions options) {
        List<String> nodes = options.nodeNames();
        return process -> nodes.get(process % options.concurrency() % nodes.size());
    }
}
