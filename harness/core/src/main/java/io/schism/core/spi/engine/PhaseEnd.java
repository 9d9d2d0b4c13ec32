package io.schism.core.spi.engine;

import java.util.Optional;

/**
 * The result of one phase of a run, such as the workload or the final reads.
 *
 * @param reason why the phase ended
 * @param problem the error message if the phase was aborted
 */
public record PhaseEnd(Reason reason, Optional<String> problem) {
    /** The ways in which a phase can end. */
    public enum Reason {
        /** The generator had no more operations. */
        EXHAUSTED,
        /** {@link Engine#stop} was called. */
        STOPPED,
        /**
         * The generator failed, or too many client calls never returned. The history recorded so far can still be
         * checked.
         */
        BROKEN
    }
}
