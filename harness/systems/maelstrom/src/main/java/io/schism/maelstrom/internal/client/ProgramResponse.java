package io.schism.maelstrom.internal.client;

import io.schism.api.cluster.NotAppliedException;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.secret.Secrets;
import io.schism.maelstrom.internal.bus.ErrorCodes;
import io.schism.maelstrom.internal.bus.ProtocolViolations;
import io.schism.workloads.client.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.databind.DeserializationFeature;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** A well-formed response of a client program. */
sealed interface ProgramResponse {
    /** Returns whether the node responded, so that the program's connection is known to be usable. */
    boolean served();

    /** Describes the error; empty if there is none. */
    default String reason() {
        return "";
    }

    /** Returns or throws what {@code ClusterClient.invoke} would. */
    @Nullable Object result() throws NotAppliedException;

    /** The node performed the request. */
    record Completed(@Nullable Object result) implements ProgramResponse {
        @Override
        public boolean served() {
            return true;
        }
    }

    /** The request did not take effect, and never will. */
    record Rejected(NotAppliedException cause, boolean served) implements ProgramResponse {
        @Override
        public String reason() {
            return String.valueOf(cause.getMessage());
        }

        @Override
        public Object result() throws NotAppliedException {
            throw cause;
        }
    }

    /** The request may take effect. */
    record Indeterminate(StoreException.Kind kind, String reason) implements ProgramResponse {
        @Override
        public boolean served() {
            return false;
        }

        @Override
        public Object result() {
            throw new StoreException(kind, reason, null);
        }
    }

    /** Parses a line strictly, because a value of the wrong type would look like an anomaly to a checker. */
    static ProgramResponse parse(String line, ProgramRequest request, long messageId) throws ProgramException {
        String problem = "print one JSON object per line, and log to standard error";
        try {
            if (Json.plainMapper()
                            .reader()
                            .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                            .readTree(line)
                    instanceof ObjectNode body) {
                require(body.path("in_reply_to").asLong(0) == messageId, "\"in_reply_to\" must be " + messageId);
                return body.path("type").asString("").equals("error") ? error(body, request) : success(body, request);
            }
        } catch (JacksonException e) {
            // Reported below, like any other line that is not an object.
        } catch (ProgramException e) {
            problem = String.valueOf(e.getMessage());
        }
        throw new ProgramException("responded to " + request.type() + " with `"
                + ProtocolViolations.excerpt(Secrets.maskProgramMessage(line)) + "`; " + problem);
    }

    private static ProgramResponse success(ObjectNode body, ProgramRequest request) throws ProgramException {
        Optional<String> mismatch = request.schema().validate(body);
        require(mismatch.isEmpty(), mismatch.orElse(""));
        return switch (request.type()) {
            case "read" -> read(body.path("value"), request);
            case "txn" -> new Completed(reads(request, body.path("txn")));
            case "generate" ->
                new Completed(body.path("id").isString() ? body.path("id").stringValue() : integer(body.path("id")));
            case "acquire" -> new Completed(integer(body.path("token")));
            case ProgramRequest.DESCRIBE -> new Completed(body.path("workloads"));
            case "init" -> new Completed(optionalRequests(body.path("supports")));
            case ProgramRequest.LEADER -> {
                require(body.path("is_leader").isBoolean(), "\"is_leader\" must be true or false");
                yield new Completed(
                        body.path("is_leader").booleanValue()
                                ? body.path("term").asLong(0)
                                : null);
            }
            default -> new Completed(true);
        };
    }

    private static List<String> optionalRequests(JsonNode supports) throws ProgramException {
        List<String> types = new ArrayList<>();
        supports.forEach(type -> types.add(type.asString("")));
        require(
                (supports.isMissingNode() || supports.isArray())
                        && List.of(ProgramRequest.SETUP, ProgramRequest.LEADER).containsAll(types),
                "\"supports\" must be a list of \"setup\" and \"leader\"");
        return types;
    }

