package io.schism.etcd.internal.admin;

import io.schism.etcd.internal.release.EtcdRelease;
import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Tracks the release and the settings with which each member starts next, and whether it joins an existing cluster.
 * Thread-safe.
 */
public final class EtcdRoster {
    /** Held to change the settings of a member, or to keep them from changing. */
    public final Object settingsLock = new Object();

    private final Map<Node, Map<String, String>> changes = new ConcurrentHashMap<>();
    private final Map<Node, List<String>> isolated = new ConcurrentHashMap<>();
    private final Map<Node, EtcdRelease> releases = new ConcurrentHashMap<>();
    private final Map<Node, Supplier<String>> joining = new ConcurrentHashMap<>();
    private volatile EtcdRelease defaultRelease;

    public EtcdRoster(EtcdRelease defaultRelease) {
        this.defaultRelease = defaultRelease;
    }

    /** Returns the release that the node runs at its next start. */
    public EtcdRelease release(Node node) {
        return releases.getOrDefault(node, defaultRelease);
    }

    public void install(Node node, EtcdRelease release) {
        releases.put(node, release);
    }

    /** Sets the release of the nodes on which none has been installed, such as those that are added later. */
    void defaultRelease(EtcdRelease release) {
        defaultRelease = release;
    }

    /**
     * Makes the node join the running cluster at its next start instead of bootstrapping one.
     *
     * @param initialCluster called at each start for the names and peer URLs of all members, including this node; etcd
     *     validates them against the running cluster
     */
    void join(Node node, Supplier<String> initialCluster) {
        joining.put(node, initialCluster);
    }

    /** Records that the node's data now belongs to a newly bootstrapped cluster, as after a restore. */
    void markBootstrapped(Node node) {
        joining.remove(node);
    }

    /** Returns the {@code --initial-cluster} value of a joining node, or empty if the node bootstraps a cluster. */
    public Optional<String> existingCluster(Node node) {
        return Optional.ofNullable(joining.get(node)).map(Supplier::get);
    }

    /** Sets how the node's settings differ from those of the run; see {@link EtcdRetuning}. */
    void retune(Node node, Map<String, String> settings) {
        changes.put(node, Map.copyOf(settings));
    }

    public Map<String, String> changes(Node node) {
        return changes.getOrDefault(node, Map.of());
    }

    /** Makes a spare node start with further flags, and unable to connect to any peer. */
    public void isolate(Node node, List<String> flags) {
        isolated.put(node, List.copyOf(flags));
    }

    /** Returns the further flags of an {@linkplain #isolate isolated} node, or empty for a member. */
    public Optional<List<String>> isolation(Node node) {
        return Optional.ofNullable(isolated.get(node));
    }

    /** Forgets an added node after its permanent removal. */
    public void forget(Node node) {
        joining.remove(node);
        releases.remove(node);
        isolated.remove(node);
    }
}
