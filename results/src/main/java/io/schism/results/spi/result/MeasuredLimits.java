package io.schism.results.spi.result;

import io.schism.checkers.Anomaly;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.Failure;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * How a run compares with the user's limits on latency, outages and errors. Immutable.
 *
 * @param summary describes the exceeded limits or, if there are none, all
 * @param exceeded a message for each exceeded limit, by its id, such as {@code p99}
 * @param unmeasured whether none was exceeded, but some have no measurement
 */
public record MeasuredLimits(String summary, Map<String, String> exceeded, boolean unmeasured) {
    public MeasuredLimits {
        exceeded = Collections.unmodifiableMap(new LinkedHashMap<>(exceeded));
    }

    /** Returns one failure for each exceeded limit. */
    public List<Failure> failures() {
        return exceeded.entrySet().stream()
                .map(limit -> new Failure(Assessment.LIMITS, Anomaly.of(limit.getKey()), "", 1, limit.getValue()))
                .toList();
    }
}
