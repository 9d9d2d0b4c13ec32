package io.schism.api.application;

import java.util.List;
import java.util.Optional;

/**
 * A violation that the check without a cluster found. Immutable.
 *
 * @param subject what tells it apart from others of its anomaly: a rule, an invariant, a request or a field
 * @param message one line that names the anomaly, the replica and the log index
 * @param steps the steps that led to it, one per line
 * @param difference the differing field, if there is one
 * @param thrown the exception of the state machine, if there is one
 */
public record ReplicaFailure(
        Category category,
        String subject,
        String message,
        List<String> steps,
        Optional<FieldDifference> difference,
        Optional<Throwable> thrown) {

    /** The kinds of failure, in the order of a report. Differing fields come last, because they may be harmless. */
    public enum Category {
        /** The state machine broke a rule of its library. */
        CONTRACT,
        /** The state machine threw an exception that would stop a server. */
        EXCEPTION,
        /** An invariant does not hold on the reference. */
        INVARIANT,
        /** A snapshot holds the state of another index than the one that it reports. */
        SNAPSHOT_INDEX,
        /** A command or a query returned something else than on the reference. */
        RESPONSE,
        /** A field differs from that of the reference. */
        STATE
    }

    public ReplicaFailure {
        steps = List.copyOf(steps);
    }

    String id() {
        return category + " " + subject;
    }
}
