import io.schism.harness.custom.ClusterClient;
import io.schism.harness.custom.LeadershipTransfer;
import io.schism.harness.custom.NotAppliedException;
import io.schism.harness.custom.ProcessCluster;
import io.schism.harness.custom.ProcessNode;
import io.schism.harness.custom.Reconfigurable;
import io.schism.harness.custom.ReplicaState;
import io.schism.harness.custom.SnapshotTrigger;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Tells Schism how to start the nodes of the store and how to connect to them. */
public class JraftStore extends ProcessCluster
        implements Reconfigurable, LeadershipTransfer, SnapshotTrigger, ReplicaState {
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Override
    protected List<String> command(ProcessNode node, List<ProcessNode> all) {
        // RocksDB extracts a native library into java.io.tmpdir, and a killed node would leave it behind.
        return List.of(
                "java",
                "-Xmx128m",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + node.data(),
                "-cp",
                classPath(),
                "StoreNode",
                "" + node.clientPort(),
                "" + node.peerPorts().get(0),
                node.advertisedAddress(),
                node.joins() ? "" : addresses(all),
                node.data());
    }

    /** Returns the default settings; {@link StoreNode} documents them. */
    @Override
    protected Map<String, String> settings() {
        return Map.of("read", "index", "election-ms", "3000");
    }

    @Override
    protected Map<String, String> environment(ProcessNode node) {
        return Map.of("READS", setting("read"), "ELECTION", setting("election-ms"));
    }

    @Override
    protected Map<String, String> roles() {
        return Map.of("leader", "leads in term (?<term>\\d+)", "follower", "follows in term (?<term>\\d+)");
    }

    // Admin operations. Each interface is optional and enables more faults.

    @Override
    public List<String> members(String node) throws Exception {
        return List.of(admin(node, "members").split(","));
    }

    @Override
    public void changeMembers(String leader, List<ProcessNode> members) throws Exception {
        admin(leader, "change " + addresses(members));
    }

    @Override
    public void transferLeadership(String leader, ProcessNode next) throws Exception {
        admin(leader, "lead " + next.advertisedAddress());
    }

    @Override
    public String takeSnapshot(String node) throws Exception {
        return admin(node, "snapshot");
    }

    @Override
    public StateHash stateHash(String node) throws Exception {
        String[] fields = admin(node, "copy").split(" ");
        return new StateHash(Long.parseLong(fields[0]), Long.parseLong(fields[1]));
    }

    @Override
    protected List<String> logFiles() {
        return List.of("glob:log/*.log");
    }

    @Override
    protected List<String> snapshotFiles() {
        return List.of("glob:snapshot/snapshot_*/keys");
    }

    private static String addresses(List<ProcessNode> nodes) {
        return nodes.stream().map(ProcessNode::advertisedAddress).collect(Collectors.joining(","));
    }

    private String admin(String node, String request) throws Exception {
        HttpResponse<String> response = post(node, request, Duration.ofSeconds(30));
        if (response.statusCode() != 200) {
            throw new IOException(response.body());
        }
        return response.body();
    }

    private HttpResponse<String> post(String node, String request, Duration timeout) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://" + address(node)))
                        .timeout(timeout)
                        .POST(BodyPublishers.ofString(request))
                        .build(),
                BodyHandlers.ofString());
    }

    @Override
    public ClusterClient client() {
        return new Client();
    }

    class Client implements ClusterClient {
        String node;

        @Override
        public void open(String name) {
            node = name;
        }

        @Override
        public Object invoke(String operation, List<Object> arguments) throws Exception {
            String request =
                    operation + " " + arguments.stream().map(String::valueOf).collect(Collectors.joining(" "));
            HttpResponse<String> response;
            try {
                response = post(node, request, Duration.ofSeconds(2));
            } catch (ConnectException refused) {
                throw new NotAppliedException("connection refused");
            }
            return switch (response.statusCode()) {
                case 200 ->
                    operation.equals("cas")
                            ? (Object) Boolean.valueOf(response.body())
                            : operation.equals("read") && !response.body().equals("null")
                                    ? Long.valueOf(response.body())
                                    : null;
                case StoreNode.REFUSED -> throw new NotAppliedException(response.body());
                default -> throw new IOException(response.body()); // indeterminate: the request may have taken effect
            };
        }
    }
}
