package io.schism.maelstromcli.internal.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.spi.raft.SequenceDiagram.Step;
import java.util.List;
import org.junit.jupiter.api.Test;

class LabTraceTest {
    private static final RaftMessage APPEND = RaftMessage.of(MessageType.APPEND, "n0", "n1", 1);

    private final LabTrace trace = new LabTrace();
    private long now;

    @Test
    void drawsTheHeartbeatThatWasAcceptedWithoutItsEntry() {
        acceptHeartbeatAfter(2);

        assertThat(trace.withRequests(trace.violations().findFirst().orElseThrow())
                        .steps())
                .extracting(Step::label)
                .containsExactly(
                        "delivered append: term 1, index 2, log term 1", "sent append-response: term 1, index 2");
    }

    @Test
    void passesHeartbeatAfterAnEntryThatWasReceived() {
        acceptHeartbeatAfter(1);

        assertThat(trace.violations()).isEmpty();
    }

    private void acceptHeartbeatAfter(long index) {
        transfer(APPEND.withEntries(List.of(new LogEntry(1, 1, 0, null))));
        transfer(APPEND.at(1, index));
        transfer(RaftMessage.of(MessageType.APPEND_RESPONSE, "n1", "n0", 1).at(0, index));
    }

    private void transfer(RaftMessage message) {
        long sent = ++now;
        trace.accept(new RaftEvent.Sent(sent, message, 0));
        trace.accept(new RaftEvent.Delivered(++now, message, sent));
    }
}
