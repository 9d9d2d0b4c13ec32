package io.schism.nemesis.simulated;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.AdminControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.control.SnapshotControl;
import io.schism.nemesis.control.SnapshotControl.SavedSnapshot;
import io.schism.nemesis.control.UpgradeControl;
import io.schism.nemesis.spi.membership.Learners;
import io.schism.nemesis.spi.membership.MemberReplacement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** Simulates membership, administration, upgrades and snapshots. Cluster-wide changes need a running majority. */
public final class SimulatedOperator
        implements MemberReplacement, Learners, AdminControl, UpgradeControl, SnapshotControl {
    private final SimulatedCluster cluster;
    private final List<Node> members;
    private final List<Node> grown = new ArrayList<>();
    private final Map<Node, String> versions = new ConcurrentHashMap<>();
    private final AtomicLong writes = new AtomicLong();
    private final Set<Node> staged = ConcurrentHashMap.newKeySet();
    private volatile boolean newer;
    private boolean changing;

    SimulatedOperator(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.members = new ArrayList<>(cluster.nodes());
    }

    @Override
    public Optional<String> unsupportedReason() {
        return Optional.empty();
    }

    @Override
    public synchronized List<Node> members() {
        requireQuorum();
        return List.copyOf(members);
    }

    @Override
    public synchronized Map<Node, List<Node>> views() {
        return members.stream()
                .filter(this::running)
                .collect(Collectors.toMap(node -> node, node -> List.copyOf(members)));
    }

    synchronized boolean member(Node node) {
        return members.contains(node);
    }

    @Override
    public synchronized void remove(Node node) {
        requireQuorum();
        if (!members.remove(node)) {
            throw new FaultException(node + " is not a member");
        }
    }

    @Override
    public synchronized long discard(Node node) {
        if (members.contains(node)) {
            throw new FaultException(node + " was not removed");
        }
        if (cluster.processes().state(node) != State.DEAD) {
            throw new FaultException(node + " must be stopped first");
        }
        cluster.disks().forget(node);
        return 1 << 20;
    }

    @Override
    public synchronized long readmit(Node node) {
        requireQuorum();
        long bytes = discard(node);
        members.add(node);
        return bytes;
    }

    @Override
    public synchronized Node grow() {
        requireQuorum();
        Node node = new Node("n" + (members.size() + grown.size() + 1) + "x");
        grown.add(node);
        members.add(node);
        return node;
    }

    @Override
    public synchronized void removeAdded(Node node) {
        members.remove(node);
        grown.remove(node);
    }

    @Override
    public synchronized Node replace(Node member) {
        // Add and remove in one atomic step, so that losing the quorum in between cannot leave the replacement
        // incomplete.
        Node fresh = grow();
        members.remove(member);
        return fresh;
    }

    @Override
    public Node addLearner() {
        return grow();
    }

    @Override
    public synchronized void promote(Node learner) {
        requireQuorum();
    }

    @Override
    public Optional<String> unsupportedReason(Action action) {
        return Optional.empty();
    }

    @Override
    public String perform(Action action, Node node) {
        return "did " + action.id();
    }

    @Override
    public synchronized void transferLeadership(Node to) {
        requireQuorum();
        cluster.lead(to);
    }

    @Override
    public String oldVersion() {
        return newer ? "3.7.4" : "3.6.17";
    }

    @Override
    public String newVersion() {
        return newer ? "3.6.17" : "3.7.4";
    }

    @Override
    public boolean isDowngrade() {
        return newer;
    }

    @Override
    public synchronized void begin() {
        if (changing) {
            throw new FaultException("another version change is in progress");
        }
        requireQuorum();
        changing = true;
    }

    @Override
    public synchronized void end() {
        changing = false;
    }

    @Override
    public Optional<String> version(Node node) {
        return cluster.processes().state(node) == State.RUNNING
                ? Optional.of(versions.getOrDefault(node, oldVersion()))
                : Optional.empty();
    }

    @Override
    public void install(Node node, String version) {
        if (cluster.processes().state(node) != State.DEAD) {
            throw new FaultException(node + " must be stopped first");
        }
        versions.put(node, version);
    }

    @Override
    public synchronized void commit() {
        newer = !newer;
    }

    @Override
    public synchronized void cancel() {
        requireQuorum();
    }

    /** Advances the revision on every call, to simulate client writes. */
    @Override
    public long revision() {
        return writes.getAndAdd(10);
    }

    @Override
    public SavedSnapshot save() {
        long position = revision();
        return new SavedSnapshot() {
            @Override
            public long revision() {
                return position;
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public Optional<String> bumpUnsupportedReason() {
        return Optional.empty();
    }

    @Override
    public void stage(SavedSnapshot saved, Node node, long ahead) {
        staged.add(node);
    }

    @Override
    public void restoreFrom(SavedSnapshot saved, Node dead, long ahead) {
        if (!staged.remove(dead)) {
            throw new FaultException("no snapshot was staged on " + dead);
        }
        if (cluster.processes().state(dead) != State.DEAD) {
            throw new FaultException(dead + " must be stopped first");
        }
        writes.set(saved.revision() + ahead);
    }

    /** Returns whether the membership equals the initial one. */
    public synchronized boolean hasInitialMembers() {
        return members.stream().sorted().toList().equals(cluster.nodes());
    }

    private boolean running(Node node) {
        return grown.contains(node) || cluster.processes().state(node) == State.RUNNING;
    }

    private void requireQuorum() {
        long running = members.stream().filter(this::running).count();
        if (running <= members.size() / 2) {
            throw new FaultException("no quorum: " + running + " of " + members.size() + " members are running");
        }
    }
}
