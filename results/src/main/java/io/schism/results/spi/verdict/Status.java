package io.schism.results.spi.verdict;

import java.util.Locale;

/** Whether a failure counts against the tested build. The constants are ordered from harmless to decisive. */
public enum Status {
    /** An entry of the baseline covers the failure. It does not fail the run. */
    ACCEPTED,

    /** The reference build has the failure too. It is listed, and does not fail the run. */
    OLD,

    /** The evidence does not show whether the failure is old or new. The run is at best unknown. */
    UNDECIDED,

    /** The failure counts against the tested build, and makes the run invalid. */
    NEW;

    /** Returns the name in lower case, as files and the console spell it. */
    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns whether a run with such a failure can still pass. */
    public boolean passes() {
        return this == ACCEPTED || this == OLD;
    }
}
