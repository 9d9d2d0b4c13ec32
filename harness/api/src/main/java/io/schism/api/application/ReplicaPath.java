package io.schism.api.application;

import io.schism.api.application.CaseStep.Kind;
import java.util.EnumSet;
import java.util.Set;

/** A way of reaching a log index that is compared with the reference. */
enum ReplicaPath {
    LEADER("the leader", EnumSet.of(Kind.LEADER_QUERY)),
    TWIN("a replica with another role and clock", EnumSet.of(Kind.END_OF_BATCH)),
    RESTARTED("a follower", EnumSet.of(Kind.END_OF_BATCH, Kind.SNAPSHOT, Kind.RESTART, Kind.KILL)),
    LAGGING("a lagging follower", EnumSet.complementOf(EnumSet.of(Kind.LEADER_QUERY)));

    private final String replica;

    @SuppressWarnings("ImmutableEnumChecker") // never modified
    private final Set<Kind> steps = EnumSet.of(Kind.COMMAND, Kind.QUERY, Kind.LIBRARY_ENTRY, Kind.NEW_TERM);

    ReplicaPath(String replica, Set<Kind> ownSteps) {
        this.replica = replica;
        steps.addAll(ownSteps);
    }

    /** Returns how messages refer to the replica. */
    String replica() {
        return replica;
    }

    boolean takes(CaseStep step) {
        return steps.contains(step.kind());
    }
}
