package io.schism.etcd.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.schism.etcd.internal.raft.UnixSockets.Connection;
import io.schism.etcd.internal.raft.UnixSockets.Receiver;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerStreamsTest {
    private static final Receiver DISCARD = (connection, bytes) -> {};

    private final PeerStreams streams = new PeerStreams(false);

    @Test
    void reportsOnlyConsecutiveBypassesOfAWorkingStream(@TempDir Path directory) throws IOException {
        try (UnixSockets sockets = new UnixSockets()) {
            Path socket = directory.resolve("s");
            sockets.listen(socket, () -> DISCARD);
            Connection connection = sockets.connect(new Node("n1"), socket, new byte[0], DISCARD)
                    .orElseThrow();
            List<Receiver> dialed = new ArrayList<>();
            PeerStreams.Dialer dialer = receiver -> {
                dialed.add(receiver);
                return Optional.of(connection);
            };
            streams.open(connection, dialer, message -> {});
            Receiver stream = dialed.get(0);
            stream.received(connection, ByteBuffer.wrap(HttpCodecs.responseHead(HttpResponseStatus.OK, Map.of())));
            assertThat(bypass(2 * PeerStreams.MAX_BYPASSES))
                    .as("before the first frame")
                    .isFalse();

            for (int round = 0; round < 2; round++) {
                stream.received(connection, heartbeat());
                assertThat(bypass(PeerStreams.MAX_BYPASSES)).isFalse();
            }
            assertThat(bypass(1)).isTrue();

            streams.close();
            assertThat(bypass(1)).as("after a break").isFalse();
        }
    }

    private boolean bypass(int times) {
        boolean reported = false;
        for (int i = 0; i < times; i++) {
            reported |= streams.countBypass();
        }
        return reported;
    }

    private static ByteBuffer heartbeat() {
        byte[] message = Bystander.staleHeartbeat(Map.of("X-Server-From", "1", "X-Raft-To", "2"));
        return ByteBuffer.allocate(Long.BYTES + message.length)
                .putLong(message.length)
                .put(message)
                .flip();
    }
}
