package io.schism.workloads.internal.application;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.Formats;
import io.schism.checkers.spi.history.OperationPair;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.workloads.spi.LibraryAnomalies;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The state of {@link Deliveries}. Not thread-safe. */
final class DeliveryCheck extends ApplicationCheck<DeliveryCheck.Watch> {
    private static final int REMEMBERED_CHANGES = 20_000;

    private final NavigableMap<Long, Change> changes = new TreeMap<>();
    private final Map<String, Change> byValue = new HashMap<>();
    /** The acknowledged change with the highest revision, for each key. */
    private final Map<String, Change> latest = new HashMap<>();
    /** The change that each pending get must see. */
    private final Map<Integer, Change> mustSee = new HashMap<>();

    private final Map<Integer, OperationPair> lastWrite = new HashMap<>();
    private final GuaranteeTally liveness = findings.guarantee("no-stalled-watch");
    private final GuaranteeTally freshReads = findings.guarantee("no-stale-read");
    private long watches;
    private long events;
    private long resumptions;

    /**
     * A change of one key.
     *
     * @param value the new value, or null for a delete
     * @param source the write if it was acknowledged, and otherwise the first call that delivered the change
     */
    private record Change(
            long revision, String key, @Nullable String value, OperationPair source, boolean acknowledged) {
        @Override
        public String toString() {
            return (value == null ? "DELETE " + key : "PUT " + key + "=" + value) + " at revision " + revision;
        }
    }

    /** The state of one watch. */
    static final class Watch {
        private final OperationPair call;
        private final Value request;
        private final KeyRange keys;
        /** The first revision to deliver, or 0 until a watch without a start revision is confirmed. */
        private long start;
        /** The revision up to which the watch has delivered every event. */
        private long position;

        private long lastEvent;
        /** The latest confirmation or progress notification, unless events have followed it. */
        private @Nullable Marker marker;
        /** The highest marker that an error has followed since the last events. */
        private @Nullable Marker interrupted;

        private @Nullable OperationPair lastError;
        private long stalledNanos;
        private boolean ended;

        private Watch(OperationPair call, Value request) {
            this.call = call;
            this.request = request;
            keys = new KeyRange(request.text("key"), request.has("end") ? request.text("end") : null);
            start = request.has("from") ? request.number("from") : 0;
            position = Math.max(0, start - 1);
        }

        private boolean matches(Change change) {
            return keys.contains(change.key()) && !request.is("only", change.value() == null ? "puts" : "deletes");
        }

        private String describe() {
            return "the watch of process " + call.invocation().process() + " on " + keys + " from revision " + start;
        }
    }

    /** A notification that carries a revision but no events. */
    private record Marker(String type, long revision, OperationPair listen) {}

    DeliveryCheck(Budget budget) {
        super(Deliveries.NAME, budget, Set.of("put", "delete", "get"));
    }

    @Override
    void invoked(OperationPair call, Value request) {
        if (call.outcome() != Operation.Type.OK) {
            return;
        }
        String f = call.invocation().f();
        Value response = Value.of(call.response());
        if (f.equals("get") && latest.containsKey(request.text("key"))) {
            mustSee.put(call.invocation().process(), latest.get(request.text("key")));
        } else if (f.equals("put") || (f.equals("delete") && response.number("deleted") > 0)) {
            // Learn the change now, because a watch may deliver it before the write completes.
            String value = f.equals("put") ? request.text("value") : null;
            learn(new Change(response.number("at"), request.text("key"), value, call, true));
        }
    }

    @Override
    void completed(OperationPair call, Value request) {
        String f = call.invocation().f();
        int process = call.invocation().process();
        if (call.outcome() != Operation.Type.OK) {
            return;
        }
        if (f.equals("get")) {
            checkRead(call, mustSee.remove(process));
        } else if (f.equals("put") || f.equals("delete")) {
            lastWrite.put(process, call);
            Change change = changes.get(Value.of(call.response()).number("at"));
            if (change != null && change.source().equals(call)) {
                latest.merge(change.key(), change, (one, other) -> one.revision() > other.revision() ? one : other);
            }
        }
    }

