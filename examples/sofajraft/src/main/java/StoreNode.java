import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;

/**
 * A node of the store. Over HTTP, it accepts the client requests {@code read key}, {@code write key value} and
 * {@code cas key expected value}, and the admin requests {@code members}, {@code change addresses},
 * {@code lead address}, {@code snapshot} and {@code copy} (which returns a state hash).
 *
 * <p>Arguments: client port, peer port, advertised address, addresses of all members, data directory.
 *
 * <p>Environment: {@code READS} is {@code index} (ReadIndex, the SOFAJRaft default), {@code lease} or {@code copy}
 * (local reads). {@code ELECTION} is the election timeout in milliseconds.
 */
public class StoreNode {
    /** HTTP status for a request that definitely did not take effect. */
    static final int REFUSED = 421;

    static final int ELECTION = Integer.parseInt(System.getenv().getOrDefault("ELECTION", "3000"));
    static final String READS = System.getenv().getOrDefault("READS", "index");

    public static void main(String[] args) throws Exception {
        Path data = Files.createDirectories(Path.of(args[4]));
        Keys keys = new Keys();
        NodeOptions options = new NodeOptions();
        options.setFsm(keys);
        // Tuned for a busy machine; both default to 1000 ms.
        options.setElectionTimeoutMs(ELECTION);
        options.getRaftOptions().setMaxElectionDelayMs(ELECTION / 3);
        if (READS.equals("lease")) {
            options.getRaftOptions().setReadOnlyOptions(ReadOnlyOption.ReadOnlyLeaseBased);
        }
        options.setLogUri(data.resolve("log").toString());
        options.setRaftMetaUri(data.resolve("meta").toString());
        options.setSnapshotUri(data.resolve("snapshot").toString());
        options.setInitialConf(members(args[3]));

        // SOFAJRaft identifies a node by address, so bind the local port but use the advertised address as the ID.
        RpcServer server = RaftRpcServerFactory.createRaftRpcServer(new Endpoint("127.0.0.1", Integer.parseInt(args[1])));
        Node node = new RaftGroupService("store", PeerId.parsePeer(args[2]), options, server).start();

        HttpServer clients = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(args[0])), 0);
        clients.setExecutor(Executors.newCachedThreadPool());
        clients.createContext("/", exchange -> serve(new Request(exchange), node, keys));
        clients.start();
    }

    /** Parses a list of addresses, which is empty for a node that joins later. */
    static Configuration members(String addresses) {
        Configuration members = new Configuration();
        members.parse(addresses);
        return members;
    }

    static void serve(Request request, Node node, Keys keys) throws IOException {
        byte[] bytes = request.exchange.getRequestBody().readAllBytes();
        String[] args = new String(bytes, StandardCharsets.UTF_8).split(" ");
        switch (args[0]) {
            case "read" -> read(request, node, keys, args[1]);
            case "write", "cas" -> node.apply(new Task(ByteBuffer.wrap(bytes), request));
            case "members" -> request.respond(200, new Configuration(node.listPeers()).toString());
            case "change" -> node.changePeers(members(args[1]), request);
            case "lead" -> request.run(node.transferLeadershipTo(PeerId.parsePeer(args[1])));
            case "snapshot" -> node.snapshot(request);
            case "copy" -> request.respond(200, keys.stateHash());
            default -> request.respond(400, "unknown request: " + args[0]);
        }
    }

    static void read(Request request, Node node, Keys keys, String key) {
        if (READS.equals("copy")) {
            request.respond(200, keys.read(key)); // the seeded bug: local state may be stale
            return;
        }
        node.readIndex(new byte[0], new ReadIndexClosure() {
            @Override
            public void run(Status status, long index, byte[] context) {
                // A read has no effect, so any error is a definite failure.
                request.respond(status.isOk() ? 200 : REFUSED, status.isOk() ? keys.read(key) : status.toString());
            }
        });
    }

    /** A pending HTTP request. */
    record Request(HttpExchange exchange) implements Closure {
        /**
         * Responds with the status from SOFAJRaft. For writes, this is only called on failure. Only "Is not leader." is
         * a definite failure; after "Leader stepped down", the next leader may still commit the write.
         */
        @Override
        public void run(Status status) {
            respond(status.isOk() ? 200 : "Is not leader.".equals(status.getErrorMsg()) ? REFUSED : 500, status.toString());
        }

        void respond(int code, String text) {
            byte[] body = text.getBytes(StandardCharsets.UTF_8);
            try (exchange) {
                exchange.sendResponseHeaders(code, body.length);
                exchange.getResponseBody().write(body);
            } catch (IOException ignored) {
                // The client has disconnected.
            }
        }
    }
}
