package io.schism.checkers.txn;

import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.PendingInvocations;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.txn.AppendMonitor.Suspect;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The transactions up to a {@link Suspect} that use its key, or ran near it or near the key's last append. Every
 * dependency among them also holds in the whole history, so an anomaly in the excerpt refutes strict serializability.
 * The exception is an element without an append, which counts only if {@link #hasAllAppends} holds. Not thread-safe.
 */
final class AppendExcerpt {
    /** The distance in operations that counts as near. */
    private static final long MARGIN = 2_000;

    private static final long BYTES_PER_TRANSACTION = 800;

    private final Suspect suspect;
    private final List<Operation> operations = new ArrayList<>();
    private final PendingInvocations pending = new PendingInvocations();
    private boolean anyDeleted;

    AppendExcerpt(Suspect suspect, HistoryArchive archive, BudgetMeter meter) {
        this.suspect = suspect;
        archive.read(Math.max(0, suspect.firstUse() - MARGIN), suspect.index() + 1, operation -> {
            meter.work(8);
            if (operation.index() > 0 && archive.deleted(operation.index() - 1)) {
                anyDeleted = true;
                operations.removeAll(new HashSet<>(pending.remaining()));
                pending.clear();
            }
            if (operation.type() != Operation.Type.INVOKE) {
                if (pending.complete(operation) != null) {
                    operations.add(operation);
                }
            } else if (operation.ofClient() && isRelevant(operation)) {
                meter.allocate(BYTES_PER_TRANSACTION);
                pending.add(operation);
                operations.add(operation);
            }
        });
    }

    History history() {
        return History.of(operations);
    }

    boolean hasAllAppends(@Nullable Object key) {
        return !anyDeleted && Objects.equals(key, suspect.key());
    }

    private boolean isRelevant(Operation invocation) {
        return suspect.index() - invocation.index() <= MARGIN
                || Math.abs(suspect.lastAppend() - invocation.index()) <= MARGIN
                || (invocation.value() instanceof List<?> steps
                        && steps.stream()
                                .map(step -> TransactionReader.keyOf(invocation, (List<?>) step))
                                .anyMatch(key -> Objects.equals(key, suspect.key())));
    }
}
