package io.schism.maelstromcli.internal.lab;

import io.schism.checkers.SystemFailure;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.spi.raft.SequenceDiagram.Step;
import java.util.List;
import java.util.Locale;

/** What a cluster must achieve while a majority of it can exchange messages. */
enum ProgressRule {
    TIMER_FIRES("A leader sends heartbeats, and any other node that hears nothing starts an election", "§5.2"),
    LEADER_ELECTED("A connected majority elects a leader", "§5.2"),
    LEADER_STABLE("A leader's heartbeats keep its followers from starting elections", "§5.2"),
    LEADER_STEPS_DOWN("A leader that sees a later term becomes a follower", "§5.1"),
    FOLLOWER_CATCHES_UP("A leader retries, from earlier entries if necessary, until a follower has its log", "§5.3"),
    COMMIT_ADVANCES("A leader commits an entry of its term once a majority has it", "§5.3"),
    CLIENT_SERVED("A leader appends a request, and responds once it has applied it", "§5.3");

    private final String statement;
    private final String section;

    /** What keeps a cluster from making progress, and the messages that show it. */
    record Stall(ProgressRule rule, String diagnosis, List<RaftEvent> events) {
        /** Returns the violation by a stall that has lasted too long by this time. */
        LabViolation violation(long time) {
            return new LabViolation(
                    SystemFailure.NO_PROGRESS.anomaly(
                            rule.name().toLowerCase(Locale.ROOT).replace('_', '-')),
                    SystemFailure.NO_PROGRESS.label(),
                    diagnosis + ".",
                    rule.statement + " (Raft paper " + rule.section + ").",
                    events.stream().map(Step::of).toList(),
                    time);
        }
    }

    ProgressRule(String statement, String section) {
        this.statement = statement;
        this.section = section;
    }
}
