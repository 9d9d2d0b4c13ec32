package io.schism.maelstrom.internal.bus;

import io.schism.checkers.history.ErrorKind;
import io.schism.maelstrom.internal.bus.ProtocolViolations.Severity;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/**
 * A client of one node. Requests have a timeout and are never retried. Not thread-safe, except that any thread may call
 * {@link #close}.
 */
public final class NodeClient implements AutoCloseable {
    private final MessageBus bus;
    private final Requester requester;
    private final String node;
    private final Duration timeout;

    /** Creates a client whose requests time out after {@code timeout}. */
    public NodeClient(MessageBus bus, String node, Duration timeout) {
        this.bus = bus;
        this.requester = bus.client();
        this.node = node;
        this.timeout = timeout;
    }

    /**
     * A response from a node.
     *
     * @param node the node that responded
     * @param body the response body
     */
    public record NodeResponse(String node, ObjectNode body) {
        /** Returns whether the response has this type. */
        public boolean is(String type) {
            return body.path("type").asString("").equals(type);
        }

        /** Returns the error code, or -1 if this is not an error or has no code. */
        public int error() {
            return body.path("type").asString("").equals("error")
                    ? body.path("code").asInt(-1)
                    : -1;
        }

        /** Returns a field as a history value: {@link Long}, {@link String}, {@link java.util.List}, {@link Map}, … */
        public @Nullable Object value(String field) {
            JsonNode value = body.get(field);
            return value == null ? null : Requester.JSON.convertValue(value, Object.class);
        }

        /** Returns a list field, treating null as an empty list. */
        public List<?> list(String field) {
            return value(field) instanceof List<?> list ? list : List.of();
        }

        /**
         * Converts this response to an outcome: an error according to its code, and any other response by applying
         * {@code success}.
         */
        public Outcome outcome(boolean readOnly, Function<NodeResponse, Outcome> success) {
            if (!body.path("type").asString("").equals("error")) {
                return success.apply(this);
            }
            String message = "error " + error() + ": "
                    + ProtocolViolations.excerpt(body.path("text").asString("no text"));
            if (ErrorCodes.UNAVAILABLE.contains(error())) {
                return Outcome.refused(ErrorKind.UNAVAILABLE, "unavailable: " + message);
            }
            if (ErrorCodes.DEFINITE.contains(error())) {
                return Outcome.fail(errorKind(ErrorKind.PRECONDITION_FAILED), message);
            }
            // After an indefinite error, a write is indeterminate. A read has no effect, so it is recorded as failed,
            // though not as a failed precondition.
            return readOnly
                    ? Outcome.fail(ErrorKind.OTHER, "other: " + message)
                    : Outcome.info(errorKind(ErrorKind.UNCLASSIFIED), message);
        }

        /** Classifies the error codes that the protocol defines, and returns {@code otherwise} for other codes. */
        private ErrorKind errorKind(ErrorKind otherwise) {
            return switch (error()) {
                case 0 -> ErrorKind.TIMEOUT;
                case 1, 11, 14 -> ErrorKind.UNAVAILABLE;
                case 10, 12, 13 -> ErrorKind.UNCLASSIFIED;
                case 20 -> ErrorKind.NOT_FOUND;
                case 21, 30 -> ErrorKind.CONFLICT;
                default -> otherwise;
            };
        }
    }

    /** Returns this client's address, e.g. {@code c1}. */
    public String name() {
        return requester.name();
    }

    /** Sends a request without waiting for the response. */
    public void send(String type, Map<String, ?> fields) {
        requester.send(node, type, fields);
    }

    /** Sends a request without a timeout, and returns its unvalidated response, which may never come. */
    public CompletableFuture<NodeResponse> submit(String type, Map<String, ?> fields) {
        return requester.submit(node, type, fields).thenApply(reply -> new NodeResponse(reply.node(), reply.body()));
    }

