package io.schism.harness.system.maelstrom.bus;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.schism.checkers.history.ErrorKind;
import io.schism.harness.system.maelstrom.bus.Mistakes.Weight;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client of one node. Requests have a timeout and are never retried. Not thread-safe, except that any thread may call
 * {@link #close}.
 */
public final class NodeClient implements AutoCloseable {
    /** Maelstrom's definite error codes: the request did not take effect. */
    private static final Set<Integer> DEFINITE = Set.of(1, 10, 11, 12, 14, 20, 21, 22, 30);
    /** Error codes that mean the node is unavailable: node-not-found and temporarily-unavailable. */
    private static final Set<Integer> NOT_SERVING = Set.of(1, 11);

    private static final int NOT_SUPPORTED = 10;
    private static final int CRASH = 13;

    private final MessageBus bus;
    private final Requester requester;
    private final String node;
    private final Duration patience;

    /** Creates a client whose requests time out after {@code patience}. */
    public NodeClient(MessageBus bus, String node, Duration patience) {
        this.bus = bus;
        this.requester = bus.client();
        this.node = node;
        this.patience = patience;
    }

    /**
     * A response from a node.
     *
     * @param node the node that responded
     * @param body the response body
     */
    public record NodeAnswer(String node, ObjectNode body) {
        /** Returns the error code, or -1 if this is not an error or has no code. */
        public int error() {
            return body.path("type").asText().equals("error")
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

        /** Converts an error response to an outcome by its code, and any other response with {@code success}. */
        public Outcome outcome(boolean readOnly, Function<NodeAnswer, Outcome> success) {
            if (!body.path("type").asText().equals("error")) {
                return success.apply(this);
            }
            String words = "error " + error() + ": "
                    + Mistakes.quoted(body.path("text").asText("no text"));
            if (NOT_SERVING.contains(error())) {
                return Outcome.refused(ErrorKind.UNAVAILABLE, "unavailable: " + words);
            }
            if (DEFINITE.contains(error())) {
                return Outcome.fail(errorKind(ErrorKind.PRECONDITION_FAILED), words);
            }
            // An indefinite error is not a failed precondition. A read has no effect, so it can still be a failure.
            return readOnly
                    ? Outcome.fail(ErrorKind.OTHER, "other: " + words)
                    : Outcome.info(errorKind(ErrorKind.UNCLASSIFIED), words);
        }

        /** Classifies the error codes that the protocol defines. */
        private ErrorKind errorKind(ErrorKind otherwise) {
            return switch (error()) {
                case 0 -> ErrorKind.TIMEOUT;
                case 1, 11, 14 -> ErrorKind.UNAVAILABLE;
                case 10, 12, 13 -> ErrorKind.UNCLASSIFIED;
                case 20 -> ErrorKind.NOT_FOUND;
                default -> otherwise;
            };
        }
    }

    /** Returns this client's address, e.g. {@code c1}. */
    public String name() {
        return requester.name();
    }

    /** Sends a request without waiting for the response. */
    public void tell(String type, Map<String, ?> fields) {
        requester.tell(node, type, fields);
    }

    /**
     * Sends a request and waits for the response.
     *
     * @param form the schema of a successful response; a mismatch is recorded as a {@link Mistakes protocol violation}
     * @throws StoreException if the node is not running, the request times out or the response is malformed
     */
    public NodeAnswer ask(String type, Map<String, ?> fields, AnswerForm form) {
        if (!bus.runs(node)) {
            bus.unanswered(node, type);
            bus.countCutOff();
            throw new StoreException(StoreException.Kind.NOT_SENT, node + " is not running", null);
        }
        Requester.Reply reply = requester.ask(node, type, fields, patience).orElseThrow(() -> silent(type));
        bus.answered(node, type);
        ObjectNode body = reply.body();
        boolean error = body.path("type").asText().equals("error");
        if (error) {
            noteError(type, new NodeAnswer(reply.node(), body));
            return new NodeAnswer(reply.node(), body);
        }
        Optional<String> fault = form.fault(body);
        if (fault.isPresent()) {
            throw new StoreException(
                    StoreException.Kind.OTHER, wrong(type, new NodeAnswer(reply.node(), body), fault.get()), null);
        }
        form.foreign(body)
                .ifPresent(key -> bus.mistakes()
                        .add(
                                reply.node(),
                                "foreign key in " + type,
                                Weight.HARMLESS,
                                reply.node() + " responded to " + type + " with the unknown key \""
                                        + Mistakes.quoted(key) + "\", which was ignored: "
                                        + Mistakes.quoted(body.toString())));
        return new NodeAnswer(reply.node(), body);
    }

    /**
     * Records a malformed response as a {@link Mistakes protocol violation}.
     *
     * @param fault the problem and the expected behaviour
     * @return the complete violation message
     */
    public String wrong(String type, NodeAnswer answer, String fault) {
        String sentence = answer.node() + " responded to " + type + " with "
                + Mistakes.quoted(answer.body().toString()) + ": " + fault;
        bus.mistakes().add(answer.node(), "response to " + type, Weight.GRAVE, sentence);
        return sentence;
    }

    private StoreException silent(String type) {
        bus.unanswered(node, type);
        if (requester.takeCutOff()) {
            bus.countCutOff();
        }
        return new StoreException(
                StoreException.Kind.TIMEOUT,
                node + " did not respond to " + type + " within " + patience.toMillis() + " ms",
                null);
    }

    /** Warns about errors that are probably unintended: missing codes, crashes and unsupported request types. */
    private void noteError(String type, NodeAnswer answer) {
        String text = Mistakes.quoted(answer.body().path("text").asText("no text"));
        if (!answer.body().path("code").isIntegralNumber()) {
            bus.mistakes()
                    .add(
                            answer.node(),
                            "error without a code",
                            Weight.HARMLESS,
                            answer.node() + " responded to " + type + " with an error that has no integer \"code\": "
                                    + text + "; the outcome of the request is indeterminate");
        } else if (answer.error() == CRASH) {
            bus.mistakes()
                    .add(
                            answer.node(),
                            "crash in " + type + " " + text.replaceAll("\\d+", ""),
                            Weight.HARMLESS,
                            answer.node() + " responded to " + type + " with error 13: " + text);
        } else if (answer.error() == NOT_SUPPORTED) {
            bus.mistakes()
                    .add(
                            answer.node(),
                            "unknown " + type,
                            Weight.HARMLESS,
                            unknown(answer.node(), type) + " (" + text + ")");
        }
    }

    /** Warns that the node returned 0 instead of null for a missing key. */
    public void noteZero() {
        bus.mistakes()
                .add(
                        node,
                        "zero",
                        Weight.HARMLESS,
                        node + " returned 0 for a key that does not exist; expected null, so it was treated as null");
    }

    /** Formats the message for a node that does not support a request type of its workload. */
    static String unknown(String node, String type) {
        return node + " does not support `" + type + "`; is your program for another workload?";
    }

    @Override
    public void close() {
        requester.close();
    }
}
