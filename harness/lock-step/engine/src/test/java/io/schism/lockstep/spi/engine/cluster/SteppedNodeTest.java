package io.schism.lockstep.spi.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.lockstep.spi.engine.workspace.DiskTap;
import io.schism.nemesis.control.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SteppedNodeTest {
    @ParameterizedTest
    @CsvSource({
        "SNAPSHOT_RESPONSE, 5, true",
        "HEARTBEAT_RESPONSE, 5, true",
        "APPEND_RESPONSE, 4, true",
        "SNAPSHOT_RESPONSE, 6, false",
        "HEARTBEAT_RESPONSE, 6, false",
        "APPEND_RESPONSE, 6, false"
    })
    void leaderStepsDownOnlyWithAResponseInALaterTerm(MessageType response, long term, boolean leads) {
        SteppedNode node =
                new SteppedNode(new DiskTap(new Node("n1"), Pattern.compile("log")), Path.of("n1.log"), Duration.ZERO);
        node.role().sent(RaftMessage.of(MessageType.HEARTBEAT, "n1", "n2", 5));

        node.role().sent(RaftMessage.of(response, "n1", "n2", term).at(4, 10));

        assertThat(node.leads()).isEqualTo(leads);
    }
}
