package io.schism.learn.internal.lessons;

import io.schism.checkers.history.OperationJson;
import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.StoreChecker;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.TxnResult;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.core.spi.run.LockStepService.Call;
import io.schism.results.spi.run.RecordedCall.Ending;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A recorded call, in words that are short enough for a picture. Immutable.
 *
 * @param client the name of its sender, or an empty string
 * @param to the time of its completion, or -1
 * @param outcome the {@linkplain Ending#id id} of its ending
 * @param response what it returned, or an empty string if it only has an outcome
 * @param learned the values that the client knows from it, by key
 */
record ClientCall(
        String client,
        String node,
        long from,
        long to,
        String outcome,
        String request,
        String response,
        Map<String, String> learned) {
    /** Describes an append or a read of the list. */
    static ClientCall ofList(String client, Call call) {
        boolean ok = call.ending() == Ending.OK;
        List<?> accesses =
                (List<?>) Objects.requireNonNull(OperationJson.readValue(ok ? call.response() : call.request()));
        List<?> access = (List<?>) accesses.get(0);
        String request = "append".equals(access.get(0)) ? "write " + access.get(2) : "read";
        // The list has no preconditions.
        Ending ending = call.ending() == Ending.PRECONDITION_FAILED ? Ending.UNAVAILABLE : call.ending();
        return access.get(2) instanceof List<?> list
                ? of(client, call, Ending.OK, request, list.toString(), Map.of("list", RecordedFacts.join(list)))
                : of(client, call, ending, request, "", Map.of());
    }

    /** Describes a store request, or a response of a watch. */
    static ClientCall ofStore(String client, Call call) {
        StoreRequest request = requestOf(call);
        if (call.ending() != Ending.OK) {
            boolean compacted = call.response().contains('"' + StoreChecker.COMPACT_REVISION + '"');
            return of(
                    client,
                    call,
                    compacted ? Ending.PRECONDITION_FAILED : call.ending(),
                    describe(request),
                    compacted ? "compacted" : "",
                    Map.of());
        }
        StoreResponse response = responseOf(call);
        Map<String, String> learned = new LinkedHashMap<>();
        learn(request, response, learned);
        boolean refused = response instanceof TxnResult txn && !txn.succeeded();
        String values = join(List.copyOf(learned.keySet()), key -> key + " = " + learned.get(key));
        return of(
                client,
                call,
                refused ? Ending.PRECONDITION_FAILED : Ending.OK,
                describe(request),
                request.readOnly() || request instanceof Changes ? values : "",
                learned);
    }

    private static ClientCall of(
            String client, Call call, Ending ending, String request, String response, Map<String, String> learned) {
        return new ClientCall(client, call.node(), call.from(), call.to(), ending.id(), request, response, learned);
    }

    /** Returns whether a call is a store request. An access to the list is a JSON array instead. */
    static boolean isOfStore(Call call) {
        return call.request().startsWith("{");
    }

    static StoreRequest requestOf(Call call) {
        return StoreRequest.of(call.f(), OperationJson.readValue(call.request()));
    }

    static StoreResponse responseOf(Call call) {
        return StoreResponse.of(requestOf(call), OperationJson.readValue(call.response()));
    }

    /** Returns the value of a key as a lesson shows it. */
    static String valueOf(Entry entry) {
        return entry.deleted() ? RecordedFacts.NONE : shown(String.valueOf(entry.value()));
    }

    /** The checker needs unique values, so a schedule repeats one with a suffix such as {@code ~2}. */
    private static String shown(String value) {
        return value.split("~", 2)[0];
    }

    private static void learn(StoreRequest request, StoreResponse response, Map<String, String> values) {
        if (request instanceof Put put) {
            values.put(put.key(), shown(put.value()));
        } else if (request instanceof Delete delete && delete.keys().end() == null) {
            values.put(delete.keys().first(), RecordedFacts.NONE);
        } else if (request instanceof Get get && response instanceof GetResult found) {
            if (get.keys().end() == null) {
                values.put(get.keys().first(), RecordedFacts.NONE);
            }
            found.entries().forEach(entry -> values.put(entry.key(), valueOf(entry)));
        } else if (response instanceof WatchResponse events) {
            events.changes().forEach(entry -> values.put(entry.key(), valueOf(entry)));
        } else if (request instanceof Txn txn && response instanceof TxnResult result) {
            List<StoreRequest> branch = result.succeeded() ? txn.then() : txn.otherwise();
            for (int i = 0; i < branch.size(); i++) {
                learn(branch.get(i), result.responses().get(i), values);
            }
        }
    }

    private static String describe(StoreRequest request) {
        return switch (request) {
            case Put put -> put.key() + " := " + shown(put.value());
            case Get get -> "read " + get.keys();
            case Grant grant -> "lease for " + grant.seconds() + " s";
            case Changes watch -> "watch from revision " + watch.from();
            case Txn txn
            when txn.otherwise().isEmpty() -> {
                String condition = join(txn.comparisons(), ClientCall::condition);
                yield (condition.isEmpty() ? "" : "if " + condition + ": ") + join(txn.then(), ClientCall::describe);
            }
            case StoreRequest.Txn _,
                    StoreRequest.Append _,
                    StoreRequest.Delete _,
                    StoreRequest.KeepAlive _,
                    StoreRequest.Revoke _,
                    StoreRequest.ListLeases _,
                    StoreRequest.Compact _,
                    StoreRequest.Acquire _,
                    StoreRequest.Release _,
                    StoreRequest.Leader _,
                    StoreRequest.Proclaim _ -> request.toString();
        };
    }

    private static String condition(Comparison comparison) {
        if (comparison.equals(Comparison.absent(comparison.key()))) {
            return "no " + comparison.key();
        }
        String sign = switch (comparison.sign()) {
            case EQUAL -> " = ";
            case NOT_EQUAL -> " ≠ ";
            case GREATER -> " > ";
            case LESS -> " < ";
        };
        return comparison.operand() instanceof String value
                ? comparison.keys() + sign + shown(value)
                : comparison.toString();
    }

    private static <T> String join(List<T> parts, Function<T, String> text) {
        return parts.stream().map(text).collect(Collectors.joining(", "));
    }
}
