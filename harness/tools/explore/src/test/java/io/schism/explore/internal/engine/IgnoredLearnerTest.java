package io.schism.explore.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IgnoredLearnerTest {
    private static final long HEALED = 10;

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the leader sends only to others,   n3, false, n3, 1, true",
        "the member is a voter,             n2, false, n3, 1, false",
        "it has never accepted an entry,    n3, true,  n3, 1, false",
        "the leader still sends to it,      n3, false, n2, 1, false",
        "a later leader has never sent one, n3, false, n3, 2, false"
    })
    void matchesOnlyALearnerThatItsOwnLeaderHasDropped(
            String description, String voter, boolean rejected, String receiver, long term, boolean matches) {
        RaftMessage response =
                RaftMessage.of(MessageType.APPEND_RESPONSE, "n2", "n1", 1).withRejected(rejected);
        List<RaftEvent> trace = List.of(
                new RaftEvent.Sent(1, RaftMessage.of(MessageType.APPEND, "n1", "n2", 1), 0),
                new RaftEvent.Sent(2, response, 0),
                new RaftEvent.Configured(3, "n2", 5, List.of("n1", voter), List.of()),
                new RaftEvent.Sent(HEALED, RaftMessage.of(MessageType.APPEND, "n1", receiver, term), 0));

        assertThat(IgnoredLearner.in(trace, HEALED, "n2")).isEqualTo(matches);
    }
}
