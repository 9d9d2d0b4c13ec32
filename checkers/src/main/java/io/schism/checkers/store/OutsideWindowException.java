package io.schism.checkers.store;

/** Thrown when a check needs something that has left the {@link Retention}. The message says what it is. */
final class OutsideWindowException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    OutsideWindowException(String message) {
        super(message, null, false, false);
    }
}
