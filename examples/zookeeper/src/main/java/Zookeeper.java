import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.Guarantees;
import io.schism.api.process.LeaderQuery;
import io.schism.api.process.ProcessCluster;
import io.schism.api.process.ProcessNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.client.FourLetterWordMain;

/** Tells Schism how to start unmodified Apache ZooKeeper servers. */
public class Zookeeper extends ProcessCluster implements LeaderQuery {
    private final Map<String, Integer> clientPorts = new ConcurrentHashMap<>();

    /** Returns the default settings; README.md documents them. */
    @Override
    protected Map<String, String> settings() {
        return Map.of("before-read", "sync", "fencing-token", "sequence", "sweep-ms", "60000");
    }

    /** Returns 2: the quorum port and the leader election port. */
    @Override
    protected int peerPorts() {
        return 2;
    }

    @Override
    protected List<String> command(ProcessNode node, List<ProcessNode> all) throws IOException {
        clientPorts.put(node.name(), node.clientPort());
        // Followers time out after 1 s (tickTime × syncLimit), so that short faults cause elections.
        List<String> lines = new ArrayList<>(List.of(
                "tickTime=200",
                "syncLimit=5",
                "initLimit=25",
                "maxSessionTimeout=10000",
                "dataDir=" + node.data(),
                "preAllocSize=1024",
                "admin.enableServer=false",
                "maxClientCnxns=0",
                "clientPortAddress=" + ProcessNode.HOST,
                "clientPort=" + node.clientPort()));
        for (ProcessNode other : all) {
            // A server binds the ports in its own entry and reaches its peers at their advertised ports.
            List<Integer> ports = other.equals(node) ? other.peerPorts() : other.advertisedPorts();
            lines.add("server." + other.number() + "=" + ProcessNode.HOST + ":" + ports.get(0) + ":" + ports.get(1));
        }
        Path data = Files.createDirectories(Path.of(node.data()));
        Files.writeString(data.resolve("myid"), "" + node.number());
        return List.of(
                "java",
                "-Xmx128m",
                "-XX:TieredStopAtLevel=1",
                "-Dznode.container.checkIntervalMs=" + setting("sweep-ms"),
                "-cp",
                classPath(),
                "org.apache.zookeeper.server.quorum.QuorumPeerMain",
                Files.write(data.resolve("zoo.cfg"), lines).toString());
    }

    @Override
    public boolean ready(String node) {
        return status(node).contains("Mode: ");
    }

    /** Queries the servers for the leader, because no log line contains both the role and the term. */
    @Override
    public Optional<String> leader() {
        return clientPorts.keySet().stream()
                .filter(node -> status(node).contains("Mode: leader"))
                .findFirst();
    }

    private String status(String node) {
        try {
            return FourLetterWordMain.send4LetterWord(ProcessNode.HOST, clientPorts.get(node), "srvr", false, 250);
        } catch (Exception unreachable) {
            return "";
        }
    }

    @Override
    public Guarantees supportedWorkloads() {
        return Guarantees.of("register").and("fencing");
    }

    @Override
    public ClusterClient client() {
        return new Client(this);
    }
}
