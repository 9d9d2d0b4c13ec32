package io.schism.checkers.store;

import io.schism.checkers.Anomaly;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.store.StoreRequest.Append;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse.DeleteResult;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.PutResult;
import io.schism.checkers.store.StoreResponse.TxnResult;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the responses after the end of the {@link ChangeLog}, where the state cannot be replayed: watches missed some
 * revisions, or a restore skipped them. It checks only rules that must hold no matter what happened in the gap:
 *
 * <ul>
 *   <li>a returned entry is not older than any known change of its key up to the revision of the response;
 *   <li>an entry's version and create_revision are consistent with the previous known change of its key;
 *   <li>a key is not absent unless a delete or a lease can have removed it;
 *   <li>a watch delivers every acknowledged write in the revisions that it covers;
 *   <li>no two writes share a revision, no write appears at a second revision, and no failed write appears at all.
 * </ul>
 *
 * <p>These rules need the whole history, which is read from the archive at the end. Not thread-safe.
 */
final class GapCheck {
    private static final int WORK_PER_STEP = 16;

    private final History history;
    private final long end;
    private final ViolationCollector findings;
    private final LongFunction<String> times;
    private final BudgetMeter meter;

    /** The changes made by acknowledged writes, by key and then by revision. */
    private final NavigableMap<String, NavigableMap<Long, Change>> acknowledged = new TreeMap<>();

    /** The changes that a read or a watch returned, by key and then by revision. */
    private final Map<String, NavigableMap<Long, Change>> observed = new HashMap<>();

    private final NavigableMap<Long, List<Change>> byRevision = new TreeMap<>();

    /** Maps each key and value to the indexes of the invocations that tried to put that value. */
    private final Map<List<String>, Set<Integer>> writers = new HashMap<>();

    private final Set<String> leased = new HashSet<>();
    /** The keys whose values do not identify their writers. */
    private final Set<String> appended = new HashSet<>();

    private final NavigableMap<Long, List<KeyRange>> deletes = new TreeMap<>();

    /** Maps each invocation index to the keys that an indeterminate request may have deleted. */
    private final NavigableMap<Integer, List<KeyRange>> possibleDeletes = new TreeMap<>();

    private final Set<List<Object>> reported = new HashSet<>();

    /**
     * A change of a key, as shown by the response at history index {@code source}. The {@code entry} is null if that
     * response only acknowledges a write.
     */
    private record Change(
            String key,
            long revision,
            boolean deletion,
            @Nullable Entry entry,
            int source) {}

    /** A successful call, or one step of a transaction, with the history index and the revision of its response. */
    private record Step(int index, long revision, boolean changed, StoreRequest request, StoreResponse response) {
        /** Returns the revision whose state the step read. */
        long base() {
            return request instanceof Get get && get.at() > 0 ? get.at() : changed ? revision - 1 : revision;
        }

        /** Returns the entries that the step read, except those that its own transaction wrote. */
        List<Entry> entries() {
            List<Entry> entries = List.of();
            if (response instanceof WatchResponse watchResponse) {
                return watchResponse.changes();
            } else if (response instanceof GetResult found) {
                entries = found.entries();
            } else if (response instanceof DeleteResult deleted) {
                entries = deleted.previous();
            } else if (response instanceof PutResult written && written.previous() != null) {
                entries = List.of(written.previous());
            }
            return entries.stream()
                    .filter(entry -> !changed || entry.modRevision() != revision)
                    .toList();
        }
    }

    /** Prepares a check of the revisions after {@code end}. */
    GapCheck(History history, long end, ViolationCollector findings, LongFunction<String> times, BudgetMeter meter) {
        this.times = times;
        this.history = history;
        this.end = end;
        this.findings = findings;
        this.meter = meter;
    }

