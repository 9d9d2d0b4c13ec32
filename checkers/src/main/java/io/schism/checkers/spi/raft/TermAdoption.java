package io.schism.checkers.spi.raft;

import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;

/** Tracks whether a process got an I/O error on the message that first brought it a term. */
final class TermAdoption {
    private static final long NONE = -1;

    private long highest;

    /** The term of the last delivered message, if no earlier one had reached it. */
    private long adopting = NONE;

    private long failed = NONE;

    void receive(RaftMessage message) {
        // A pre-vote proposes a term, which its receiver does not adopt.
        boolean proposal = message.type() == MessageType.PRE_VOTE
                || (message.type() == MessageType.PRE_VOTE_RESPONSE && !message.rejected());
        adopting = !proposal && message.term() > highest ? message.term() : NONE;
        highest = Math.max(highest, adopting);
    }

    void failIo() {
        failed = Math.max(failed, adopting);
    }

    boolean failedFor(long term) {
        return term == failed;
    }
}
