package io.schism.base.spi.text;

import java.util.concurrent.TimeUnit;

/** How a run's times read in text. Whoever words a time is given the format; all times are in nanoseconds. */
public enum TimeFormat {
    /** Seconds since the start of the run. */
    SECONDS,

    /** The steps of a run in lock-step, each of which takes one second of its clock. */
    STEPS;

    private static final long FIRST_DATED = TimeUnit.MILLISECONDS.toNanos(1);

    /** Returns {@code 4.124 s} or {@code step 4}. */
    public String moment(long nanos) {
        return this == STEPS ? "step " + TimeUnit.NANOSECONDS.toSeconds(nanos) : Formats.timestamp(nanos);
    }

    /** Returns {@code at 4.124 s} or {@code in step 4}. */
    public String when(long nanos) {
        return (this == STEPS ? "in " : "at ") + moment(nanos);
    }

    /** Returns {@link #when} after a space, or an empty string if the history has no timestamps. */
    public String at(long nanos) {
        return nanos < FIRST_DATED ? "" : " " + when(nanos);
    }
}
