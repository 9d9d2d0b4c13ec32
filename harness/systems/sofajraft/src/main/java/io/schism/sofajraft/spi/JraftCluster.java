package io.schism.sofajraft.spi;

import io.schism.api.application.Application;
import io.schism.api.environment.Environment;
import io.schism.api.process.LeadershipTransfer;
import io.schism.api.process.ProcessNode;
import io.schism.api.process.Reconfigurable;
import io.schism.api.process.SnapshotTrigger;
import io.schism.api.process.StateMachineCluster;
import io.schism.api.spi.library.LibraryUse;
import io.schism.api.spi.library.UserLibrary;
import io.schism.api.system.ElectionTimeout;
import io.schism.base.spi.process.JvmOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** A cluster of {@link JraftNode}s. */
public abstract class JraftCluster extends StateMachineCluster
        implements ElectionTimeout, Reconfigurable, LeadershipTransfer, SnapshotTrigger {
    /** Returns the application of the nodes, given the values of this system's settings. */
    public abstract Application<?> configured(UnaryOperator<String> settings);

    /** Returns the application of the nodes, with the settings of the latest {@link #create}. */
    public final Application<?> configured() {
        return configured(this::setting);
    }

    /**
     * Like {@link #deviations(Map)}, for nodes that start with further options. Empty by default.
     *
     * @param nodeDefaults the options that replace SOFAJRaft's defaults unless the user sets them
     */
    public List<String> deviations(Map<String, String> settings, Map<String, String> nodeDefaults) {
        return List.of();
    }

    @Override
    public final List<String> deviations(Map<String, String> settings) {
        return deviations(settings, Map.of());
    }

    /**
     * Checks the version of SOFAJRaft on the class path.
     *
     * @throws io.schism.checkers.UsageException if it is absent, or too old for {@code use}
     */
    public static void requireLibrary(LibraryUse use) {
        UserLibrary.require(JraftLibrary.NAME, use, JraftCluster.class);
    }

    @Override
    public void prepare(Environment environment, Path runDirectory) {
        requireLibrary(LibraryUse.REAL_TIME);
        super.prepare(environment, runDirectory);
    }

    /** Returns the JVM options that select and configure the application. */
    abstract List<String> jvmOptions();

    @Override
    protected List<String> command(ProcessNode node, List<ProcessNode> all) {
        List<String> command = new ArrayList<>(List.of(
                "java",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                JvmOptions.ALLOW_NATIVE_ACCESS,
                JvmOptions.ALLOW_UNSAFE));
        command.addAll(JvmOptions.moduleOptions());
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
        requireLibrary(LibraryUse.REAL_TIME); // a run plans its faults before it prepares the cluster
        return Duration.ofMillis(JraftOptions.of(configured().settings()).getElectionTimeoutMs());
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
