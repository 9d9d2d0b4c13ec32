package io.schism.checkers.model;

/** Thrown when a model does not support a call or an initial value. The one-line message says what was expected. */
public final class NotInModelException extends IllegalArgumentException {
    public NotInModelException(String message) {
        super(message);
    }
}
