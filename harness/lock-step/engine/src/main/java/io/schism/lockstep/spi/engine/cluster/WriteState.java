package io.schism.lockstep.spi.engine.cluster;

/** What a client knows about its write. */
public enum WriteState {
    /** No attempt has succeeded, and one has no response. */
    PENDING,
    /** Every attempt has returned an error. */
    FAILED,
    /** An attempt has succeeded. */
    COMPLETED;

    static WriteState of(boolean succeeded, boolean ended) {
        if (succeeded) {
            return COMPLETED;
        }
        return ended ? FAILED : PENDING;
    }
}
