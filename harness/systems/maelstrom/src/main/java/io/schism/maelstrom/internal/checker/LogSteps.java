package io.schism.maelstrom.internal.checker;

import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.Literal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The sends and polls of one invocation or completion, in either notation of {@link ReplicatedLog}.
 *
 * @param sends the messages sent, in order
 * @param polled the messages polled, in order; each has an offset
 */
record LogSteps(List<Entry> sends, List<Entry> polled) {
    private static final Set<String> NAMES = Set.of("send", "poll", "txn");

    /** A message in the log of one key. Keys are strings, because those of a poll's map always are. */
    record Message(String key, @Nullable Object content) {
        @Override
        public String toString() {
            return "message " + Literal.of(content) + " of key " + key;
        }
    }

    /** A message, and its offset if the operation reports one. */
    record Entry(Message message, @Nullable Long offset) {}

    /** Returns whether the operation is in Jepsen's notation: a list of micro-operations. */
    static boolean isTransaction(Operation operation) {
        return operation.ofClient()
                && NAMES.contains(operation.f())
                && operation.value() instanceof List<?> steps
                && !steps.isEmpty()
                && steps.get(0) instanceof List<?>;
    }

    /** Parses an operation, and reports to {@code findings} what it cannot parse. */
    static LogSteps of(Operation operation, ViolationCollector findings) {
        LogSteps steps = new LogSteps(new ArrayList<>(), new ArrayList<>());
        Object value = operation.value();
        if (isTransaction(operation) && value instanceof List<?> transaction) {
            for (Object step : transaction) {
                if (!(step instanceof List<?> parts && steps.add(parts))) {
                    findings.undecidable(
                            operation,
                            "micro-operation " + Literal.of(step)
                                    + " is neither [send key message] nor [poll {key [[offset message] …]}]");
                }
            }
            return steps;
        }
        boolean ok = operation.type() == Operation.Type.OK;
        if (!operation.ofClient() || !(ok || operation.type() == Operation.Type.INVOKE)) {
            return steps;
        }
        if (operation.f().equals("send") && !(value instanceof List<?> send && steps.addSend(send, ok))) {
            findings.malformed(operation, "a send needs a key and a message");
        } else if (operation.f().equals("poll") && ok && !steps.addPoll(value)) {
            findings.malformed(operation, "a poll must return [offset, message] pairs");
        } else if (operation.f().equals("txn") && !List.of().equals(value)) {
            findings.undecidable(operation, "a transaction must be a list of micro-operations");
        }
        return steps;
    }

    private boolean add(List<?> step) {
        if (step.size() == 3 && "send".equals(step.get(0))) {
            return addSend(step.subList(1, 3), true);
        }
        return !step.isEmpty()
                && "poll".equals(step.get(0))
                && (step.size() == 1 || (step.size() == 2 && addPoll(step.get(1))));
    }

    private boolean addSend(List<?> send, boolean mayHaveOffset) {
        if (send.size() != 2 || send.get(0) == null) {
            return false;
        }
        String key = String.valueOf(send.get(0));
        if (mayHaveOffset && send.get(1) instanceof List<?> pair && pair.size() == 2) {
            sends.add(new Entry(new Message(key, pair.get(1)), pair.get(0) instanceof Long offset ? offset : null));
            return pair.get(0) == null || pair.get(0) instanceof Long;
        }
        sends.add(new Entry(new Message(key, send.get(1)), null));
        return true;
    }

    private boolean addPoll(@Nullable Object result) {
        if (!(result instanceof Map<?, ?> logs)) {
            return result == null;
        }
        for (Map.Entry<?, ?> log : logs.entrySet()) {
            if (!(Objects.requireNonNullElse(log.getValue(), List.of()) instanceof List<?> entries)) {
                return false;
            }
            for (Object entry : entries) {
                if (!(entry instanceof List<?> pair && pair.size() == 2 && pair.get(0) instanceof Long offset)) {
                    return false;
                }
                polled.add(new Entry(new Message(String.valueOf(log.getKey()), pair.get(1)), offset));
            }
        }
        return true;
    }

    /** Returns the keys in a list, such as the value of an {@code assign}. */
    static Set<String> keys(@Nullable Object value) {
        return value instanceof List<?> keys
                ? keys.stream().map(String::valueOf).collect(Collectors.toSet())
                : Set.of();
    }

    /** Returns the keys that the consumer group moved to or from the consumer during the operation. */
    static Set<String> rebalancedKeys(Operation operation) {
        Set<String> keys = new HashSet<>();
        collectKeys(operation.extras().get("rebalance-log"), keys);
        return keys;
    }

    private static void collectKeys(@Nullable Object events, Set<String> into) {
        if (events instanceof List<?> list) {
            list.forEach(event -> collectKeys(event, into));
        } else if (events instanceof Map<?, ?> event) {
            into.addAll(keys(event.get("keys")));
            event.values().forEach(nested -> collectKeys(nested, into));
        }
    }
}
