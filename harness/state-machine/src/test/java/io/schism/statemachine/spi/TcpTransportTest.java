package io.schism.statemachine.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.schism.statemachine.KeyValueStateMachine;
import io.schism.statemachine.Replicator;
import io.schism.statemachine.TcpServer;
import io.schism.statemachine.WireFormat;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TcpTransportTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    private final KeyValueStateMachine machine = new KeyValueStateMachine();
    private final AtomicLong log = new AtomicLong();
    private volatile Replicator library =
            command -> CompletableFuture.completedFuture(machine.apply(log.incrementAndGet(), command));
    private TcpServer server;
    private InetSocketAddress address;

    @BeforeEach
    void listen() throws IOException {
        server = new TcpServer(machine, command -> library.write(command))
                .admin("echo", argument -> "<" + argument + ">");
        address = server.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private StoreException failedPut(InetSocketAddress node, Duration timeout) {
        try (Session session = new StateMachineClient("n1", new TcpTransport(node, timeout))) {
            return catchThrowableOfType(
                    StoreException.class, () -> session.require(KeyValue.class).put("k", "v"));
        }
    }

    @Test
    void carriesRequestsAndAdminCommands() {
        TcpTransport transport = new TcpTransport(address, LONG);
        try (Session session = new StateMachineClient("n1", transport)) {
            session.require(KeyValue.class).put("k", "x".repeat(50_000));

            assertThat(session.require(KeyValue.class).get("k").orElseThrow().value())
                    .hasSize(50_000);
            assertThat(transport.admin("echo", "a b")).isEqualTo("<a b>");
            assertThatThrownBy(() -> transport.admin("other", "")).hasMessageContaining("no admin command 'other'");
        }
    }

    @Test
    void isDefiniteOnlyIfTheLibrarySaysSo() {
        library = command -> CompletableFuture.failedFuture(new StoreException(Kind.NOT_LEADER, "ask n2", null));
        assertThat(failedPut(address, LONG).kind()).isEqualTo(Kind.NOT_LEADER);

        library = command -> CompletableFuture.failedFuture(new IllegalStateException("stepped down"));
        assertThat(failedPut(address, LONG).definite()).isFalse();
    }

    @Test
    void isIndeterminateIfTheNodeDiesAfterReceivingTheRequest() {
        library = command -> {
            server.close();
            return new CompletableFuture<>();
        };

        assertThat(failedPut(address, LONG).kind()).isEqualTo(Kind.UNAVAILABLE);
    }

    @Test
    void isDefiniteIfOnlyAProxyAcceptsTheConnection() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            StoreException failure =
                    failedPut((InetSocketAddress) silent.getLocalSocketAddress(), Duration.ofMillis(50));

            assertThat(failure.kind()).isEqualTo(Kind.NOT_SENT);
        }
    }

    @Test
    void discardsResponseThatArrivesAfterTimeout() {
        CompletableFuture<byte[]> late = new CompletableFuture<>();
        library = command -> late;
        try (TcpTransport transport = new TcpTransport(address, Duration.ofMillis(200))) {
            StoreException failure;
            do { // on a busy machine, connecting may time out first
                failure = catchThrowableOfType(StoreException.class, () -> transport.send(KeyValueStateMachine.noOp()));
            } while (failure.kind() == Kind.NOT_SENT);
            late.complete(WireFormat.success("late"));

            assertThat(failure.kind()).isEqualTo(Kind.TIMEOUT);
            assertThat(echo(transport)).isEqualTo("<next>");
        }
    }

    private static String echo(TcpTransport transport) {
        for (int attempt = 1; ; attempt++) {
            try {
                return transport.admin("echo", "next");
            } catch (StoreException e) {
                if (attempt == 100) {
                    throw e;
                }
            }
        }
    }
}
