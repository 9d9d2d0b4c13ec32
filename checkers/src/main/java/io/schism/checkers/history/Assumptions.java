package io.schism.checkers.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Collects the assumptions made while reading one run from a file, for {@link RecordedHistory}. Not thread-safe. */
final class Assumptions {
    private final List<String> notes = new ArrayList<>();
    private final List<Unmodeled> unmodeled = new ArrayList<>();
    private @Nullable String ambiguity;
    private @Nullable Object initial;
    private boolean realTime = true;

    /** Adds a note for the user: one capitalized sentence without a final period. */
    void note(String message) {
        notes.add(message);
    }

    /** Marks the history file as ambiguous, which makes the verdict unknown. Only the first reason is kept. */
    void markAmbiguous(String reason) {
        if (ambiguity == null) {
            ambiguity = reason;
        }
    }

    void unmodeled(Unmodeled content) {
        unmodeled.add(content);
    }

    void initial(Object value) {
        initial = value;
    }

    void noRealTime() {
        realTime = false;
    }

    RecordedHistory toRecordedHistory(History history, Optional<String> dropped) {
        return new RecordedHistory(
                history, dropped, notes, Optional.ofNullable(ambiguity), initial, realTime, unmodeled);
    }
}
