package io.schism.docker.internal;

import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Volume;
import io.schism.api.spi.tap.Tappable;
import io.schism.api.system.DataFiles;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Damage;
import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.DiskControl.FileListener;
import io.schism.nemesis.control.DiskControl.Interest;
import io.schism.nemesis.control.DiskControl.Loss;
import io.schism.nemesis.control.DiskImpairment;
import io.schism.nemesis.control.Node;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The disks that the agent serves. Nodes get them as volumes, so that the engine fills them from the image as usual.
 * Thread-safe.
 */
final class AgentDisks implements DiskControl {
    private final AgentContainer agent;
    private final DiskMounts mounts;
    private final List<PathMatcher> logFiles;
    private final BiConsumer<Node, Tappable.NodeChange> changes;
    private final Map<Node, String> volumes = new HashMap<>();

    /**
     * Mounts the disks, and checks that other containers see them.
     *
     * @param changes is notified of corruption and power failures before they happen
     * @throws FaultException if the engine does not support that
     */
    AgentDisks(
            AgentContainer agent,
            Helpers helpers,
            DiskMounts mounts,
            List<Node> nodes,
            DataFiles files,
            BiConsumer<Node, Tappable.NodeChange> changes) {
        this.agent = agent;
        this.mounts = mounts;
        this.changes = changes;
        this.logFiles = files.log().stream()
                .map(FileSystems.getDefault()::getPathMatcher)
                .toList();
        mount(nodes);
        agent.control.files(files);
        if (!helpers.mountTable(new Bind(volume(nodes.get(0)), new Volume("/disk")))
                .contains(" /disk fuse")) {
            throw new FaultException("its mounts do not reach other containers");
        }
    }

    private void mount(List<Node> nodes) {
        mounts.mount(nodes);
        for (Node node : nodes) {
            agent.control.addDisk(node);
            volumes.put(node, mounts.volume(node));
        }
    }

    /** Returns the name of the volume that shows a node's disk. A node that joins later gets its disk now. */
    synchronized String volume(Node node) {
        if (!volumes.containsKey(node)) {
            mount(List.of(node));
        }
        return Objects.requireNonNull(volumes.get(node));
    }

    /** Makes the directory changes on a node's disk durable, so that no power failure undoes those of the harness. */
    void commit(Node node) {
        agent.control.commit(node);
    }

    /** See {@link io.schism.linux.spi.disk.NodeDisks#erase}. */
    boolean erase(Node node) {
        return agent.control.erase(node);
    }

    /** Runs an action if a node is known to have stored nothing on its disk. */
    void ifEmpty(Node node, Runnable action) {
        agent.attempt(() -> {
            if (agent.control.isEmpty(node)) {
                action.run();
            }
        });
    }

    @Override
    public Optional<String> unsupportedReason(DiskImpairment impairment) {
        return Optional.empty();
    }

    @Override
    public Optional<String> unsupportedReason(Damage damage) {
        return Optional.ofNullable(agent.control.damageUnsupportedReason(damage));
    }

    @Override
    public Optional<String> lossUnsupportedReason() {
        return Optional.empty();
    }

    @Override
    public boolean isLog(String path) {
        return logFiles.stream().anyMatch(pattern -> pattern.matches(Path.of(path)));
    }

    @Override
    public ActiveDiskImpairment impair(Node node, DiskImpairment impairment) {
        return agent.impaired(agent.control.impairDisk(node, impairment));
    }

    @Override
    public Damage.Result damage(Node node, Damage damage, long seed) {
        changes.accept(node, Tappable.NodeChange.DATA_LOST);
        return agent.control.damage(node, damage, seed);
    }

    @Override
    public Loss loseUnsynced(Node node, double undoneShare) {
        changes.accept(node, Tappable.NodeChange.POWER_LOST);
        return agent.control.loseUnsynced(node, undoneShare);
    }

    @Override
    public int tear(Node node, double share) {
        return agent.control.tear(node, share);
    }

    @Override
    public Subscription listen(Node node, Interest interest, FileListener listener) {
        return agent.listen(node, interest, listener);
    }
}
