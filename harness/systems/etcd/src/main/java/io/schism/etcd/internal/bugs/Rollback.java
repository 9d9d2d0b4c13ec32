package io.schism.etcd.internal.bugs;

import io.schism.api.bugs.Violation;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.FaultPeriod.Family;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.results.RecordedCall;
import io.schism.results.RunRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The revisions that a store went through twice, because a power failure lost its last changes. Checkers see a mix of two
 * histories there, and so misjudge these revisions, and each key that they changed until it is written again.
 *
 * @param first the lowest revision that was returned after the failure
 * @param last the highest revision that was returned before it
 */
record Rollback(long first, long last) {

    private record Change(String key, long revision) {}

    /** Returns whether a violation is a reused revision, or follows from one. */
    static boolean explains(Violation violation) {
        if (reusesRevision(violation.evidence())) {
            return true;
        }
        RunRecord run = violation.run();
        List<RecordedCall> calls = Stream.ofNullable(run.result())
                .flatMap(CheckResult::allEvidence)
                .filter(Rollback::reusesRevision)
                .flatMap(reuse -> RecordedCall.of(reuse.operations(), run.history()).stream())
                .collect(Collectors.toCollection(ArrayList::new));
        if (calls.isEmpty()) {
            return false;
        }
        calls.addAll(RecordedCall.of(run.history()));
        List<Rollback> rollbacks = run.faults().stream()
                .filter(fault -> fault.is(Family.POWER) && fault.begun() != null)
                .map(fault -> at(fault.start(), calls))
                .toList();
        List<Long> revisions = revisions(violation);
        return rollbacks.stream().anyMatch(rollback -> revisions.stream().anyMatch(rollback::contains))
                || revisions.stream().anyMatch(revision -> concernsMisjudgedKey(violation, revision, rollbacks, calls));
    }

    private static boolean reusesRevision(Evidence evidence) {
        return evidence.anomaly().equals(Anomaly.REVISION_REUSED);
    }

    private static Rollback at(long failure, List<RecordedCall> calls) {
        long first = Long.MAX_VALUE;
        long last = 0;
        for (RecordedCall call : calls) {
            long revision = revision(call);
            if (revision > 0 && Objects.requireNonNull(call.completion()).time() <= failure) {
                last = Math.max(last, revision);
            } else if (revision > 0
                    && call.start() > failure
                    && !call.invocation().f().equals("changes")) {
                first = Math.min(first, revision);
            }
        }
        return new Rollback(first, last);
    }

    private boolean contains(long revision) {
        return first <= revision && revision <= last;
    }

    private static List<Long> revisions(Violation violation) {
        Evidence.Subject subject = violation.evidence().subject();
        List<Long> named = Stream.concat(subject.revision().stream(), subject.revisions().orElse(List.of()).stream())
                .toList();
        return named.isEmpty()
                ? ServerSymptom.offending(violation).map(Rollback::revision).stream()
                        .toList()
                : named;
    }

    /** Returns whether the last change of a key in question, before a revision, is among the reused revisions. */
    private static boolean concernsMisjudgedKey(
            Violation violation, long revision, List<Rollback> rollbacks, List<RecordedCall> calls) {
        List<Change> changes = calls.stream().flatMap(Rollback::changes).toList();
        List<KeyRange> keys = keys(violation, revision, changes).toList();
        Map<String, Long> lastChanges = changes.stream()
                .filter(change ->
                        change.revision < revision && keys.stream().anyMatch(range -> range.contains(change.key)))
                .collect(Collectors.toMap(Change::key, Change::revision, Math::max));
        return rollbacks.stream()
                .anyMatch(rollback -> lastChanges.values().stream().anyMatch(rollback::contains));
    }

    /** Returns the key that the checker names, or else those of the offending request and of the revision. */
    private static Stream<KeyRange> keys(Violation violation, long revision, List<Change> changes) {
        if (violation.evidence().subject().key().orElse(null) instanceof String key) {
            return Stream.of(KeyRange.one(key));
        }
        return Stream.concat(
                ServerSymptom.offending(violation).map(call -> ServerSymptom.request(call.invocation())).stream()
                        .flatMap(ServerSymptom::keys),
                changes.stream().filter(change -> change.revision == revision).map(change -> KeyRange.one(change.key)));
    }

    /** Returns the changes that a call of the {@code store}, {@code watch} or {@code kubernetes} workload reveals. */
    private static Stream<Change> changes(RecordedCall call) {
        if (call.completion() == null || !(call.completion().value() instanceof Map<?, ?> response)) {
            return Stream.empty();
        }
        List<Change> changes = new ArrayList<>();
        Stream.concat(elements(response, "changes"), elements(response, "entries"))
                .forEach(entry -> {
                    if (entry instanceof List<?> fields
                            && fields.size() > 1
                            && fields.get(1) instanceof Long revision) {
                        changes.add(new Change(String.valueOf(fields.get(0)), revision));
                    }
                });

        if (call.invocation().f().equals("put")
                && ServerSymptom.request(call.invocation()) instanceof StoreRequest.Put put) {
            changes.add(new Change(put.key(), revision(call)));
        }
        return changes.stream();
    }

    /** Returns the revision of a successful response, or 0. */
    private static long revision(RecordedCall call) {
        if (call.outcome() != Operation.Type.OK) {
            return 0;
        }
        return Objects.requireNonNull(call.completion()).value() instanceof Map<?, ?> response
                        && response.get("revision") instanceof Long revision
                ? revision
                : call.revision();
    }

    private static Stream<?> elements(@Nullable Object json, String field) {
        return json instanceof Map<?, ?> map && map.get(field) instanceof List<?> list ? list.stream() : Stream.empty();
    }
}