    private static ProgramResponse error(ObjectNode body, ProgramRequest request) throws ProgramException {
        require(body.path("code").isInt(), "\"code\" must be an integer");
        int code = body.path("code").intValue();
        if (code == ErrorCodes.NOT_SUPPORTED || code == ErrorCodes.MALFORMED_REQUEST) {
            require(
                    List.of(ProgramRequest.DESCRIBE, ProgramRequest.UNKNOWN).contains(request.type()),
                    "implement this request, or choose another --workload");
            return new Completed(null);
        }
        String message = "error " + code + ": "
                + ProtocolViolations.excerpt(
                        Secrets.maskProgramMessage(body.path("text").asString("no text")));
        if (!ErrorCodes.DEFINITE.contains(code)) {
            return new Indeterminate(
                    code == ErrorCodes.TIMEOUT ? StoreException.Kind.TIMEOUT : StoreException.Kind.OTHER, message);
        }
        boolean missing = code == ErrorCodes.KEY_DOES_NOT_EXIST;
        if (request.type().equals("read") && missing) {
            return read(body.nullNode(), request);
        }
        if (request.type().equals("cas") && (missing || code == ErrorCodes.PRECONDITION_FAILED)) {
            return new Completed(false);
        }
        if (body.path("not_leader").asBoolean(false)) {
            return new Rejected(NotAppliedException.notLeader(message), true);
        }
        // An aborted compare-and-set says nothing about the value, so it must not be a failed precondition.
        if (code == ErrorCodes.TXN_CONFLICT && !request.type().equals("cas")) {
            return new Rejected(NotAppliedException.preconditionFailed(message), true);
        }
        return new Rejected(new NotAppliedException(message), !ErrorCodes.UNAVAILABLE.contains(code));
    }

    private static Completed read(JsonNode value, ProgramRequest request) throws ProgramException {
        return new Completed(value(value, request));
    }

    /** Converts what a read of the request's workload returned. */
    private static @Nullable Object value(JsonNode value, ProgramRequest request) throws ProgramException {
        return switch (request.workload()) {
            case "set", "append" -> integers(value);
            case "bank" -> balances(value, request.body().path("keys").size());
            case "counter" -> value.isNull() ? 0 : integer(value);
            default -> value.isNull() ? null : integer(value);
        };
    }

    private static List<Long> balances(JsonNode list, int accounts) throws ProgramException {
        require(list.isArray() && list.size() == accounts, "\"value\" must be a list of one balance per key");
        List<Long> balances = new ArrayList<>();
        for (JsonNode balance : list) {
            balances.add(balance.isNull() ? 0 : integer(balance));
        }
        return balances;
    }

    /** Returns what each micro-operation read; an empty list for a write. */
    private static List<@Nullable Object> reads(ProgramRequest request, JsonNode returned) throws ProgramException {
        JsonNode requested = request.body().path("txn");
        String hint = "\"txn\" must repeat the request's, with the values of its reads filled in";
        require(requested.size() == returned.size(), hint);
        List<@Nullable Object> reads = new ArrayList<>();
        for (int i = 0; i < requested.size(); i++) {
            JsonNode expected = requested.path(i);
            JsonNode step = returned.path(i);
            require(
                    step.size() == 3
                            && step.path(0).equals(expected.path(0))
                            && step.path(1).equals(expected.path(1)),
                    hint);
            reads.add(step.path(0).asString("").equals("r") ? value(step.path(2), request) : List.of());
        }
        return reads;
    }

    private static List<Long> integers(JsonNode list) throws ProgramException {
        require(list.isArray() || list.isNull(), "a read must return a list of integers, or null");
        List<Long> integers = new ArrayList<>();
        for (JsonNode element : list) {
            integers.add(integer(element));
        }
        return integers;
    }

    private static long integer(JsonNode value) throws ProgramException {
        require(value.isIntegralNumber() && value.canConvertToLong(), "values must be JSON integers");
        return value.longValue();
    }

    private static void require(boolean condition, String hint) throws ProgramException {
        if (!condition) {
            throw new ProgramException(hint);
        }
    }
}
