package io.schism.results.spi.verdict;

import io.schism.base.spi.text.Formats;

/**
 * A violation that a checker reported while the run was going. It is not a verdict, because the final check can retract
 * it, for example if the harness turns out to have failed earlier.
 *
 * @param checker the name of the checker
 * @param time when it was reported, in nanoseconds since the start of the run
 * @param index the number of operations that had been checked by then
 */
public record Announcement(String checker, long time, long index) {
    /** Returns a clause that says which checker reported the violation, and when. */
    public String describe() {
        return checker + " reported a violation after " + Formats.duration(time) + ", before operation " + index;
    }
}
