package io.schism.results.cluster;

import io.schism.results.RunRecord;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The likely cause of a violation.
 *
 * @param rule the rule that identified the cause
 * @param sentence the observed events in chronological order; contains no speculation
 * @param from the time of the first event, in nanoseconds since the start of the run
 */
public record Cause(Rule rule, String sentence, long from) {
    /** The patterns that can be recognized. */
    public enum Rule {
        /** A majority of nodes lost unsynced writes in a power failure. */
        POWER_LOSS,
        /** A node served a read from local state, as it was configured to. */
        OWN_COPY,
        /** A stale leader served a read from its own state. */
        DEPOSED_LEADER,
        /** A client kept using a lock after another client had acquired it. */
        LOST_LOCK,
        /** Leases renewed at a new leader expired when the partitioned old leader rejoined. */
        LEASES_AFTER_PARTITION,
        /** Leases renewed at a new leader expired when the paused old leader resumed. */
        LEASES_AFTER_PAUSE,
        /** A fragment of a cause that is still being built. */
        PART
    }

    Cause(String sentence, long from) {
        this(Rule.PART, sentence, from);
    }

    private Cause by(Rule found) {
        return new Cause(found, sentence, from);
    }

    /** Returns the cause of each violation in the run. An element is empty if no rule explains that violation. */
    public static List<Optional<Cause>> ofAll(RunRecord run, long end) {
        Roles roles = Roles.of(run, end);
        return Contradiction.all(run).stream()
                .map(shown -> shown.flatMap(contradiction -> of(new Facts(run, roles, contradiction))))
                .toList();
    }

    /** Returns the cause from the first rule whose preconditions all hold. No cause is better than a wrong one. */
    static Optional<Cause> of(Facts facts) {
        if (!Set.of("", "pinned").contains(facts.setting("client"))) {
            return Optional.empty(); // responses cannot be attributed to nodes
        }
        PowerLoss power = new PowerLoss(facts);
        StaleRead read = new StaleRead(facts);
        return power.lostWrite()
                .or(power::positionsGivenTwice)
                .map(cause -> cause.by(Rule.POWER_LOSS))
                .or(() -> read.readFromOwnCopy().map(cause -> cause.by(Rule.OWN_COPY)))
                .or(() -> read.deposedLeader().map(cause -> cause.by(Rule.DEPOSED_LEADER)))
                .or(() -> new LostLock(facts).takenMeanwhile().map(cause -> cause.by(Rule.LOST_LOCK)))
                .or(() -> new EndedLease(facts).endedByOldLeader());
    }
}
