package io.schism.api.application;

/**
 * A generated command or query. Immutable.
 *
 * @param name the name of its generator
 * @param description one line that stands for the payload in reports; empty to show the payload itself
 * @param payload what the state machine receives
 */
public record ApplicationRequest(String name, String description, Payload payload) {
    /** Returns the request as a call, such as {@code deposit("deposit alice 3")}. */
    public String describe() {
        boolean quoted = description.isEmpty() && !payload.equals(Payload.EMPTY);
        return name + "(" + (quoted ? '"' + StateFields.abbreviate(payload.describe()) + '"' : description) + ")";
    }
}
