package io.schism.maelstromcli.internal.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.maelstrom.spi.raft.RaftNetwork.InTransit;
import io.schism.maelstromcli.internal.lab.LabNetwork.Copy;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LabNetworkTest {
    @Test
    void keepsOldResponsesFromARestartedNodeOnceItHasForwardedARequest() {
        LabNetwork network = new LabNetwork(() -> 0);
        RaftMessage vote = RaftMessage.of(MessageType.VOTE_RESPONSE, "n1", "n0", 1);
        network.route(new InTransit("n1", "n0", Optional.of(vote), () -> {}, () -> {}));
        network.restarted("n0");
        assertThat(network.select(Copy.DUPLICATE, vote::equals)).hasSize(1);

        network.route(new InTransit("n0", "n1", Optional.empty(), () -> {}, () -> {}));

        assertThat(network.select(Copy.DUPLICATE, vote::equals)).isEmpty();
    }
}
