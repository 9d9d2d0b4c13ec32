package io.schism.sofajraft.internal;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import io.schism.api.application.Application;
import io.schism.api.process.LeadershipTransfer;
import io.schism.api.process.ProcessNode;
import io.schism.api.process.Reconfigurable;
import io.schism.api.process.SnapshotTrigger;
import io.schism.api.process.StateMachineCluster;
import io.schism.api.system.ElectionTimeout;
import io.schism.api.system.EmbeddedLibrary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** A cluster of {@link JraftNode}s in real time, or of {@link EmbeddedJraft}s in lock-step. */
abstract class JraftCluster extends StateMachineCluster
        implements ElectionTimeout, Reconfigurable, LeadershipTransfer, SnapshotTrigger, EmbeddedLibrary {
    /** Returns the application of the nodes, given the values of this system's settings. */
    abstract Application<?> configured(UnaryOperator<String> settings);

    /** Returns the JVM options that select and configure the application. */
    abstract List<String> jvmOptions();

    @Override
    protected List<String> command(ProcessNode node, List<ProcessNode> all) {
        List<String> command = new ArrayList<>(List.of("java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(jvmOptions());
        command.addAll(List.of(
                // RocksDB extracts a native library into java.io.tmpdir, and a killed node would leave it behind.
                "-Djava.io.tmpdir=" + node.data(),
                JraftNode.option("clients", node.clientAddress()),
                JraftNode.option("peers", node.peerAddress()),
                JraftNode.option("id", node.advertisedAddress()),
                JraftNode.option("members", node.joins() ? "" : addresses(all)),
                JraftNode.option("data", node.data()),
                "-cp",
                classPath(),
                JraftLauncher.class.getName()));
        return command;
    }

    @Override
    protected Map<String, String> roles() {
        return Map.of("leader", "leads in term (?<term>\\d+)", "follower", "follows in term (?<term>\\d+)");
    }

    @Override
    public Duration electionTimeout() {
        return Duration.ofMillis(
                JraftOptions.of(configured(this::setting).settings()).getElectionTimeoutMs());
    }

    @Override
    public Class<EmbeddedJraft> nodeClass() {
        return EmbeddedJraft.class;
    }

    @Override
    public Duration heartbeatInterval() {
        NodeOptions options = JraftOptions.of(
                EmbeddedJraft.withDefaults(configured(this::setting).settings()));
        return electionTimeout()
                .dividedBy(options.getRaftOptions().getElectionHeartbeatFactor())
                .plusMillis(10);
    }

    @Override
    public boolean needsSharedClock(Map<String, String> settings) {
        NodeOptions options = JraftOptions.of(configured(name -> Objects.requireNonNull(settings.get(name), name))
                .settings());
        return options.getRaftOptions().getReadOnlyOptions() == ReadOnlyOption.ReadOnlyLeaseBased;
    }

    @Override
    public boolean supports(Request request) {
        return request instanceof Request.Transfer
                || request instanceof Request.Remove
                || request instanceof Request.Compact
                || request instanceof Request.ShutDown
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

    private static String addresses(List<ProcessNode> nodes) {
        return nodes.stream().map(ProcessNode::advertisedAddress).collect(Collectors.joining(","));
    }
}