    void run() {
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < history.size(); i++) {
            meter.work(WORK_PER_STEP);
            Operation operation = history.get(i);
            try {
                if (operation.ofClient() && operation.type() == Operation.Type.INVOKE) {
                    invoked(i, request(i));
                } else if (operation.ofClient() && operation.type() == Operation.Type.OK) {
                    StoreRequest request = request(history.pairOf(i));
                    StoreResponse response = StoreResponse.of(request, operation.value());
                    flatten(new Step(i, response.revision(), response.changed(), request, response), steps::add);
                }
            } catch (IllegalArgumentException e) {
                findings.malformed(operation, String.valueOf(e.getMessage()));
            }
        }
        steps.removeIf(step -> step.revision() == 0 && !(step.response() instanceof WatchResponse));
        steps.forEach(this::recordChanges);
        steps.forEach(this::check);
    }

    private StoreRequest request(int invocation) {
        return StoreRequest.of(
                history.get(invocation).f(), history.get(invocation).value());
    }

    private Operation.Type outcome(int invocation) {
        int completion = history.pairOf(invocation);
        return completion == History.NONE
                ? Operation.Type.INFO
                : history.get(completion).type();
    }

    private void invoked(int index, StoreRequest request) {
        if (request instanceof Txn txn) {
            Stream.concat(txn.then().stream(), txn.otherwise().stream()).forEach(step -> invoked(index, step));
        } else if (request instanceof Put put) {
            writers.computeIfAbsent(List.of(put.key(), put.value()), each -> new HashSet<>())
                    .add(index);
            if (put.lease() != 0) {
                leased.add(put.key());
            }
            if (put.keep() == Keep.VALUE) {
                appended.add(put.key());
            }
        } else if (request instanceof Append append) {
            appended.add(append.key());
        } else if (request instanceof Delete delete && outcome(index) == Operation.Type.INFO) {
            possibleDeletes.computeIfAbsent(index, each -> new ArrayList<>()).add(delete.keys());
        }
    }

    private static void flatten(Step step, Consumer<Step> steps) {
        if (step.request() instanceof Txn txn && step.response() instanceof TxnResult decided) {
            List<StoreRequest> branch = decided.succeeded() ? txn.then() : txn.otherwise();
            for (int i = 0; i < branch.size(); i++) {
                StoreResponse response = decided.responses().get(i);
                flatten(new Step(step.index(), step.revision(), step.changed(), branch.get(i), response), steps);
            }
        } else {
            steps.accept(step);
        }
    }

    private void recordChanges(Step step) {
        meter.work(WORK_PER_STEP);
        for (Entry entry : step.entries()) {
            // A transaction can change a key twice in one revision. The last event is the one that stays.
            observed.computeIfAbsent(entry.key(), key -> new TreeMap<>())
                    .merge(
                            entry.modRevision(),
                            new Change(entry.key(), entry.modRevision(), entry.deleted(), entry, step.index()),
                            (old, next) -> old.source() == next.source() ? next : old);
        }
        if (step.request() instanceof Put put) {
            acknowledge(put.key(), false, step);
        } else if (step.request() instanceof Append append) {
            acknowledge(append.key(), false, step);
        } else if (step.request() instanceof Delete delete && step.response().changed()) {
            deletes.computeIfAbsent(step.revision(), each -> new ArrayList<>()).add(delete.keys());
            if (delete.keys().end() == null) {
                acknowledge(delete.keys().first(), true, step);
            } else {
                step.entries().forEach(entry -> acknowledge(entry.key(), true, step));
            }
        }
    }

    private void acknowledge(String key, boolean deletion, Step step) {
        Change change = new Change(key, step.revision(), deletion, null, step.index());
        acknowledged.computeIfAbsent(key, each -> new TreeMap<>()).put(step.revision(), change);
        List<Change> same = byRevision.computeIfAbsent(step.revision(), each -> new ArrayList<>());
        if (step.revision() > end && !same.isEmpty() && same.get(0).source() != step.index()) {
            report(
                    Anomaly.REVISION_USED_TWICE,
                    "Revision used twice",
                    step,
                    "revision " + step.revision(),
                    same.get(0));
        }
        same.add(change);
    }

    private void check(Step step) {
        meter.work(WORK_PER_STEP);
        if (step.request() instanceof Changes watch) {
            step.entries().stream()
                    .filter(event -> event.modRevision() > end)
                    .forEach(event -> checkEntry(step, event, event.modRevision()));
            checkDelivery(step, watch);
        } else if (step.base() > end) {
            step.entries().forEach(entry -> checkEntry(step, entry, step.base()));
            if (step.request() instanceof Get get
                    && get.part() != Part.COUNT
                    && get.filter() == null
                    && step.response() instanceof GetResult found
                    && !found.more()) {
                checkAbsent(step, get.keys(), found.entries());
            }
        }
    }

    private void checkEntry(Step step, Entry entry, long revision) {
        meter.work(WORK_PER_STEP);
        String returned = entry.toString();
        Change latest = latest(entry.key(), revision);
        if (latest != null && latest.revision() > entry.modRevision()) {
            reportLostWrite(step, returned + " as of revision " + revision, latest, entry);
            return;
        }
        if (entry.deleted() || entry.modRevision() <= end) {
            return;
        }
        Change before = floor(observed, entry.key(), entry.modRevision() - 1);
        Change written = floor(acknowledged, entry.key(), entry.modRevision() - 1);
        for (Change earlier : new @Nullable Change[] {written, before}) {
            if (earlier != null && !canFollow(entry, earlier)) {
                reportLostWrite(step, returned + " with create_revision=" + entry.createRevision(), earlier, entry);
                return;
            }
        }
        checkWriter(step, entry, returned);
    }

    private static boolean canFollow(Entry entry, Change earlier) {
        if (entry.createRevision() > earlier.revision() || entry.createRevision() == Entry.CREATED_EARLIER) {
            return true; // The key may have been deleted and created again in between.
        }
        Entry old = earlier.entry();
        if (earlier.deletion() || old == null) {
            return !earlier.deletion();
        }
        return old.createRevision() == entry.createRevision()
                && (entry.version() == Entry.UNKNOWN_VERSION || old.version() < entry.version());
    }

    private void checkWriter(Step step, Entry entry, String returned) {
        String value = entry.value();
        if (value == null || value.isEmpty() || appended.contains(entry.key())) {
            return;
        }
        Set<Integer> invocations = writers.getOrDefault(List.of(entry.key(), value), Set.of());
        if (invocations.size() != 1) {
            return;
        }
        int writer = invocations.iterator().next();
        int completion = history.pairOf(writer);
        if (outcome(writer) == Operation.Type.FAIL) {
            Change change = new Change(entry.key(), entry.modRevision(), false, null, completion);
            report(Anomaly.FAILED_WRITE_APPLIED, "Failed write applied", step, returned, change, " failed", entry);
        } else if (outcome(writer) == Operation.Type.OK
                && history.get(completion).value() instanceof Map<?, ?> response
                && response.get("at") instanceof Long revision
                && revision != entry.modRevision()) {
            Change change = new Change(entry.key(), revision, false, null, completion);
            report(
                    Anomaly.WRITE_APPLIED_TWICE,
                    "Write applied at another revision",
                    step,
                    returned,
                    change,
                    evidenceClause(change),
                    entry);
        }
    }

    private void checkAbsent(Step step, KeyRange keys, List<Entry> returned) {
        Set<String> missing = new HashSet<>();
        if (keys.end() == null) {
            missing.add(keys.first());
        } else if (keys.first().compareTo(keys.end()) < 0) {
            missing.addAll(acknowledged.subMap(keys.first(), keys.end()).keySet());
        }
        returned.forEach(entry -> missing.remove(entry.key()));
        for (String key : missing.stream().sorted().toList()) {
            meter.work(WORK_PER_STEP);
            Change put = floor(acknowledged, key, step.base());
            if (put != null && !put.deletion() && !leased.contains(key) && !mayBeDeleted(put, step)) {
                String observation = "no " + key + ", which no request can have deleted, as of revision " + step.base();
                report(Anomaly.LOST_WRITE, "Lost write", step, observation, put, evidenceClause(put), null);
            }
        }
    }

    private boolean mayBeDeleted(Change put, Step read) {
        long until = Math.max(put.revision(), read.revision());
        return Stream.concat(
                        deletes.subMap(put.revision(), true, until, true).values().stream(),
                        possibleDeletes.headMap(read.index()).values().stream())
                .anyMatch(ranges -> ranges.stream().anyMatch(range -> range.contains(put.key())));
    }

    private void checkDelivery(Step step, Changes watch) {
        long from = Math.max(watch.from(), end + 1);
        if (from > step.revision()) {
            return;
        }
        Set<List<Object>> delivered = new HashSet<>();
        step.entries().forEach(event -> delivered.add(List.of(event.key(), event.modRevision())));
        for (List<Change> changes :
                byRevision.subMap(from, true, step.revision(), true).values()) {
            meter.work(WORK_PER_STEP);
            for (Change change : changes) {
                boolean watched = watch.watched() == null || watch.watched().delivers(change.key(), change.deletion());
                if (watched && !delivered.contains(List.<Object>of(change.key(), change.revision()))) {
                    String observation = "no event for " + change.key() + " at revision " + change.revision();
                    report(Anomaly.MISSING_EVENT, "Missed event", step, observation, change);
                }
            }
        }
    }

    /**
     * Returns the last known change of a key up to a revision. If that change was both acknowledged and read, returns
     * the acknowledgement.
     */
    private @Nullable Change latest(String key, long revision) {
        Change written = floor(acknowledged, key, revision);
        Change seen = floor(observed, key, revision);
        return written == null || (seen != null && seen.revision() > written.revision()) ? seen : written;
    }

    private static @Nullable Change floor(Map<String, NavigableMap<Long, Change>> changes, String key, long revision) {
        NavigableMap<Long, Change> ofKey = changes.get(key);
        Map.Entry<Long, Change> found = ofKey == null ? null : ofKey.floorEntry(revision);
        return found == null ? null : found.getValue();
    }

    private void reportLostWrite(Step step, String observation, Change change, Entry entry) {
        report(Anomaly.LOST_WRITE, "Lost write", step, observation, change, evidenceClause(change), entry);
    }

    private static String evidenceClause(Change change) {
        Entry entry = change.entry();
        if (entry == null) {
            return (change.deletion() ? " deleted " : " wrote ") + change.key() + " at revision " + change.revision();
        }
        return " returned " + entry + (entry.deleted() ? "" : " with create_revision=" + entry.createRevision());
    }

    private void report(Anomaly anomaly, String heading, Step step, String observation, Change change) {
        report(anomaly, heading, step, observation, change, evidenceClause(change), null);
    }

    /** Reports an anomaly at most once per change of a key, because later responses would only repeat it. */
    private void report(
            Anomaly anomaly,
            String heading,
            Step step,
            String observation,
            Change change,
            String evidenceClause,
            @Nullable Entry entry) {
        if (!reported.add(List.of(anomaly, change.key(), change.revision()))) {
            return;
        }
        Operation response = history.get(step.index());
        Operation source = history.get(change.source());
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("revision", step.revision());
        details.put("key", change.key());
        details.put("failing", response.index());
        Map<Integer, Set<Long>> shown = new TreeMap<>();
        shown.computeIfAbsent(step.index(), each -> new HashSet<>())
                .add(entry == null ? change.revision() : entry.modRevision());
        shown.computeIfAbsent(change.source(), each -> new HashSet<>()).add(change.revision());
        List<Operation> witnesses = new ArrayList<>();
        shown.forEach((completion, revisions) -> {
            Operation invocation = history.get(history.pairOf(completion));
            witnesses.add(invocation);
            witnesses.add(Witnesses.excerpt(invocation, history.get(completion), revisions));
        });
        findings.add(
                anomaly,
                heading + ": " + describe(response) + " returned " + observation + times.apply(response.time())
                        + ", but "
                        + describe(source) + evidenceClause
                        + (source.type() == Operation.Type.OK && change.entry() == null ? ", acknowledged" : "")
                        + times.apply(source.time()),
                witnesses,
                details);
    }

    private static String describe(Operation operation) {
        return (operation.f().equals("changes") ? "a watch" : operation.f()) + " " + operation.origin();
    }
}
