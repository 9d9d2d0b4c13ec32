package io.schism.checkers.linear;

import io.schism.checkers.internal.model.RegisterAction;
import io.schism.checkers.internal.model.TransactionAction;
import io.schism.checkers.model.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What one action does to one register, as seen from outside the action. A null value means unset.
 *
 * @param register the name of a register of a transaction, or null for the only register of a key, whose value can grow
 *     by appends
 * @param reads whether the action is legal only if the register holds {@code read} before it
 * @param written the value that the action leaves, or the text that it appends
 */
record RegisterAccess(
        @Nullable Object register,
        boolean reads,
        @Nullable Object read,
        Update update,
        @Nullable Object written) {
    enum Update {
        NONE,
        OVERWRITE,
        APPEND
    }

    /** Returns one access for each register of a transaction, read, write or append; null for other actions. */
    static @Nullable List<RegisterAccess> of(Action action) {
        return switch (action) {
            case TransactionAction transaction -> ofSteps(transaction.steps());
            case RegisterAction.Read read -> List.of(new RegisterAccess(null, true, read.value(), Update.NONE, null));
            case RegisterAction.Write write ->
                List.of(new RegisterAccess(null, false, null, Update.OVERWRITE, write.value()));
            case RegisterAction.Append append ->
                List.of(new RegisterAccess(null, false, null, Update.APPEND, append.text()));
            // No rule of the lookahead relies on an append having taken effect.
            case SkippableAction(RegisterAction.Append append) -> of(append);
            default -> null;
        };
    }

    private static List<RegisterAccess> ofSteps(List<TransactionAction.Step> steps) {
        List<RegisterAccess> accesses = new ArrayList<>(steps.size());
        for (TransactionAction.Step step : steps) {
            int slot = 0;
            while (slot < accesses.size() && !step.register().equals(accesses.get(slot).register)) {
                slot++;
            }
            if (slot == accesses.size()) {
                accesses.add(new RegisterAccess(step.register(), !step.writes(), step.value(), Update.NONE, null));
            }
            if (step.writes()) {
                RegisterAccess first = accesses.get(slot);
                accesses.set(
                        slot,
                        new RegisterAccess(first.register, first.reads, first.read, Update.OVERWRITE, step.value()));
            }
        }
        return accesses;
    }

    /** Returns whether the value is one to which text can be appended. */
    static boolean isText(@Nullable Object value) {
        return value == null || value instanceof String;
    }

    /** Returns whether this access reads, and can follow the value without an overwrite in between. */
    boolean canFollow(@Nullable Object value) {
        if (reads && register == null && read instanceof String text) {
            return value == null || (value instanceof String prefix && text.startsWith(prefix));
        }
        return reads && Objects.equals(read, value);
    }

    /** Returns whether this access reads, and can follow an update of its register without an overwrite in between. */
    boolean canObserve(RegisterAccess other) {
        return other.update == Update.APPEND
                ? read instanceof String text && other.written instanceof String part && text.contains(part)
                : canFollow(other.written);
    }

    /** Returns whether an earlier update of the register must have been overwritten once this access is done. */
    boolean outlives(RegisterAccess other) {
        return update == Update.OVERWRITE || (reads && !canObserve(other));
    }
}
