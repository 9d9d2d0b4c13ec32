package io.schism.api.system.timeouts;

import io.schism.base.spi.text.Formats;
import java.time.Duration;

/**
 * A heartbeat interval and an election timeout.
 *
 * @param heartbeat the leader's heartbeat interval
 * @param election the configured election timeout; {@link TimeoutModel.Timer} says which bound of the wait it is
 */
public record Timeouts(Duration heartbeat, Duration election) {
    /** Formats the setting as heartbeat/election timeout, such as {@code 50 ms/500 ms}. */
    @Override
    public String toString() {
        return format(heartbeat) + "/" + format(election);
    }

    /** Formats a duration with at most three digits and no trailing zeros, such as {@code 1.5 s}. */
    public static String format(Duration time) {
        return time.isZero()
                ? "0 ms"
                : Formats.duration(time.toNanos()).replaceFirst("(\\.\\d*[1-9])0+(?= )|\\.0+(?= )", "$1");
    }
}
