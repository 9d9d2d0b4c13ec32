package io.schism.ratis.internal;

import io.schism.api.bugs.Symptom;
import io.schism.api.bugs.Violation;
import io.schism.results.Cause;
import io.schism.results.RecordedCall;
import io.schism.results.RunRecord;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * A stale leader serves a read that no new heartbeats have confirmed. With {@code read=lease}, a lease that lasts too
 * long looks the same, so the read is attributed only in the bundled release.
 */
final class UnconfirmedRead implements Symptom {
    static final String BUG = "ratis-linearizable-reads";

    private static final Symptom STALE_LEADER = Symptom.causedBy(Cause.Rule.STALE_LEADER);

    /** Returns whether a cluster, given by its description, reads under a lease that may have a bug of its own. */
    static boolean mayBeLeaseBug(Map<String, String> description) {
        return "lease".equals(description.get("read")) && !RatisBuild.RELEASE.equals(description.get("sha256"));
    }

    @Override
    public boolean resembles(Violation violation) {
        return STALE_LEADER.resembles(violation);
    }

    @Override
    public Optional<String> missingEvidence(Violation violation, int total) {
        return mayBeLeaseBug(violation.run().info().versions())
                ? Optional.of("a bug in this build's leader lease would look the same")
                : STALE_LEADER.missingEvidence(violation, total);
    }

    @Override
    public ToLongFunction<RecordedCall> oldestState(RunRecord run) {
        return STALE_LEADER.oldestState(run);
    }
}
