package io.schism.workloads.client;

/**
 * Signals that a {@link WatchableStore.WatchStream} received a response that its protocol forbids and that a history
 * cannot express. The {@code store} workload reports it as a violation.
 */
public final class WrongResponseException extends RuntimeException {
    /** Creates an exception whose message completes a sentence about the watch, such as "delivered an event twice". */
    public WrongResponseException(String problem) {
        super(problem);
    }
}
