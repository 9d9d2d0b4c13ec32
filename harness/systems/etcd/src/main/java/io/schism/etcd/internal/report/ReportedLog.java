package io.schism.etcd.internal.report;

import io.schism.base.spi.json.Fields;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.etcd.internal.report.EtcdReport.WatchStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The changes in an {@link EtcdReport}, completed with the fields that its files omit: version, create_revision and
 * lease. Acknowledged writes and reads supply the revisions that no watch of all keys delivered. After a revision that
 * is not known in full, the omitted fields stay unknown.
 */
final class ReportedLog {
    /** Maps each revision to the keys that it changed, in delivery order, and their new values (null if deleted). */
    private final TreeMap<Long, Map<String, @Nullable String>> changes = new TreeMap<>();

    private final Map<Long, Map<String, Entry>> entries = new TreeMap<>();
    /** Maps each change to the entry that it replaced, if any. */
    private final Map<Entry, Entry> replaced = new HashMap<>();
    /** Maps each pair of key and value to the lease of the put that wrote it. */
    private final Map<List<String>, Long> leases = new HashMap<>();

    private final Map<Long, Long> revocations = new HashMap<>();
    /** The revisions of which all changes are known, because they were acknowledged or a watch of all keys saw them. */
    private final Set<Long> whole = new HashSet<>();
    /** The pairs of key and value that a transaction puts together with other writes. */
    private final Set<List<String>> accompanied = new HashSet<>();

    private long watched;

    /** The revision up to which the changes have no gap. Nothing can be derived for later ones. */
    private long complete = 1;

    ReportedLog(List<ReportedRequest> requests, List<WatchStream> watches) {
        for (WatchStream watch : watches) {
            for (Fields response : watch.responses()) {
                for (Object each : response.list("Events")) {
                    Fields event = Fields.of(each);
                    long revision = event.number("Revision");
                    changes.computeIfAbsent(revision, _ -> new LinkedHashMap<>())
                            .putIfAbsent(event.text("Key"), value(event));
                    if (watch.ofAllKeys() || requests.isEmpty()) {
                        whole.add(revision);
                    }
                    if (watch.ofAllKeys() && watch.from() <= 2) {
                        watched = Math.max(watched, revision);
                    }
                }
            }
        }
        requests.forEach(request -> addPuts(request.input()));
        List<ReportedRequest> successful = requests.stream()
                .filter(request -> request.outcome() == Operation.Type.OK)
                .toList();
        successful.forEach(this::addWrites);
        successful.forEach(this::addReads);
        build();
    }

    private static @Nullable String value(Fields event) {
        return event.text("Type").equals("delete-operation") ? null : ReportedRequest.text(event.get("Value"));
    }

    private void addPuts(StoreRequest request) {
        for (List<StoreRequest> steps :
                request instanceof Txn txn ? List.of(txn.then(), txn.otherwise()) : List.of(List.of(request))) {
            for (StoreRequest step : steps) {
                if (step instanceof Put put) {
                    if (put.lease() != 0) {
                        leases.put(List.of(put.key(), put.value()), put.lease());
                    }
                    if (steps.stream().filter(other -> !other.readOnly()).count() > 1) {
                        accompanied.add(List.of(put.key(), put.value()));
                    }
                }
            }
        }
    }

    private void addWrites(ReportedRequest request) {
        long revision = request.revision();
        if (revision <= watched) {
            return;
        }
        if (request.input() instanceof Revoke revoke) {
            revocations.put(revision, revoke.lease());
            return;
        }
        List<StoreRequest> steps = request.steps();
        List<Fields> results = request.results();
        for (int i = 0; i < Math.min(steps.size(), results.size()); i++) {
            if (steps.get(i) instanceof Put put) {
                acknowledged(revision, put.key(), put.value());
            } else if (steps.get(i) instanceof Delete delete && results.get(i).number("Deleted") > 0) {
                acknowledged(revision, delete.keys().first(), null);
            }
        }
    }

    private void acknowledged(long revision, String key, @Nullable String value) {
        changes.computeIfAbsent(revision, _ -> new LinkedHashMap<>()).putIfAbsent(key, value);
        whole.add(revision);
    }

    /** Adds the puts that only a read reveals, such as one that timed out. A keys-only read has no values. */
    private void addReads(ReportedRequest request) {
        for (Fields result : request.results()) {
            for (Object each : result.list("KVs")) {
                Fields entry = Fields.of(each);
                long revision = entry.number("ModRevision");
                String value = ReportedRequest.text(entry.get("Value"));
                if (revision > Math.max(1, watched) && !whole.contains(revision) && !value.isEmpty()) {
                    changes.computeIfAbsent(revision, _ -> new LinkedHashMap<>())
                            .putIfAbsent(entry.text("Key"), value);
                }
            }
        }
    }

