import io.microraft.MembershipChangeMode;
import io.microraft.QueryPolicy;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.model.message.RaftMessage;
import io.microraft.store.sqlite.RaftSqliteStore;
import io.microraft.transport.Transport;
import io.schism.lockstep.EmbeddedNode;
import io.schism.lockstep.LockStep.Request;
import io.schism.nemesis.control.Node;
import io.schism.statemachine.KeyValueStateMachine;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/** A node in lock-step: the same MicroRaft node and SQLite store, with Schism as its network. */
public class EmbeddedMicroraft implements EmbeddedNode, Transport {
    private final KeyValueStateMachine store = new KeyValueStateMachine();
    private Context context;
    private RaftNode raft;
    private MicroraftNode replicator;

    @Override
    public void start(Context context) throws Exception {
        this.context = context;
        Class.forName("org.sqlite.JDBC"); // JDBC finds only the drivers of the caller's class loader
        RaftSqliteStore disk = MicroraftNode.openDisk(context.data());
        context.closeOnCrash(disk::onRaftNodeTerminate); // rolls back what MicroRaft has not flushed
        raft = MicroraftNode.start(context.name(), context.voters(), context::setting, this, disk, store);
        replicator = new MicroraftNode(raft, QueryPolicy.valueOf(context.setting("read")));
    }

    @Override
    public void send(RaftEndpoint target, RaftMessage message) {
        var meaning = Messages.describe(message, target.getId());
        String kind = meaning.map(known -> known.type().id()).orElse("other");
        context.send(target.getId().toString(), kind, message, meaning);
    }

    @Override
    public boolean isReachable(RaftEndpoint endpoint) {
        return true;
    }

    @Override
    public void receive(String from, Object message) {
        raft.handle((RaftMessage) message);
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
        return Messages.names(raft.getEffectiveMembers().getMembers());
    }

    @Override
    public CompletableFuture<?> administer(Request request) {
        if (request instanceof Request.Add add && add.learner()) {
            return change(add.member(), MembershipChangeMode.ADD_LEARNER);
        } else if (request instanceof Request.Add add) {
            return change(add.member(), MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER);
        } else if (request instanceof Request.Promote promote) {
            if (!members().contains(promote.member().name())) {
                throw new IllegalArgumentException("MicroRaft would add " + promote.member() + " under its old ID");
            }
            return change(promote.member(), MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER);
        } else if (request instanceof Request.Remove remove) {
            return change(remove.member(), MembershipChangeMode.REMOVE_MEMBER);
        } else if (request instanceof Request.Transfer transfer) {
            return raft.transferLeadership(
                    new PeerNetwork.Peer(transfer.member().name()));
        }
        return raft.takeSnapshot();
    }

    private CompletableFuture<?> change(Node member, MembershipChangeMode mode) {
        return raft.changeMembership(
                new PeerNetwork.Peer(member.name()),
                mode,
                raft.getCommittedMembers().getLogIndex());
    }
}
