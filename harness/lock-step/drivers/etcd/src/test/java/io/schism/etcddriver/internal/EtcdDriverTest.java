package io.schism.etcddriver.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.schism.api.environment.LaunchSpec;
import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.api.SteppedApi;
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
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import shaded.schism.io.grpc.Status;
import shaded.schism.io.netty.handler.codec.http.FullHttpRequest;
import shaded.schism.io.netty.handler.codec.http.HttpMethod;

@EnabledOnOs(OS.LINUX)
class EtcdDriverTest {
    private static final Node N1 = new Node("n1");
    private static final Node N2 = new Node("n2");

    /** A serialized {@code raftpb.Message}: a heartbeat to member 1 from member 2 in term 1. */
    private static final byte[] HEARTBEAT = {0x08, 8, 0x10, 1, 0x18, 2, 0x20, 1};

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
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void relaysTheHeadersOfAForwardedRequest(@TempDir Path directory) throws IOException {
        try (ScriptedMembers cluster = new ScriptedMembers(directory)) {
            List<String> received =
                    cluster.listen("raft-n1:1", request -> request.headers().get("X-Note"));
            byte[] request = HttpCodecs.request(HttpMethod.POST, "/leases", Map.of("X-Note", "kept"), new byte[0]);
            cluster.sockets.connect(N1, directory.resolve("peer-n1:1"), request, (_, _) -> {});
            cluster.settle(N1);

            cluster.driver.deliver(cluster.messages.getFirst());
            cluster.settle(N1);

            assertThat(received).containsExactly("kept");
        }
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aProbeGetsItsPathAndFailsWithoutAResponse(@TempDir Path directory) throws IOException {
        try (ScriptedMembers cluster = new ScriptedMembers(directory)) {
            List<String> received = cluster.listen("client-n1:1", FullHttpRequest::uri);

            cluster.driver.open(N1, "Http/readyz", "", new SteppedApi.Listener() {
                @Override
                public void received(String lane, String message) {}

                @Override
                public void ended(String status) {
                    received.add(status);
                }

                @Override
                public void tokenRejected() {}
            });
            cluster.settle(N1);

            assertThat(received).containsExactly("/readyz", "UNAVAILABLE");
        }
    }

    @ParameterizedTest
    @CsvSource({"no-token, ''", "bad-token, bad-token"})
    void aCallerWithoutAValidTokenNeverLogsIn(String user, String token) throws IOException {
        List<String> events = new ArrayList<>();
        Logins logins = new Logins(
                (_, method, sent, receiver) -> {
                    events.add(method + " with " + sent);
                    receiver.ended(Status.UNAUTHENTICATED);
                    return new SteppedEtcdStore.Sender() {
                        @Override
                        public void send(byte[] message, boolean last) {}

                        @Override
                        public void cancel() {}
                    };
                },
                true);

        logins.call(N1, "KV/Put", user, new SteppedEtcdStore.Receiver() {
                    @Override
                    public void received(byte[] message) {}

                    @Override
                    public void ended(Status status) {
                        events.add(status.getCode().name());
                    }
                })
                .send(new byte[0], true);

        assertThat(events).containsExactly("KV/Put with " + token, "UNAUTHENTICATED");
    }

    @ParameterizedTest
    @CsvSource({"3.7.5, true", "3.8.0-alpha.0, false"})
    void aMalformedMessageIsAViolationOnlyInAKnownVersion(String version, boolean violation, @TempDir Path directory)
            throws IOException {
        Map<String, String> headers =
                Map.of("X-PeerURLs", EtcdDriver.peerUrl(N2), "X-Server-From", "2", "X-Raft-To", "1");
        try (ScriptedMembers cluster = new ScriptedMembers(directory, version)) {
            cluster.post(headers, HEARTBEAT);
            assertThat(cluster.messages).hasSize(1);

            assertThatIOException()
                    .isThrownBy(() -> cluster.post(headers, Arrays.copyOf(HEARTBEAT, HEARTBEAT.length - 1)))
                    .isExactlyInstanceOf(violation ? ProtocolException.class : IOException.class)
                    .withMessageContaining("invalid protobuf");
        }
    }

    /** A driver whose members run on the thread of the test. n1 is the only voter. */
    private static final class ScriptedMembers implements LockStep.Host, AutoCloseable {
        final List<LockStep.Message> messages = new ArrayList<>();
        final EtcdDriver driver;

        private final UnixSockets sockets = new UnixSockets();
        private final Path directory;
        private Node reacting = N1;

        ScriptedMembers(Path directory) throws IOException {
            this(directory, "3.7.5");
        }

        ScriptedMembers(Path directory, String version) throws IOException {
            this.directory = directory;
            EtcdDriver.Program program = new EtcdDriver.Program(
                    new LaunchSpec(List.of("etcd"), Map.of()), Map.of(), false, () -> new GrpcSchema(List.of()));
            driver = new EtcdDriver(program, version, false, Set.of(), List.of(N1), this);
        }

        /** Notes a part of each request to a socket, and closes the connection. */
        List<String> listen(String socket, Function<FullHttpRequest, String> part) throws IOException {
            List<String> received = new ArrayList<>();
            sockets.listen(
                    directory.resolve(socket),
                    () -> HttpCodecs.requestReceiver((connection, request) -> {
                        received.add(part.apply(request));
                        connection.close();
                    }));
            return received;
        }

        /** Sends a message from n2 to n1. */
        void post(Map<String, String> headers, byte[] message) throws IOException {
            reacting = N2;
            byte[] request = HttpCodecs.request(HttpMethod.POST, "/raft", headers, message);
            sockets.connect(N2, directory.resolve("peer-n1:1"), request, (connection, bytes) -> {});
            settle(N2);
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
