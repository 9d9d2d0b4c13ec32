package io.schism.api.application;

import java.io.Serializable;
import java.util.List;

/**
 * One step of a {@link TestCase}. A request is generated again from its seed and the state at that point, so shrinking
 * never produces a request that its generator would not. Immutable.
 *
 * @param request the name of the command or query; empty for other kinds
 * @param choices what the generator drew when the step last ran
 */
record CaseStep(Kind kind, String request, long seed, List<String> choices) implements Serializable {
    enum Kind {
        COMMAND,
        /** A query that every replica serves. */
        QUERY,
        /** A query that only the leader serves, which reveals whether it modifies the state. */
        LEADER_QUERY,
        LIBRARY_ENTRY,
        NEW_TERM,
        /** The follower applies what has been committed since its last batch. */
        END_OF_BATCH,
        SNAPSHOT,
        RESTART,
        KILL,
        /** The follower receives nothing until it installs a snapshot. */
        DISCONNECT,
        /** The leader takes a snapshot, which the follower installs if it is behind. */
        INSTALL
    }

    /** Returns a step that sends no request. */
    static CaseStep of(Kind kind) {
        return new CaseStep(kind, "", 0, List.of());
    }

    CaseStep withChoices(List<String> drawn) {
        return new CaseStep(kind, request, seed, drawn);
    }
}
