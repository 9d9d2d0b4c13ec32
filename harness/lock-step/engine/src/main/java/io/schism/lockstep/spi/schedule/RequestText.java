package io.schism.lockstep.spi.schedule;

import io.schism.checkers.UsageException;
import io.schism.checkers.history.MalformedHistoryException;
import io.schism.checkers.history.OperationJson;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Txn;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A store request in a step: its function and its value as in a history, such as <code>get {"key":"k00"}</code>. */
public final class RequestText {
    /** The fields that hold a revision. */
    private static final Set<String> REVISIONS = Set.of("at", "from");

    private RequestText() {}

    /** Returns the text of a request. */
    public static String format(StoreRequest request) {
        return request.f() + " " + OperationJson.text(request.json());
    }

    /**
     * Parses the text of a request.
     *
     * @throws UsageException if it is malformed, or has a field that would be ignored
     */
    public static StoreRequest parse(String text) {
        String[] parts = text.split(" ", 2);
        Object json;
        try {
            json = OperationJson.readValue(parts[parts.length - 1]);
        } catch (MalformedHistoryException e) {
            throw new UsageException("the request is not valid JSON; write it like get {\"key\":\"k00\"}", e);
        }
        StoreRequest request;
        try {
            request = StoreRequest.of(parts[0], json);
        } catch (IllegalArgumentException malformed) {
            throw new UsageException(String.valueOf(malformed.getMessage()), malformed);
        }
        if (!request.json().equals(json)) {
            throw new UsageException(
                    "the request has an unknown field, or one with its default value; write " + format(request));
        }
        return request;
    }

    /** Returns a request, and for a transaction all requests within it too. */
    public static Stream<StoreRequest> parts(StoreRequest request) {
        return Stream.concat(
                Stream.of(request),
                request instanceof Txn txn
                        ? Stream.concat(txn.then().stream(), txn.otherwise().stream())
                                .flatMap(RequestText::parts)
                        : Stream.empty());
    }

    /** Returns a request that reads or compacts no revision above a limit. */
    public static StoreRequest upTo(long limit, StoreRequest request) {
        if (request instanceof Txn txn) {
            UnaryOperator<List<StoreRequest>> each =
                    steps -> steps.stream().map(step -> upTo(limit, step)).toList();
            return new Txn(txn.comparisons(), each.apply(txn.then()), each.apply(txn.otherwise()));
        }
        Map<String, Object> fields = new LinkedHashMap<>(request.json());
        fields.computeIfPresent("at", (name, at) -> Math.min((Long) at, limit));
        return StoreRequest.of(request.f(), fields);
    }

    /**
     * Returns the requests that a shrinker should try instead of one: a part of it alone, or without one field or
     * element, or with an earlier revision. This works on the JSON form, so it needs no rule for each kind of request.
     */
    public static List<StoreRequest> simplerThan(StoreRequest request) {
        Set<StoreRequest> simpler = new LinkedHashSet<>(parts(request).toList());
        for (Object json : reductions(request.json())) {
            try {
                simpler.add(StoreRequest.of(request.f(), json));
            } catch (IllegalArgumentException required) {
                // The request cannot do without this field.
            }
        }
        simpler.remove(request);
        // Emptying a transaction would make it another kind of request.
        simpler.removeIf(other -> other instanceof Txn
                && parts(other).count() == 1
                && parts(request).count() > 1);
        return List.copyOf(simpler);
    }

    private static List<Object> reductions(Object json) {
        List<Object> smaller = new ArrayList<>();
        if (json instanceof Map<?, ?> fields) {
            fields.forEach((name, value) -> {
                Map<Object, Object> copy = new LinkedHashMap<>(fields);
                copy.remove(name);
                smaller.add(Map.copyOf(copy));
                List<?> values =
                        REVISIONS.contains(String.valueOf(name)) && value instanceof Long revision && revision > 1
                                ? List.of(1L, revision / 2, revision - 1)
                                : reductions(value);
                for (Object other : values) {
                    copy.put(name, other);
                    smaller.add(Map.copyOf(copy));
                }
            });
        } else if (json instanceof List<?> elements) {
            for (int i = 0; i < elements.size(); i++) {
                List<Object> without = new ArrayList<>(elements);
                Object removed = without.remove(i);
                smaller.add(without);
                for (Object other : reductions(removed)) {
                    List<Object> copy = new ArrayList<>(elements);
                    copy.set(i, other);
                    smaller.add(copy);
                }
            }
        }
        return smaller;
    }
}
