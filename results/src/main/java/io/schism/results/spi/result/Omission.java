package io.schism.results.spi.result;

import java.util.Locale;

/**
 * Why something was not checked. Immutable.
 *
 * @param detail the likely cause and its remedy, as a clause for people; may be empty
 */
public record Omission(Cause cause, String detail) {
    /** What decides how an omission counts. Of two omissions of one item, the later constant prevails. */
    public enum Cause {
        /** The user did not select it, or the time did not reach it. */
        NOT_REACHED,
        /** An exemption or a known bug excused its cases, or the workload avoids it. */
        EXCUSED,
        /** The system, its settings or its adapter rule it out. */
        TARGET,
        /** This machine or environment rules it out. */
        MACHINE,
        /** It should have worked here, and did not. That makes the result unknown. */
        BROKEN,
        /** The user has accepted its absence. */
        WAIVED;

        /** Returns the name in files. */
        public String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
