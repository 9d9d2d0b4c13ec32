package io.schism.nemesis.internal.operator;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.UpgradeControl;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.internal.verification.Readings;
import io.schism.nemesis.internal.verification.Readings.Reading;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One upgrade or downgrade of the system under test. Restarts nodes on another version and tracks the version of each.
 * For a node that another fault has stopped, the last reported version is used. Thread-safe.
 */
final class VersionChange {
    private final Controls controls;
    private final UpgradeControl upgrades;
    private final String from;
    private final String to;
    private final Map<Node, String> reportedVersions = new ConcurrentHashMap<>();

    private VersionChange(Controls controls, UpgradeControl upgrades) {
        this.controls = controls;
        this.upgrades = upgrades;
        this.from = upgrades.oldVersion();
        this.to = upgrades.newVersion();
    }

    /**
     * Begins a version change.
     *
     * @throws FaultSkippedException if another change is in progress or the cluster is not ready
     */
    static VersionChange change(Controls controls, UpgradeControl upgrades) {
        try {
            upgrades.begin();
        } catch (FaultException e) {
            throw FaultSkippedException.ifRolledBack(e);
        }
        return new VersionChange(controls, upgrades);
    }

    /** Describes the next change, such as {@code upgrade to 3.7.4} or {@code downgrade to 3.6.17}. */
    static String describeNext(UpgradeControl upgrades) {
        return (upgrades.isDowngrade() ? "downgrade to " : "upgrade to ") + upgrades.newVersion();
    }

    /** Restarts the node on the new version. */
    void change(Node node) {
        restartOn(node, to);
    }

    /** Restarts the node on its original version. */
    void revert(Node node) {
        restartOn(node, from);
    }

    private void restartOn(Node node, String version) {
        controls.processes().whileDead(node, dead -> upgrades.install(dead, version));
    }

    /** Verifies that the nodes report the new version. */
    Verification verify(List<Node> nodes) {
        return Readings.ofRunning(nodes, controls.processes(), this::read);
    }

    /** Throws a {@link FaultException} if a node that was changed reports another version than the new one. */
    void requireChanged(List<Node> nodes) {
        for (Node node : nodes) {
            upgrades.version(node).filter(version -> !version.equals(to)).ifPresent(version -> {
                throw new FaultException(node + " runs version " + version + " instead of " + to);
            });
        }
    }

    private Reading read(Node node) {
        upgrades.version(node).ifPresent(version -> reportedVersions.put(node, version));
        String version = reportedVersions.getOrDefault(node, "unknown");
        return new Reading(version.equals(to), node + " runs version " + version, version);
    }
}
