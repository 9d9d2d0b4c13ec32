package io.schism.kraft.internal.client;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The requests that Schism sends to a controller. The binding implements them for each release. Thread-safe. */
public interface ControllerApi {
    /** The class of the binding that implements this. */
    String BINDING = "ControllerMessages";

    /** Asks whether the controller has loaded the metadata since its start. */
    Call<Boolean> hasMetadata();

    /** Asks whether the controller knows the active one. Until it {@link #hasMetadata}, it logs this as an error. */
    Call<Boolean> knowsLeader();

    /** Asks for the quorum that the controller leads; empty if it does not lead. */
    Call<Optional<Quorum>> ledQuorum();

    /** Creates a client metrics subscription that matches no client. */
    Call<Boolean> createSubscription(String name);

    /** Asks which of some subscriptions exist in the controller's own copy of the metadata. */
    Call<Set<String>> findSubscriptions(Collection<String> names);

    /** The epoch of a leader, and its number of voters. */
    record Quorum(int epoch, int voters) {}

    /**
     * One request.
     *
     * @param request the header and the body, without the length before them
     * @param response decodes the same parts of the response, or throws {@link ErrorResponse}
     */
    record Call<T>(ByteBuffer request, Function<ByteBuffer, T> response) {}

    /** A response with an error code of Kafka's protocol, whose name starts the message. */
    final class ErrorResponse extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final String code;

        /** Takes the name of the code, such as {@code NOT_CONTROLLER}, and the controller's message, if any. */
        public ErrorResponse(String code, String detail) {
            super(detail.isEmpty() ? code : code + ": " + detail);
            this.code = code;
        }

        public String code() {
            return code;
        }
    }
}
