package io.schism.workloads.internal.versioned;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse.PutResult;
import io.schism.checkers.store.StoreResponse.TxnResult;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.KeyValue.Versioned;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.Transactions;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.internal.register.RegisterWorkload;
import io.schism.workloads.internal.value.Numbers;
import io.schism.workloads.spi.DerivedWorkload;
import io.schism.workloads.spi.FinalReads;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs the operations of {@link RegisterWorkload} on registers that also return their version (write count). */
public final class VersionedWorkload implements DerivedWorkload {
    private static final String READ = "read";
    private static final String WRITE = "write";
    private static final String CAS = "cas";

    @Override
    public String name() {
        return "versioned-register";
    }

    @Override
    public SessionWorkload original() {
        return new RegisterWorkload();
    }

    @Override
    public Description description() {
        return new Description(
                "behave as in `register`, but every response includes the key's version",
                "value and version together are linearizable",
                "The version is the number of writes to the key",
                "the same as `register`, and lost, duplicated or reordered writes that the values alone do not reveal",
                "anomalies that involve several keys",
                "deletes, multi-key reads, historical reads, leases, watches");
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return List.of(Transactions.class);
    }

    @Override
    public Client client(Session session) {
        return new VersionedClient(session.require(Transactions.class));
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        return Generators.map(original().generator(options), VersionedWorkload::withVersion);
    }

    private static Operation withVersion(Operation operation) {
        return operation.f().equals(READ)
                ? operation
                : operation.withKeyAndValue(operation.key(), Arrays.asList(null, operation.value()));
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(CheckerCatalog.named("versioned-register", options), FinalReads.ofKeys(READ));
    }

    private record VersionedClient(Transactions store) implements Client {
        @Override
        public Outcome invoke(Operation invocation) {
            String key = "v" + invocation.key();
            return switch (invocation.f()) {
                case READ -> {
                    Optional<Versioned> read = store.get(key);
                    yield ok(read.map(Versioned::version).orElse(0L), Numbers.orNull(read));
                }
                case WRITE -> {
                    Object value = argument(invocation);
                    yield ok(version(store.run(put(key, value))), value);
                }
                case CAS -> {
                    List<?> values = (List<?>) Objects.requireNonNull(argument(invocation), "values of a cas");
                    TxnResult result = store.run(
                            put(key, values.get(1)).onlyIf(Comparison.valueIs(key, String.valueOf(values.get(0)))));
                    yield result.succeeded() ? ok(version(result), values) : Outcome.fail("value did not match");
                }
                default -> throw Client.unknownOperation(invocation);
            };
        }

        private static @Nullable Object argument(Operation invocation) {
            return ((List<?>) Objects.requireNonNull(invocation.value(), "version and value")).get(1);
        }

        private static Txn put(String key, @Nullable Object value) {
            return Txn.of(new Put(key, String.valueOf(value), 0, true));
        }

        /** Returns the version that the put created, which is the version of prev_kv plus one. */
        private static long version(TxnResult put) {
            Entry before = ((PutResult) put.responses().get(0)).previous();
            return before == null ? 1 : before.version() + 1;
        }

        private static Outcome ok(long version, @Nullable Object value) {
            return Outcome.ok(Arrays.asList(version, value));
        }

        @Override
        public boolean readOnly(Operation invocation) {
            return invocation.f().equals(READ);
        }
    }
}
