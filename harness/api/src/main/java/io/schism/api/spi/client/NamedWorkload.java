package io.schism.api.spi.client;

import io.schism.api.cluster.ClusterClient;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Session;
import io.schism.workloads.spi.DerivedWorkload;
import io.schism.workloads.spi.catalog.Workloads;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Runs a built-in workload, with its generator and checkers, through a user-defined client. */
record NamedWorkload(SessionWorkload original, String prefix) implements DerivedWorkload, UserWorkload {
    static final String BANK = "bank";

    private static final String TRANSACTION = "txn";
    private static final String COMPARE_AND_SET = "cas";
    private static final Set<String> RETURNS_VALUE = Set.of("read", "generate");

    @Override
    public String name() {
        return original.name();
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return List.of(ClusterClient.class);
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        // Built-in clients generate increasing IDs, but user-defined systems only have to make them unique.
        if (name().equals("unique-ids")) {
            return List.of(CheckerCatalog.incremental("unique-ids"));
        }
        // Accounts start at 0, so that they need no set-up.
        return original.checkers(name().equals(BANK) ? options.withNegativeBalances(true) : options);
    }

    @Override
    public Client client(Session session) {
        ClusterClient client = session.require(ClusterClient.class);
        return ClientOutcomes.client(invocation -> ClientOutcomes.of(
                client, invocation.f(), arguments(invocation), response -> outcome(invocation, response)));
    }

    @Override
    public Optional<String> expectedInsteadOf(String operation, @Nullable Object value) {
        return switch (name() + " " + operation) {
            case "register read" -> unless(isNumberOrNull(value), "a number, or null for a missing key");
            case "counter read" -> unless(value instanceof Long, "a number, which is 0 for a missing key");
            case "set read" -> unless(isNumbersOrNull(value), "a collection of numbers");
            case "append txn" ->
                unless(allReads(value, NamedWorkload::isNumbersOrNull), "a list of numbers for each r");
            case "wr txn" -> unless(allReads(value, NamedWorkload::isNumberOrNull), "a number or null for each r");
            case "bank read" ->
                unless(
                        value instanceof Map<?, ?> balances
                                && balances.values().stream().allMatch(Long.class::isInstance),
                        "a list of numbers");
            case "unique-ids generate" -> unless(value != null, "the identifier");
            default -> Optional.empty();
        };
    }

    private static Optional<String> unless(boolean matches, String expected) {
        return matches ? Optional.empty() : Optional.of(expected);
    }

    private static boolean isNumberOrNull(@Nullable Object value) {
        return value == null || value instanceof Long;
    }

    private static boolean isNumbersOrNull(@Nullable Object value) {
        return value == null || (value instanceof List<?> list && list.stream().allMatch(Long.class::isInstance));
    }

    private static boolean allReads(@Nullable Object transaction, Predicate<@Nullable Object> matches) {
        return transaction instanceof List<?> steps
                && steps.stream()
                        .map(step -> (List<?>) step)
                        .allMatch(step -> !"r".equals(step.get(0)) || matches.test(step.get(2)));
    }

    private List<Object> arguments(Operation invocation) {
        List<Object> arguments = new ArrayList<>();
        if (invocation.f().equals("generate")) {
            return arguments;
        }
        if (name().equals(BANK)) {
            return invocation.value() instanceof Map<?, ?> transfer
                    ? Arrays.asList(prefix + transfer.get("from"), prefix + transfer.get("to"), transfer.get("amount"))
                    : IntStream.range(0, Workloads.BANK_ACCOUNTS)
                            .<Object>mapToObj(account -> prefix + account)
                            .toList();
        }
        if (invocation.f().equals(TRANSACTION)) {
            List<Object> microOperations = new ArrayList<>();
            for (List<?> step : microOperations(invocation)) {
                microOperations.add(Arrays.asList(step.get(0), prefix + step.get(1), step.get(2)));
            }
            arguments.add(microOperations);
            return arguments;
        }
        arguments.add(prefix + invocation.key());
        if (invocation.value() instanceof List<?> values) {
            arguments.addAll(values);
        } else if (invocation.value() != null) {
            arguments.add(invocation.value());
        }
        return arguments;
    }

    private static List<List<?>> microOperations(Operation transaction) {
        List<List<?>> microOperations = new ArrayList<>();
        for (Object step : (List<?>) Objects.requireNonNull(transaction.value(), "transaction")) {
            microOperations.add((List<?>) step);
        }
        return microOperations;
    }

    private Outcome outcome(Operation invocation, @Nullable Object response) {
        if (name().equals(BANK) && invocation.f().equals("read")) {
            return Outcome.ok(balances(response));
        }
        if (invocation.f().equals(TRANSACTION)) {
            return Outcome.ok(withReadResults(microOperations(invocation), response));
        }
        if (invocation.f().equals(COMPARE_AND_SET)) {
            if (!(response instanceof Boolean replaced)) {
                throw new IllegalArgumentException("cas must return true or false, but returned " + quoted(response));
            }
            return replaced ? Outcome.ok(invocation.value()) : Outcome.fail("value did not match");
        }
        return Outcome.ok(RETURNS_VALUE.contains(invocation.f()) ? response : invocation.value());
    }

    /** Quotes text, which could otherwise look like a value of the expected type. */
    private static String quoted(@Nullable Object response) {
        return response instanceof CharSequence ? "the string \"" + response + "\"" : String.valueOf(response);
    }

    private static Map<String, Object> balances(@Nullable Object response) {
        if (!(response instanceof List<?> list) || list.size() != Workloads.BANK_ACCOUNTS) {
            throw new IllegalArgumentException("read must return a list of " + Workloads.BANK_ACCOUNTS
                    + " balances, one per argument, but returned " + quoted(response));
        }
        Map<String, Object> balances = new TreeMap<>();
        for (Object balance : list) {
            balances.put(String.valueOf(balances.size()), balance == null ? 0L : balance);
        }
        return balances;
    }

    /** Returns the transaction with the results of its reads filled in. */
    private static List<Object> withReadResults(List<List<?>> microOperations, @Nullable Object response) {
        if (!(response instanceof List<?> results) || results.size() != microOperations.size()) {
            throw new IllegalArgumentException(
                    "txn must return a list of " + Formats.count(microOperations.size(), "element")
                            + ", one per micro-operation, but returned " + quoted(response));
        }
        List<Object> withReadResults = new ArrayList<>();
        for (int i = 0; i < microOperations.size(); i++) {
            List<?> step = microOperations.get(i);
            boolean reads = "r".equals(step.get(0));
            withReadResults.add(Arrays.asList(step.get(0), step.get(1), reads ? results.get(i) : step.get(2)));
        }
        return withReadResults;
    }
}
