package io.schism.etcd.internal.report;

import io.schism.base.spi.json.Fields;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.Column;
import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.Comparison.Operator;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.DeleteResult;
import io.schism.checkers.store.StoreResponse.EmptyResponse;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import io.schism.checkers.store.StoreResponse.PutResult;
import io.schism.checkers.store.StoreResponse.TxnResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A request in an {@link EtcdReport} and its response.
 *
 * @param client the client ID; each client sends its requests sequentially
 * @param call the invocation time, in nanoseconds
 * @param end the time of the response or timeout, in nanoseconds
 * @param input the request
 * @param lease the ID of the granted lease, or 0
 * @param output the response as it appears in the file
 * @param outcome ok, fail or info
 * @param error the error of a failed or indeterminate request, otherwise null
 */
record ReportedRequest(
        int client,
        long call,
        long end,
        StoreRequest input,
        long lease,
        Fields output,
        Operation.Type outcome,
        @Nullable String error) {
    /**
     * Parses a request. Returns null for a defragmentation.
     *
     * @throws IllegalArgumentException if the request is malformed
     */
    static @Nullable ReportedRequest of(Fields fields) {
        Fields inputFields = Fields.of(fields.get("Input"));
        StoreRequest input = request(inputFields);
        if (input == null) {
            return null;
        }
        Fields output = Fields.of(fields.get("Output"));
        String clientError = output.text("ClientError", "");
        String error = output.text("Error", "");
        boolean ok = clientError.isEmpty() && error.isEmpty() && !output.flag("Persisted");
        ReportedRequest request = new ReportedRequest(
                (int) fields.number("ClientId"),
                fields.number("Call"),
                fields.number("Return"),
                input,
                input instanceof Grant
                        ? Fields.of(inputFields.get("LeaseGrant")).number("LeaseID", 0)
                        : 0,
                output,
                ok
                        ? Operation.Type.OK
                        : clientError.isEmpty() && !input.readOnly() ? Operation.Type.INFO : Operation.Type.FAIL,
                ok ? null : clientError + error);
        if (ok && request.absentField().isEmpty()) {
            // Validate now, while the line number is known.
            request.response(new ReportedLog(List.of(), List.of()));
        }
        return request;
    }

    /**
     * Returns the first field that a successful response needs, but lacks. etcd writes every field, even a zero, so an
     * absent one was not recorded.
     */
    Optional<String> absentField() {
        if (outcome != Operation.Type.OK || input instanceof Compact) {
            return Optional.empty();
        } else if (output.get("Revision") == null) {
            return Optional.of("Revision");
        } else if (input instanceof Grant || input instanceof Revoke) {
            return Optional.empty();
        }
        String holder = input instanceof Get ? "Range" : "Txn";
        if (output.get(holder) == null) {
            return Optional.of(holder);
        } else if (!steps().isEmpty() && results().isEmpty() && !hasField(output.get(holder), "Results")) {
            return Optional.of("Results");
        }
        for (int i = 0; i < Math.min(steps().size(), results().size()); i++) {
            Fields result = results().get(i);
            List<?> entries = result.list("KVs");
            if (steps().get(i) instanceof Delete && result.get("Deleted") == null) {
                return Optional.of("Deleted");
            } else if (steps().get(i) instanceof Get get
                    && result.get("Count") == null
                    && get.limit() > 0
                    && entries.size() >= get.limit()) {
                return Optional.of("Count");
            } else if (!hasField(resultJson(i), "KVs") && result.number("Count", 0) > 0) {
                return Optional.of("KVs");
            } else if (!entries.stream().allMatch(entry -> hasField(entry, "ModRevision"))) {
                return Optional.of("ModRevision");
            }
        }
        return Optional.empty();
    }

    private @Nullable Object resultJson(int step) {
        return input instanceof Get
                ? output.get("Range")
                : Fields.of(output.get("Txn")).list("Results").get(step);
    }

    private static boolean hasField(@Nullable Object json, String name) {
        return json instanceof Map<?, ?> object && object.containsKey(name);
    }

    /** Returns this request as if its response had been lost. */
    ReportedRequest withUnknownOutcome(String reason) {
        Operation.Type unknown = input.readOnly() ? Operation.Type.FAIL : Operation.Type.INFO;
        return new ReportedRequest(client, call, end, input, lease, output, unknown, reason);
    }

    /** Returns the steps that a successful request executed. Any request but a transaction is its only step. */
    List<StoreRequest> steps() {
        return input instanceof Txn txn
                ? Fields.of(output.get("Txn")).flag("Failure") ? txn.otherwise() : txn.then()
                : List.of(input);
    }

    /** Returns the results of the {@link #steps} of a successful range or transaction. */
    List<Fields> results() {
        if (input instanceof Get) {
            return List.of(Fields.of(output.get("Range")));
        }
        return output.get("Txn") == null
                ? List.of()
                : Fields.of(output.get("Txn")).list("Results").stream()
                        .map(Fields::of)
                        .toList();
    }

    /** Returns the revision of the response, or 0 if it has none. */
    long revision() {
        return Math.max(0, output.number("Revision", 0));
    }

    /** Returns the error with which etcd definitely rejected the request, or the empty string. */
    String rejection() {
        return output.text("ClientError", "");
    }

    boolean rejectedAsCompacted() {
        return rejection().endsWith("required revision has been compacted");
    }

    boolean rejectedAsFuture() {
        return rejection().endsWith("required revision is a future revision");
    }

    /** Returns a clause that describes the part of a transaction's response that fits no step of the request. */
    Optional<String> surplus() {
        if (outcome != Operation.Type.OK || output.get("Txn") == null) {
            return Optional.empty();
        }
        Fields response = Fields.of(output.get("Txn"));
        boolean failure = response.flag("Failure");
        if (failure && !(input instanceof Txn)) {
            return Optional.of("has no comparison, but reported that one failed");
        }
        int steps = steps().size();
        int results = response.list("Results").size();
        return results > steps
                ? Optional.of("returned " + Formats.count(results, "result") + " for " + Formats.count(steps, "step"))
                : Optional.empty();
    }

    // ---- requests

    /** Returns the request, or null for a defragmentation. */
    private static @Nullable StoreRequest request(Fields input) {
        String type = input.text("Type");
        return switch (type) {
            case "range" -> get(Fields.of(input.get("Range")));
            case "txn" -> txn(Fields.of(input.get("Txn")));
            case "leaseGrant" -> new Grant(0);
            case "leaseRevoke" -> new Revoke(Fields.of(input.get("LeaseRevoke")).number("LeaseID", 0));
            case "compact" -> new Compact(Fields.of(input.get("Compact")).number("Revision"));
            case "defragment" -> null;
            default -> throw new IllegalArgumentException("the request has the unknown type '" + type + "'");
        };
    }

    private static Get get(Fields range) {
        String end = range.text("End", "");
        return new Get(
                new KeyRange(range.text("Start"), end.isEmpty() ? null : end.equals("\0") ? "\uffff" : end),
                range.number("Revision", 0),
                range.number("Limit", 0),
                null,
                range.flag("KeysOnly") ? Part.KEYS : Part.ENTRIES,
                false);
    }

    private static StoreRequest txn(Fields txn) {
        List<Comparison> conditions = new ArrayList<>();
        for (Object each : txn.list("Conditions")) {
            Fields condition = Fields.of(each);
            long version = condition.number("ExpectedVersion", 0);
            conditions.add(new Comparison(
                    condition.text("Key"),
                    version > 0 ? Column.VERSION : Column.MODIFIED,
                    Operator.EQUAL,
                    version > 0 ? version : condition.number("ExpectedRevision", 0)));
        }
        List<StoreRequest> then = branch(txn.list("OperationsOnSuccess"));
        List<StoreRequest> otherwise = branch(txn.list("OperationsOnFailure"));
        boolean single = conditions.isEmpty() && otherwise.isEmpty() && then.size() == 1;
        return single && !then.get(0).readOnly() ? then.get(0) : new Txn(conditions, then, otherwise);
    }

    private static List<StoreRequest> branch(List<?> operations) {
        List<StoreRequest> steps = new ArrayList<>(operations.size());
        for (Object each : operations) {
            Fields operation = Fields.of(each);
            String type = operation.text("Type");
            steps.add(
                    switch (type) {
                        case "range-operation" -> get(Fields.of(operation.get("Range")));
                        case "put-operation" -> {
                            Fields put = Fields.of(operation.get("Put"));
                            yield new Put(put.text("Key"), text(put.get("Value")), put.number("LeaseID", 0), false);
                        }
                        case "delete-operation" ->
                            new Delete(
                                    KeyRange.one(
                                            Fields.of(operation.get("Delete")).text("Key")),
                                    false);
                        default -> throw new IllegalArgumentException("a step has the unknown type '" + type + "'");
                    });
        }
        return steps;
    }

    /** Returns a value as text. The report stores only the hash of a long value. */
    static String text(@Nullable Object value) {
        Fields fields = Fields.of(value);
        long hash = fields.number("Hash", 0);
        return hash == 0 ? fields.text("Value", "") : "value with hash " + hash;
    }

    // ---- responses

    /** Returns the response, with the fields that the file omits taken from the log. */
    StoreResponse response(ReportedLog log) {
        long revision = revision();
        if (input instanceof Get get) {
            return found(get, revision, Fields.of(output.get("Range")), log);
        }
        if (input instanceof Grant) {
            return new LeaseResponse(revision, lease, 0, 0);
        }
        if (input instanceof Revoke || input instanceof Compact) {
            return new EmptyResponse(revision);
        }
        Fields txn = Fields.of(output.get("Txn"));
        List<?> results = txn.list("Results");
        if (!(input instanceof Txn)) {
            return step(input, revision, Fields.of(results.isEmpty() ? null : results.get(0)), log);
        }
        boolean succeeded = !txn.flag("Failure");
        List<StoreRequest> steps = steps();
        List<StoreResponse> responses = new ArrayList<>();
        for (int i = 0; i < Math.min(steps.size(), results.size()); i++) {
            responses.add(step(steps.get(i), 0, Fields.of(results.get(i)), log));
        }
        return new TxnResult(revision, succeeded, responses);
    }

    private static StoreResponse step(StoreRequest step, long revision, Fields result, ReportedLog log) {
        if (step instanceof Get get) {
            return found(get, revision, result, log);
        }
        return step instanceof Delete
                ? new DeleteResult(revision, result.number("Deleted"), List.of())
                : new PutResult(revision, null);
    }

    private static GetResult found(Get get, long revision, Fields result, ReportedLog log) {
        List<Entry> entries = new ArrayList<>();
        for (Object each : result.list("KVs")) {
            Fields entry = Fields.of(each);
            entries.add(log.entry(entry.text("Key"), entry));
        }
        long count = result.number("Count", entries.size());
        return new GetResult(revision, count, get.limit() > 0 && count > entries.size(), entries);
    }
}
