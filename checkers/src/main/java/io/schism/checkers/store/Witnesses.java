package io.schism.checkers.store;

import io.schism.base.spi.json.Fields;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The operations that let a reader verify one violation by hand. Every call is shown with its request and its
 * response. A watch response can hold thousands of events, so it is cut down to the revisions that matter, and
 * {@code omitted} counts the other events. Not thread-safe.
 */
final class Witnesses {
    /** Maps each call to show to the revisions whose watch events are shown with it. */
    private final Map<StoreCall, Set<Long>> shown = new LinkedHashMap<>();

    private final Set<StoreCall> whole = new HashSet<>();

    /** Adds a call. */
    void call(StoreCall call) {
        shown.computeIfAbsent(call, each -> new HashSet<>());
    }

    /** Adds a call. If it is a watch poll, the events of this revision are kept. */
    void call(StoreCall call, long revision) {
        shown.computeIfAbsent(call, each -> new HashSet<>()).add(revision);
    }

    /** Adds a watch poll with all its events. */
    void whole(StoreCall poll) {
        call(poll);
        whole.add(poll);
    }

    /** Returns the history indexes of the operations to show. */
    Stream<Long> indexes() {
        return shown.keySet().stream()
                .flatMap(call -> call.completed()
                        ? Stream.of(call.invocation().index(), call.completion().index())
                        : Stream.of(call.invocation().index()));
    }

    /**
     * Returns the operations to show. An operation that the archive no longer has is shown without its response.
     *
     * @param archived the operations at {@link #indexes}
     */
    List<Operation> operations(Map<Long, Operation> archived) {
        List<Operation> operations = new ArrayList<>();
        shown.forEach((call, revisions) -> {
            Operation invocation = archived.getOrDefault(
                    call.invocation().index(),
                    call.invocation().withKeyAndValue(null, call.request().json()));
            operations.add(invocation);
            if (call.completed()) {
                Operation completion = archived.get(call.completion().index());
                operations.add(
                        completion == null
                                ? call.completion()
                                : whole.contains(call) ? completion : excerpt(invocation, completion, revisions));
            }
        });
        return operations;
    }

    /** Returns a completion. If it is a watch response, only the events of the given revisions are kept. */
    static Operation excerpt(Operation invocation, Operation operation, Set<Long> revisions) {
        if (operation.type() != Operation.Type.OK || !operation.f().equals("changes")) {
            return operation;
        }
        StoreRequest request = StoreRequest.of(operation.f(), invocation.value());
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
        Fields.Builder value = StoreJson.write(new WatchResponse(response.revision(), kept, previous))
                .put("omitted", (long) (response.changes().size() - kept.size()));
        return operation.withKeyAndValue(operation.key(), value.build());
    }

    /** Returns the sender of a watch response: {@code n1}, or {@code the watch of process 3} if the node is unknown. */
    static String watcher(Operation response) {
        return (response.node() == null ? "the watch of " : "") + response.source();
    }
}
