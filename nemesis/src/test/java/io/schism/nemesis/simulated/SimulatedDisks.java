package io.schism.nemesis.simulated;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Damage;
import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.DiskControl.ActiveDiskImpairment;
import io.schism.nemesis.control.DiskImpairment;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** Simulates disks. A full disk kills its node, and corruption persists until the data is deleted. */
public final class SimulatedDisks implements DiskControl {
    private final SimulatedProcesses processes;
    private final List<Object> impairments = new CopyOnWriteArrayList<>();
    private final List<FileListener> listeners = new CopyOnWriteArrayList<>();
    private final Set<Node> damaged = ConcurrentHashMap.newKeySet();
    private final Set<Node> unused = ConcurrentHashMap.newKeySet();
    private volatile int maxDamaged;
    private volatile Optional<FaultException> damageFailure = Optional.empty();

    SimulatedDisks(SimulatedProcesses processes) {
        this.processes = processes;
    }

    @Override
    public Optional<String> unsupportedReason(DiskImpairment impairment) {
        return Optional.empty();
    }

    @Override
    public Optional<String> unsupportedReason(Damage damage) {
        return Optional.empty();
    }

    @Override
    public Optional<String> lossUnsupportedReason() {
        return Optional.empty();
    }

    @Override
    public boolean isLog(String path) {
        return path.startsWith("log");
    }

    @Override
    public ActiveDiskImpairment impair(Node node, DiskImpairment impairment) {
        if (impairment instanceof DiskImpairment.Full) {
            processes.kill(node);
        }
        AtomicLong reads = new AtomicLong();
        ActiveDiskImpairment impaired = new ActiveDiskImpairment() {
            @Override
            public long affected() {
                return unused.contains(node) ? 0 : reads.incrementAndGet();
            }

            @Override
            public void close() {
                impairments.remove(this);
            }
        };
        impairments.add(impaired);
        return impaired;
    }

    @Override
    public Damage.Result damage(Node node, Damage damage, long seed) {
        mustBeDead(node);
        damageFailure.ifPresent(failure -> {
            throw failure;
        });
        damaged.add(node);
        maxDamaged = Math.max(maxDamaged, damaged.size());
        return new Damage.Result(damage.id() + " " + seed, 1);
    }

    @Override
    public Loss loseUnsynced(Node node, double undoneShare) {
        mustBeDead(node);
        return new Loss(Map.of("log", 4096L), List.of());
    }

    @Override
    public Subscription listen(Node node, Interest interest, FileListener listener) {
        FileListener filtered = operation -> operation.node().equals(node)
                        && interest.kinds().contains(operation.kind())
                        && interest.phases().contains(operation.phase())
                ? listener.on(operation)
                : FileListener.Decision.PROCEED;
        listeners.add(filtered);
        return () -> listeners.remove(filtered);
    }

    /** Reports an operation to the listeners, which may hold it, and returns whether it may proceed. */
    public boolean report(FileOperation operation) throws InterruptedException {
        boolean proceeds = true;
        Set<FileListener> called = new HashSet<>();
        while (!called.containsAll(listeners)) {
            for (FileListener listener : listeners) {
                proceeds &= !called.add(listener) || listener.on(operation) == FileListener.Decision.PROCEED;
            }
        }
        return proceeds;
    }

    /** Makes every attempt to corrupt a file fail. */
    public void failDamage(FaultException failure) {
        damageFailure = Optional.of(failure);
    }

    /** Makes the node stop using its disk. */
    public void leaveUnused(Node node) {
        unused.add(node);
    }

    void forget(Node node) {
        damaged.remove(node);
    }

    /** Returns whether the node's files are corrupted. */
    public boolean damaged(Node node) {
        return damaged.contains(node);
    }

    /** Returns the maximum number of nodes that were corrupted at the same time. */
    public int maxDamaged() {
        return maxDamaged;
    }

    /** Returns whether no disk is impaired and no file is corrupted. */
    public boolean healthy() {
        return impairments.isEmpty() && damaged.isEmpty();
    }

    private void mustBeDead(Node node) {
        if (processes.state(node) != State.DEAD) {
            throw new FaultException(node + " must be stopped first");
        }
    }
}
