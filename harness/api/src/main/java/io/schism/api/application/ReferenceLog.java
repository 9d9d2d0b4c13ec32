package io.schism.api.application;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/** The log of one case, with the responses and states of the reference, which only applies it. Not thread-safe. */
final class ReferenceLog {
    private final List<Played> steps = new ArrayList<>();
    private final List<Applied> entries = new ArrayList<>();
    private final StateFields initialState;

    /** A request with the reference's response. */
    record Exchange(ApplicationRequest request, ApplicationResponse response) {}

    /** An entry, its command unless it is the library's own, and the state after it. */
    record Applied(CommittedEntry entry, Optional<Exchange> command, StateFields state) {}

    /**
     * A step that the leader has taken.
     *
     * @param index the last log index after the step
     * @param description its line in a counterexample, if it is the same on every path
     */
    record Played(CaseStep step, long index, Optional<String> description, Optional<Exchange> query) {}

    ReferenceLog(StateFields initialState) {
        this.initialState = initialState;
    }

    void add(Applied entry) {
        entries.add(entry);
    }

    void add(Played step) {
        steps.add(step);
    }

    List<Played> steps() {
        return steps;
    }

    long lastIndex() {
        return entries.size();
    }

    /** Returns an entry. The first index is 1. */
    Applied at(long index) {
        return entries.get((int) index - 1);
    }

    StateFields stateAt(long index) {
        return index < 1 ? initialState : at(index).state();
    }

    /** Returns the index with this state that is closest to another one. */
    Optional<Long> indexOf(StateFields state, long near) {
        return LongStream.rangeClosed(1, lastIndex())
                .filter(index -> stateAt(index).equals(state))
                .boxed()
                .min(Comparator.comparingLong(index -> Math.abs(index - near)));
    }
}
