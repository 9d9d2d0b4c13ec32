package io.schism.checkers.store;

import io.schism.checkers.Anomaly;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Txn;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a store rejects a read as compacted only if it is. Others may compact the store too, so the history
 * does not show the compaction revision. It does bound it: a compaction succeeds only above the previous one, so if
 * revision R was compacted, no later compaction up to R + 1 can succeed.
 *
 * <p>A store that has completed a {@linkplain Compact#physical physical} compaction is held to etcd's stricter rules.
 * It rejects every linearizable read below that revision, and cancels a watch with its exact compaction revision. Other
 * stores may retain more history than required. Not thread-safe.
 */
final class CompactionCheck {
    private final Violations violations;

    /** Maps each compaction in flight to the rejection that rules out its success. */
    private final Map<StoreCall, Rejection> doomed = new HashMap<>();

    private @Nullable Rejection highest;

    /** Maps each compaction in flight to its revision. */
    private final Map<StoreCall, Long> inFlight = new HashMap<>();

    private long compacted;

    /** The highest physical compaction that has succeeded, or null. */
    private @Nullable StoreCall physical;

    private long physicalRevision;

    /** Maps each read in flight that must be rejected to the compaction that has removed its revision. */
    private final Map<StoreCall, StoreCall> lateReads = new HashMap<>();

    /** A read or a watch that failed because its revision was compacted. */
    private record Rejection(StoreCall call, long revision) {}

    CompactionCheck(Violations violations) {
        this.violations = violations;
    }

    /** Returns the highest revision at which, by the requests so far, the store may have been compacted. */
    long possiblyCompacted() {
        return inFlight.values().stream().reduce(compacted, Math::max);
    }

    void invoked(StoreCall call) {
        if (call.request() instanceof Compact compact) {
            inFlight.put(call, compact.at());
            if (highest != null && compact.at() <= highest.revision + 1) {
                doomed.put(call, highest);
            }
        } else if (physical != null
                && call.request() instanceof Get get
                && !get.serializable()
                && get.at() > 0
                && get.at() < physicalRevision) {
            lateReads.put(call, physical);
        }
    }

    void completed(StoreCall call, Operation completion) {
        boolean ok = completion.type() == Operation.Type.OK;
        if (completion.errorKind() == ErrorKind.COMPACTED && readsLatestByNegativeRevision(call.request())) {
            String message = "Latest revision rejected: " + call + " failed as compacted" + violations.at(completion)
                    + ", although a negative revision means the latest";
            violations.add(
                    PendingViolation.of(Anomaly.of("latest-revision-rejected"), call, message, null, call.known()));
        } else if (call.request() instanceof Compact compact) {
            inFlight.remove(call);
            if (!call.failed() || completion.errorKind() == ErrorKind.COMPACTED) {
                compacted = Math.max(compacted, compact.at());
            }
            Rejection rejection = doomed.remove(call);
            if (rejection != null && ok) {
                report(call, rejection);
            }
            if (ok && compact.physical() && compact.at() > physicalRevision) {
                physical = call;
                physicalRevision = compact.at();
            }
        } else if (call.request() instanceof Get get) {
            StoreCall compaction = lateReads.remove(call);
            if (compaction != null && ok) {
                reportServed(call, compaction);
            } else if (completion.errorKind() == ErrorKind.COMPACTED) {
                rejected(call, get.at());
            }
        } else if (physical != null
                && call.request() instanceof Changes watch
                && completion.value() instanceof Map<?, ?> value
                && value.get(StoreChecker.COMPACT_REVISION) instanceof Long revision) {
            cancelled(call, watch, revision);
        }
    }

    /** A stream does not count: a compaction may overtake the revision at which it began. */
    private static boolean readsLatestByNegativeRevision(StoreRequest request) {
        if (request instanceof Txn txn) {
            return txn.otherwise().isEmpty()
                    && !txn.then().isEmpty()
                    && txn.then().stream().allMatch(CompactionCheck::readsLatestByNegativeRevision);
        }
        return request instanceof Get get && get.at() < 0 && !get.streamed();
    }

    private void rejected(StoreCall call, long revision) {
        if (revision > (highest == null ? 0 : highest.revision)) {
            highest = new Rejection(call, revision);
        }
    }

    /** Only a new watch is known to begin at its poll's revision. An older one may have passed idle revisions. */
    private void cancelled(StoreCall poll, Changes watch, long compactRevision) {
        rejected(poll, compactRevision - 1);
        if (watch.newWatch() && compactRevision <= watch.from()) {
            String message = "Watch cancelled wrongly: " + poll + " was cancelled with compact_revision="
                    + compactRevision + violations.at(poll.completion()) + ", which leaves its revisions intact";
            violations.add(
                    PendingViolation.of(Anomaly.of("watch-cancelled-wrongly"), poll, message, null, watch.from()));
        }
    }

    private void reportServed(StoreCall read, StoreCall compaction) {
        String message = "Compacted revision served: " + read + " succeeded" + violations.at(read.completion())
                + ", but " + compaction + " had succeeded" + violations.at(compaction.completion())
                + ", before the request was sent";
        violations.add(PendingViolation.of(Anomaly.COMPACTED_REVISION_SERVED, read, message, null, read.revision())
                .withCall(compaction));
    }

    private void report(StoreCall compaction, Rejection rejection) {
        Operation failure = rejection.call.completion();
        String message = "Wrong compaction revision: " + failure.source() + " rejected revision " + rejection.revision
                + " as compacted" + violations.at(failure) + ", but " + compaction + " succeeded afterwards"
                + violations.at(compaction.completion());
        violations.add(PendingViolation.of(Anomaly.WRONG_RESPONSE, compaction, message, null, compaction.revision())
                .withCall(rejection.call));
    }
}
