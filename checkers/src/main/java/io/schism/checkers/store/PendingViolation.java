package io.schism.checkers.store;

import io.schism.checkers.Anomaly;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A violation that is reported at the end of the check, when its operations are read from the archive. The {@code with}
 * methods select what its evidence will show. Not thread-safe.
 */
final class PendingViolation {
    /** The order of the report. Ties keep the order of detection. */
    static final Comparator<PendingViolation> ORDER = Comparator.comparing(PendingViolation::stage)
            .thenComparingLong(violation -> violation.position)
            .thenComparing(violation -> violation.secondary);

    /** The maximum number of keys whose state the evidence shows. */
    private static final int MAX_KEYS = 32;

    /** The kinds of rules, in the order of the report: a defect of the log comes before what follows from it. */
    enum Stage {
        ROLLBACK,
        DELIVERY,
        DIVERGENCE,
        CONTINUITY,
        FILTERED_WATCH,
        RESPONSE,
        /** Released etcd has these bugs of leases and locks. They come last, so that they hide no other violation. */
        LEASE
    }

    private final Stage stage;
    private final long position;
    private final Anomaly anomaly;
    private final String message;
    private final Map<String, @Nullable Object> details = new LinkedHashMap<>();
    private final Witnesses witnesses = new Witnesses();
    private final List<Revision> revisions = new ArrayList<>();
    private final List<KeyRange> ranges = new ArrayList<>();
    private boolean secondary;
    private @Nullable String key;
    private boolean keyOnlyIfChanged;
    private long revision;
    private boolean captured;

    /**
     * Creates a violation without evidence.
     *
     * @param position the history index or revision that orders the violations of a stage
     */
    PendingViolation(Stage stage, long position, Anomaly anomaly, String message) {
        this.stage = stage;
        this.position = position;
        this.anomaly = anomaly;
        this.message = message;
    }

    /**
     * Creates a violation of a response.
     *
     * @param key the key whose changes before and after the revision are shown, or null
     */
    static PendingViolation of(Anomaly anomaly, StoreCall call, String message, @Nullable String key, long revision) {
        boolean released = List.of(Anomaly.LEASE_EXPIRED_EARLY, RevokedLeases.RENEWED, AbandonedLocks.LEFT_BEHIND)
                .contains(anomaly);
        Stage stage = released ? Stage.LEASE : Stage.RESPONSE;
        PendingViolation violation =
                new PendingViolation(stage, call.completion().index(), anomaly, message);
        violation.key = key;
        violation.revision = revision;
        return violation
                .withDetail("revision", revision)
                .withDetail("failing", call.completion().index())
                .withCall(call);
    }

    /** Creates a violation of a change in the log, whose offending response is the one that delivered it. */
    static PendingViolation ofChange(Anomaly anomaly, Revision revision, String message, Entry change) {
        return of(anomaly, revision.delivery(), message, change.key(), revision.number() - 1)
                .withRevision(revision)
                .secondary();
    }

    Stage stage() {
        return stage;
    }

    Anomaly anomaly() {
        return anomaly;
    }

    String message() {
        return message;
    }

    Map<String, @Nullable Object> details() {
        return details;
    }

    /** Reports this violation after the others of the same response. */
    PendingViolation secondary() {
        secondary = true;
        return this;
    }

    PendingViolation withDetail(String name, Object value) {
        details.put(name, value);
        return this;
    }

    PendingViolation withCall(StoreCall call) {
        witnesses.call(call);
        return this;
    }

    /** Adds a response to the evidence, to show the revision that it returned or delivered. */
    PendingViolation withResponse(StoreCall call, long shownRevision) {
        witnesses.call(call, shownRevision);
        return this;
    }

    /** Adds a watch response to the evidence, with all its events. */
    PendingViolation withWholeResponse(StoreCall poll) {
        witnesses.whole(poll);
        return this;
    }

    /** Adds the events of this revision, and the request that caused them, to the evidence. */
    PendingViolation withRevision(@Nullable Revision shown) {
        if (shown != null) {
            revisions.add(shown);
        }
        return this;
    }

    /** Adds the state of these keys at the revision of the violation to the evidence. */
    PendingViolation withState(List<KeyRange> keys) {
        ranges.addAll(keys);
        return this;
    }

    /** Shows the key only if it changed after the revision, which is the change that a stale read missed. */
    PendingViolation withKeyOnlyIfChanged() {
        keyOnlyIfChanged = true;
        return this;
    }

    /** Adds the calls that concern a lease to the evidence. */
    PendingViolation withLease(long id, List<StoreCall> calls) {
        calls.forEach(witnesses::call);
        return withDetail("lease", id);
    }

    /** Takes what the evidence needs from the log if that would be lost by raising the floor to the given revision. */
    void capture(ChangeLog log, long newFloor) {
        if (captured || revision >= newFloor) {
            return;
        }
        captured = true;
        if (key != null && (!keyOnlyIfChanged || log.nextChange(key, revision) != null)) {
            details.put("key", key);
            withRevision(log.lastChange(key, revision));
            withRevision(log.nextChange(key, revision));
        }
        ranges.stream()
                .flatMap(range -> log.lastChanges(range, revision))
                .limit(MAX_KEYS)
                .forEach(change -> witnesses.call(change.delivery(), change.number()));
    }

    /** Returns the calls to show. Call at the end, when the writer of every revision is known. */
    Witnesses witnesses() {
        for (Revision each : revisions) {
            StoreCall writer = each.writer();
            if (writer != null) {
                witnesses.call(writer);
            }
            witnesses.call(each.delivery(), each.number());
        }
        return witnesses;
    }
}
