package io.schism.etcd.internal.report;

import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.json.Fields;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The changes in an {@link EtcdReport}, completed with the fields that its files omit: version, create_revision and
 * lease. Acknowledged writes supply the revisions that no watch of all keys delivered.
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
    private final boolean hasVersions;
    private long watched;

    /** The revision up to which the changes have no gap. */
    private long complete = 1;

    /** Builds the log. Unless {@code hasVersions}, it also supplies the versions in responses. */
    ReportedLog(List<ReportedRequest> requests, List<WatchStream> watches, boolean hasVersions) {
        this.hasVersions = hasVersions;
        for (WatchStream watch : watches) {
            for (Fields response : watch.responses()) {
                for (Object each : response.list("Events")) {
                    Fields event = Fields.of(each);
                    long revision = event.number("Revision");
                    changes.computeIfAbsent(revision, unused -> new LinkedHashMap<>())
                            .putIfAbsent(event.text("Key"), value(event));
                    if (watch.ofAllKeys() && watch.from() <= 2) {
                        watched = Math.max(watched, revision);
                    }
                }
            }
        }
        requests.forEach(this::addRequest);
        build();
    }

    private static @Nullable String value(Fields event) {
        return event.text("Type").equals("delete-operation") ? null : ReportedRequest.text(event.get("Value"));
    }

    private void addRequest(ReportedRequest request) {
        List<StoreRequest> steps = request.input() instanceof Txn txn
                ? request.output().get("Txn") != null
                                && Fields.of(request.output().get("Txn")).flag("Failure")
                        ? txn.otherwise()
                        : txn.then()
                : List.of(request.input());
        for (StoreRequest step : steps) {
            if (step instanceof Put put && put.lease() != 0) {
                leases.put(List.of(put.key(), put.value()), put.lease());
            }
        }
        long revision = request.revision();
        if (request.outcome() != Operation.Type.OK || revision <= watched) {
            return;
        }
        if (request.input() instanceof Revoke revoke) {
            revocations.put(revision, revoke.lease());
            return;
        }
        List<?> results = request.output().get("Txn") == null
                ? List.of()
                : Fields.of(request.output().get("Txn")).list("Results");
        for (int i = 0; i < Math.min(steps.size(), results.size()); i++) {
            if (steps.get(i) instanceof Put put) {
                acknowledged(revision, put.key(), put.value());
            } else if (steps.get(i) instanceof Delete delete
                    && Fields.of(results.get(i)).number("Deleted", 0) > 0) {
                acknowledged(revision, delete.keys().first(), null);
            }
        }
    }

    private void acknowledged(long revision, String key, @Nullable String value) {
        changes.computeIfAbsent(revision, unused -> new LinkedHashMap<>()).putIfAbsent(key, value);
    }

    private void build() {
        Map<String, Entry> state = new LinkedHashMap<>();
        revocations.keySet().forEach(revision -> changes.computeIfAbsent(revision, unused -> new LinkedHashMap<>()));
        changes.forEach((revision, changed) -> {
            Long revoked = revocations.get(revision);
            if (changed.isEmpty() && revoked != null) {
                state.values().stream()
                        .filter(entry -> entry.lease() == revoked)
                        .forEach(entry -> changed.put(entry.key(), null));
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
            complete = revision == complete + 1 ? revision : complete;
        });
    }

    private Entry nextEntry(@Nullable Entry before, String key, long revision, @Nullable String value) {
        return value == null
                ? Entry.deletion(key, revision)
                : new Entry(
                        key,
                        revision,
                        value,
                        before == null ? 1 : before.version() + 1,
                        before == null ? revision : before.createRevision(),
                        lease(key, value));
    }

    private long lease(String key, String value) {
        return leases.getOrDefault(List.of(key, value), 0L);
    }

    /** Returns an entry of a response, with its create_revision and lease taken from the log. */
    Entry entry(String key, long modified, String value, long version) {
        Entry known = entries.getOrDefault(modified, Map.of()).get(key);
        return known == null
                ? new Entry(key, modified, value, version, 0, lease(key, value))
                : new Entry(
                        key,
                        modified,
                        value,
                        hasVersions ? version : known.version(),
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
            if (event.get("PrevValue") != null) {
                Fields old = Fields.of(event.get("PrevValue"));
                long modified = old.number("ModRevision", 0);
                Entry known = entries.getOrDefault(modified, Map.of()).get(event.text("Key"));
                long version = old.number("Version", known == null ? 0 : known.version());
                previous.add(entry(event.text("Key"), modified, ReportedRequest.text(old.get("Value")), version));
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
            boolean claimed = Fields.of(response.list("Events").get(i)).flag("IsCreate");
            if (event.modRevision() <= complete && claimed != (event.createRevision() == event.modRevision())) {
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
     * Returns a synthetic watch response with the changes that only acknowledged writes reveal: those from
     * {@link #restFrom} up to the first revision whose changes are unknown.
     */
    Optional<WatchResponse> rest() {
        List<Entry> rest = new ArrayList<>();
        long revision = watched;
        while (revision == 0 || entries.containsKey(revision + 1)) {
            revision++;
            rest.addAll(entries.getOrDefault(revision, Map.of()).values());
        }
        return revision == watched ? Optional.empty() : Optional.of(new WatchResponse(revision, rest));
    }
}
