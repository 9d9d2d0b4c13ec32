package io.schism.ratis.internal;

import io.schism.api.spi.system.Warmup;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.base.spi.thread.Deadline;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.ratis.spi.node.NodeOptions;
import io.schism.ratis.spi.node.RatisNode;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.StoreException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/** Loads the classes of a node and its client by running a two-node cluster inside this JVM. */
public final class RatisWarmup implements Warmup {
    private static final String HOST = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    @Override
    public void run(Path directory) throws IOException, InterruptedException, TimeoutException {
        List<Member> members =
                List.of(new Member("n1", freePort(), freePort()), new Member("n2", freePort(), freePort()));
        Map<String, String> peers = Map.of(
                "n1", HOST + ":" + members.get(0).peerPort(),
                "n2", HOST + ":" + members.get(1).peerPort());
        for (Member member : members) {
            String[] arguments = member.options(peers, directory).arguments().toArray(String[]::new);
            var _ = DaemonThread.start(member.name(), () -> serve(arguments));
        }
        Deadline deadline = Deadline.after(TIMEOUT);
        for (Member member : members) {
            while (!serves(member)) {
                if (deadline.passed()) {
                    throw new TimeoutException(member.name() + " served no request");
                }
                Thread.sleep(200);
            }
        }
    }

    private static void serve(String[] arguments) {
        try {
            RatisNode.main(arguments);
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException("a node did not start", e);
        }
    }

    private static boolean serves(Member member) {
        InetSocketAddress address = new InetSocketAddress(HOST, member.clientPort());
        try (PinnedChannel channel =
                PinnedChannel.open(address, Duration.ofSeconds(5), PinnedChannel::transportError)) {
            NodeRpc.inspect(channel, 0);
            RatisSession.create(channel, false).require(KeyValue.class).put("key", "value");
            RatisSession.create(channel, false).require(KeyValue.class).get("key");
            return NodeRpc.ping(channel);
        } catch (StoreException notReady) {
            return false;
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
            return socket.getLocalPort();
        }
    }

    private record Member(String name, int peerPort, int clientPort) {
        NodeOptions options(Map<String, String> peers, Path directory) {
            return NodeOptions.of(name, peerPort, clientPort, peers, directory.resolve(name), Duration.ofSeconds(1));
        }
    }
}
