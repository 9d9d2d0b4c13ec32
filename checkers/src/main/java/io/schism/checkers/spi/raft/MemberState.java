package io.schism.checkers.spi.raft;

import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftMessage;
import org.jspecify.annotations.Nullable;

/** The restarts and the disk of one member. */
final class MemberState {
    final MemberDisk disk = new MemberDisk();
    /** The message with the highest term, of the latest incarnation that sent any. */
    @Nullable Traced highestTerm;
    /** The same, of all incarnations before it. */
    @Nullable Traced termBeforeRestart;

    /** The latest acknowledgement that did not break {@code ack-synced}. */
    @Nullable Traced lastAck;

    long incarnation;

    @Nullable Traced start;

    /** The appends that the current process has received. */
    ReceivedAppends appends = new ReceivedAppends();

    /** How the current process has learned of new terms. */
    TermAdoption adoption = new TermAdoption();

    @Nullable Traced powerLoss;

    /** Whether the member has sent a message, or a leader has reported it as a voter. */
    boolean active;

    /** The last snapshot that was delivered to the member. */
    @Nullable Traced snapshot;

    /** Where the last delivered append ended that began with the first entry of the log, or 0. */
    long firstBatchEnd;

    Loss loss = new Loss(-1, 0, 0);

    /** The last incarnation whose data was destroyed, and the highest term and index that it may have known. */
    record Loss(long incarnation, long term, long index) {}

    /** Returns the incarnation that created a sent message. */
    static long incarnationOf(Traced sent) {
        return ((Sent) sent.event()).incarnation();
    }

    /** Returns whether a sent message still binds the member. */
    boolean boundBy(Traced sent) {
        return incarnationOf(sent) > loss.incarnation();
    }

    boolean lostPowerAfter(Traced event) {
        return powerLoss != null && powerLoss.position() > event.position();
    }

    /**
     * Returns whether the process that sent a message had received a snapshot by then, and had acknowledged no entry
     * beyond it.
     */
    boolean logEndsAtSnapshot(Traced sent) {
        return snapshot != null
                && snapshot.position() < sent.position()
                && (start == null || start.position() < snapshot.position())
                && (lastAck == null
                        || lastAck.message().index() <= snapshot.message().index());
    }

    /** Notes the delivery of an append. */
    void received(RaftMessage append) {
        if (append.index() == 0 && !append.entries().isEmpty()) {
            firstBatchEnd = append.entries().getLast().index();
        }
        appends.add(append);
    }
}