    private void checkRead(OperationPair get, @Nullable Change expected) {
        Value response = Value.of(get.response());
        List<Entry> found = response.entries("entries");
        freshReads.checked(expected == null ? 0 : 1);
        if (expected != null
                && (response.number("at") < expected.revision()
                        || found.stream().anyMatch(entry -> entry.modRevision() < expected.revision()))) {
            findings.add(
                    Anomaly.STALE_READ,
                    "Stale read: get " + expected.key() + " by process "
                            + get.invocation().process() + " returned " + found + " of revision "
                            + response.number("at") + Formats.at(get.response().time()) + ", but " + expected
                            + " had been acknowledged",
                    operations(expected.source(), get),
                    Map.of());
        }
    }

    /** Records a change, unless it contradicts the known one. */
    private void learn(Change change) {
        Change known = changes.putIfAbsent(change.revision(), change);
        if (known != null) {
            if (!known.key().equals(change.key()) || !Objects.equals(known.value(), change.value())) {
                findings.add(
                        Anomaly.WRONG_EVENT,
                        "Wrong event: process " + change.source().invocation().process() + " saw " + change
                                + Formats.at(change.source().response().time()) + ", but process "
                                + known.source().invocation().process() + " saw " + known,
                        operations(known.source(), change.source()),
                        Map.of());
            }
            return;
        }
        Change twin = change.value() == null ? null : byValue.put(change.value(), change);
        if (twin != null) {
            findings.add(
                    LibraryAnomalies.DUPLICATE_WRITE,
                    "Write applied twice: " + twin + " also took effect at revision " + change.revision(),
                    operations(twin.source(), change.source()),
                    Map.of());
        }
        if (changes.size() > REMEMBERED_CHANGES) {
            byValue.remove(changes.pollFirstEntry().getValue().value());
        }
    }

    @Override
    @Nullable Watch subscribed(OperationPair call, Value request) {
        if (!request.is("to", "keys")) {
            return null;
        }
        watches++;
        return new Watch(call, request);
    }

    @Override
    void heard(Watch watch, Value notification, OperationPair listen) {
        String type = notification.text("type");
        switch (type) {
            case "created" -> {
                long revision = notification.number("revision");
                resumptions += watch.lastError == null ? 0 : 1;
                if (watch.start == 0) {
                    watch.start = revision + 1;
                    watch.position = revision;
                }
                mark(watch, new Marker(type, revision, listen));
            }
            case "progress" -> {
                long revision = notification.number("revision");
                advance(watch, revision, "reported progress to revision " + revision, listen);
                mark(watch, new Marker(type, revision, listen));
            }
            case "events" -> notification.entries("events").forEach(event -> delivered(watch, event, listen));
            case "error" -> {
                watch.interrupted = watch.marker;
                watch.lastError = listen;
            }
            case "ended" -> watch.ended = true;
            default -> throw new IllegalArgumentException("a watch has no notification of type " + type);
        }
    }

    private static void mark(Watch watch, Marker marker) {
        if (watch.marker == null || marker.revision() > watch.marker.revision()) {
            watch.marker = marker;
        }
    }

    private void delivered(Watch watch, Entry event, OperationPair listen) {
        events++;
        Change change = new Change(event.modRevision(), event.key(), event.value(), listen, false);
        learn(change);
        String delivered = watch.describe() + " delivered " + change
                + Formats.at(listen.response().time());
        if (!watch.matches(change)) {
            report(
                    watch,
                    Anomaly.WRONG_EVENT,
                    "Wrong event: " + delivered + ", which it did not ask for",
                    null,
                    listen,
                    false);
        } else if (change.revision() > watch.position) {
            advance(watch, change.revision() - 1, "delivered revision " + change.revision(), listen);
            watch.position = change.revision();
        } else if (change.revision() >= watch.start || change.revision() <= watch.lastEvent) {
            String message = "Repeated event: " + delivered + ", after it had reached revision " + watch.position;
            report(watch, Deliveries.REPEATED_EVENT, message, null, listen, resumedAt(watch, change));
        } else {
            checkEarly(watch, change, delivered, listen);
        }
        watch.lastEvent = Math.max(watch.lastEvent, change.revision());
        watch.marker = null;
        watch.interrupted = null;
        watch.stalledNanos = 0;
    }

