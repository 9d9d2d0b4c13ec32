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
import java.util.stream.Stream;

/**
 * The operations of the {@code register} workload on either kind of client. Values are returned as text, and failures
 * are thrown as {@link StoreException}.
 */
interface Register {
    Optional<String> read(String key);

    void write(String key, long value);

    boolean compareAndSet(String key, long expected, long replacement);

    /** Returns the register of a session, or skips the check if the session has none. */
    static Register of(Session session, Probe probe) {
        Set<Class<?>> declared = probe.contract().database().capabilities();
        if (declared.contains(KeyValue.class)) {
            return new Typed(session.require(KeyValue.class), probe);
        }
        if (declared.contains(ClusterClient.class)
                && probe.contract().workload().equals("register")) {
            return new Untyped(session.require(ClusterClient.class), probe);
        }
        if (declared.contains(ClusterClient.class)
                && Set.of("set", "append").contains(probe.contract().workload())) {
            return new Growing(
                    new Untyped(session.require(ClusterClient.class), probe),
                    probe.contract().workload().equals("set"));
        }
        throw CheckEnded.skipped("needs KeyValue, or a ClusterClient and the register, set or append workload");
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
            if (!(value.orElse(List.of()) instanceof Collection<?> elements)) {
                throw Untyped.wrongType("a read", value, "a collection of numbers");
            }
            Stream<String> texts = elements.stream().map(String::valueOf);
            return (isSet ? texts.sorted() : texts).reduce((left, right) -> left + "," + right);
        }

        @Override
        public void write(String key, long value) {
            var unused = isSet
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
            var unused = probe.bounded("a write", () -> store.put(key, Long.toString(value)));
        }

        @Override
        public boolean compareAndSet(String key, long expected, long replacement) {
            return probe.bounded(
                    "a compare-and-set",
                    () -> store.compareAndSet(key, Long.toString(expected), Long.toString(replacement)));
        }
    }

    /** Uses a {@link ClusterClient}, and checks the types of its responses. */
    record Untyped(ClusterClient client, Probe probe) implements Register {
        @Override
        public Optional<String> read(String key) {
            Optional<Object> value = invoke("read", key);
            if (value.isPresent() && !(value.get() instanceof Number)) {
                throw wrongType("read", value, "a number, or null for a missing key");
            }
            return value.map(String::valueOf);
        }

        @Override
        public void write(String key, long value) {
            var unused = invoke("write", key, value);
        }

        @Override
        public boolean compareAndSet(String key, long expected, long replacement) {
            Optional<Object> result = invoke("cas", key, expected, replacement);
            if (result.orElse(null) instanceof Boolean replaced) {
                return replaced;
            }
            throw wrongType("cas", result, "a Boolean");
        }

        private static CheckEnded wrongType(String operation, Optional<Object> value, String expected) {
            return CheckEnded.failed(operation + " returned "
                    + value.map(each -> "the " + each.getClass().getSimpleName() + " " + each)
                            .orElse("null")
                    + "; return " + expected);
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
