import io.schism.statemachine.KeyValueStateMachine;
import io.schism.statemachine.Replicator;
import io.schism.statemachine.TcpServer;
import io.schism.workloads.client.StoreException.Kind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jgroups.JChannel;
import org.jgroups.protocols.raft.RaftLeaderException;
import org.jgroups.raft.RaftHandle;
import org.jgroups.raft.Settable;
import org.jgroups.raft.StateMachine;

/** A node: replicates Schism's state machine with jgroups-raft. {@link JgroupsStore} sets its system properties. */
public record JgroupsNode(Settable raft, boolean loggedReads) implements Replicator {
    /** The first byte of a request. jgroups-raft passes log entries and read-only requests to the same method. */
    private static final byte LOGGED = 'L', READ_ONLY = 'R';

    public static void main(String[] args) {
        try {
            while (!join()) {
                Thread.sleep(500);
            }
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1); // JGroups' threads would keep a node alive that cannot start
        }
    }

    /** Joins the cluster and serves clients. Returns false if the cluster has not noticed this node's crash yet. */
    private static boolean join() throws Exception {
        KeyValueStateMachine store = new KeyValueStateMachine();
        JChannel channel = new JChannel("stack.xml").name(System.getProperty("id"));
        RaftHandle raft = new RaftHandle(channel, new Adapter(store, channel::isConnected));
        raft.addRoleListener(role -> System.out.println(role + " in term " + raft.currentTerm()));
        try {
            channel.connect("store");
        } catch (SecurityException duplicateId) {
            System.out.println("cannot join yet: " + duplicateId.getMessage());
            channel.close();
            return false;
        }
        new TcpServer(store, new JgroupsNode(raft, System.getProperty("read").equals("logged")))
                .listen(new InetSocketAddress(System.getProperty("host"), Integer.getInteger("client-port")));
        return true;
    }

    @Override
    public CompletableFuture<byte[]> write(byte[] command) {
        return submit(() -> raft.setAsync(tagged(LOGGED, command), 0, command.length + 1));
    }

    @Override
    public CompletableFuture<byte[]> read(byte[] query) {
        return loggedReads ? write(query) : submit(() -> raft.getAsync(tagged(READ_ONLY, query), 0, query.length + 1));
    }

    /** Followers forward to the leader. Only a node that knows no leader certainly sends nothing. */
    private static CompletableFuture<byte[]> submit(Callable<CompletableFuture<byte[]>> request) {
        try {
            return request.call().exceptionally(e -> KeyValueStateMachine.failure(Kind.UNAVAILABLE, e.toString()));
        } catch (Exception e) {
            Kind kind = e instanceof RaftLeaderException ? Kind.NO_LEADER : Kind.UNAVAILABLE;
            return CompletableFuture.completedFuture(KeyValueStateMachine.failure(kind, e.toString()));
        }
    }

    private static byte[] tagged(byte tag, byte[] request) {
        byte[] bytes = new byte[request.length + 1];
        bytes[0] = tag;
        System.arraycopy(request, 0, bytes, 1, request.length);
        return bytes;
    }

    record Adapter(KeyValueStateMachine store, BooleanSupplier connected) implements StateMachine {
        /** Numbers the entries itself, because jgroups-raft passes no log index. Snapshots include the number. */
        @Override
        public byte[] apply(byte[] data, int offset, int length, boolean responseWanted) {
            byte[] request = Arrays.copyOfRange(data, offset + 1, offset + length);
            return data[offset] == READ_ONLY ? store.read(request) : store.apply(store.appliedIndex() + 1, request);
        }

        @Override
        public void writeContentTo(DataOutput out) throws IOException {
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            store.save(snapshot);
            out.writeInt(snapshot.size());
            out.write(snapshot.toByteArray());
        }

        @Override
        public void readContentFrom(DataInput in) throws IOException {
            byte[] snapshot = new byte[in.readInt()];
            in.readFully(snapshot);
            store.load(new ByteArrayInputStream(snapshot));
            System.out.println(
                    connected.getAsBoolean() ? "installed the leader's snapshot" : "loaded its own snapshot");
        }
    }
}
