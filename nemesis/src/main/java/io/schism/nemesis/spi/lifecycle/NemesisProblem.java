package io.schism.nemesis.spi.lifecycle;

import java.util.Locale;

/**
 * A nemesis error, which prevents the run from getting the verdict {@code valid}.
 *
 * @param fault the ID of the planned fault, or 0 for the nemesis itself
 * @param kind the type of error
 * @param message the error message
 */
public record NemesisProblem(int fault, Kind kind, String message) implements FaultEvent.Details {
    @Override
    public String event() {
        return "problem";
    }

    /** The type of error. */
    public enum Kind {
        /** The fault could not be injected. */
        NOT_INJECTED,
        /**
         * The injection failed with an effect that cannot be undone. Later anomalies are not attributed to the system
         * under test.
         */
        PARTIALLY_INJECTED,
        /** The fault was verified at first, but was no longer in effect when it was due to be healed. */
        NOT_VERIFIED,
        /** The fault could not be healed. */
        NOT_HEALED,
        /** The fault's thread or the nemesis itself failed. */
        DIED;

        /** Returns the stable id used in {@code faults.jsonl}. */
        public String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
