package io.schism.explore.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.util.List;
import org.junit.jupiter.api.Test;

class IdleLeaderTest {
    private static final RaftMessage ACK =
            RaftMessage.of(MessageType.APPEND_RESPONSE, "n2", "n1", 2).at(0, 5);
    private static final RaftMessage EMPTY_APPEND =
            RaftMessage.of(MessageType.APPEND, "n1", "n2", 2).at(2, 5).withCommit(4);
    private static final RaftEvent SENT_ACK = new RaftEvent.Sent(1, ACK, 0);
    private static final RaftEvent HEARTBEAT = new RaftEvent.Sent(11, EMPTY_APPEND, 0);

    @Test
    void recognizesALeaderThatSendsOnlyHeartbeats() {
        assertThat(IdleLeader.in(List.of(SENT_ACK, HEARTBEAT), 10)).isTrue();
    }

    @Test
    void doesNotMatchALeaderThatIgnoresAnAcknowledgement() {
        assertThat(IdleLeader.in(List.of(SENT_ACK, new RaftEvent.Delivered(2, ACK, 1), HEARTBEAT), 10))
                .isFalse();
        assertThat(IdleLeader.in(List.of(new RaftEvent.Sent(10, ACK, 0), HEARTBEAT), 10))
                .isFalse();
    }

    @Test
    void looksOnlyAtTheEntriesForMembersThatAreUpToDate() {
        assertThat(IdleLeader.in(List.of(SENT_ACK, entryTo("n3"), HEARTBEAT), 10))
                .isTrue();
        assertThat(IdleLeader.in(List.of(SENT_ACK, entryTo("n2"), HEARTBEAT), 10))
                .isFalse();
    }

    private static RaftEvent entryTo(String member) {
        RaftMessage append = RaftMessage.of(MessageType.APPEND, "n1", member, 2).at(2, 4);
        return new RaftEvent.Sent(10, append.withEntries(List.of(new RaftMessage.LogEntry(2, 5, 0, null))), 0);
    }

    @Test
    void doesNotMatchAFollowerThatNeverAcknowledges() {
        assertThat(IdleLeader.in(List.of(HEARTBEAT), 10)).isFalse();
    }

    @Test
    void doesNotMatchALeaderThatHasCommittedItsLog() {
        assertThat(IdleLeader.in(List.of(SENT_ACK, new RaftEvent.Sent(11, EMPTY_APPEND.withCommit(5), 0)), 10))
                .isFalse();
    }
}
