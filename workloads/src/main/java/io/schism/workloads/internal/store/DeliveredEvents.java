package io.schism.workloads.internal.store;

import io.schism.checkers.history.Operation;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreResponse;
import java.util.HashMap;
import java.util.Map;

/**
 * How far the watches of all keys have come, taken together. Immutable.
 *
 * @param revision the revision up to which they have delivered every event
 * @param polls the polls in flight, by process
 */
record DeliveredEvents(long revision, Map<Integer, Changes> polls) {
    static final DeliveredEvents NONE = new DeliveredEvents(0, Map.of());

    /** Returns the state after an invocation or a completion. */
    DeliveredEvents after(Operation operation) {
        if (!operation.f().equals("changes")) {
            return this;
        }
        Map<Integer, Changes> inFlight = new HashMap<>(polls);
        Changes request = inFlight.remove(operation.process());
        long reached = revision;
        if (operation.type() == Operation.Type.INVOKE) {
            inFlight.put(operation.process(), (Changes) StoreRequest.of(operation.f(), operation.value()));
        } else if (operation.type() == Operation.Type.OK
                && request != null
                && request.watched() == null
                && request.from() <= revision + 1) {
            reached = Math.max(
                    revision, StoreResponse.of(request, operation.value()).revision());
        }
        return new DeliveredEvents(reached, inFlight);
    }
}
