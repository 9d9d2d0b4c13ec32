package io.schism.api.application;

/**
 * What a state machine returned for a command or a query. Errors of the library, such as a lost leadership, are not
 * responses. Compare responses with {@link Application#difference}. Immutable.
 *
 * @param error whether the state machine returned an error
 * @param payload the result, or the message of the error
 */
public record ApplicationResponse(boolean error, Payload payload) {
    /** Returns a result. */
    public static ApplicationResponse of(byte[] result) {
        return new ApplicationResponse(false, Payload.of(result));
    }

    /** Returns an error. All errors count as equal, because their messages often name a node or a path. */
    public static ApplicationResponse ofError(String message) {
        return new ApplicationResponse(true, Payload.utf8(message));
    }

    /** Returns the response in one line, abbreviated if it is long. */
    public String describe() {
        String text = Excerpts.abbreviate(payload.describe());
        return error ? "an error (" + text + ")" : '"' + text + '"';
    }
}
