package io.schism.etcd.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.system.EmbeddedServers;
import io.schism.api.system.LockStep;
import io.schism.etcd.internal.raft.UnixSockets.Connection;
import io.schism.etcd.internal.release.EtcdVersion;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
class EtcdDriverTest {
    private static final Node N1 = new Node("n1");
    private static final Node N2 = new Node("n2");

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void breaksTheConnectionOfAMemberToItself(@TempDir Path directory) throws IOException {
        try (ScriptedMembers cluster = new ScriptedMembers(directory);
                SocketChannel member = SocketChannel.open(UnixDomainSocketAddress.of(directory.resolve("peer-n1:1")))) {
            member.write(StandardCharsets.US_ASCII.encode("POST /leases HTTP/1.1\r\nContent-Length: 0\r\n\r\n"));
            while (cluster.messages.isEmpty()) {
                cluster.driver.poll();
            }

            cluster.driver.disconnect(N1, cluster.messages.get(0));
            cluster.driver.poll();

            assertThat(member.read(ByteBuffer.allocate(1))).isEqualTo(-1);
        }
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void refusesTheStreamOfAMemberToItself(@TempDir Path directory) throws IOException {
        try (ScriptedMembers cluster = new ScriptedMembers(directory)) {
            Map<String, String> headers =
                    Map.of("X-PeerURLs", EtcdDriver.peerUrl(N1), "X-Server-From", "1", "X-Raft-To", "1");
            StringBuilder response = new StringBuilder();
            cluster.sockets.connect(
                    N1,
                    directory.resolve("peer-n1:1"),
                    HttpCodecs.request(HttpMethod.GET, "/raft/stream/message/1", headers, new byte[0]),
                    (connection, bytes) -> response.append(StandardCharsets.US_ASCII.decode(bytes)));
            while (response.isEmpty()) {
                cluster.settle(N1);
            }

            assertThat(response).contains(" 412 ");
        }
    }

    @Test
    void opensTheSocketOfTheBystanderOnDemand(@TempDir Path directory) throws IOException {
        try (ScriptedMembers cluster = new ScriptedMembers(directory)) {
            cluster.requestStream();
            cluster.driver.invoke(N2, new LockStep.Request.Maintain("add-peer"), response -> {});
            assertThat(directory.resolve("bystander:1")).doesNotExist();

            for (int attempt = 0; attempt < 2; attempt++) {
                cluster.driver.invoke(N2, new LockStep.Request.Maintain("update-peer"), response -> {});
                assertThat(directory.resolve("bystander:1")).exists();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reportsAStreamThatOutlivesTheRemovalOfItsPeer(boolean outlives, @TempDir Path directory) throws IOException {
        try (ScriptedMembers cluster = new ScriptedMembers(directory)) {
            Connection stream = cluster.requestStream();
            assertThat(cluster.driver.brokenInvariants(N2)).doesNotContainKey("removed-peers");

            cluster.members = List.of(member(N2, false));
            if (!outlives) {
                stream.close();
            }

            assertThat(cluster.driver.brokenInvariants(N2).containsKey("removed-peers"))
                    .isEqualTo(outlives);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 200, true", "true, 503, false", "false, 200, false"})
    void reportsALearnerThatListsLeases(boolean learner, int status, boolean broken, @TempDir Path directory)
            throws IOException {
        try (ScriptedMembers cluster = new ScriptedMembers(directory)) {
            cluster.members = List.of(member(N1, false), member(N2, learner));
            assertThat(cluster.driver.start(N2, List.of(N1))).isTrue();
            cluster.serve("client-n2:1", status, () -> "{}");

            assertThat(cluster.driver.brokenInvariants(N2).containsKey("learner-requests"))
                    .isEqualTo(broken);
        }
    }

    @ParameterizedTest
    @CsvSource({"3.7.5, true", "3.8.0-alpha.0, false"})
    void aMalformedMessageIsAViolationOnlyInAKnownVersion(String version, boolean violation, @TempDir Path directory)
            throws IOException {
        Map<String, String> headers =
                Map.of("X-PeerURLs", EtcdDriver.peerUrl(N2), "X-Server-From", "2", "X-Raft-To", "1");
        byte[] heartbeat = Bystander.staleHeartbeat(headers);
        try (ScriptedMembers cluster = new ScriptedMembers(directory, version)) {
            cluster.post(headers, heartbeat);
            assertThat(cluster.messages).hasSize(1);

            assertThatIOException()
                    .isThrownBy(() -> cluster.post(headers, Arrays.copyOf(heartbeat, heartbeat.length - 1)))
                    .isExactlyInstanceOf(violation ? ProtocolException.class : IOException.class)
                    .withMessageContaining("invalid protobuf");
        }
    }

    private static String member(Node node, boolean learner) {
        return "{\"peerURLs\":[\"" + EtcdDriver.peerUrl(node) + "\"],\"isLearner\":" + learner + "}";
    }

    /** A driver whose members run on the thread of the test. n1 is the initial voter, and n2 joins. */
    private static final class ScriptedMembers implements LockStep.Host, AutoCloseable {
        final List<LockStep.Message> messages = new ArrayList<>();
        final EtcdDriver driver;
        List<String> members = List.of(member(N1, false), member(N2, false));

        private final UnixSockets sockets = new UnixSockets();
        private final Path directory;
        private Node reacting = N1;

        ScriptedMembers(Path directory) throws IOException {
            this(directory, "3.7.5");
        }

        ScriptedMembers(Path directory, String version) throws IOException {
            this.directory = directory;
            EtcdDriver.Program program = new EtcdDriver.Program(
                    new LaunchSpec(List.of("etcd"), Map.of()),
                    Map.of(),
                    new EtcdRunbooks(new EtcdVersion(3, 7, "3.7.5"), List.of(), false));
            driver = new EtcdDriver(program, version, false, Set.of(), List.of(N1), this);
            serve("raft-n1:1", 200, () -> members.toString());
            serve("raft-n2:1", 200, () -> members.toString());
        }

        /** Responds to every request, except those for a stream. */
        void serve(String socket, int status, Supplier<String> body) throws IOException {
            sockets.listen(
                    directory.resolve(socket),
                    () -> HttpCodecs.requestReceiver((connection, request) -> {
                        if (!request.uri().startsWith("/raft/stream/")) {
                            connection.write(HttpCodecs.responseHead(HttpResponseStatus.valueOf(status), Map.of()));
                            connection.write(body.get().getBytes(StandardCharsets.UTF_8));
                            connection.close();
                        }
                    }));
        }

        /** Sends a message from n2 to n1. */
        void post(Map<String, String> headers, byte[] message) throws IOException {
            reacting = N2;
            byte[] request = HttpCodecs.request(HttpMethod.POST, "/raft", headers, message);
            sockets.connect(N2, directory.resolve("peer-n1:1"), request, (connection, bytes) -> {});
            settle(N2);
        }

        /** Opens the stream on which n2 reads the messages of n1. */
        Connection requestStream() throws IOException {
            Map<String, String> headers =
                    Map.of("X-PeerURLs", EtcdDriver.peerUrl(N2), "X-Server-From", "2", "X-Raft-To", "1");
            byte[] request = HttpCodecs.request(HttpMethod.GET, "/raft/stream/message/2", headers, new byte[0]);
            Connection stream = sockets.connect(N2, directory.resolve("peer-n1:1"), request, (connection, bytes) -> {})
                    .orElseThrow();
            settle(N2);
            return stream;
        }

        @Override
        public Path directory() {
            return directory;
        }

        @Override
        public Node reacting() {
            return reacting;
        }

        @Override
        public void close() throws IOException {
            try (sockets) {
                driver.close();
            }
        }

        @Override
        public void sent(LockStep.Message message) {
            messages.add(message);
        }

        @Override
        public void settle(Node node) throws IOException {
            do {
                sockets.poll();
            } while (driver.poll());
        }

        @Override
        public Path dataDirectory(Node node) {
            return directory.resolve(node.name());
        }

        @Override
        public void launch(Node node, LaunchSpec program, Map<Long, Long> variables) {}

        @Override
        public LockStep.Driver embed(EmbeddedServers servers, List<Node> voters) {
            throw new UnsupportedOperationException();
        }
    }
}