    /**
     * Sends a request and waits for the response.
     *
     * @param schema the schema of a successful response; a mismatch is recorded as a {@link ProtocolViolations protocol
     *     violation}
     * @throws StoreException if the node is not running, the request times out or the response is malformed
     */
    public NodeResponse call(String type, Map<String, ?> fields, ResponseSchema schema) {
        if (!bus.isRunning(node)) {
            bus.noResponse(node, type);
            bus.countBlockedRequest();
            throw new StoreException(StoreException.Kind.NOT_SENT, node + " is not running", null);
        }
        Requester.Reply reply = requester.call(node, type, fields, timeout).orElseThrow(() -> timedOut(type));
        bus.recordResponse(node, type);
        ObjectNode body = reply.body();
        boolean error = body.path("type").asString("").equals("error");
        if (error) {
            warnIfUnintended(type, new NodeResponse(reply.node(), body));
            return new NodeResponse(reply.node(), body);
        }
        Optional<String> problem = schema.validate(body);
        if (problem.isPresent()) {
            throw new StoreException(
                    StoreException.Kind.OTHER,
                    reportMalformed(type, new NodeResponse(reply.node(), body), problem.get()),
                    null);
        }
        schema.unknownField(body)
                .ifPresent(key -> bus.violations()
                        .add(
                                reply.node(),
                                "foreign key in " + type,
                                Severity.WARNING,
                                reply.node() + " responded to " + type + " with the unknown key \""
                                        + ProtocolViolations.excerpt(key) + "\", which was ignored: "
                                        + ProtocolViolations.excerpt(body.toString())));
        return new NodeResponse(reply.node(), body);
    }

    /**
     * Records a malformed response as a {@link ProtocolViolations protocol violation}.
     *
     * @param problem the problem and the expected behaviour
     * @return the complete violation message
     */
    public String reportMalformed(String type, NodeResponse response, String problem) {
        String message = response.node() + " responded to " + type + " with "
                + ProtocolViolations.excerpt(response.body().toString()) + ": " + problem;
        bus.violations().add(response.node(), "response to " + type, Severity.ERROR, message);
        return message;
    }

    private StoreException timedOut(String type) {
        bus.noResponse(node, type);
        if (requester.getAndClearBlocked()) {
            bus.countBlockedRequest();
        }
        return new StoreException(
                StoreException.Kind.TIMEOUT,
                node + " did not respond to " + type + " within " + timeout.toMillis() + " ms",
                null);
    }

    /** Warns about errors that are probably unintended: missing codes, crashes and unsupported request types. */
    private void warnIfUnintended(String type, NodeResponse response) {
        String text = ProtocolViolations.excerpt(response.body().path("text").asString("no text"));
        if (!response.body().path("code").isIntegralNumber()) {
            bus.violations()
                    .add(
                            response.node(),
                            "error without a code",
                            Severity.WARNING,
                            response.node() + " responded to " + type + " with an error that has no integer \"code\": "
                                    + text + "; the outcome of the request is indeterminate");
        } else if (response.error() == ErrorCodes.CRASH) {
            bus.violations()
                    .add(
                            response.node(),
                            "crash in " + type + " " + text.replaceAll("\\d+", ""),
                            Severity.WARNING,
                            response.node() + " responded to " + type + " with error 13: " + text);
        } else if (response.error() == ErrorCodes.NOT_SUPPORTED) {
            bus.violations()
                    .add(
                            response.node(),
                            "unknown " + type,
                            Severity.WARNING,
                            unsupportedMessage(response.node(), type) + " (" + text + ")");
        }
    }

    /** Warns that the node returned 0 instead of null for a missing key. */
    public void warnZeroForMissingKey() {
        bus.violations()
                .add(
                        node,
                        "zero",
                        Severity.WARNING,
                        node + " returned 0 for a key that does not exist; expected null, so it was treated as null");
    }

    /** Formats the message for a node that does not support a request type of its workload. */
    static String unsupportedMessage(String node, String type) {
        return node + " does not support `" + type + "`; is your program for another workload?";
    }

    @Override
    public void close() {
        requester.close();
    }
}
