package io.schism.harness.system.maelstrom.workload;

import io.schism.checkers.Amounts;
import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.harness.system.maelstrom.bus.AnswerForm;
import io.schism.harness.system.maelstrom.bus.AnswerForm.Kind;
import io.schism.harness.system.maelstrom.bus.NodeClient;
import io.schism.workloads.DerivedWorkload;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.txn.TransactionWorkload;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The {@code txn-list-append} and {@code txn-rw-register} workloads: {@code append} and {@code wr} over the Maelstrom
 * protocol.
 *
 * @param name the workload name
 * @param original the workload that generates and checks the transactions
 */
record TransactionOfNodesWorkload(String name, SessionWorkload original) implements NodeWorkload, DerivedWorkload {
    private static final AnswerForm ANSWER = AnswerForm.of("txn_ok", "txn", Kind.LIST);

    static TransactionOfNodesWorkload append() {
        return new TransactionOfNodesWorkload("txn-list-append", TransactionWorkload.append());
    }

    static TransactionOfNodesWorkload wr() {
        return new TransactionOfNodesWorkload("txn-rw-register", TransactionWorkload.wr());
    }

    @Override
    public Outcome exchange(NodeClient node, Operation invocation) {
        List<?> asked = (List<?>) Objects.requireNonNull(invocation.value(), "transaction");
        return node.ask("txn", Map.of("txn", asked), ANSWER).outcome(reads(invocation), answer -> {
            List<?> done = answer.list("txn");
            String fault = fault(asked, done);
            if (fault != null) {
                return Outcome.info(node.wrong("txn", answer, fault));
            }
            return Outcome.ok(done.stream().map(step -> recorded(node, step)).toList());
        });
    }

    /** Describes how the returned micro-operations differ from the requested ones, or returns null if they match. */
    private static @Nullable String fault(List<?> asked, List<?> done) {
        if (asked.size() != done.size()) {
            return "expected " + Amounts.count(asked.size(), "operation") + " as in the request, but got "
                    + done.size();
        }
        for (int i = 0; i < asked.size(); i++) {
            List<?> request = (List<?>) asked.get(i);
            boolean same = done.get(i) instanceof List<?> answer
                    && answer.size() == request.size()
                    && Objects.equals(answer.get(0), request.get(0))
                    && Objects.equals(answer.get(1), request.get(1))
                    && (request.get(0).equals("r") || Objects.equals(answer.get(2), request.get(2)));
            if (!same) {
                return "operation " + (i + 1) + " must match the request's " + request
                        + " except for the value of a read, but was " + done.get(i);
            }
        }
        return null;
    }

    /**
     * Normalizes a micro-operation for the history. A missing list is read as null and recorded as empty. A missing
     * register is recorded as null even if it was read as 0, which programs in languages without null return and which
     * no client writes.
     */
    private Object recorded(NodeClient node, Object step) {
        List<?> parts = (List<?>) step;
        if (name.equals("txn-rw-register") && parts.get(0).equals("r") && Objects.equals(parts.get(2), 0L)) {
            node.noteZero();
            return Arrays.asList(parts.get(0), parts.get(1), null);
        }
        boolean none = name.equals("txn-list-append") && parts.get(0).equals("r") && parts.get(2) == null;
        return none ? List.of(parts.get(0), parts.get(1), List.of()) : new ArrayList<>(Arrays.asList(parts.toArray()));
    }

    @Override
    public boolean reads(Operation invocation) {
        return invocation.value() instanceof List<?> steps
                && steps.stream().allMatch(step -> step instanceof List<?> parts && "r".equals(parts.get(0)));
    }

    @Override
    public List<Checker> runCheckers(WorkloadOptions options, CheckerOptions given) {
        List<Checker> checkers = new ArrayList<>(NodeWorkload.super.runCheckers(options, given));
        if (name.equals("txn-rw-register")) {
            int used = Math.min(options.nodes(), options.concurrency());
            checkers.add(new WriteCycles(NodeWorkload.names(options), used));
        }
        return checkers;
    }
}
