package io.schism.maelstromcli.internal.lab;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.raft.RaftEvent;
import java.util.List;
import java.util.Locale;

/** What a cluster must achieve while a majority of it can exchange messages. */
enum ProgressRule {
    TIMER_FIRES("A leader sends heartbeats, and any other node that hears nothing starts an election", "§5.2"),
    LEADER_ELECTED("A connected majority elects a leader", "§5.2"),
    LEADER_STABLE("A leader's heartbeats keep its followers from starting elections", "§5.2"),
    FOLLOWER_CATCHES_UP("A leader retries, from earlier entries if necessary, until a follower has its log", "§5.3"),
    COMMIT_ADVANCES("A leader commits an entry of its term once a majority has it", "§5.3"),
    CLIENT_SERVED("A leader appends a request, and responds once it has applied it", "§5.3");

    private final String statement;
    private final String section;

    /** What keeps a cluster from making progress, and the messages that show it. */
    record Stall(ProgressRule rule, String diagnosis, List<RaftEvent> events) {
        /** Returns the result for a stall that has lasted too long by this time. */
        CheckResult result(long time) {
            return LabViolation.of(
                    "progress",
                    rule.anomaly(),
                    SystemFailure.NO_PROGRESS.label(),
                    diagnosis + ".",
                    rule.describe(),
                    events,
                    time);
        }
    }

    ProgressRule(String statement, String section) {
        this.statement = statement;
        this.section = section;
    }

    Anomaly anomaly() {
        return SystemFailure.NO_PROGRESS.anomaly(name().toLowerCase(Locale.ROOT).replace('_', '-'));
    }

    String describe() {
        return statement + " (Raft paper " + section + ").";
    }
}
