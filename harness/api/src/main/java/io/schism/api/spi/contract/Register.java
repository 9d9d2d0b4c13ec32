package io.schism.api.spi.contract;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.NotAppliedException;
import io.schism.checkers.history.ErrorKind;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.KeyValue.Versioned;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The operations of the {@code register} workload on either kind of client. Values are returned as text, and failures
 * are thrown as {@link StoreException}.
 */
interface Register {
    int SERIES_LENGTH = 20;

    Optional<String> read(String key);

    void write(String key, long value);

    boolean compareAndSet(String key, long expected, long replacement);

    /** Returns the register of a session, or skips the check if the session has none. */
    static Register of(Session session, Probe probe) {
        Set<Class<?>> declared = probe.contract().database().capabilities();
        if (declared.contains(KeyValue.class)) {
            return new Typed(session.require(KeyValue.class), probe);
        }
        String workload = probe.contract().workload().name();
        if (!declared.contains(ClusterClient.class) || !Contract.WORKLOADS.contains(workload)) {
            throw CheckEnded.skipped(
                    "needs KeyValue, or a ClusterClient with one of " + String.join(", ", Contract.WORKLOADS));
        }
        Untyped calls = new Untyped(session.require(ClusterClient.class), probe);
        return switch (workload) {
            case "register" -> calls;
            case "counter" -> new Counting(calls);
            default -> new Growing(calls, workload.equals("set"));
        };
    }

    /** Describes the result of a read unless it is the expected one. */
    default Optional<String> mismatch(String key, String expected) {
        Optional<String> actual = read(key);
        return actual.equals(Optional.of(expected))
                ? Optional.empty()
                : Optional.of("returned " + actual.orElse("nothing") + ", but should return " + expected);
    }

    /** Makes a series of writes, and returns a function that describes a {@link #mismatch} if one is not visible. */
    default Function<Register, Optional<String>> writeSeries(String prefix) {
        List<String> keys = IntStream.range(0, SERIES_LENGTH)
                .mapToObj(i -> prefix + "-" + i)
                .toList();
        keys.forEach(key -> write(key, 7));
        return later ->
                keys.stream().flatMap(key -> later.mismatch(key, "7").stream()).findFirst();
    }

    /** Uses a counter. A product may have only one and ignore the key, so no check may expect a key to be new. */
    record Counting(Untyped calls) implements Register {
        @Override
        public Optional<String> read(String key) {
            throw CheckEnded.skipped("a counter cannot show a single write");
        }

        @Override
        public void write(String key, long value) {
            var _ = calls.invoke("add", key, value);
        }

        @Override
        public boolean compareAndSet(String key, long expected, long replacement) {
            throw CheckEnded.skipped("the workload has no compare-and-set");
        }

        @Override
        public Function<Register, Optional<String>> writeSeries(String key) {
            long least = sum(key) + SERIES_LENGTH;
            IntStream.range(0, SERIES_LENGTH).forEach(i -> write(key, 1));
            return later -> Optional.of(((Counting) later).sum(key))
                    .filter(sum -> sum < least)
                    .map(sum -> "returned " + sum + ", but should return at least " + least);
        }

        private long sum(String key) {
            return ((Number) calls.invoke("read", key).orElse(0)).longValue();
        }
    }

    /** Uses a set or a list: a write adds an element, and a read returns the elements, separated by commas. */
    record Growing(Untyped calls, boolean isSet) implements Register {
        @Override
        public Optional<String> read(String key) {
            Optional<Object> value = isSet
                    ? calls.invoke("read", key)
                    : calls.invoke("txn", List.of(Arrays.asList("r", key, null)))
                            .map(results ->
                                    results instanceof List<?> list && list.size() == 1 ? list.get(0) : results);
            Collection<?> elements = (Collection<?>) value.orElse(List.of());
            Stream<String> texts = elements.stream().map(String::valueOf);
            return (isSet ? texts.sorted() : texts).reduce((left, right) -> left + "," + right);
        }

        @Override
        public void write(String key, long value) {
            var _ = isSet
                    ? calls.invoke("add", key, value)
                    : calls.invoke("txn", List.of(List.of("append", key, value)));
        }

        @Override
        public boolean compareAndSet(String key, long expected, long replacement) {
            throw CheckEnded.skipped("the workload has no compare-and-set");
        }
    }

    /** Uses the {@link KeyValue} capability. */
    record Typed(KeyValue store, Probe probe) implements Register {
        @Override
        public Optional<String> read(String key) {
            return probe.bounded("a read", () -> store.get(key)).map(Versioned::value);
        }

        @Override
        public void write(String key, long value) {
            var _ = probe.bounded("a write", () -> store.put(key, Long.toString(value)));
        }

        @Override
        public boolean compareAndSet(String key, long expected, long replacement) {
            return probe.bounded(
                    "a compare-and-set",
                    () -> store.compareAndSet(key, Long.toString(expected), Long.toString(replacement)));
        }
    }

    /** Uses a {@link ClusterClient}, the types of whose responses an earlier check has verified. */
    record Untyped(ClusterClient client, Probe probe) implements Register {
        @Override
        public Optional<String> read(String key) {
            return invoke("read", key).map(String::valueOf);
        }

        @Override
        public void write(String key, long value) {
            var _ = invoke("write", key, value);
        }

        @Override
        public boolean compareAndSet(String key, long expected, long replacement) {
            return invoke("cas", key, expected, replacement).equals(Optional.of(true));
        }

        private Optional<Object> invoke(String operation, Object... arguments) {
            return probe.bounded("a " + operation, () -> {
                try {
                    return Optional.ofNullable(client.invoke(operation, List.of(arguments)));
                } catch (NotAppliedException e) {
                    if (operation.equals("cas") && e.kind() == ErrorKind.PRECONDITION_FAILED) {
                        return Optional.<Object>of(false);
                    }
                    throw new StoreException(Kind.NOT_SENT, String.valueOf(e.getMessage()), e);
                } catch (Exception e) {
                    throw new StoreException(Kind.OTHER, e.toString(), e);
                }
            });
        }
    }
}
