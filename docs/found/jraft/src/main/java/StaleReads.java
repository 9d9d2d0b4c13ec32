import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.ConnectionClosedEventListener;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Reproduces two stale reads in SOFAJRaft, using one register and servers in this JVM. Partitions are simulated by
 * ignoring requests.
 *
 * <p>Options: -Dbug=replaced|restarted, -Drounds=N, and -Dcontrol, which removes the one condition that the bug depends
 * on.
 */
public final class StaleReads {
    static final Path DATA = temporary();
    static final boolean CONTROL = System.getProperty("control") != null;
    static final boolean LEASES = "restarted".equals(System.getProperty("bug"));
    static final int ELECTION_MS = 5000;
    /** The partitioned links, as "sender>receiver" addresses. */
    static final Set<String> CUT = ConcurrentHashMap.newKeySet();

    public static void main(String[] none) throws Exception {
        int rounds = Integer.getInteger("rounds", LEASES ? 10 : 40);
        List<Server> all = new ArrayList<>();
        for (int i = 0; i < (LEASES ? 3 : 4); i++) {
            all.add(new Server());
        }
        List<Server> members = all.subList(0, 3);
        Configuration usual = configuration(members);
        for (Server server : all) {
            server.start(members.contains(server) ? usual : new Configuration());
        }
        int stale = 0;
        int tried = 0;
        for (int round = 1; round <= rounds && (stale == 0 || CONTROL); round++) {
            CUT.clear();
            Server leader = settled(members, usual);
            List<Server> others = members.stream().filter(each -> each != leader).toList();
            Optional<Long> old = LEASES ? restartAndCut(leader, others, round) : replaceAndCut(leader, others, all.get(3), round);
            tried += old.isPresent() ? 1 : 0;
            stale += old.filter(millis -> millis > 0).isPresent() ? 1 : 0;
            System.out.println("round " + round + ": "
                    + old.map(ms -> ms > 0 ? "STALE until " + ms + " ms after the new value was acknowledged" : "never stale")
                            .orElse("no new leader was elected in time"));
        }
        System.out.println("RESULT: " + (stale > 0 ? "stale read" : "no stale read") + " in " + tried + " rounds");
        all.forEach(Server::stop);
        System.exit(stale > 0 ? 0 : tried > 0 ? 1 : 2);
    }

    /** Partitions the leader from its followers while it replaces one of them with a new peer that it can reach. */
    static Optional<Long> replaceAndCut(Server leader, List<Server> others, Server fresh, int round) throws Exception {
        leader.write("old" + round).get(5, TimeUnit.SECONDS);
        others.forEach(other -> cut(leader, other));
        if (!CONTROL) {
            leader.node.changePeers(configuration(List.of(leader, others.get(0), fresh)), status -> {});
        }
        return staleFor(leader, others, round, 4 * ELECTION_MS);
    }

    /**
     * Partitions one follower until it starts pre-voting, then restarts the other and partitions it from the leader
     * too.
     */
    static Optional<Long> restartAndCut(Server leader, List<Server> others, int round) throws Exception {
        leader.write("old" + round).get(5, TimeUnit.SECONDS);
        Thread.sleep(300);
        cut(leader, others.get(0));
        Thread.sleep(ELECTION_MS + 1000 + (int) (Math.random() * 1000));
        cut(leader, others.get(1));
        if (!CONTROL) {
            others.get(1).stop();
            others.get(1).start(configuration(Stream.concat(Stream.of(leader), others.stream()).toList()));
        }
        return staleFor(leader, others, round, 2 * ELECTION_MS);
    }

    /**
     * Returns how long the old leader serves stale reads after a new leader has acknowledged a write, or empty if no
     * new leader was elected.
     */
    static Optional<Long> staleFor(Server old, List<Server> others, int round, int millis) throws Exception {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        CompletableFuture<Void> written = null;
        while (written == null || !written.isDone() || written.isCompletedExceptionally()) {
            if (System.nanoTime() > end) {
                return Optional.empty();
            }
            Optional<Server> next = others.stream().filter(other -> other.node.isLeader()).findFirst();
            if (next.isPresent() && (written == null || written.isDone())) {
                written = next.get().write("new" + round);
            }
            Thread.sleep(1);
        }
        long acknowledged = System.nanoTime();
        long last = 0;
        while (System.nanoTime() < end) {
            long sent = System.nanoTime();
            try {
                if (old.read().get(500, TimeUnit.MILLISECONDS).equals("old" + round)) {
                    last = TimeUnit.NANOSECONDS.toMillis(sent - acknowledged) + 1;
                }
            } catch (Exception refused) {
                // The old leader has stepped down.
            }
            Thread.sleep(2);
        }
        return Optional.of(last);
    }

