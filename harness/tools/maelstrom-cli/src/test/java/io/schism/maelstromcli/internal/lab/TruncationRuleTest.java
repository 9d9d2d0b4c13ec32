package io.schism.maelstromcli.internal.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TruncationRuleTest {
    @ParameterizedTest
    @CsvSource({"1, 1, true", "1, 3, false", "2, 1, false"})
    void onlyALaterLeaderMayShortenAnAcknowledgedLog(long termOfAppend, long end, boolean broken) {
        TruncationRule rule = new TruncationRule();
        rule.accept(append(1, 3));
        rule.accept(new RaftEvent.Sent(
                0, RaftMessage.of(MessageType.APPEND_RESPONSE, "n1", "n0", 1).at(0, 3), 0));
        rule.accept(append(termOfAppend, 1));
        rule.accept(new RaftEvent.Sent(
                0, RaftMessage.of(MessageType.VOTE, "n1", "n0", 3).at(termOfAppend, end), 0));

        assertThat(rule.violation().isPresent()).isEqualTo(broken);
    }

    private static RaftEvent append(long term, long index) {
        return new RaftEvent.Delivered(
                0,
                RaftMessage.of(MessageType.APPEND, "n0", "n1", term)
                        .at(0, index - 1)
                        .withEntries(List.of(new LogEntry(term, index, 0, null))),
                0);
    }
}
