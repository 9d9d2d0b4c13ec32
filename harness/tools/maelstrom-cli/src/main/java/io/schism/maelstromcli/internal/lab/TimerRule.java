package io.schism.maelstromcli.internal.lab;

import io.schism.checkers.raft.RaftEvent;
import java.util.List;
import java.util.Locale;

/** What figure 2 and section 5.2 of the Raft paper require of the election timer. */
enum TimerRule {
    TIMEOUT_RANDOM("A node restarts its election timer with a new random timeout at the start of each election"),
    TIMER_RESTARTS(
            "A node restarts its election timer when it grants a vote, and on each append of the current leader"),
    TIMER_KEEPS_RUNNING("A refused vote request, or an append of an earlier term, does not restart the election timer");

    private final String statement;

    TimerRule(String statement) {
        this.statement = statement;
    }

    String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    LabViolation violation(String what, List<RaftEvent> events) {
        return LabViolation.of(id(), statement + " (Raft paper figure 2, §5.2).", what, events);
    }
}
