package io.schism.etcd.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.environment.LaunchSpec;
import io.schism.api.system.EmbeddedServers;
import io.schism.api.system.LockStep;
import io.schism.etcd.internal.release.EtcdVersion;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class EtcdDriverTest {
    private static final Node N1 = new Node("n1");

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void breaksTheConnectionOfAMemberToItself(@TempDir Path directory) throws IOException {
        RecordingHost host = new RecordingHost(directory, N1, new ArrayList<>());
        EtcdDriver.Program program = new EtcdDriver.Program(
                new LaunchSpec(List.of("etcd"), Map.of()),
                Map.of(),
                new EtcdRunbooks(new EtcdVersion(3, 7, "3.7.5"), List.of(), false));
        try (EtcdDriver driver = new EtcdDriver(program, "3.7.5", false, Set.of(), List.of(N1), host);
                SocketChannel member = SocketChannel.open(UnixDomainSocketAddress.of(directory.resolve("peer-n1:1")))) {
            member.write(StandardCharsets.US_ASCII.encode("POST /leases HTTP/1.1\r\nContent-Length: 0\r\n\r\n"));
            while (host.messages().isEmpty()) {
                driver.poll();
            }

            driver.disconnect(N1, host.messages().get(0));
            driver.poll();

            assertThat(member.read(ByteBuffer.allocate(1))).isEqualTo(-1);
        }
    }

    private record RecordingHost(Path directory, Node reacting, List<LockStep.Message> messages)
            implements LockStep.Host {
        @Override
        public void sent(LockStep.Message message) {
            messages.add(message);
        }

        @Override
        public void settle(Node node) {}

        @Override
        public Path dataDirectory(Node node) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void launch(Node node, LaunchSpec program, Map<Long, Long> variables) {
            throw new UnsupportedOperationException();
        }

        @Override
        public LockStep.Driver embed(EmbeddedServers servers, List<Node> voters) {
            throw new UnsupportedOperationException();
        }
    }
}
