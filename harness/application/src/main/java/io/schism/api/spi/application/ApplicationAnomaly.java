package io.schism.api.spi.application;

import io.schism.checkers.Anomaly;
import java.util.Locale;

/** The anomalies that count against an application rather than its Raft library. */
enum ApplicationAnomaly {
    STATE_DIVERGED,
    RESPONSE_DIVERGED,
    STALE_READ,
    INVARIANT_BROKEN,
    CONTRACT_BROKEN,
    ENTRY_CHANGED;

    static final String PREFIX = "application-";

    /** The details of a violation. */
    record AtIndex(long logIndex) {}

    /**
     * Returns the anomaly of one field, invariant or rule, which a baseline tells from others. The subject may be
     * empty.
     */
    Anomaly of(String subject) {
        return Anomaly.of(PREFIX
                + name().toLowerCase(Locale.ROOT).replace('_', '-')
                + (subject.isEmpty() ? "" : " (" + subject + ")"));
    }
}
