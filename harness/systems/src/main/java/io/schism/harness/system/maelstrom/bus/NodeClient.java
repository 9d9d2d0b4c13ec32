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

/** A client of one node: one attempt a request, with a deadline. Used by one thread at a time, but closed by any. */
public final class NodeClient implements AutoCloseable {
    /** Errors of the protocol after which the request certainly had no effect. */
    private static final Set<Integer> DEFINITE = Set.of(1, 10, 11, 12, 14, 20, 21, 22, 30);
    /** Those that say that the node does not serve now. */
    private static final Set<Integer> NOT_SERVING = Set.of(1, 11);

    private static final int NOT_SUPPORTED = 10;
    private static final int CRASH = 13;

    private final MessageBus bus;
    private final Requester requester;
    private final String node;
    private final Duration patience;

    /** {@code patience} is the deadline of every request. */
    public NodeClient(MessageBus bus, String node, Duration patience) {
        this.bus = bus;
        this.requester = bus.client();
        this.node = node;
        this.patience = patience;
    }

    /**
     * What a node has answered.
     *
     * @param node who answered
     * @param body the answer
     */
    public record NodeAnswer(String node, ObjectNode body) {
        /** The code when it is an error, else -1. */
        public int error() {
            return body.path("type").asText().equals("error")
                    ? body.path("code").asInt(-1)
                    : -1;
        }

        /** A field as histories keep it: {@link Long}, {@link String}, {@link java.util.List}, {@link Map}, … */
        public @Nullable Object value(String field) {
            JsonNode value = body.get(field);
            return value == null ? null : Requester.JSON.convertValue(value, Object.class);
        }

        /** A field that is a list; empty when it is null. */
        public List<?> list(String field) {
            return value(field) instanceof List<?> list ? list : List.of();
        }

        /** How the operation ended: as the function says, or by the error. */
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
            // Not a refusal by the data: the node did not get to its data.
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

    /** Its name in the network. */
    public String name() {
        return requester.name();
    }

    /** Sends a request and does not wait for the answer. */
    public void tell(String type, Map<String, ?> fields) {
        requester.tell(node, type, fields);
    }

    /**
     * Asks the node and waits for the answer.
     *
     * @param form what the answer must look like unless it is an error; one that does not is a {@link Mistakes mistake} of the node
     * @throws StoreException when no answer came in time, or a wrong one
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
                                reply.node() + " answered " + type + " with the unknown key \"" + Mistakes.quoted(key)
                                        + "\", which was ignored: " + Mistakes.quoted(body.toString())));
        return new NodeAnswer(reply.node(), body);
    }

    /**
     * Notes a wrong answer as a {@link Mistakes mistake} of the node.
     *
     * @param fault what is wrong with it and what would be right
     * @return the whole sentence
     */
    public String wrong(String type, NodeAnswer answer, String fault) {
        String sentence = answer.node() + " answered " + type + " with "
                + Mistakes.quoted(answer.body().toString()) + ": " + fault;
        bus.mistakes().add(answer.node(), "answer to " + type, Weight.GRAVE, sentence);
        return sentence;
    }

    private StoreException silent(String type) {
        bus.unanswered(node, type);
        if (requester.takeCutOff()) {
            bus.countCutOff();
        }
        return new StoreException(
                StoreException.Kind.TIMEOUT,
                node + " did not answer " + type + " within " + patience.toMillis() + " ms",
                null);
    }

    /** Tells of errors that are hardly meant: exceptions of the program, and requests that it does not know. */
    private void noteError(String type, NodeAnswer answer) {
        String text = Mistakes.quoted(answer.body().path("text").asText("no text"));
        if (!answer.body().path("code").isIntegralNumber()) {
            bus.mistakes()
                    .add(
                            answer.node(),
                            "error without a code",
                            Weight.HARMLESS,
                            answer.node() + " answered " + type
                                    + " with an error without a \"code\" that is an integer: " + text
                                    + "; whether the request had an effect is unknown");
        } else if (answer.error() == CRASH) {
            bus.mistakes()
                    .add(
                            answer.node(),
                            "crash in " + type + " " + text.replaceAll("\\d+", ""),
                            Weight.HARMLESS,
                            answer.node() + " answered " + type + " with error 13: " + text);
        } else if (answer.error() == NOT_SUPPORTED) {
            bus.mistakes()
                    .add(
                            answer.node(),
                            "unknown " + type,
                            Weight.HARMLESS,
                            unknown(answer.node(), type) + " (" + text + ")");
        }
    }

    /** Notes that a node read 0 where there is no value. */
    public void noteZero() {
        bus.mistakes()
                .add(
                        node,
                        "zero",
                        Weight.HARMLESS,
                        node
                                + " read 0 from a key that has no value; it was taken for null, which is the right"
                                + " answer");
    }

    /** What to say of a node that does not know a request of its workload. */
    static String unknown(String node, String type) {
        return node + " does not know `" + type + "`; is your program for another workload?";
    }

    @Override
    public void close() {
        requester.close();
    }
}
