package io.schism.etcd.internal.report;

import io.schism.checkers.history.Operation;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Revoke;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks the compactions of an {@link EtcdReport}, and its reads of past revisions. Unlike Schism's own histories, a
 * report records every compaction, so a revision is compacted only if a request explains it.
 */
final class ReportedCompactions {
    /** The revisions that the store had certainly and possibly compacted to. */
    private final RunningMaximum certain = new RunningMaximum();

    private final RunningMaximum possible = new RunningMaximum();

    /** The revisions in responses, by the time of the response and of the request. */
    private final RunningMaximum returned = new RunningMaximum();

    private final RunningMaximum requested = new RunningMaximum();

    /** The lowest revision that a request from each time onward found. Times and revisions are negated. */
    private final RunningMaximum foundLater = new RunningMaximum();

    /** The times of indeterminate writes, and of grants, whose leases may expire. Each may add a revision. */
    private final List<Long> unreportedWrites = new ArrayList<>();

    private final Map<Long, ReportedRequest> successes = new HashMap<>();

    ReportedCompactions(List<ReportedRequest> requests) {
        for (ReportedRequest request : requests) {
            boolean ok = request.outcome() == Operation.Type.OK;
            if (request.input() instanceof Compact compact) {
                if (ok) {
                    successes.merge(compact.at(), request, (one, other) -> one.end() <= other.end() ? one : other);
                }
                if (ok || request.rejectedAsCompacted()) {
                    certain.add(request.end(), compact.at());
                }
                if (request.outcome() != Operation.Type.FAIL) {
                    possible.add(request.call(), compact.at());
                }
            } else if (request.outcome() == Operation.Type.INFO || request.input() instanceof Grant) {
                unreportedWrites.add(request.call());
            } else if (ok) {
                returned.add(request.end(), request.revision());
                requested.add(request.call(), request.revision());
                if (!(request.input() instanceof Revoke)) {
                    long found = request.revision() - (request.input() instanceof Put ? 1 : 0);
                    foundLater.add(-request.call(), -found);
                }
            }
        }
    }

    /** Returns a clause that says why the response to a compaction or a read is impossible, if it is. */
    Optional<String> problem(ReportedRequest request) {
        if (request.input() instanceof Compact compact) {
            boolean repeated = request.outcome() == Operation.Type.OK && !request.equals(successes.get(compact.at()));
            return repeated
                    ? Optional.of("succeeded, as did another compaction of revision " + compact.at())
                    : problem(request, compact.at(), compact.at());
        }
        if (request.input() instanceof Get get && get.at() > 0) {
            return problem(request, get.at(), get.at() + 1);
        }
        return request.rejectedAsCompacted() || request.rejectedAsFuture()
                ? Optional.of("names no revision, but was rejected with " + request.error())
                : Optional.empty();
    }

    /** Checks a request for a revision, which must be rejected once the store is compacted to {@code limit}. */
    private Optional<String> problem(ReportedRequest request, long revision, long limit) {
        if (request.rejectedAsCompacted()
                && (possible.upTo(request.end(), -1) < limit || highestRevision(request.end()) < limit)) {
            return Optional.of("was rejected as compacted, but no request had compacted revision " + revision);
        }
        long reached = returned.upTo(request.call() - 1, 1);
        if (request.rejectedAsFuture() && reached >= revision) {
            return Optional.of("was rejected as a future revision, but the store had reached revision " + reached);
        }
        if (request.outcome() != Operation.Type.OK) {
            return Optional.empty();
        }
        long compacted = certain.upTo(request.call() - 1, -1);
        if (compacted >= limit) {
            return Optional.of("succeeded, but the store had been compacted to revision " + compacted);
        }
        return request.input() instanceof Compact && revision > reached && revision > highestRevision(request.end())
                ? Optional.of("succeeded, but the store had not reached revision " + revision)
                : Optional.empty();
    }

    /** Returns an upper bound of the store's revision at this time. */
    private long highestRevision(long time) {
        long written = requested.upTo(time, 1)
                + unreportedWrites.stream().filter(call -> call <= time).count();
        long bound = Math.min(written, -foundLater.upTo(-time - 1, -Long.MAX_VALUE));
        // A stale read is reported as such, and must not put the blame on a compaction.
        return Math.max(bound, returned.upTo(time, 1));
    }

    /** The highest value up to each time. Values may be added in any order. */
    private static final class RunningMaximum {
        private final NavigableMap<Long, Long> increases = new TreeMap<>();

        void add(long time, long value) {
            if (value <= upTo(time, Long.MIN_VALUE)) {
                return;
            }
            increases.put(time, value);
            for (Map.Entry<Long, Long> later = increases.higherEntry(time);
                    later != null && later.getValue() <= value;
                    later = increases.higherEntry(time)) {
                increases.remove(later.getKey());
            }
        }

        long upTo(long time, long ifNone) {
            Map.Entry<Long, Long> last = increases.floorEntry(time);
            return last == null ? ifNone : last.getValue();
        }
    }
}
