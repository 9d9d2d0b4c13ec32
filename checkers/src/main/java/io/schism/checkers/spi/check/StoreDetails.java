package io.schism.checkers.spi.check;

import java.util.Map;

/**
 * The details of a store's check that has come to its end.
 *
 * @param requests the number of requests of each kind
 */
public record StoreDetails(long responses, long revisions, Map<String, Long> requests) {
    /** A further detail if the check ran out of time or memory. */
    public record Exhausted(boolean budgetExhausted) {}

    /** A further detail: the number of responses at revisions that no watch delivered. */
    public record Partial(long partiallyChecked) {}
}
