import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.model.message.RaftMessage;
import io.microraft.transport.Transport;
import io.schism.statemachine.SharedRaftTrace;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Carries MicroRaft's messages over one TCP connection per peer; MicroRaft leaves networking to the application. It
 * uses Java serialization without authentication, so it is only suitable for tests.
 */
class PeerNetwork implements Transport {
    private final Map<RaftEndpoint, BlockingQueue<RaftMessage>> outboxes = new ConcurrentHashMap<>();
    private final SharedRaftTrace trace;

    PeerNetwork(SharedRaftTrace trace) {
        this.trace = trace;
    }

    /** A member, identified by its advertised address. */
    record Peer(String address) implements RaftEndpoint, Serializable {
        @Override
        public Object getId() {
            return address;
        }
    }

    static InetSocketAddress address(String hostAndPort) {
        int colon = hostAndPort.lastIndexOf(':');
        return new InetSocketAddress(
                hostAndPort.substring(0, colon), Integer.parseInt(hostAndPort.substring(colon + 1)));
    }

    /** Queues a message without blocking, and drops it if the peer is far behind. Raft resends what matters. */
    @Override
    public void send(RaftEndpoint target, RaftMessage message) {
        Messages.describe(message, target.getId()).ifPresent(trace::sending);
        outboxes.computeIfAbsent(target, PeerNetwork::newOutbox).offer(message);
    }

    @Override
    public boolean isReachable(RaftEndpoint endpoint) {
        return true;
    }

    private static BlockingQueue<RaftMessage> newOutbox(RaftEndpoint peer) {
        BlockingQueue<RaftMessage> outbox = new ArrayBlockingQueue<>(256);
        new Thread(() -> deliver(outbox, address((String) peer.getId()))).start();
        return outbox;
    }

    private static void deliver(BlockingQueue<RaftMessage> outbox, InetSocketAddress peer) {
        while (true) {
            try (Socket socket = new Socket()) {
                RaftMessage message = outbox.take();
                socket.setTcpNoDelay(true);
                socket.connect(peer, 1000);
                ObjectOutputStream out = new ObjectOutputStream(new BufferedOutputStream(socket.getOutputStream()));
                for (; ; message = outbox.take()) {
                    out.writeObject(message);
                    out.reset();
                    out.flush();
                }
            } catch (IOException e) {
                // The peer is down. The next message reconnects.
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    /** Starts passing incoming messages to the node. */
    void listen(InetSocketAddress address, RaftNode raft) throws IOException {
        ServerSocket server = new ServerSocket(address.getPort(), 50, address.getAddress());
        new Thread(() -> {
                    try {
                        while (true) {
                            Socket socket = server.accept();
                            new Thread(() -> receive(socket, raft)).start();
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                })
                .start();
    }

    private void receive(Socket socket, RaftNode raft) {
        try (socket) {
            ObjectInputStream in = JavaSerializer.input(new BufferedInputStream(socket.getInputStream()));
            while (true) {
                RaftMessage message = (RaftMessage) in.readObject();
                Messages.describe(message, raft.getLocalEndpoint().getId()).ifPresent(trace::delivering);
                raft.handle(message);
            }
        } catch (IOException | ClassNotFoundException e) {
            System.out.println("a peer disconnected: " + e);
        }
    }
}
