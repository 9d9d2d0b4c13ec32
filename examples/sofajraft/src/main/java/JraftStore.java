import io.schism.api.process.LeadershipTransfer;
import io.schism.api.process.ProcessNode;
import io.schism.api.process.Reconfigurable;
import io.schism.api.process.SnapshotTrigger;
import io.schism.api.process.StateMachineCluster;
import io.schism.api.system.ElectionTimeout;
import io.schism.api.system.EmbeddedLibrary;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Tells Schism how to start a {@link JraftNode}. The base class supplies the client. */
public class JraftStore extends StateMachineCluster
        implements ElectionTimeout, Reconfigurable, LeadershipTransfer, SnapshotTrigger, EmbeddedLibrary {
    @Override
    protected List<String> command(ProcessNode node, List<ProcessNode> all) {
        return List.of(
                "java",
                "-Xmx192m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                // RocksDB extracts a native library into java.io.tmpdir, and a killed node would leave it behind.
                "-Djava.io.tmpdir=" + node.data(),
                "-Dclients=" + node.clientAddress(),
                "-Dpeers=" + node.peerAddress(),
                "-Did=" + node.advertisedAddress(),
                "-Dmembers=" + (node.joins() ? "" : addresses(all)),
                "-Ddata=" + node.data(),
                "-Dread=" + setting("read"),
                "-Delection-ms=" + setting("election-ms"),
                "-cp",
                classPath(),
                "JraftNode");
    }

    /** Returns the default settings; {@link JraftNode} documents them. */
    @Override
    protected Map<String, String> settings() {
        return Map.of("read", "index", "election-ms", "3000");
    }

    @Override
    protected Map<String, String> roles() {
        return Map.of("leader", "leads in term (?<term>\\d+)", "follower", "follows in term (?<term>\\d+)");
    }

    @Override
    public Duration electionTimeout() {
        return Duration.ofMillis(Long.parseLong(setting("election-ms")));
    }

    // Everything below is optional. It enables lock-step and more faults.

    @Override
    public Class<EmbeddedJraft> nodeClass() {
        return EmbeddedJraft.class;
    }

    @Override
    public Duration heartbeatInterval() {
        return electionTimeout().dividedBy(EmbeddedJraft.HEARTBEATS_PER_TIMEOUT).plusMillis(10);
    }

    @Override
    public boolean supports(Request request) {
        return request instanceof Request.Transfer
                || request instanceof Request.Remove
                || request instanceof Request.Compact
                || request instanceof Request.Replace
                || (request instanceof Request.Add add && !add.learner());
    }

    @Override
    public List<String> members(String node) {
        return List.of(runAdminCommand(node, "members", "").split(","));
    }

    @Override
    public void changeMembers(String leader, List<ProcessNode> members) {
        runAdminCommand(leader, "change-members", addresses(members));
    }

    @Override
    public void transferLeadership(String leader, ProcessNode next) {
        runAdminCommand(leader, "transfer-leadership", next.advertisedAddress());
    }

    @Override
    public String takeSnapshot(String node) {
        return runAdminCommand(node, "snapshot", "");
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
}
