package io.schism.ratis.spi.node;

import io.schism.api.application.Application;
import io.schism.api.application.ApplicationCodec;
import io.schism.api.spi.application.EventJournal;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.jspecify.annotations.Nullable;

/**
 * The main class of a node. Runs until it is killed; no clean shutdown is needed, since acknowledged writes are on
 * disk.
 */
public final class RatisNode implements Closeable {
    /**
     * The recent changes in each snapshot of the store. Without them, a restart of all nodes discards changes that no
     * watch has delivered yet, and the rest of the run cannot be checked in full.
     */
    private static final int SNAPSHOT_HISTORY_BYTES = 16 * 1024;

    private final StateMachineWrapper stateMachine;
    private final RaftServer server;
    private final ExecutorService clientThreads = Executors.newFixedThreadPool(8);
    /** Null if Ratis has opened the client port, which then has the service too. */
    private final @Nullable Server clientServer;

    /**
     * Starts the node with the arguments from {@link NodeOptions#arguments()}. With a scratch directory as its only
     * argument, it is a spare: it rehearses there, and then reads those arguments from standard input.
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Thread.currentThread().setUncaughtExceptionHandler(RatisNode::exit);
        NodeLogging.install();
        NodeOptions options =
                NodeOptions.read(arguments.length == 1 ? awaitArguments(Path.of(arguments[0])) : List.of(arguments));
        if (options.addresses().proxyPort().isPresent()) {
            NameResolverRegistry.getDefaultRegistry()
                    .register(ProxyTunnelResolverProvider.create(
                            options.addresses().proxyPort().getAsInt()));
        }
        RatisNode node = new RatisNode(options, RatisConfiguration.properties(options));
        ShutdownWatch.await(node.server, node.stateMachine.probe());
        Thread.currentThread().join();
    }

    private static List<String> awaitArguments(Path scratch) {
        CompletableFuture<List<String>> input = CompletableFuture.supplyAsync(
                () -> new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                        .lines()
                        .toList(),
                task -> new Thread(task, "arguments").start());
        try {
            WarmupCluster.run(scratch, input::isDone);
        } catch (IOException | RuntimeException e) {
            // The node only starts more slowly.
        }
        List<String> arguments = input.join();
        if (arguments.isEmpty()) {
            Runtime.getRuntime().halt(0); // the harness has ended
        }
        return arguments;
    }

    /** Starts a server. */
    RatisNode(NodeOptions options, RaftProperties properties) throws IOException {
        stateMachine = stateMachine(options);
        // The server opens its port during construction, so early requests must wait for the router.
        CompletableFuture<RequestRouter> routerReady = new CompletableFuture<>();
        NodeService service = new NodeService(request -> routerReady.thenCompose(router -> router.handle(request)));
        server = ExtraService.build(stateMachine.newServer(properties), service);
        LocalServer local = new LocalServer(server, stateMachine, options.read());
        RequestRouter router = new RequestRouter(local, new LeaderClient(local::address), options);
        server.start();
        routerReady.complete(router);
        clientServer = options.clients() == NodeOptions.Clients.RATIS
                ? null
                : NettyServerBuilder.forAddress(new InetSocketAddress(
                                options.addresses().listenHost(),
                                options.addresses().clientPort()))
                        .addService(service)
                        .executor(clientThreads)
                        .build()
                        .start();
    }

    static StateMachineWrapper stateMachine(NodeOptions options) throws IOException {
        if (options.application().isPresent()) {
            Application<?> application =
                    ApplicationCodec.decode(options.application().get(), RatisNode.class.getClassLoader());
            return StateMachineWrapper.recording(application, options, new EventJournal(options.data()));
        }
        return StateMachineWrapper.ofStore(
                new ReplicatedStore(
                        options.data(),
                        options.log().snapshotFiles(),
                        RatisConfiguration.sharesInitialState(options),
                        SNAPSHOT_HISTORY_BYTES),
                options);
    }

    int peerPort() {
        return server.getServerRpc().getInetSocketAddress().getPort();
    }

    int clientPort() {
        return clientServer == null
                ? server.getServerRpc().getClientServerAddress().getPort()
                : clientServer.getPort();
    }

    @Override
    public void close() throws IOException {
        if (clientServer != null) {
            clientServer.shutdownNow();
        }
        server.close();
        clientThreads.shutdown();
    }

    /** Ends a server that failed to start, which the threads of Ratis would otherwise keep alive. */
    private static void exit(Thread main, Throwable failure) {
        main.getThreadGroup().uncaughtException(main, failure);
        Runtime.getRuntime().halt(1);
    }
}
