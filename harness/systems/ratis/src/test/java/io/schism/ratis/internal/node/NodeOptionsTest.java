package io.schism.ratis.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.ratis.internal.node.NodeOptions.ReadMode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class NodeOptionsTest {
    @Test
    void roundTripsThroughArguments() {
        NodeOptions options = new NodeOptions(
                "n1",
                "127.0.0.1",
                1,
                2,
                Map.of("n1", "n1.peer:1", "n2", "n2.peer:1"),
                Path.of("/data with spaces=and equals"),
                OptionalInt.of(3),
                Duration.ofMillis(100),
                Duration.ofSeconds(1),
                500,
                ReadMode.LEASE,
                true,
                Duration.ofSeconds(10),
                false,
                true,
                true,
                false,
                NodeOptions.Clients.RATIS,
                new NodeOptions.LogOptions(8192, NodeOptions.SnapshotFiles.SEVERAL, true),
                Map.of("raft.server.log.purge.gap", "2", "bank.motto", "two\nlines"),
                Optional.of("H4sI"));

        assertThat(NodeOptions.parse(options.arguments())).isEqualTo(options);
    }

    @Test
    void reportsMissingArgumentByName() {
        assertThatThrownBy(() -> NodeOptions.parse(List.of("listen=127.0.0.1")))
                .hasMessage("argument name= is missing");
    }
}
