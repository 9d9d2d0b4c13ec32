package io.schism.cli.internal.check;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Translates Maelstrom's histories into the operations of Schism's workloads: {@code broadcast} becomes {@code add},
 * and an {@code echo} response is reduced to its payload.
 */
final class HistoryTranslator {
    private static final String FINAL = "final";
    static final String ADD = "add";

    private HistoryTranslator() {}

    /** Returns the translated history, or the same history if nothing needs translating. */
    static History translated(History history) {
        List<Operation> translated = new ArrayList<>(history.size());
        boolean foreign = false;
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            if (!operation.ofClient()) {
                translated.add(operation);
            } else if (operation.f().equals("broadcast")) {
                translated.add(operation.withCall(ADD, operation.value()));
                foreign = true;
            } else if (operation.f().equals("echo") && operation.value() instanceof Map<?, ?> message) {
                translated.add(operation.withCall("echo", message.get("echo")));
                foreign = true;
            } else {
                translated.add(operation);
            }
        }
        return foreign ? History.of(translated) : history;
    }

    /** Returns whether {@link #translated} changes a history with this operation. */
    static boolean isForeign(Operation operation) {
        return operation.ofClient()
                && (operation.f().equals("broadcast")
                        || (operation.f().equals("echo") && operation.value() instanceof Map<?, ?>));
    }

    /**
     * Returns the history with each process's last read marked as final. Empty if reads are already marked, or if a
     * reader has not read since the last add.
     */
    static Optional<History> withFinalReads(History history) {
        int lastAddition = History.NONE;
        Set<Integer> readers = new HashSet<>();
        Map<Integer, Integer> last = new HashMap<>();
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            if (operation.ofClient() && operation.f().equals(ADD)) {
                lastAddition = i;
            } else if (operation.f().equals("read") && operation.type() == Operation.Type.INVOKE) {
                if (FINAL.equals(operation.value())) {
                    return Optional.empty();
                }
                readers.add(operation.process());
                last.put(operation.process(), i);
            }
        }
        int after = lastAddition;
        last.values().removeIf(read -> read < after);
        if (lastAddition == History.NONE || last.isEmpty() || last.size() < readers.size()) {
            return Optional.empty();
        }
        List<Operation> marked = new ArrayList<>(history.operations());
        last.values()
                .forEach(read -> marked.set(
                        read,
                        history.get(read).withKeyAndValue(history.get(read).key(), FINAL)));
        return Optional.of(History.of(marked));
    }
}
