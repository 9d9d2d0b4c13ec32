package io.schism.sofajraftdriver.internal;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.util.concurrent.DefaultFixedThreadsExecutorGroupFactory;
import io.schism.api.application.Application;
import io.schism.lockstep.EmbeddedNode;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.application.ApplicationContext;
import io.schism.sofajraft.spi.JraftKeyValue;
import io.schism.sofajraft.spi.JraftOptions;
import io.schism.sofajraft.spi.JraftPeers;
import io.schism.sofajraft.spi.JraftServer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** A node in lock-step: the same SOFAJRaft node and RocksDB log, with Schism as its network. */
@SuppressWarnings("NullAway.Init") // start comes first
public final class EmbeddedJraft implements EmbeddedNode {
    /** With these defaults, a timeout takes fewer steps, and a start less memory, than with those of SOFAJRaft. */
    static final Map<String, String> DEFAULTS = Map.of("electionHeartbeatFactor", "5", "disruptorBufferSize", "256");

    private SteppedRpc rpc;
    private JraftServer<?> server;
    private Node raft;

    static Map<String, String> withDefaults(Map<String, String> settings) {
        Map<String, String> all = new TreeMap<>(DEFAULTS);
        all.putAll(settings);
        return all;
    }

    /** SOFAJRaft has one RPC factory per JVM, so the client is replaced where a node asks for it. */
    @Intercepts
    public static RpcClient createRpcClient(
            RaftRpcFactory factory, RaftRpcFactory.ConfigHelper<RpcClient> helper, EmbeddedJraft node) {
        return node.rpc.client;
    }

    @Override
    public void start(Context context) throws Exception {
        rpc = new SteppedRpc(context);
        server = createServer(context);
        raft = server.raft();
        NodeOptions options = JraftOptions.of(withDefaults(server.settings()), context.data());
        if (context.voters().contains(context.name())) {
            options.setInitialConf(new Configuration(
                    context.voters().stream().map(EmbeddedJraft::peer).toList()));
        }
        options.setServiceFactory(new DefaultJRaftServiceFactory() {
            @Override
            public LogStorage createLogStorage(String uri, RaftOptions raftOptions) {
                LogStorage log = super.createLogStorage(uri, raftOptions);
                context.closeOnCrash(() -> {
                    if (raft.getNodeState() != State.STATE_SHUTDOWN) {
                        log.shutdown();
                    }
                });
                return log;
            }
        });

        // A search shares static fields between nodes. Avoid the static executor and the static timer of reads, whose
        // threads would belong to one node, and leave the static registry at a crash.
        options.setAppendEntriesExecutors(
                DefaultFixedThreadsExecutorGroupFactory.INSTANCE.newExecutorGroup(1, "append", 1024));
        System.setProperty("jraft.read-index.timeout", "-1");
        context.closeOnCrash(() -> NodeManager.getInstance().remove(raft));

        server.start(options, rpc.server);
    }

    private static JraftServer<?> createServer(Context context) throws Exception {
        PeerId id = peer(context.name());
        if (context instanceof ApplicationContext user) {
            Application<?> application = JraftOptions.configured(user.application(), context::setting);
            return JraftServer.create(application, id, context.data(), Optional.of(user::record));
        }
        return JraftKeyValue.server(context::setting, id, context.data());
    }

    private static PeerId peer(Object name) {
        return JraftPeers.id(name.toString());
    }

    @Override
    public void receive(String from, Object message) {
        rpc.receive(from, (Call) message);
    }

    @Override
    public CompletableFuture<byte[]> write(byte[] command) {
        return server.write(command);
    }

    @Override
    public CompletableFuture<byte[]> read(byte[] query) {
        return server.read(query);
    }

    @Override
    public byte[] readLocal(byte[] request) {
        return server.readLocal(request);
    }

    @Override
    public Collection<String> members() {
        Configuration current = ((NodeImpl) raft).getCurrentConf();
        return current == null
                ? List.of()
                : current.getPeers().stream().map(PeerId::getIp).toList();
    }

    @Override
    public CompletableFuture<?> administer(Request request) throws InterruptedException {
        CompletableFuture<Void> result = new CompletableFuture<>();
        Closure done = status -> {
            if (status.isOk()) {
                result.complete(null);
            } else {
                result.completeExceptionally(new IllegalStateException(status.toString()));
            }
        };
        switch (request) {
            case Request.Add add -> raft.addPeer(peer(add.member()), done);
            case Request.Remove remove -> raft.removePeer(peer(remove.member()), done);
            case Request.Replace replace -> {
                Configuration next = new Configuration(raft.listPeers());
                next.removePeer(peer(replace.member()));
                next.addPeer(peer(replace.replacement()));
                raft.changePeers(next, done);
            }
            case Request.Transfer transfer -> done.run(raft.transferLeadershipTo(peer(transfer.member())));
            case Request.ShutDown _ -> {
                raft.shutdown();
                raft.join();
                done.run(Status.OK());
            }
            case Request.Compact _ -> compact(done);
            case Request.Append _,
                    Request.Read _,
                    Request.Promote _,
                    Request.Prefer _,
                    Request.StepDown _,
                    Request.Maintain _ ->
                throw new IllegalArgumentException("SOFAJRaft's driver cannot administer " + request);
        }
        return result;
    }

    /** Takes a snapshot and discards the log before it, which SOFAJRaft does only at the following request. */
    private void compact(Closure done) {
        raft.snapshot(status -> {
            if (status.isOk()) {
                raft.snapshot(done);
            } else {
                done.run(status);
            }
        });
    }
}
