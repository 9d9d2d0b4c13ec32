package io.schism.maelstrom.internal.workload;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.maelstrom.internal.bus.NodeClient;
import io.schism.maelstrom.internal.bus.ResponseSchema;
import io.schism.maelstrom.internal.bus.ResponseSchema.FieldType;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.spi.DerivedWorkload;
import io.schism.workloads.spi.catalog.Workloads;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The {@code txn-list-append} and {@code txn-rw-register} workloads, which run the {@code append} and {@code wr}
 * workloads over the Maelstrom protocol.
 *
 * @param name the workload name
 * @param original the workload that generates and checks the transactions
 */
record MaelstromTransactionWorkload(String name, SessionWorkload original)
        implements MaelstromWorkload, DerivedWorkload {
    private static final ResponseSchema RESPONSE_SCHEMA = ResponseSchema.of("txn_ok", "txn", FieldType.LIST);

    static MaelstromTransactionWorkload append() {
        return new MaelstromTransactionWorkload("txn-list-append", Workloads.named("append"));
    }

    static MaelstromTransactionWorkload wr() {
        return new MaelstromTransactionWorkload("txn-rw-register", Workloads.named("wr"));
    }

    @Override
    public Outcome execute(NodeClient node, Operation invocation) {
        List<?> requestedOps = (List<?>) Objects.requireNonNull(invocation.value(), "transaction");
        return node.call("txn", Map.of("txn", requestedOps), RESPONSE_SCHEMA)
                .outcome(isReadOnly(invocation), response -> {
                    List<?> returnedOps = response.list("txn");
                    String mismatch = mismatch(requestedOps, returnedOps);
                    if (mismatch != null) {
                        return Outcome.info(node.reportMalformed("txn", response, mismatch));
                    }
                    return Outcome.ok(returnedOps.stream()
                            .map(step -> normalize(node, step))
                            .toList());
                });
    }

    /** Describes how the returned micro-operations differ from the requested ones, or returns null if they match. */
    private static @Nullable String mismatch(List<?> requestedOps, List<?> returnedOps) {
        if (requestedOps.size() != returnedOps.size()) {
            return "expected " + Formats.count(requestedOps.size(), "operation") + " as in the request, but got "
                    + returnedOps.size();
        }
        for (int i = 0; i < requestedOps.size(); i++) {
            List<?> request = (List<?>) requestedOps.get(i);
            boolean matches = returnedOps.get(i) instanceof List<?> response
                    && response.size() == request.size()
                    && Objects.equals(response.get(0), request.get(0))
                    && Objects.equals(response.get(1), request.get(1))
                    && (request.get(0).equals("r") || Objects.equals(response.get(2), request.get(2)));
            if (!matches) {
                return "operation " + (i + 1) + " must match the request's " + request
                        + " except for the value of a read, but was " + returnedOps.get(i);
            }
        }
        return null;
    }

    /**
     * Normalizes a micro-operation for the history. A list that was read as null is recorded as empty. A register that
     * was read as 0 is recorded as null: no client writes 0, but programs in languages without null return 0 for a
     * missing register.
     */
    private Object normalize(NodeClient node, Object step) {
        List<?> parts = (List<?>) step;
        if (name.equals("txn-rw-register") && parts.get(0).equals("r") && Objects.equals(parts.get(2), 0L)) {
            node.warnZeroForMissingKey();
            return Arrays.asList(parts.get(0), parts.get(1), null);
        }
        boolean missingList = name.equals("txn-list-append") && parts.get(0).equals("r") && parts.get(2) == null;
        return missingList
                ? List.of(parts.get(0), parts.get(1), List.of())
                : new ArrayList<>(Arrays.asList(parts.toArray()));
    }

    @Override
    public boolean isReadOnly(Operation invocation) {
        return invocation.value() instanceof List<?> steps
                && steps.stream().allMatch(step -> step instanceof List<?> parts && "r".equals(parts.get(0)));
    }

    @Override
    public List<Checker> runCheckers(WorkloadOptions options, CheckerOptions checkerOptions) {
        List<Checker> checkers = new ArrayList<>(MaelstromWorkload.super.runCheckers(options, checkerOptions));
        if (name.equals("txn-rw-register")) {
            int nodesWithClients = Math.min(options.nodes(), options.concurrency());
            checkers.add(new WriteCycles(MaelstromWorkload.nodeByProcess(options), nodesWithClients));
        }
        return checkers;
    }
}
