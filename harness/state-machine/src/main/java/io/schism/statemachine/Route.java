package io.schism.statemachine;

import io.schism.statemachine.spi.StateMachineClient;

/** The path that a request must take inside a node. {@link TcpServer} applies it; a custom server calls {@link #of}. */
public enum Route {
    /** Append the request to the log, and respond with the result of {@link KeyValueStateMachine#apply}. */
    WRITE,
    /**
     * Confirm that the node is up to date, for example with ReadIndex or a leader lease, and then respond with the
     * result of {@link KeyValueStateMachine#read}. Treating the request as a {@link #WRITE} is also correct.
     */
    READ,
    /** Respond with the result of {@link KeyValueStateMachine#read} at once, on any node. The result may be stale. */
    LOCAL;

    /**
     * Returns the route of a request.
     *
     * @throws IllegalArgumentException if the bytes are not a request of {@link StateMachineClient}
     */
    public static Route of(byte[] request) {
        return WireFormat.route(request);
    }
}
