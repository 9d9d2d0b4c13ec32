package io.schism.checkers.history;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A history as it was read from a file.
 *
 * @param history the operations
 * @param dropped a phrase that describes the partially written last line that was dropped; empty if there was none
 * @param notes the assumptions made while reading, one sentence each
 * @param ambiguity why the file may have been misinterpreted, and how to fix that; if present, the verdict is unknown
 * @param initial the initial value of every key according to the file's format, or null
 * @param realTime false if the format records no order between operations of different processes
 * @param unmodeled what the file contains but the operations do not represent
 */
public record RecordedHistory(
        History history,
        Optional<String> dropped,
        List<String> notes,
        Optional<String> ambiguity,
        @Nullable Object initial,
        boolean realTime,
        List<Unmodeled> unmodeled) {
    public RecordedHistory {
        Objects.requireNonNull(history, "history");
        Objects.requireNonNull(dropped, "dropped");
        Objects.requireNonNull(ambiguity, "ambiguity");
        notes = List.copyOf(notes);
        unmodeled = List.copyOf(unmodeled);
    }

    /** Creates an unambiguous history in real-time order, whose format implies no initial value. */
    public RecordedHistory(History history, Optional<String> dropped, List<String> notes) {
        this(history, dropped, notes, Optional.empty(), null, true, List.of());
    }

    /** Returns a copy with other operations. */
    public RecordedHistory withHistory(History other) {
        return new RecordedHistory(other, dropped, notes, ambiguity, initial, realTime, unmodeled);
    }

    /** Returns this history without the client operations of these names, and with a note if there were any. */
    public RecordedHistory withoutOperations(Collection<String> names) {
        if (names.isEmpty()) {
            return this;
        }
        List<Operation> kept = new ArrayList<>();
        Set<String> removed = new TreeSet<>();
        for (Operation operation : history.operations()) {
            if (operation.ofClient() && names.contains(operation.f())) {
                removed.add(operation.f());
            } else {
                kept.add(operation);
            }
        }
        List<String> allNotes = new ArrayList<>(notes);
        removed.forEach(f -> allNotes.add("Ignored on request: the operation " + f));
        return new RecordedHistory(History.of(kept), dropped, allNotes, ambiguity, initial, realTime, unmodeled);
    }
}
