package io.schism.lockstep.spi.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.lockstep.LockStep.Message;
import io.schism.nemesis.control.Node;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MessageNoveltyTest {
    private final MessageNovelty novelty = new MessageNovelty();

    @ParameterizedTest
    @CsvSource({"false, 0", "true, 3"})
    void theChunksOfASnapshotAreRepeatsOnceItHasBeenAcknowledged(boolean rejected, int novelChunks) {
        transfer(rejected);
        long first = novelty.count();
        transfer(rejected);

        assertThat(first).isEqualTo(4);
        assertThat(novelty.count() - first).isEqualTo(novelChunks);
    }

    private void transfer(boolean rejected) {
        for (int chunk = 0; chunk < 3; chunk++) {
            add(RaftMessage.of(MessageType.SNAPSHOT, "n1", "n2", 1));
        }
        add(RaftMessage.of(MessageType.SNAPSHOT_RESPONSE, "n2", "n1", 1).withRejected(rejected));
    }

    private void add(RaftMessage raft) {
        novelty.add(new Message(raft.type().id(), new Node(raft.from()), new Node(raft.to()), Optional.of(raft), ""));
    }
}