    private void checkEarly(Watch watch, Change change, String delivered, OperationPair listen) {
        Change known = changes.getOrDefault(change.revision(), change);
        // A node may confirm a watch at a later revision than that at which it started the watch.
        boolean certain = watch.request.has("from")
                || (watch.lastError != null
                        && known.acknowledged()
                        && known.source().response().index()
                                < watch.call.invocation().index());
        if (certain) {
            String message = "Early event: " + delivered + ", which precedes the start of the watch";
            report(watch, LibraryAnomalies.EARLY_EVENT, message, known.source(), listen, resumedAt(watch, change));
        }
    }

    private static boolean resumedAt(Watch watch, Change change) {
        return watch.interrupted != null && watch.interrupted.revision() == change.revision();
    }

    /** Moves a watch to a revision, up to which it claims to have nothing more to deliver. */
    private void advance(Watch watch, long revision, String claim, OperationPair listen) {
        // A watch without a start revision owes nothing until it is confirmed, and progress can precede that.
        if (watch.start == 0 || revision <= watch.position) {
            return;
        }
        List<Change> missed = changes.subMap(watch.position, false, revision, true).values().stream()
                .filter(watch::matches)
                .toList();
        if (!missed.isEmpty()) {
            Marker interrupted = watch.interrupted;
            report(
                    watch,
                    LibraryAnomalies.MISSED_EVENT,
                    "Missed event: " + watch.describe() + " " + claim
                            + Formats.at(listen.response().time()) + ", but skipped " + missed.get(0)
                            + (missed.size() > 1 ? " and " + Formats.count(missed.size() - 1, "later event") : "")
                            + (interrupted == null ? "" : " when it resumed after an error"),
                    missed.get(0).source(),
                    listen,
                    interrupted != null && missed.get(missed.size() - 1).revision() < interrupted.revision());
        }
        watch.position = revision;
        watch.stalledNanos = 0;
    }

    @Override
    void listened(Watch watch, OperationPair listen, long nanos) {
        OperationPair write = lastWrite.get(listen.invocation().process());
        Change overdue = watch.ended || watch.start == 0 || !liveness.checkUnless(reconnecting(write, listen))
                ? null
                : changes.tailMap(watch.position, false).values().stream()
                        .filter(watch::matches)
                        .findFirst()
                        .orElse(null);
        watch.stalledNanos = overdue == null ? 0 : watch.stalledNanos + nanos;
        if (overdue != null && watch.stalledNanos > Deliveries.STALL_TIME.toNanos()) {
            String message = "Stalled watch: " + watch.describe() + " had not delivered " + overdue + " for "
                    + Formats.duration(watch.stalledNanos)
                    + Formats.at(listen.response().time()) + ", although no fault was active";
            report(watch, Anomaly.of("stalled-watch"), message, overdue.source(), listen, false);
            watch.ended = true;
        }
    }

    private void report(
            Watch watch,
            Anomaly anomaly,
            String message,
            @Nullable OperationPair source,
            OperationPair listen,
            boolean resumedAtMarker) {
        Marker marker = resumedAtMarker ? watch.interrupted : null;
        findings.add(
                anomaly,
                message,
                operations(watch.call, source, marker == null ? null : marker.listen(), watch.lastError, listen),
                new LibraryAnomalies.Resumption(
                        listen.response().index(), Optional.ofNullable(marker).map(Marker::type)));
    }

    @Override
    void crashed(int process) {
        lastWrite.remove(process);
    }

    @Override
    CheckResult result() {
        record Details(long watches, long events, long resumptions) {}
        findings.guarantee("watch-delivery").checked(events);
        findings.guarantee("watch-resumption").checked(resumptions);
        return findings.result(
                new Details(watches, events, resumptions),
                events == 0 ? "no watch delivered an event" : null,
                "watches delivered "
                        + Formats.count(events, "event") + " without a gap or duplicate, across "
                        + Formats.count(resumptions, "resumption"));
    }
}
