package io.schism.cli.internal.check;

import io.schism.checkers.history.Operation;
import io.schism.checkers.history.PendingInvocations;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The facts about a history that choosing a model and reporting need, collected in one pass. Not thread-safe. */
final class HistoryProfile {
    private static final Set<String> READS = Set.of("read", "get");
    private static final Set<String> REMOVALS = Set.of("delete", "remove");
    private static final Set<String> TRANSFER_FIELDS = Set.of("from", "to", "amount");
    private static final int MAX_FIELDS = 1_000;

    /** How the operations of one name are used. */
    private static final class Usage {
        final long firstIndex;
        long unfailed;

        @Nullable Operation argument;

        @Nullable Operation result;

        Usage(long firstIndex) {
            this.firstIndex = firstIndex;
        }
    }

    private final Map<String, Usage> usages = new HashMap<>();
    private final Map<String, Operation> fields = new LinkedHashMap<>();
    private final PendingInvocations pending = new PendingInvocations();
    private final ModelGuess.Clues clues = new ModelGuess.Clues();
    private final boolean guessing;
    private long invocations;

    /** Creates an empty profile. If {@code guessing} is true, it also collects the data needed to infer a model. */
    HistoryProfile(boolean guessing) {
        this.guessing = guessing;
    }

    void accept(Operation operation) {
        if (!operation.ofClient()) {
            return;
        }
        Usage usage = usages.computeIfAbsent(operation.f(), f -> new Usage(operation.index()));
        if (operation.type() == Operation.Type.INVOKE) {
            invocations++;
            usage.unfailed++;
            pending.add(operation);
            collectFields(operation);
        } else {
            Operation invocation = pending.complete(operation);
            if (operation.type() == Operation.Type.FAIL) {
                usage.unfailed--;
            } else if (operation.type() == Operation.Type.OK && invocation != null) {
                collectFields(operation);
                collectValues(usage, invocation, operation);
            }
        }
        if (guessing) {
            clues.accept(operation);
        }
    }

    private void collectFields(Operation operation) {
        if (fields.size() >= MAX_FIELDS) {
            return;
        }
        if (!operation.extras().isEmpty()) {
            operation.extras().keySet().forEach(name -> fields.putIfAbsent(name, operation));
        }
        if (operation.f().equals("transfer") && operation.value() instanceof Map<?, ?> transfer) {
            transfer.keySet().stream()
                    .map(String::valueOf)
                    .filter(name -> !TRANSFER_FIELDS.contains(name))
                    .forEach(name -> fields.putIfAbsent(name, operation));
        }
    }

    private static void collectValues(Usage usage, Operation invocation, Operation completion) {
        Object argument = invocation.value();
        Object result = completion.value();
        if (usage.argument == null
                && !isBlank(argument)
                && !"final".equals(argument)
                // Knossos copies the result of a read into its invocation.
                && !(READS.contains(invocation.f()) && Objects.equals(argument, result))) {
            usage.argument = invocation;
        }
        if (usage.result == null
                && !isBlank(result)
                && !Objects.equals(argument, result)
                && !isAcknowledgment(completion)) {
            usage.result = completion;
        }
    }

    private static boolean isBlank(@Nullable Object value) {
        return value == null || value.equals("");
    }

    /** Returns whether the result only confirms success. From a removal, true also says that the entry existed. */
    private static boolean isAcknowledgment(Operation completion) {
        return completion.value() instanceof String text
                ? text.equalsIgnoreCase("ok")
                : Boolean.TRUE.equals(completion.value()) && !REMOVALS.contains(completion.f());
    }

    /** Returns the first invocation or ok completion with each nonstandard field. */
    Map<String, Operation> fields() {
        return fields;
    }

    /** Returns the index of the first operation of this name, or empty if there is none. */
    Optional<Long> firstIndex(String f) {
        return Optional.ofNullable(usages.get(f)).map(usage -> usage.firstIndex);
    }

    /** Returns the first invocation of this name that has an argument and succeeded. */
    Optional<Operation> firstArgument(String f) {
        return Optional.ofNullable(usages.get(f)).map(usage -> usage.argument);
    }

    /** Returns the first ok completion of this name that does more than acknowledge or repeat its invocation. */
    Optional<Operation> firstResult(String f) {
        return Optional.ofNullable(usages.get(f)).map(usage -> usage.result);
    }

    /** Returns the number of client invocations. */
    long invocations() {
        return invocations;
    }

    /** Returns the names of the client operations that may have taken effect. */
    SortedSet<String> names() {
        return usages.entrySet().stream()
                .filter(usage -> usage.getValue().unfailed > 0)
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    ModelGuess.Clues clues() {
        return clues;
    }
}
