package io.schism.workloads.spi.client;

import io.schism.workloads.client.WatchableStore;

/**
 * Signals that a {@link WatchableStore.WatchStream} received a response that its protocol forbids and that a history
 * cannot express. The {@code store} workload reports it as a violation.
 */
public final class WrongResponseException extends RuntimeException {

    private final String defect;

    /** Creates an exception whose message completes a sentence about the watch, such as "delivered an event twice". */
    public WrongResponseException(String problem) {
        this(problem, "");
    }

    /** Creates the exception for a kind of defect that has an id, by which a known bug can match it. */
    public WrongResponseException(String problem, String defect) {
        super(problem);
        this.defect = defect;
    }

    /** Returns the id of the kind of defect, or an empty string. */
    public String defect() {
        return defect;
    }
}