    private void build() {
        Map<String, Entry> state = new LinkedHashMap<>();
        revocations.keySet().forEach(revision -> changes.computeIfAbsent(revision, _ -> new LinkedHashMap<>()));
        changes.forEach((revision, changed) -> {
            boolean follows = revision == complete + 1;
            Long revoked = revocations.get(revision);
            if (follows && revoked != null && !whole.contains(revision) && !isLonePut(changed)) {
                for (Entry entry : state.values()) {
                    if (entry.lease() == revoked) {
                        changed.putIfAbsent(entry.key(), null);
                        whole.add(revision);
                    }
                }
            }
            if (follows && (whole.contains(revision) || isLonePut(changed))) {
                complete = revision;
            }
            Map<String, Entry> revisionEntries = new LinkedHashMap<>();
            changed.forEach((key, value) -> {
                Entry entry = nextEntry(state.get(key), key, revision, value);
                revisionEntries.put(key, entry);
                Entry before = value == null ? state.remove(key) : state.put(key, entry);
                if (before != null) {
                    replaced.put(entry, before);
                }
            });
            entries.put(revision, revisionEntries);
        });
    }

    /** Returns whether these changes are one put, beside which its revision can have no other change. */
    private boolean isLonePut(Map<String, @Nullable String> changed) {
        return changed.size() == 1
                && changed.entrySet().stream()
                        .allMatch(put ->
                                put.getValue() != null && !accompanied.contains(List.of(put.getKey(), put.getValue())));
    }

    private Entry nextEntry(@Nullable Entry before, String key, long revision, @Nullable String value) {
        if (value == null) {
            return Entry.deletion(key, revision);
        } else if (revision > complete) {
            return underived(key, revision, value, Entry.UNKNOWN_VERSION);
        }
        return new Entry(
                key,
                revision,
                value,
                before == null ? 1 : before.version() + 1,
                before == null ? revision : before.createRevision(),
                lease(key, value));
    }

    /** Returns an entry whose predecessors are unknown. */
    private Entry underived(String key, long revision, String value, long version) {
        return new Entry(
                key, revision, value, version, version == 1 ? revision : Entry.CREATED_EARLIER, lease(key, value));
    }

    private long lease(String key, String value) {
        return leases.getOrDefault(List.of(key, value), 0L);
    }

    /** Returns an entry of a response, with the fields that it lacks taken from the log. */
    Entry entry(String key, Fields reported) {
        long modified = reported.number("ModRevision");
        String value = ReportedRequest.text(reported.get("Value"));
        Entry known = entries.getOrDefault(modified, Map.of()).get(key);
        return known == null || modified > complete
                ? underived(key, modified, value, reported.number("Version", Entry.UNKNOWN_VERSION))
                : new Entry(
                        key,
                        modified,
                        value,
                        reported.number("Version", known.version()),
                        known.createRevision(),
                        known.lease());
    }

    /** Returns the events of a watch response. */
    List<Entry> events(Fields response) {
        List<Entry> events = new ArrayList<>();
        for (Object each : response.list("Events")) {
            Fields event = Fields.of(each);
            String key = event.text("Key");
            long revision = event.number("Revision");
            String value = value(event);
            Entry known = Objects.requireNonNull(
                    entries.getOrDefault(revision, Map.of()).get(key), "every event is known");
            events.add(
                    Objects.equals(value, known.value())
                            ? known
                            : value == null
                                    ? Entry.deletion(key, revision)
                                    : new Entry(
                                            key,
                                            revision,
                                            value,
                                            known.version(),
                                            known.createRevision(),
                                            lease(key, value)));
        }
        return events;
    }

    /**
     * Returns the prev_kvs of a watch response. If it lacks only some, which a compaction can explain, those are taken
     * from the log, so that the others are still checked.
     */
    List<Entry> previous(Fields response) {
        List<Entry> previous = new ArrayList<>();
        boolean reported = false;
        for (Object json : response.list("Events")) {
            Fields event = Fields.of(json);
            if (event.get("PrevValue") != null
                    && Fields.of(event.get("PrevValue")).get("ModRevision") != null) {
                previous.add(entry(event.text("Key"), Fields.of(event.get("PrevValue"))));
                reported = true;
            } else {
                Entry change =
                        entries.getOrDefault(event.number("Revision"), Map.of()).get(event.text("Key"));
                Optional.ofNullable(change).map(replaced::get).ifPresent(previous::add);
            }
        }
        return reported ? previous : List.of();
    }

    /** Describes the first event whose IsCreate contradicts the create_revision that was derived for it. */
    Optional<String> wrongIsCreate(Fields response) {
        List<Entry> events = events(response);
        for (int i = 0; i < events.size(); i++) {
            Entry event = events.get(i);
            if (Fields.of(response.list("Events").get(i)).get("IsCreate") instanceof Boolean claimed
                    && event.modRevision() <= complete
                    && claimed != (event.createRevision() == event.modRevision())) {
                return Optional.of("delivered " + event + " with IsCreate=" + claimed);
            }
        }
        return Optional.empty();
    }

    /** Returns the changes of each known revision by key, in order. */
    Map<Long, Map<String, Entry>> revisions() {
        return entries;
    }

    /** Returns the revision that follows the last one delivered by any watch on all keys. */
    long restFrom() {
        return watched + 1;
    }

    /**
     * Returns a synthetic watch response with the changes that no watch of all keys delivered: those from
     * {@link #restFrom} up to the first revision whose changes are unknown.
     */
    Optional<WatchResponse> rest() {
        List<Entry> rest = new ArrayList<>();
        for (long revision = restFrom(); revision <= complete; revision++) {
            rest.addAll(entries.getOrDefault(revision, Map.of()).values());
        }
        return complete <= watched ? Optional.empty() : Optional.of(new WatchResponse(complete, rest));
    }
}
