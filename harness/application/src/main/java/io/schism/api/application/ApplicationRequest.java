package io.schism.api.application;

/**
 * A generated command or query. Immutable.
 *
 * @param name the name of its generator
 * @param description one line that stands for the payload in reports; empty to show the payload itself
 * @param payload what the state machine receives
 * @param opaque whether it was generated here, and its description cannot show what it holds
 */
public record ApplicationRequest(String name, String description, Payload payload, boolean opaque) {
    /** Creates a request that was recorded earlier. */
    public ApplicationRequest(String name, String description, Payload payload) {
        this(name, description, payload, false);
    }

    /** Returns the request as a call, such as {@code deposit("deposit alice 3")}. */
    public String describe() {
        boolean quoted = description.isEmpty() && !payload.equals(Payload.EMPTY);
        return name + "(" + (quoted ? '"' + Excerpts.abbreviate(payload.describe()) + '"' : description) + ")";
    }
}
