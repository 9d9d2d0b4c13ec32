package io.schism.checkers.watch;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Literal;
import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One watch from its request to its end: what was asked for, and all that came.
 *
 * @param invocation the operation's invocation
 * @param key the key, or the prefix of the keys, that was asked for
 * @param prefix whether {@code key} is a prefix
 * @param from the first revision asked for; 0 for <em>from now on</em>
 * @param previous whether values before the change were asked for
 * @param responses what came, in order
 */
record Stream(
        Operation invocation,
        Operation completion,
        String key,
        boolean prefix,
        long from,
        boolean previous,
        List<Response> responses) {
    /** The watch that completes at this position, or null when its value is not of the shape. */
    static @Nullable Stream of(History history, int position) {
        Operation completion = history.get(position);
        if (!(completion.value() instanceof Map<?, ?> map)) {
            return null;
        }
        if (!map.containsKey("responses") && !map.containsKey("from") && !map.containsKey("prefix")) {
            return null;
        }
        List<Response> responses = new ArrayList<>();
        if (map.get("responses") instanceof List<?> list) {
            for (Object one : list) {
                Response response = Response.of(one);
                if (response == null) {
                    return null;
                }
                responses.add(response);
            }
        }
        return new Stream(
                history.get(history.pairOf(position)),
                completion,
                map.get("key") instanceof String key ? key : "",
                Boolean.TRUE.equals(map.get("prefix")) || map.get("key") == null,
                map.get("from") instanceof Long from ? from : 0,
                Boolean.TRUE.equals(map.get("previous")),
                List.copyOf(responses));
    }

    boolean wants(String changed) {
        return prefix ? changed.startsWith(key) : changed.equals(key);
    }

    List<Event> events() {
        return responses.stream()
                .flatMap(response -> response.events().stream())
                .toList();
    }

    /** The first revision of which it must have told every change, or 0 when it told nothing that says so. */
    long first() {
        if (from > 0) {
            return from;
        }
        for (Response response : responses) {
            if (!response.events().isEmpty()) {
                return response.events().get(0).revision();
            }
            if (response.progress()) {
                return response.revision() + 1;
            }
        }
        return 0;
    }

    /** The last revision up to which it must have told every change, or 0. */
    long last() {
        long last = 0;
        for (Response response : responses) {
            for (Event event : response.events()) {
                last = Math.max(last, event.revision());
            }
            if (response.progress()) {
                last = Math.max(last, response.revision());
            }
        }
        return last;
    }

    /**
     * One message of a watch: a batch of events, or a progress notification.
     *
     * @param revision the revision in its header; 0 when it was not recorded
     * @param progress whether it is a progress notification
     * @param events the events, in the order they came
     */
    record Response(long revision, boolean progress, List<Event> events) {
        Response {
            events = List.copyOf(events);
        }

        /** The response in a map of the history, or null when the map, or an event in it, is none. */
        static @Nullable Response of(@Nullable Object given) {
            if (!(given instanceof Map<?, ?> map)) {
                return null;
            }
            long revision = map.get("revision") instanceof Long number ? number : 0;
            boolean progress = Boolean.TRUE.equals(map.get("progress"));
            List<Event> events = new ArrayList<>();
            if (map.get("events") instanceof List<?> list) {
                for (Object one : list) {
                    Event event = one == null ? null : Event.of(one);
                    if (event == null) {
                        return null;
                    }
                    events.add(event);
                }
            }
            return new Response(revision, progress, events);
        }
    }

    /**
     * One change as a watch delivered it.
     *
     * @param key the key that changed
     * @param revision the store's revision of the change
     * @param delete whether the key was deleted; put otherwise
     * @param value the new value, null for a delete
     * @param version how many times the key was written since it was created, from 1; 0 when it was not recorded, and for a delete
     * @param create whether the event says that it created the key, or null when it was not recorded
     * @param previous the value before, or null when the event does not say
     */
    record Event(
            String key,
            long revision,
            boolean delete,
            @Nullable Object value,
            long version,
            @Nullable Boolean create,
            @Nullable Object previous) {
        /** The event in a map of the history, or null when the map is none. */
        static @Nullable Event of(Object given) {
            if (!(given instanceof Map<?, ?> map)
                    || map.get("key") == null
                    || !(map.get("revision") instanceof Long revision)
                    || !("put".equals(map.get("type")) || "delete".equals(map.get("type")))) {
                return null;
            }
            boolean delete = "delete".equals(map.get("type"));
            return new Event(
                    String.valueOf(map.get("key")),
                    revision,
                    delete,
                    delete ? null : map.get("value"), // some record an empty one
                    map.get("version") instanceof Long version ? version : 0,
                    map.get("create") instanceof Boolean create ? create : null,
                    map.get("previous"));
        }

        String sentence() {
            return (delete ? "delete of " + key : "put of " + Literal.of(value) + " to " + key) + " at revision "
                    + revision;
        }
    }
}
