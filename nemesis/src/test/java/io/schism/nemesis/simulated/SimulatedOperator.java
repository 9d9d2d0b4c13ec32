package io.schism.nemesis.simulated;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.AdminControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.control.SnapshotControl;
import io.schism.nemesis.control.SnapshotControl.SavedSnapshot;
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

/** Simulates membership, administration and snapshots. Cluster-wide changes need a running majority. */
public final class SimulatedOperator implements MemberReplacement, Learners, AdminControl, SnapshotControl {
    private final SimulatedCluster cluster;
    private final List<Node> members;
    private final List<Node> grown = new ArrayList<>();
    private final AtomicLong writes = new AtomicLong();
    private final Set<Node> staged = ConcurrentHashMap.newKeySet();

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
