import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.NotAppliedException;
import io.schism.api.system.ClientContext;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.examples.counter.CounterCommand;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.util.TimeDuration;

/** Sends each request once, to one server. */
class CounterClient implements ClusterClient {
    /** The group that the example's servers always form. */
    private static final RaftGroupId GROUP =
            RaftGroupId.valueOf(UUID.fromString("02511d47-d67c-49a3-9011-abb3109a44c1"));

    private final RaftProperties properties = new RaftProperties();
    private RaftPeer server;
    private volatile RaftClient client;

    @Override
    public void open(ClientContext node) {
        open(node.hostAndPort(), node.timeout());
    }

    void open(String address, Duration timeout) {
        server = RaftPeer.newBuilder().setId("server").setAddress(address).build();
        RaftClientConfigKeys.Rpc.setRequestTimeout(
                properties, TimeDuration.valueOf(timeout.toMillis(), TimeUnit.MILLISECONDS));
        client = connect();
    }

    private RaftClient connect() {
        return RaftClient.newBuilder()
                .setProperties(properties)
                .setRaftGroup(RaftGroup.valueOf(GROUP, server))
                .setRetryPolicy(RetryPolicies.noRetry())
                .build();
    }

    /** After an error, the old client may turn to another server, or back off before it connects again. */
    private void reconnect() throws IOException {
        RaftClient failed = client;
        client = connect();
        failed.close();
    }

    @Override
    public Object invoke(String operation, List<Object> arguments) throws IOException, NotAppliedException {
        try {
            RaftClientReply reply =
                    switch (operation) {
                        case "increment" -> increment();
                        case "get" -> client.io().sendReadOnly(CounterCommand.GET.getMessage(), server.getId());
                        default -> throw new IllegalArgumentException("unsupported operation: " + operation);
                    };
            if (!reply.isSuccess()) {
                throw reply.getException();
            }
            return reply.getMessage().getContent().asReadOnlyByteBuffer().getInt();
        } catch (IOException e) {
            reconnect();
            throw e;
        }
    }

    /**
     * Asks for the server's role first, because a NotLeaderException is not a definite failure: a leader that steps
     * down also returns it for entries that its successor may commit.
     */
    private RaftClientReply increment() throws IOException, NotAppliedException {
        RaftPeerRole role;
        try {
            role = client.getGroupManagementApi(server.getId())
                    .info(GROUP)
                    .getRoleInfoProto()
                    .getRole();
        } catch (IOException | RuntimeException e) {
            reconnect();
            throw new NotAppliedException("the server is unreachable: " + e.getMessage());
        }
        if (role != RaftPeerRole.LEADER) {
            throw NotAppliedException.notLeader("the server is a " + role);
        }
        return client.io().send(CounterCommand.INCREMENT.getMessage());
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
