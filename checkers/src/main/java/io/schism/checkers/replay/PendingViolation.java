package io.schism.checkers.replay;

import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.History;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A violation that is reported at the end of the check, when the request behind every change is known. The {@code with}
 * methods select what its evidence will show. Not thread-safe.
 */
final class PendingViolation {
    /** The maximum number of keys whose state the evidence shows. */
    private static final int MAX_KEYS = 32;

    private final String title;
    private final int index;
    private final String message;
    private final @Nullable String key;
    private final long revision;
    private final List<Integer> calls = new ArrayList<>();
    private final List<Long> revisions = new ArrayList<>();
    private final List<KeyRange> ranges = new ArrayList<>();
    private final Map<Integer, Long> responses = new LinkedHashMap<>();
    private long lease;

    /**
     * Creates a violation.
     *
     * @param index the index of the offending response in the history
     * @param key the key whose changes before and after the revision are shown, or null
     */
    PendingViolation(String title, int index, String message, @Nullable String key, long revision) {
        this.title = title;
        this.index = index;
        this.message = message;
        this.key = key;
        this.revision = revision;
    }

    String title() {
        return title;
    }

    int index() {
        return index;
    }

    /** Adds the calls at these history indexes to the evidence. */
    PendingViolation withCalls(List<Integer> indexes) {
        calls.addAll(indexes);
        return this;
    }

    /** Adds the response at history index {@code completion} to the evidence, to show the revision that it returned. */
    PendingViolation withResponse(int completion, long returnedRevision) {
        responses.put(completion, returnedRevision);
        return this;
    }

    /** Adds the events of this revision, and the request that caused them, to the evidence. */
    PendingViolation withRevision(long shown) {
        revisions.add(shown);
        return this;
    }

    /** Adds the state of these keys at the revision of the violation to the evidence. */
    PendingViolation withState(List<KeyRange> keys) {
        ranges.addAll(keys);
        return this;
    }

    /** Adds the grant, the last keep-alive and the revocation of this lease to the evidence. */
    PendingViolation withLease(long id) {
        lease = id;
        return this;
    }

    void report(History history, ChangeLog log, ChangeSources sources, LeaseTimes leases, ViolationCollector findings) {
        Witnesses witnesses = new Witnesses(history).call(index);
        calls.forEach(witnesses::call);
        responses.forEach(witnesses::call);
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("revision", revision);
        details.put("failing", history.get(index).index());
        List<Long> shown = new ArrayList<>(revisions);
        if (key != null) {
            details.put("key", key);
            Entry last = log.lastChange(key, revision);
            Entry next = log.nextChange(key, revision);
            if (last != null) {
                shown.add(last.modRevision());
            }
            if (next != null) {
                shown.add(next.modRevision());
            }
        }
        for (long each : shown) {
            int writer = sources.writerOf(each);
            if (writer >= 0) {
                witnesses.call(writer);
            }
            witnesses.call(log.deliveredAt(each), each);
        }
        ranges.stream()
                .flatMap(range -> log.lastChanges(range, revision).stream())
                .limit(MAX_KEYS)
                .forEach(change -> witnesses.call(log.deliveredAt(change.modRevision()), change.modRevision()));
        if (lease != 0) {
            details.put("lease", lease);
            leases.witnesses(lease, index).forEach(witnesses::call);
        }
        findings.add(title, message, witnesses.operations(), details);
    }
}