    /** Waits for a leader with the initial configuration, then transfers leadership to reset all election timers. */
    static Server settled(List<Server> members, Configuration usual) throws Exception {
        boolean moved = LEASES;
        while (true) {
            Thread.sleep(500);
            Optional<Server> leader = members.stream().filter(each -> each.node.isLeader()).findFirst();
            if (leader.isEmpty()) {
                continue;
            }
            Node node = leader.get().node;
            try {
                if (!Set.copyOf(node.listPeers()).equals(Set.copyOf(usual.getPeers()))) {
                    node.changePeers(usual, status -> {});
                } else if (!moved) {
                    Server next = members.get((members.indexOf(leader.get()) + 1) % members.size());
                    moved = node.transferLeadershipTo(next.id).isOk();
                } else {
                    leader.get().write("settled").get(1, TimeUnit.SECONDS);
                    return leader.get();
                }
            } catch (IllegalStateException | TimeoutException | java.util.concurrent.ExecutionException notNow) {
                // The leader has changed in the meantime.
            }
        }
    }

    static void cut(Server one, Server other) {
        CUT.add(one.id + ">" + other.id);
        CUT.add(other.id + ">" + one.id);
    }

    static Configuration configuration(List<Server> servers) {
        return new Configuration(servers.stream().map(server -> server.id).toList());
    }

    static Path temporary() {
        try {
            Path directory = Files.createTempDirectory("jraft-");
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                try (Stream<Path> files = Files.walk(directory)) {
                    files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
                } catch (java.io.IOException e) {
                    System.err.println("cannot delete " + directory + ": " + e);
                }
            }));
            return directory;
        } catch (java.io.IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    /** One peer, whose state machine is a register. */
    static final class Server extends StateMachineAdapter {
        final PeerId id;
        RaftGroupService service;
        Node node;
        volatile String value = "";

        Server() throws Exception {
            try (ServerSocket free = new ServerSocket(0)) {
                id = new PeerId("127.0.0.1", free.getLocalPort());
            }
        }

        void start(Configuration members) throws Exception {
            String directory = Files.createDirectories(DATA.resolve("" + id.getPort())).toString();
            NodeOptions options = new NodeOptions();
            options.setElectionTimeoutMs(ELECTION_MS);
            options.setInitialConf(members);
            options.setFsm(this);
            options.setLogUri(directory + "/log");
            options.setRaftMetaUri(directory + "/meta");
            if (LEASES) {
                options.getRaftOptions().setReadOnlyOptions(ReadOnlyOption.ReadOnlyLeaseBased);
            }
            RpcServer server = new Gate(RpcFactoryHelper.rpcFactory().createRpcServer(id.getEndpoint()), id);
            RaftRpcServerFactory.addRaftRequestProcessors(server);
            service = new RaftGroupService("register", id, options, server);
            node = service.start();
        }

        void stop() {
            service.shutdown();
            try {
                service.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        CompletableFuture<Void> write(String text) {
            CompletableFuture<Void> done = new CompletableFuture<>();
            node.apply(new Task(ByteBuffer.wrap(text.getBytes()), status -> end(done, null, status)));
            return done;
        }

        /** Performs a linearizable read as documented: {@code readIndex} first, then the state machine. */
        CompletableFuture<String> read() {
            CompletableFuture<String> done = new CompletableFuture<>();
            node.readIndex(new byte[0], new ReadIndexClosure() {
                @Override
                public void run(Status status, long index, byte[] context) {
                    end(done, value, status);
                }
            });
            return done;
        }

        static <T> void end(CompletableFuture<T> done, T result, Status status) {
            if (status.isOk()) {
                done.complete(result);
            } else {
                done.completeExceptionally(new IllegalStateException(status.toString()));
            }
        }

        @Override
        public void onApply(Iterator entries) {
            while (entries.hasNext()) {
                value = new String(entries.getData().array());
                if (entries.done() != null) {
                    entries.done().run(Status.OK());
                }
                entries.next();
            }
        }
    }

    /** An RPC server that ignores requests from partitioned peers. */
    record Gate(RpcServer server, PeerId id) implements RpcServer {
        @Override
        public void registerProcessor(RpcProcessor<?> processor) {
            server.registerProcessor(guarded(processor));
        }

        private <T> RpcProcessor<T> guarded(RpcProcessor<T> processor) {
            return new RpcProcessor<>() {
                @Override
                public void handleRequest(RpcContext context, T request) {
                    if (!CUT.contains(sender(request) + ">" + id)) {
                        processor.handleRequest(context, request);
                    }
                }

                @Override
                public String interest() {
                    return processor.interest();
                }

                @Override
                public Executor executor() {
                    return processor.executor();
                }

                @Override
                public ExecutorSelector executorSelector() {
                    return processor.executorSelector();
                }
            };
        }

        private static String sender(Object request) {
            Message message = (Message) request;
            FieldDescriptor field = message.getDescriptorForType().findFieldByName("server_id");
            return field == null ? "" : String.valueOf(message.getField(field));
        }

        @Override
        public void registerConnectionClosedEventListener(ConnectionClosedEventListener listener) {
            server.registerConnectionClosedEventListener(listener);
        }

        @Override
        public int boundPort() {
            return server.boundPort();
        }

        @Override
        public boolean isStarted() {
            return server.isStarted();
        }

        @Override
        public boolean init(Void nothing) {
            return server.init(nothing);
        }

        @Override
        public void shutdown() {
            server.shutdown();
        }
    }
}
