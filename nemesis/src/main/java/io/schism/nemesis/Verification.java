package io.schism.nemesis;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The result of verifying a fault. Immutable.
 *
 * @param verified whether the measurement shows the fault's effect; an unverified fault is treated as not having
 *     happened
 * @param idle whether the fault is certainly active but had no traffic to affect; it then tested nothing, which is not
 *     an error
 * @param message a description of the measurement: {@code "18,204 bytes blocked on 12 links"}
 * @param measurements the measured values by name, as JSON-compatible values
 */
public record Verification(boolean verified, boolean idle, String message, Map<String, Object> measurements) {
    /**
     * The key in {@link #measurements} under which a power failure records the nanoseconds from the moment fsync was
     * blocked on all targets until the fault was verified.
     */
    public static final String UNSYNCED_FOR = "unsyncedNanos";

    /** The key under which a power failure records the paths of the files that lost data, as a list for each node. */
    public static final String LOST_FILES = "lostFiles";

    /** Like {@link #LOST_FILES}, for the directory changes that were undone, such as {@code rename of a.tmp to a}. */
    public static final String UNDONE = "undone";

    /** Creates the result for a fault that is not idle. */
    public Verification(boolean verified, String message, Map<String, Object> measurements) {
        this(verified, false, message, measurements);
    }

    public Verification {
        measurements = Collections.unmodifiableMap(new LinkedHashMap<>(measurements));
    }
}
