package io.schism.ratis.spi.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.ratis.spi.node.NodeOptions.ReadMode;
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
                new NodeOptions.Addresses(
                        "127.0.0.1", 1, 2, Map.of("n1", "n1.peer:1", "n2", "n2.peer:1"), OptionalInt.of(3)),
                Path.of("/data with spaces=and equals"),
                new NodeOptions.ElectionOptions(
                        Duration.ofMillis(100), Duration.ofSeconds(1), true, Duration.ofSeconds(10)),
                new NodeOptions.WriteOptions(500, false, false),
                ReadMode.LEASE,
                true,
                true,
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
