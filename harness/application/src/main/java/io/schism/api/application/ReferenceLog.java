package io.schism.api.application;

import io.schism.api.application.StandaloneReplica.SnapshotCopy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The log of one case, with the expected responses and states, and the leader's snapshots. Not thread-safe. */
final class ReferenceLog {
    private final List<Played> steps = new ArrayList<>();
    private final List<Applied> entries = new ArrayList<>();
    private final NavigableMap<Long, StateFields> states = new TreeMap<>();
    private final Map<Long, Sent> snapshots = new HashMap<>();

    /** A request with the expected response. */
    record Exchange(ApplicationRequest request, ApplicationResponse response) {}

    /** An entry, with its command unless it is the library's own. */
    record Applied(CommittedEntry entry, Optional<Exchange> command) {}

    /**
     * A step that the leader has taken.
     *
     * @param index the last log index after the step
     * @param description its line in a counterexample, if it is the same on every path
     */
    record Played(CaseStep.Kind kind, long index, Optional<String> description, Optional<Exchange> query) {}

    /**
     * A snapshot of the leader's.
     *
     * @param overlap the command that the leader applied before it waited for the snapshot, if any
     */
    record Sent(SnapshotCopy snapshot, Optional<String> overlap) {}

    void add(Applied entry) {
        entries.add(entry);
    }

    void add(Played step) {
        steps.add(step);
    }

    /** Records the state at the last index. */
    void add(StateFields state) {
        states.put(lastIndex(), state);
    }

    /** Records the snapshot that the leader was asked for at an index. It may report another one. */
    void add(long requestedAt, SnapshotCopy snapshot) {
        Optional<String> overlap = requestedAt == lastIndex()
                ? Optional.empty()
                : at(lastIndex())
                        .command()
                        .map(command -> "index " + lastIndex() + ": "
                                + command.request().describe());
        snapshots.put(requestedAt, new Sent(snapshot, overlap));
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

    /** Returns the states that were read, by index. */
    NavigableMap<Long, StateFields> states() {
        return states;
    }

    Optional<StateFields> stateAt(long index) {
        return Optional.ofNullable(states.get(index));
    }

    Optional<Sent> snapshotRequestedAt(long index) {
        return Optional.ofNullable(snapshots.get(index));
    }
}
