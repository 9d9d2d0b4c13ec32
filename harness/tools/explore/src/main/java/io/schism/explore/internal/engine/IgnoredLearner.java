package io.schism.explore.internal.engine;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.util.List;

/** Recognizes one cause of a stall: a leader has stopped sending to a learner that it replicated to in the same term. */
final class IgnoredLearner {
    private IgnoredLearner() {}

    /**
     * Returns whether a member is a learner that has acknowledged entries of the latest leader, but has been sent no
     * append or snapshot since.
     *
     * @param since the start of the period without messages, in the time of the trace
     */
    static boolean in(List<RaftEvent> trace, long since, String member) {
        boolean learner = false;
        long acknowledgedTerm = 0;
        long leaderTerm = 0;
        for (RaftEvent event : trace) {
            if (event instanceof RaftEvent.Configured report && report.member().equals(member)) {
                learner =
                        !report.voters().contains(member) && !report.oldVoters().contains(member);
            } else if (event instanceof RaftEvent.Sent sent) {
                RaftMessage message = sent.message();
                if (message.type() == MessageType.APPEND || message.type() == MessageType.SNAPSHOT) {
                    if (message.to().equals(member) && sent.time() >= since) {
                        return false;
                    }
                    leaderTerm = Math.max(leaderTerm, message.term());
                } else if (message.type() == MessageType.APPEND_RESPONSE
                        && message.from().equals(member)
                        && !message.rejected()) {
                    acknowledgedTerm = Math.max(acknowledgedTerm, message.term());
                }
            }
        }
        return learner && acknowledgedTerm > 0 && acknowledgedTerm == leaderTerm;
    }
}
