package io.schism.nemesis;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The measurement that a fault happened. Immutable.
 *
 * @param happened whether the measurement shows the effect; a fault without it did not happen
 * @param idle whether it is in force beyond doubt, but the system gave it nothing to disturb; then it tested nothing, and that is nobody's mistake
 * @param sentence the measurement in words: {@code "18,204 bytes held on 12 links"}
 * @param measures the numbers behind the sentence, by name, values as JSON has them
 */
public record Proof(boolean happened, boolean idle, String sentence, Map<String, Object> measures) {
    /** A measure of a power failure: so many nanoseconds before the proof, syncs ceased to end on all of its nodes. */
    public static final String UNSYNCED_FOR = "unsyncedNanos";

    /** Of a fault that has something to disturb. */
    public Proof(boolean happened, String sentence, Map<String, Object> measures) {
        this(happened, false, sentence, measures);
    }

    public Proof {
        measures = Collections.unmodifiableMap(new LinkedHashMap<>(measures));
    }
}
