package io.schism.checkers.store;

/** Signals a response that is recorded in the right format, but that no store can return to its request. */
final class ImpossibleResponseException extends IllegalArgumentException {
    ImpossibleResponseException(String problem) {
        super(problem);
    }
}
