package io.schism.sofajraft.spi;

import com.alipay.remoting.rpc.RpcServer;
import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.SynchronizedClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import io.schism.api.application.Application;
import io.schism.api.application.ApplicationCodec;
import io.schism.api.spi.application.EventJournal;
import io.schism.statemachine.TcpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A node in real time. {@link JraftCluster} configures it with system properties, and {@link JraftLauncher} starts it.
 */
public final class JraftNode {
    /** The property with the file of a user's encoded application. Without it, the node runs {@link JraftKeyValue}. */
    static final String APPLICATION = "application";

    private static final String PREFIX = "schism.node.";

    private JraftNode() {}

    /** Returns the JVM option that sets a property of a node. */
    static String option(String name, String value) {
        return "-D" + PREFIX + name + "=" + value;
    }

    private static String property(String name) {
        return System.getProperty(PREFIX + name, "");
    }

    /** Starts the node, whose threads keep the JVM alive. */
    public static void start() throws Exception {
        Path data = Path.of(property("data"));
        // SOFAJRaft identifies a node by address, so bind the local port but use the advertised address as the ID.
        JraftServer<?> server = createServer(PeerId.parsePeer(property("id")), data);
        NodeOptions options = JraftOptions.of(server.settings(), data);
        options.setInitialConf(parse(property("members")));
        // The server that SOFAJRaft creates would listen on every interface.
        Endpoint peers = JRaftUtils.getEndPoint(property("peers"));
        server.start(options, new BoltRpcServer(new RpcServer(peers.getIp(), peers.getPort(), true)));

        Node raft = server.raft();
        Endpoint clients = JRaftUtils.getEndPoint(property("clients"));
        new TcpServer(server::readLocal, server)
                .admin("members", none -> new Configuration(raft.listPeers()).toString())
                .admin("change-members", members -> await(done -> raft.changePeers(parse(members), done)))
                .admin(
                        "transfer-leadership",
                        id -> await(done -> done.run(raft.transferLeadershipTo(PeerId.parsePeer(id)))))
                .admin("snapshot", none -> await(raft::snapshot))
                .listen(new InetSocketAddress(clients.getIp(), clients.getPort()));
    }

    private static JraftServer<?> createServer(PeerId id, Path data) throws Exception {
        if (property(APPLICATION).isEmpty()) {
            return JraftKeyValue.server(JraftNode::property, id, data);
        }
        Application<?> application = ApplicationCodec.decode(
                Files.readString(Path.of(property(APPLICATION))), JraftNode.class.getClassLoader());
        return JraftServer.create(application, id, data, Optional.of(new EventJournal(data)));
    }

    /** Parses a list of addresses, which is empty for a node that joins later. */
    private static Configuration parse(String addresses) {
        Configuration members = new Configuration();
        members.parse(addresses);
        return members;
    }

    /** Starts an asynchronous operation and waits until it has succeeded. */
    private static String await(Consumer<Closure> operation) throws IOException, InterruptedException {
        SynchronizedClosure done = new SynchronizedClosure();
        operation.accept(done);
        Status status = done.await();
        if (!status.isOk()) {
            throw new IOException(status.toString());
        }
        return status.toString();
    }
}
