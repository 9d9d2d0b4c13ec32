package io.schism.lockstep.spi.api;

import io.schism.lockstep.LockStep;
import io.schism.nemesis.control.Node;
import java.io.IOException;

/**
 * The client for the methods of an {@link ApiSchema}. Like the {@link LockStep.Driver} that implements it, it has no
 * threads or timers, never blocks, and is called on one thread.
 *
 * <p>Messages are JSON objects that mean the same in every run: a member's ID is the name of its node, and an ID that
 * a server has chosen is {@code id1}, {@code id2} and so on. A response omits what the API leaves open.
 */
public interface SteppedApi {
    /** The user who does not log in, and sends no token. */
    String NO_TOKEN = "no-token";

    /** The user who does not log in, and sends a token that no server has issued. */
    String BAD_TOKEN = "bad-token";
    /** The client's half of an open call. */
    interface Call {
        /** Sends a request. Only a method that streams its requests takes more than one. */
        void send(String request) throws IOException;

        /** Cancels the call, whose listener is not called again. */
        void cancel() throws IOException;
    }

    /** Receives the server's half of a call, and nothing after its node has stopped. */
    interface Listener {
        /**
         * Takes the response, or an item of a stream.
         *
         * @param lane names the items of a stream among which the order is defined, such as those of one watch
         */
        void received(String lane, String message);

        /** Takes the status that ends the call, such as {@code OK} or {@code NOT_FOUND}. */
        void ended(String status);

        /** Notes that the node has rejected the client's token. The client logs in again, and repeats the call. */
        void tokenRejected();
    }

    /**
     * Opens a call to a running node. If the cluster requires it, the client logs in first, with the right password.
     *
     * @param user empty for the administrator
     */
    Call open(Node node, String method, String user, Listener listener) throws IOException;
}
