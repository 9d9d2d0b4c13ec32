package io.schism.harness.custom;

import io.schism.checkers.Amounts;
import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.checkers.ids.UniqueIds;
import io.schism.workloads.DerivedWorkload;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Session;
import io.schism.workloads.ids.UniqueIdsWorkload;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Runs a built-in workload, with its generator and checkers, through a user-defined client. */
record NamedWorkload(SessionWorkload original, String prefix) implements DerivedWorkload {
    private static final String TRANSACTION = "txn";
    private static final String COMPARE_AND_SET = "cas";
    private static final Set<String> ANSWERED = Set.of("read", "generate");

    @Override
    public String name() {
        return original.name();
    }

    @Override
    public List<Class<?>> needs() {
        return List.of(ClusterClient.class);
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        // Built-in clients generate increasing IDs, but user-defined systems only have to make them unique.
        return original instanceof UniqueIdsWorkload ? List.of(new UniqueIds()) : original.checkers(options);
    }

    @Override
    public Client client(Session session) {
        ClusterClient client = session.need(ClusterClient.class);
        return new Client() {
            @Override
            public Outcome invoke(Operation invocation) {
                return ClientAnswer.of(
                        client, invocation.f(), arguments(invocation), answer -> outcome(invocation, answer));
            }

            @Override
            public boolean readOnly(Operation invocation) {
                return false; // only the client can declare a definite failure
            }
        };
    }

    private List<Object> arguments(Operation invocation) {
        List<Object> arguments = new ArrayList<>();
        if (invocation.f().equals("generate")) {
            return arguments;
        }
        if (invocation.f().equals(TRANSACTION)) {
            List<Object> steps = new ArrayList<>();
            steps(invocation).forEach(step -> steps.add(Arrays.asList(step.get(0), prefix + step.get(1), step.get(2))));
            arguments.add(steps);
            return arguments;
        }
        arguments.add(prefix + invocation.key());
        if (invocation.value() instanceof List<?> several) {
            arguments.addAll(several);
        } else if (invocation.value() != null) {
            arguments.add(invocation.value());
        }
        return arguments;
    }

    private static List<List<?>> steps(Operation transaction) {
        List<List<?>> steps = new ArrayList<>();
        ((List<?>) Objects.requireNonNull(transaction.value(), "transaction"))
                .forEach(step -> steps.add((List<?>) step));
        return steps;
    }

    private static Outcome outcome(Operation invocation, @Nullable Object answer) {
        if (invocation.f().equals(TRANSACTION)) {
            return Outcome.ok(filled(steps(invocation), answer));
        }
        if (invocation.f().equals(COMPARE_AND_SET)) {
            if (!(answer instanceof Boolean replaced)) {
                throw new IllegalArgumentException("cas must return true or false, but returned " + answer);
            }
            return replaced ? Outcome.ok(invocation.value()) : Outcome.fail("value did not match");
        }
        return Outcome.ok(ANSWERED.contains(invocation.f()) ? answer : invocation.value());
    }

    /** Returns the transaction with the results of its reads filled in. */
    private static List<Object> filled(List<List<?>> steps, @Nullable Object answer) {
        if (!(answer instanceof List<?> found) || found.size() != steps.size()) {
            throw new IllegalArgumentException("txn must return a list of " + Amounts.count(steps.size(), "element")
                    + ", one per micro-operation, but returned " + answer);
        }
        List<Object> filled = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            List<?> step = steps.get(i);
            boolean reads = "r".equals(step.get(0));
            filled.add(Arrays.asList(step.get(0), step.get(1), reads ? found.get(i) : step.get(2)));
        }
        return filled;
    }
}
