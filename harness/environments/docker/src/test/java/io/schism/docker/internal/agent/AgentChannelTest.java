package io.schism.docker.internal.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.thread.DaemonThread;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.DiskImpairment;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class AgentChannelTest {
    interface Service {
        Values echo(Values values);

        void skip();

        void disconnect() throws IOException;
    }

    record Values(LinkImpairment link, List<DiskImpairment> disks, Link ends, FileOperation operation) {}

    private Socket near;
    private Socket far;
    private Service remote;

    @BeforeEach
    void connect() throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            near = new Socket(listener.getInetAddress(), listener.getLocalPort());
            far = listener.accept();
        }
        var unused = serve(far);
        remote = serve(near).remote(Service.class, Duration.ofMinutes(5));
    }

    @AfterEach
    void close() throws IOException {
        near.close();
        far.close();
    }

    @Test
    void carriesValuesEvenIfCallerIsInterrupted() {
        Values values = new Values(
                new LinkImpairment.Delay(Duration.ofMillis(5), Duration.ofNanos(7), 0.5),
                List.of(new DiskImpairment.Hung(), new DiskImpairment.SlowSync(Duration.ofSeconds(1), true)),
                new Link("n1", "n2"),
                TraceSenderTest.write("wal"));

        Thread.currentThread().interrupt();
        Values echoed = remote.echo(values);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(echoed).isEqualTo(values);
    }

    @Test
    void keepsSkippedFaultDistinctFromFailedOne() {
        assertThatThrownBy(remote::skip)
                .isInstanceOf(FaultSkippedException.class)
                .hasMessage("no snapshot yet");
    }

    @Test
    void failsPendingAndLaterCallsWhenOtherEndExits() {
        assertThatThrownBy(remote::disconnect)
                .isExactlyInstanceOf(FaultException.class)
                .hasMessage("the peer has exited");
        assertThatThrownBy(remote::skip).hasMessage("the peer has exited");
    }

    private static AgentChannel serve(Socket socket) throws IOException {
        Service service = new Service() {
            @Override
            public Values echo(Values values) {
                return values;
            }

            @Override
            public void skip() {
                throw new FaultSkippedException("no snapshot yet");
            }

            @Override
            public void disconnect() throws IOException {
                socket.close();
            }
        };
        AgentChannel channel = new AgentChannel(socket.getInputStream(), socket.getOutputStream(), "the peer");
        var unused = DaemonThread.start("channel", () -> channel.serve(Service.class, service, bytes -> {}));
        return channel;
    }
}
