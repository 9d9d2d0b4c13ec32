package io.schism.nemesis.operator;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.NotNowException;
import io.schism.nemesis.Proof;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.Readings;
import io.schism.nemesis.family.Readings.Reading;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.UpgradeControl;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One change of versions. Restarts nodes on another version, and tells which node runs which; a node that does not answer, because another
 * fault has stopped it, counts as what it said last. Safe for several threads.
 */
final class Versions {
    private final Controls controls;
    private final UpgradeControl upgrades;
    private final String from;
    private final String to;
    private final Map<Node, String> seen = new ConcurrentHashMap<>();

    private Versions(Controls controls, UpgradeControl upgrades) {
        this.controls = controls;
        this.upgrades = upgrades;
        this.from = upgrades.oldVersion();
        this.to = upgrades.newVersion();
    }

    /**
     * Begins a change.
     *
     * @throws NotNowException when another one is under way, or the cluster is not ready for one
     */
    static Versions change(Controls controls, UpgradeControl upgrades) {
        try {
            upgrades.begin();
        } catch (FaultException e) {
            throw NotNowException.ifRolledBack(e);
        }
        return new Versions(controls, upgrades);
    }

    /** {@code upgrade to 3.7.4} or {@code downgrade to 3.6.17}. */
    static String next(UpgradeControl upgrades) {
        return (upgrades.backwards() ? "downgrade to " : "upgrade to ") + upgrades.newVersion();
    }

    /** Restarts the node on the version that the change leads to. */
    void change(Node node) {
        restartOn(node, to);
    }

    /** Restarts the node on the version that it had. */
    void putBack(Node node) {
        restartOn(node, from);
    }

    private void restartOn(Node node, String version) {
        controls.processes().whileDead(node, dead -> upgrades.install(dead, version));
    }

    /** That these nodes say they run the version that the change leads to. */
    Proof proof(List<Node> nodes) {
        return Readings.ofRunning(nodes, controls.processes(), this::read);
    }

    private Reading read(Node node) {
        upgrades.version(node).ifPresent(version -> seen.put(node, version));
        String version = seen.getOrDefault(node, "of unknown version");
        return new Reading(version.equals(to), node + " is " + version, version);
    }
}
