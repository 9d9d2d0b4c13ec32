import io.schism.api.process.ProcessNode;
import io.schism.api.process.StateMachineCluster;
import io.schism.api.system.ElectionTimeout;
import io.schism.checkers.raft.Quorums;
import io.schism.lockstep.EmbeddedLibrary;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Tells Schism how to start a {@link MicroraftNode}. The base class supplies the client. */
public class MicroraftStore extends StateMachineCluster implements ElectionTimeout, EmbeddedLibrary {
    @Override
    protected List<String> command(ProcessNode node, List<ProcessNode> all) {
        return List.of(
                "java",
                "-Xmx192m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                // SQLite extracts a native library into java.io.tmpdir, and a killed node would leave it behind.
                "-Djava.io.tmpdir=" + node.data(),
                "-Dclients=" + node.clientAddress(),
                "-Dpeers=" + node.peerAddress(),
                "-Did=" + node.advertisedAddress(),
                "-Dmembers="
                        + initialNodes().stream()
                                .map(ProcessNode::advertisedAddress)
                                .collect(Collectors.joining(",")),
                "-Ddata=" + node.data(),
                "-Dread=" + setting("read"),
                "-Dheartbeat-timeout-s=" + setting("heartbeat-timeout-s"),
                "-cp",
                classPath(),
                "MicroraftNode");
    }

    /** {@code read} is a MicroRaft {@code QueryPolicy}. MicroRaft's own heartbeat timeout is 10 s. */
    @Override
    protected Map<String, String> settings() {
        return Map.of("read", "LINEARIZABLE", "heartbeat-timeout-s", "2");
    }

    @Override
    protected Map<String, String> roles() {
        return Map.of(
                "leader", "LEADER in term (?<term>\\d+)",
                "follower", "FOLLOWER in term (?<term>\\d+)",
                "candidate", "CANDIDATE in term (?<term>\\d+)");
    }

    @Override
    public Duration electionTimeout() {
        return Duration.ofSeconds(Long.parseLong(setting("heartbeat-timeout-s")));
    }

    @Override
    public Map<String, String> timeoutSettings(Duration timeout) {
        return Map.of("heartbeat-timeout-s", Long.toString(Math.max(2, timeout.toSeconds()))); // above the heartbeat
    }

    // Everything below is for lock-step.

    @Override
    public Class<EmbeddedMicroraft> nodeClass() {
        return EmbeddedMicroraft.class;
    }

    @Override
    public Duration heartbeatInterval() {
        return Duration.ofSeconds(1);
    }

    @Override
    public boolean supports(Request request) {
        return request instanceof Request.Transfer
                || request instanceof Request.Remove
                || request instanceof Request.Compact
                || request instanceof Request.Add
                || request instanceof Request.Promote;
    }

    @Override
    public Quorums quorums() {
        return Messages.QUORUMS;
    }
}
