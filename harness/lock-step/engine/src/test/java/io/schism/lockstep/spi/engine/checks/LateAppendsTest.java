package io.schism.lockstep.spi.engine.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LateAppendsTest {
    @ParameterizedTest
    @CsvSource({
        "campaign receive write-new commit write-old,           true",
        "receive write-new commit write-old,                    false",
        "campaign write-new commit receive write-old,           false",
        "campaign receive write-new write-old,                  false",
        "campaign receive write-old write-new commit,           false",
        "campaign receive restart write-new commit write-old,   false",
        "campaign receive write-new commit write-old write-new, false"
    })
    void needsAnAppendThatEndedACampaignAndStillReplacesACommittedEntry(String steps, boolean expected) {
        List<RaftEvent> trace =
                Stream.of(steps.split(" ")).map(LateAppendsTest::event).toList();

        assertThat(LateAppends.overwrote("b", trace)).isEqualTo(expected);
        assertThat(LateAppends.overwrote("a", trace)).isFalse();
    }

    private static RaftEvent event(String step) {
        return switch (step) {
            case "campaign" -> new RaftEvent.Sent(0, RaftMessage.of(MessageType.VOTE, "b", "a", 2), 0);
            case "receive" ->
                new RaftEvent.Delivered(
                        0, RaftMessage.of(MessageType.APPEND, "a", "b", 2).withEntries(entry(2, 1)), 0);
            case "commit" ->
                new RaftEvent.Sent(
                        0,
                        RaftMessage.of(MessageType.HEARTBEAT_RESPONSE, "b", "c", 3)
                                .withCommit(1),
                        0);
            case "write-old" -> new RaftEvent.Written(0, "b", 1, entry(2, 1), null, 0);
            case "write-new" -> new RaftEvent.Written(0, "b", 1, entry(3, 1), null, 0);
            case "restart" -> new RaftEvent.Started(0, "b");
            default -> throw new IllegalArgumentException(step);
        };
    }

    private static List<LogEntry> entry(long term, long index) {
        return List.of(new LogEntry(term, index, 7, null));
    }
}
