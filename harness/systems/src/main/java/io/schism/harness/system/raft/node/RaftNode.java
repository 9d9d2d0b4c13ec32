package io.schism.harness.system.raft.node;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;

/**
 * The main class of a node. Runs until it is killed; no clean shutdown is needed, since acknowledged writes are on
 * disk.
 */
public final class RaftNode {
    private RaftNode() {}

    /** Starts the node with the arguments from {@link NodeOptions#arguments()}. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        NodeOptions options = NodeOptions.parse(List.of(arguments));
        if (options.proxyPort().isPresent()) {
            NameResolverRegistry.getDefaultRegistry()
                    .register(PeerNames.tunnelled(options.proxyPort().getAsInt()));
        }
        ReplicatedStore machine =
                new ReplicatedStore(options.commonBeginning(), options.data().resolve(NodeOptions.RESTORED));
        // The server opens its port during construction, so early requests must wait for the router.
        CompletableFuture<RequestRouter> opening = new CompletableFuture<>();
        NodeService service = new NodeService(request -> opening.thenCompose(router -> router.handle(request)));
        ExecutorService workers = Executors.newFixedThreadPool(8);
        Parameters parameters = new Parameters();
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, (builder, types) -> builder.addService(service));
        RaftServer server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(options.name()))
                .setGroup(RatisConfiguration.group(options))
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setProperties(RatisConfiguration.properties(options))
                .setParameters(parameters)
                .setStateMachine(machine)
                .build();
        LocalServer local = new LocalServer(server, machine, options.read());
        RequestRouter router = new RequestRouter(
                local,
                new LeaderClient(local::address),
                options.read(),
                options.electionTimeout().multipliedBy(2));
        server.start();
        opening.complete(router);
        Server clients = NettyServerBuilder.forAddress(
                        new InetSocketAddress(options.listenHost(), options.clientPort()))
                .addService(service)
                .executor(workers)
                .build()
                .start();
        clients.awaitTermination();
    }
}
