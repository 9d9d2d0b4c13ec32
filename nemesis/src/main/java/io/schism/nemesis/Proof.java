package io.schism.nemesis;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The result of verifying a fault. Immutable.
 *
 * @param happened whether the measurement shows the fault's effect; an unverified fault is treated as not having
 *     happened
 * @param idle whether the fault is certainly active but had no activity to affect; it then tested nothing, which is not
 *     an error
 * @param sentence a description of the measurement: {@code "18,204 bytes blocked on 12 links"}
 * @param measures the measured values by name, as JSON-compatible values
 */
public record Proof(boolean happened, boolean idle, String sentence, Map<String, Object> measures) {
    /**
     * Measurement key of a power failure: the nanoseconds between blocking fsync on all targets and the verification.
     */
    public static final String UNSYNCED_FOR = "unsyncedNanos";

    /** Creates the result for a fault that is not idle. */
    public Proof(boolean happened, String sentence, Map<String, Object> measures) {
        this(happened, false, sentence, measures);
    }

    public Proof {
        measures = Collections.unmodifiableMap(new LinkedHashMap<>(measures));
    }
}
