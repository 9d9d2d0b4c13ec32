import io.schism.checkers.raft.RaftMessage;
import io.schism.lockstep.EmbeddedNode;
import io.schism.lockstep.LockStep.Request;
import io.schism.statemachine.KeyValueStateMachine;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.EmptyMessage;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.protocols.raft.ELECTION;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.protocols.raft.RaftHeader;
import org.jgroups.protocols.raft.election.LeaderElected;
import org.jgroups.raft.util.Utils;
import org.jgroups.stack.Protocol;
import org.jgroups.util.ExtendedUUID;

/**
 * A node in lock-step: the protocols ELECTION and RAFT, with their file log, on top of this one. It stands in for the
 * transport and the group membership of JGroups: a node that does not hear from a leader becomes a coordinator.
 */
public class EmbeddedJgroups extends Protocol implements EmbeddedNode {
    private final KeyValueStateMachine store = new KeyValueStateMachine();
    private final ELECTION election = new ELECTION();
    private final RAFT raft = new RAFT();
    private final Headers headers = new Headers(raft);
    private Context context;
    private JgroupsNode replicator;
    private List<String> view = List.of();
    private int silentTicks;

    private record Packet(Message message, Optional<RaftMessage> meaning) {}

    @Override
    public void start(Context context) throws Exception {
        this.context = context;
        raft.raftId(context.name())
                .members(context.voters())
                .logDir(context.data().toString());
        raft.stateMachine(new JgroupsNode.Adapter(store, () -> !view.isEmpty()));
        raft.maxLogSize(Long.parseLong(context.setting("snapshot-bytes"))).resendInterval(JgroupsStore.TICK_MS);
        raft.setDownProtocol(election.voteTimeout(JgroupsStore.TICK_MS).setDownProtocol(this));
        election.setUpProtocol(raft);
        for (Protocol protocol : List.of(election, raft)) {
            protocol.setAddress(address(context.name())).init();
        }
        raft.start();
        replicator = new JgroupsNode(raft, context.setting("read").equals("logged"));
        install(
                context.voters().stream()
                        .filter(voter -> !voter.equals(context.name()))
                        .findAny()
                        .orElse(context.name()),
                null);
        Executors.newScheduledThreadPool(1)
                .scheduleAtFixedRate(this::tick, JgroupsStore.TICK_MS, JgroupsStore.TICK_MS, TimeUnit.MILLISECONDS);
    }

    private static Address address(String name) {
        return new ExtendedUUID(0, name.hashCode()).put(RAFT.raft_id_key, name.getBytes());
    }

    private void tick() {
        if (raft.isLeader()) {
            install(context.name(), null);
            down(new EmptyMessage()
                    .putHeader(election.getId(), new LeaderElected(raft.leader()).currTerm(raft.currentTerm())));
        } else if (++silentTicks > JgroupsStore.SUSPECT_TICKS && raft.members().contains(context.name())) {
            silentTicks = 0;
            install(context.name(), raft.leader() == null ? null : Utils.extractRaftId(raft.leader()));
            if (view.size() >= raft.majority()) {
                election.runVotingThread();
            }
        }
    }

    private void install(String coordinator, String suspect) {
        Set<String> members = new LinkedHashSet<>(List.of(coordinator, context.name()));
        members.addAll(raft.members());
        members.remove(suspect);
        if (!view.equals(List.copyOf(members))) {
            view = List.copyOf(members);
            List<Address> addresses =
                    view.stream().map(EmbeddedJgroups::address).toList();
            raft.down(new Event(Event.VIEW_CHANGE, View.create(addresses.get(0), 0, addresses)));
        }
    }

    @Override
    public Object down(Event event) {
        return null;
    }

    @Override
    public Object down(Message message) {
        message.setSrc(address(context.name()));
        RaftHeader header =
                (RaftHeader) message.getHeaders().values().iterator().next();
        for (String to : message.dest() == null ? view : List.of(Utils.extractRaftId(message.dest()))) {
            if (!to.equals(context.name())) {
                Optional<RaftMessage> meaning = headers.describe(header, message, to);
                context.send(
                        to,
                        meaning.map(known -> known.type().id()).orElse("elected"),
                        new Packet(message, meaning),
                        meaning);
            } else if (!(header instanceof LeaderElected || message.isFlagSet(Message.TransientFlag.DONT_LOOPBACK))) {
                CompletableFuture.runAsync(() -> election.up(message));
            }
        }
        return null;
    }

    @Override
    public void receive(String from, Object received) {
        Packet packet = (Packet) received;
        if (context.setting("votes").equals("raft")
                && packet.meaning().filter(headers::isUnfitVote).isPresent()) {
            return;
        }
        packet.meaning().ifPresent(headers::received);
        if (packet.message().getHeader(election.getId()) instanceof LeaderElected elected
                && elected.currTerm() >= raft.currentTerm()) {
            silentTicks = 0;
            install(Utils.extractRaftId(elected.leader()), null);
        }
        election.up(packet.message());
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
        return raft.members();
    }

    @Override
    public CompletableFuture<?> administer(Request request) throws Exception {
        if (request instanceof Request.Add add) {
            return raft.addServer(add.member().name());
        }
        return request instanceof Request.Remove remove
                ? raft.removeServer(remove.member().name())
                : raft.snapshotAsync();
    }
}
