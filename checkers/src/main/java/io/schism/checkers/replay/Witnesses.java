package io.schism.checkers.replay;

import io.schism.checkers.Formats;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.replay.StoreResponse.WatchResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The operations that let a reader verify one violation by hand. Every call is shown with its request and its
 * response. A watch response can hold thousands of events, so it is cut down to the revisions that matter, and
 * {@code omitted} counts the other events. Not thread-safe.
 */
final class Witnesses {
    private final History history;

    /** Maps the history index of each operation to show to the revisions whose watch events are shown with it. */
    private final SortedMap<Integer, Set<Long>> shown = new TreeMap<>();

    Witnesses(History history) {
        this.history = history;
    }

    /** Adds the call that has its invocation or completion at this index. */
    Witnesses call(int index) {
        shown.computeIfAbsent(index, each -> new HashSet<>());
        if (history.pairOf(index) != History.NONE) {
            shown.computeIfAbsent(history.pairOf(index), each -> new HashSet<>());
        }
        return this;
    }

    /** Adds the call that completed at this index. If it is a watch response, the events of this revision are kept. */
    Witnesses call(int completion, long revision) {
        shown.computeIfAbsent(completion, each -> new HashSet<>()).add(revision);
        return call(completion);
    }

    /** Returns the operations in history order. */
    List<Operation> operations() {
        List<Operation> operations = new ArrayList<>();
        shown.forEach((index, revisions) -> operations.add(excerpt(index, revisions)));
        return operations;
    }

    private Operation excerpt(int index, Set<Long> revisions) {
        Operation operation = history.get(index);
        if (operation.type() != Operation.Type.OK || !operation.f().equals("changes")) {
            return operation;
        }
        StoreRequest request = StoreRequest.of(
                operation.f(), history.get(history.pairOf(index)).value());
        WatchResponse response = (WatchResponse) StoreResponse.of(request, operation.value());
        List<Entry> kept = response.changes().stream()
                .filter(event -> revisions.contains(event.modRevision()))
                .toList();
        if (kept.size() == response.changes().size()) {
            return operation;
        }
        List<Entry> previous = response.previous().stream()
                .filter(old -> kept.stream().anyMatch(event -> event.key().equals(old.key())))
                .toList();
        Map<String, Object> value = new LinkedHashMap<>(new WatchResponse(response.revision(), kept, previous).json());
        value.put("omitted", (long) (response.changes().size() - kept.size()));
        return operation.withKeyAndValue(operation.key(), value);
    }

    /** Returns {@code " at 4.124 s"}, or nothing if the operation has no timestamp. */
    static String time(Operation operation) {
        return Formats.at(operation.time());
    }

    /** Returns the request of an invocation and where it was sent: {@code put k=v on n1}. */
    static String request(Operation invocation) {
        return StoreRequest.of(invocation.f(), invocation.value()) + " " + invocation.origin();
    }

    /** Returns the sender of a watch response: {@code n1}, or {@code the watch of process 3} if the node is unknown. */
    static String watcher(Operation response) {
        return (response.node() == null ? "the watch of " : "") + response.source();
    }

    /**
     * Returns the part of a real-time violation's message that says which node or client had already seen a revision
     * before the offending request was sent.
     */
    static String alreadyReturned(Operation response, long revision) {
        return response.source() + " had already " + (response.node() == null ? "received" : "returned") + " revision "
                + revision + time(response) + ", before the request was sent";
    }
}
