package io.schism.checkers.spi.raft;

import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftRule.Circumstance;
import io.schism.checkers.raft.RaftRule.Deviation;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The restarts and the disk of one member. */
final class MemberState {
    private static final int MAX_DELIVERIES = 16;

    final MemberDisk disk = new MemberDisk();
    /** The message with the highest term, of the latest incarnation that sent any. */
    @Nullable Traced highestTerm;
    /** The same, of all incarnations before it. */
    @Nullable Traced termBeforeRestart;

    /** The latest acknowledgement that did not break {@code ack-synced}. */
    @Nullable Traced lastAck;

    long incarnation;

    @Nullable Traced start;

    @Nullable Traced powerLoss;
    /** The index of the snapshot that the latest incarnation started from, or 0. */
    long startSnapshot;

    /** The messages that a deviation let the member send before their sync, while a rule can cite them. */
    final Map<Traced, EarlyMessage> sentEarly = new WeakHashMap<>();

    /** Whether the member has sent a message. */
    boolean active;

    /** The last snapshot that was delivered to the member. */
    @Nullable Traced snapshot;

    /** The member's last vote or pre-vote request, until it accepts a leader. */
    private @Nullable RaftMessage campaign;

    /** Whether a leader that the member can accept has reached it since that request. */
    private boolean heardLeader;

    /** The highest index of a membership change that was delivered to the member, or that it sent as the leader. */
    long offeredChange;

    Loss loss = new Loss(-1, 0, 0);

    private final Deque<Truncation> truncations = new ArrayDeque<>();

    /** The appends and snapshots that were delivered after a change beyond their end, newest first. */
    private final Deque<LateMessage> lateMessages = new ArrayDeque<>();

    /** An append with a membership change that may have truncated the log of an incarnation. */
    private record Truncation(Traced append, long incarnation) {}

    /** A delivery to an incarnation, and the index of the change that had overtaken it. */
    private record LateMessage(Traced delivered, long change, long incarnation) {
        /** The configuration in a snapshot is stored, so it outlasts a restart. */
        boolean affects(long acting) {
            return acting == incarnation
                    || (acting > incarnation && delivered.message().type() == RaftMessage.MessageType.SNAPSHOT);
        }
    }

    /** The last incarnation whose data was destroyed, and the highest term and index that it may have known. */
    record Loss(long incarnation, long term, long index) {}

    /** What a message needed on the disk, and why it did not wait for that. */
    record EarlyMessage(Predicate<MemberDisk.Content> needed, Deviation deviation) {}

    /** Returns the incarnation that created a sent message. */
    static long incarnationOf(Traced sent) {
        return ((Sent) sent.event()).incarnation();
    }

    /** Returns whether a sent message still binds the member. */
    boolean boundBy(Traced sent) {
        return incarnationOf(sent) > loss.incarnation();
    }

    /** Returns whether the member has asked for votes, and has accepted no leader since. */
    boolean campaigning() {
        return campaign != null;
    }

    /** Notes a message that the member sent. A late response to a message from before a campaign does not end it. */
    void sent(RaftMessage message) {
        switch (message.type()) {
            case PRE_VOTE, VOTE -> {
                campaign = message;
                heardLeader = false;
            }
            case APPEND_RESPONSE, HEARTBEAT_RESPONSE -> {
                if (heardLeader && !message.rejected()) {
                    campaign = null;
                }
            }
            default -> {}
        }
    }

    /** Notes the delivery of a message from the leader of a term. */
    void heardLeaderOf(long term) {
        heardLeader |= campaign != null && term >= campaign.term();
    }

    void addTruncation(Traced append) {
        truncations.addFirst(new Truncation(append, incarnation));
        if (truncations.size() > MAX_DELIVERIES) {
            truncations.removeLast();
        }
    }

    /** Notes a delivery that {@link #offeredChange} has overtaken. It replaces an earlier copy of the same message. */
    void addLateMessage(Traced delivered) {
        lateMessages.removeIf(late -> late.delivered().message().equals(delivered.message()));
        lateMessages.addFirst(new LateMessage(delivered, offeredChange, incarnation));
        if (lateMessages.size() > MAX_DELIVERIES) {
            lateMessages.removeLast();
        }
    }

    /**
     * Returns a reordered message that ends before the membership change at {@code index} but was delivered after it,
     * and so may have reverted the configuration of the incarnation {@code acting}; null if there is none.
     */
    @Nullable Traced lateMessageBefore(long index, long acting) {
        return lateMessages.stream()
                .filter(late ->
                        late.affects(acting) && Traced.lastIndex(late.delivered()) < index && index <= late.change())
                .map(LateMessage::delivered)
                .findFirst()
                .orElse(null);
    }

    /** Returns the truncating append that brought an entry to an incarnation, or null. */
    @Nullable Traced truncationWith(long entryTerm, long index, long receiver) {
        return truncations.stream()
                .filter(truncation -> truncation.incarnation() == receiver)
                .map(Truncation::append)
                .filter(append -> append.message().entries().stream()
                        .anyMatch(entry -> entry.term() == entryTerm && entry.index() == index))
                .findFirst()
                .orElse(null);
    }

    boolean lostPowerAfter(Traced event) {
        return powerLoss != null && powerLoss.position() > event.position();
    }

    /** Returns the circumstance in which a later message contradicts an earlier one. */
    Circumstance forgot(Traced earlier, Traced later) {
        if (earlier.message().rejected()) {
            return Circumstance.CANDIDATE_RESPONSE;
        }
        return lostPowerAfter(earlier) && incarnationOf(later) > incarnationOf(earlier)
                ? Circumstance.POWER_LOSS
                : Circumstance.ANY;
    }
}
