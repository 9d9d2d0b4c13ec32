package io.schism.maelstrom.internal.client;

/** The client program broke the protocol. The message is a predicate with a hint, such as "exited with status 1". */
final class ProgramException extends Exception {
    private static final long serialVersionUID = 1;

    ProgramException(String message) {
        super(message);
    }

    ProgramException(String message, Throwable cause) {
        super(message, cause);
    }
}
