import io.schism.api.process.ProcessNode;
import io.schism.api.process.StateMachineCluster;
import io.schism.api.system.ElectionTimeout;
import io.schism.api.system.SettingSpace;
import io.schism.checkers.UsageException;
import io.schism.checkers.raft.Quorums;
import io.schism.lockstep.EmbeddedLibrary;
import io.schism.lockstep.NodeIsolation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Tells Schism how to start a {@link JgroupsNode}. The base class supplies the client. */
public class JgroupsStore extends StateMachineCluster implements ElectionTimeout, EmbeddedLibrary {
    /** In lock-step, the interval of heartbeats and resends, and how many of them a follower waits for its leader. */
    static final int TICK_MS = 1000, SUSPECT_TICKS = 2;

    @Override
    protected List<String> command(ProcessNode node, List<ProcessNode> all) {
        if (!List.of("get", "logged").contains(setting("read"))) {
            throw new UsageException("read (" + setting("read") + ") must be get or logged");
        }
        List<String> command = new ArrayList<>(List.of(
                "java",
                "-Xmx192m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Djava.net.preferIPv4Stack=true",
                "-Djava.util.logging.SimpleFormatter.format=%1$tF %1$tT.%1$tL %4$s %5$s%6$s%n",
                "-Did=" + node.name(),
                "-Dhost=" + node.host(),
                "-Dclient-port=" + node.clientPort(),
                "-Dpeer-port=" + node.peerPorts().get(0),
                "-Dadvertised-host=" + node.advertisedHost(),
                "-Dadvertised-port=" + node.advertisedPorts().get(0),
                "-Dmembers=" + all.stream().map(ProcessNode::name).collect(Collectors.joining(",")),
                "-Dpeers=" + all.stream().map(JgroupsStore::peer).collect(Collectors.joining(",")),
                "-Ddata=" + node.data()));
        settings().keySet().stream().sorted().forEach(name -> command.add("-D" + name + "=" + setting(name)));
        command.addAll(List.of("-cp", classPath(), "JgroupsNode"));
        return command;
    }

    private static String peer(ProcessNode node) {
        return node.advertisedHost() + "[" + node.advertisedPorts().get(0) + "]";
    }

    /** Returns the default settings. All but the last two are those of jgroups-raft; see the README. */
    @Override
    protected Map<String, String> settings() {
        return Map.of(
                "read", "get", "fsync", "false", "snapshot-bytes", "1000000", "suspect-ms", "1500", "votes", "all");
    }

    @Override
    protected Map<String, String> roles() {
        return Map.of("leader", "Leader in term (?<term>\\d+)", "follower", "Follower in term (?<term>\\d+)");
    }

    /** Returns the time until JGroups suspects a silent leader and has verified that. */
    @Override
    public Duration electionTimeout() {
        return Duration.ofMillis(Long.parseLong(setting("suspect-ms")) + 500);
    }

    @Override
    public Class<EmbeddedJgroups> nodeClass() {
        return EmbeddedJgroups.class;
    }

    /** JGroups supports several channels in one JVM, and its messages are not serializable. */
    @Override
    public NodeIsolation isolation() {
        return NodeIsolation.NEVER;
    }

    @Override
    public Duration heartbeatInterval() {
        return Duration.ofMillis(TICK_MS);
    }

    /** Sends reads through the log in lock-step, because the known bug of {@code get} would hide all others. */
    @Override
    public SettingSpace lockStepSettings(Map<String, String> explicit) {
        return SettingSpace.EMPTY.always("read", "logged").always(List.of(Map.of(), Map.of("votes", "raft")));
    }

    @Override
    public boolean supports(Request request) {
        return request instanceof Request.Add add
                ? !add.learner()
                : request instanceof Request.Remove || request instanceof Request.Compact;
    }

    @Override
    public Quorums quorums() {
        return Quorums.majorities(Quorums.Changes.ON_APPLY);
    }

    // Everything below is optional. It adds coverage, and the version that META-INF/schism/bugs refers to.

    @Override
    public Optional<String> snapshotInstalledMarker() {
        return Optional.of("installed the leader's snapshot");
    }

    /** Returns the version of the jar that the nodes use. */
    @Override
    protected String version() {
        Matcher jar = Pattern.compile("jgroups-raft-(\\d[\\w.]*)\\.jar").matcher(classPath());
        return jar.find() ? jar.group(1) : "";
    }
}
