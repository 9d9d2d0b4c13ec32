import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.util.concurrent.DefaultFixedThreadsExecutorGroupFactory;
import io.schism.api.system.EmbeddedNode;
import io.schism.api.system.LockStep.Request;
import io.schism.statemachine.KeyValueStateMachine;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A node in lock-step: the same SOFAJRaft node and RocksDB log, with Schism as its network. */
public class EmbeddedJraft implements EmbeddedNode {
    /** SOFAJRaft's default of 10 would make every timeout take many steps. */
    static final int HEARTBEATS_PER_TIMEOUT = 5;

    private final KeyValueStateMachine store = new KeyValueStateMachine();
    private SteppedRpc rpc;
    private Node raft;
    private JraftNode replicator;

    /** SOFAJRaft has one RPC factory per JVM, so the client is replaced where a node asks for it. */
    @Intercepts
    public static RpcClient createRpcClient(
            RaftRpcFactory factory, RaftRpcFactory.ConfigHelper<RpcClient> helper, EmbeddedJraft node) {
        return node.rpc.client;
    }

    @Override
    public void start(Context context) {
        rpc = new SteppedRpc(context);
        RaftRpcServerFactory.addRaftRequestProcessors(rpc.server);
        NodeOptions options = JraftNode.options(store, context::setting, context.data());
        if (context.voters().contains(context.name())) {
            options.setInitialConf(new Configuration(
                    context.voters().stream().map(EmbeddedJraft::peer).toList()));
        }
        options.getRaftOptions().setElectionHeartbeatFactor(HEARTBEATS_PER_TIMEOUT);
        options.getRaftOptions().setDisruptorBufferSize(256);
        options.setServiceFactory(new DefaultJRaftServiceFactory() {
            @Override
            public LogStorage createLogStorage(String uri, RaftOptions raftOptions) {
                LogStorage log = super.createLogStorage(uri, raftOptions);
                context.closeOnCrash(log::shutdown);
                return log;
            }
        });

        // A search shares static fields between nodes. Avoid the static executor and the static timer of reads, whose
        // threads would belong to one node, and leave the static registry at a crash.
        options.setAppendEntriesExecutors(
                DefaultFixedThreadsExecutorGroupFactory.INSTANCE.newExecutorGroup(1, "append", 1024));
        System.setProperty("jraft.read-index.timeout", "-1");
        context.closeOnCrash(() -> NodeManager.getInstance().remove(raft));

        raft = new RaftGroupService("store", peer(context.name()), options, rpc.server).start();
        replicator = new JraftNode(raft, store, context.setting("read"));
    }

    private static PeerId peer(Object name) {
        return new PeerId(name.toString(), SteppedRpc.PORT);
    }

    @Override
    public void receive(String from, Object message) {
        rpc.receive(from, (Call) message);
    }

    @Override
    public CompletableFuture<byte[]> write(byte[] command) {
        return replicator.write(command);
    }

    @Override
    public CompletableFuture<byte[]> read(byte[] query) {
        return replicator.read(query);
    }

    @Override
    public byte[] readLocal(byte[] request) {
        return store.read(request);
    }

    @Override
    public Collection<String> members() {
        Configuration current = ((NodeImpl) raft).getCurrentConf();
        return current == null
                ? List.of()
                : current.getPeers().stream().map(PeerId::getIp).toList();
    }

    @Override
    public CompletableFuture<?> administer(Request request) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        Closure done = status -> {
            if (status.isOk()) {
                result.complete(null);
            } else {
                result.completeExceptionally(new IllegalStateException(status.toString()));
            }
        };
        if (request instanceof Request.Add add) {
            raft.addPeer(peer(add.member()), done);
        } else if (request instanceof Request.Remove remove) {
            raft.removePeer(peer(remove.member()), done);
        } else if (request instanceof Request.Replace replace) {
            Configuration next = new Configuration(raft.listPeers());
            next.removePeer(peer(replace.member()));
            next.addPeer(peer(replace.replacement()));
            raft.changePeers(next, done);
        } else if (request instanceof Request.Transfer transfer) {
            done.run(raft.transferLeadershipTo(peer(transfer.member())));
        } else {
            raft.snapshot(done);
        }
        return result;
    }
}
