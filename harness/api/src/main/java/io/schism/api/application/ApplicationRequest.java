package io.schism.api.application;

/**
 * A generated command or query. Immutable.
 *
 * @param name the name of its generator
 * @param choices the values that the generator drew, for display only; one line, such as {@code alice, 3}
 * @param payload what the state machine receives
 */
public record ApplicationRequest(String name, String choices, Payload payload) {
    /** Returns the request as a call, such as {@code deposit(alice, 3)}. */
    public String describe() {
        return name + "(" + choices + ")";
    }
}
