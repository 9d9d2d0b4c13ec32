package io.schism.lockstep.spi.engine.cluster;

import io.schism.lockstep.spi.engine.workspace.DiskTap;
import io.schism.lockstep.spi.engine.workspace.FileSite;
import io.schism.lockstep.spi.process.ControlledProcess;
import io.schism.lockstep.spi.process.VirtualProcess;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.Node;
import io.schism.results.RoleChange.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One node of an episode. Only its cluster changes it. Not thread-safe. */
public final class SteppedNode {
    /** Every episode starts at the same time, because servers derive IDs and seeds from it. */
    private static final long FIRST_READING =
            TimeUnit.SECONDS.toNanos(Instant.parse("2030-01-01T00:00:00Z").getEpochSecond());

    private final Node name;
    private final DiskTap disk;
    private final NodeTranscript output;
    private final ObservedRole role = new ObservedRole();
    private volatile NodeState life = new NodeState.Absent();
    private long clock;
    private long elapsed;
    private boolean holdsSyncs;
    private boolean removalRequested;
    private int restarts;

    /** See {@link #state}. */
    public record RaftState(Role role, long term, long commit) {}

    /** Creates a node. It seeds its random numbers from its clock, so each needs another offset. */
    SteppedNode(DiskTap disk, Path log, Duration clockOffset) {
        this.disk = disk;
        name = disk.node();
        output = new NodeTranscript(name, log);
        clock = FIRST_READING + clockOffset.toNanos();
    }

    public Node name() {
        return name;
    }

    public NodeTranscript output() {
        return output;
    }

    public ObservedRole role() {
        return role;
    }

    /** Returns the reading of its clocks, in nanoseconds since the epoch. */
    public long clock() {
        return clock;
    }

    /** Returns whether it has a process. */
    public boolean running() {
        return life instanceof NodeState.Alive;
    }

    /** Returns whether it has ever had a process. */
    public boolean started() {
        return !(life instanceof NodeState.Absent);
    }

    /** Returns whether it is down until a {@code start} step. */
    public boolean stopped() {
        return life instanceof NodeState.Stopped;
    }

    /** Returns whether a {@code join} step starts it. */
    public boolean mayJoin() {
        return life instanceof NodeState.Absent || life instanceof NodeState.Resigned;
    }

    /** Returns whether it has a process of the operating system. */
    public boolean runsNatively() {
        return process() instanceof ControlledProcess.Native;
    }

    public boolean removalRequested() {
        return removalRequested;
    }

    /** Returns whether a step may restart it. A member that may have been removed need not start again. */
    public boolean restartable() {
        return !removalRequested && (running() || stopped());
    }

    /** Returns whether a file operation may fail or kill it, which includes those of a start that is yet to come. */
    public boolean admitsFileFaults() {
        return restartable() || (!removalRequested && !started());
    }

    /** Returns whether it has had an I/O error since its latest start. */
    public boolean impaired() {
        return output.impaired();
    }

    /** Returns the file reads since a {@code fail-at read} step last armed it. The last one may have failed. */
    public List<FileOperation> recoveryReads() {
        return disk.trigger().reads();
    }

    /** Returns the sites at which its threads are parked, oldest first. */
    public List<String> parked() {
        return process() instanceof VirtualProcess virtual
                ? virtual.preemption().parked()
                : List.of();
    }

    /** Returns whether a {@code hold-sync} step is in effect. */
    public boolean holdsSyncs() {
        return holdsSyncs;
    }

    /** Returns whether a {@code hold-sync} step with {@code state} is in effect. */
    public boolean holdsStateSyncs() {
        return disk.gate().holdsState();
    }

    /** Returns whether a sync of its log is being held. */
    public boolean awaitsSync() {
        return disk.gate().held() > 0;
    }

    /** Returns whether it acted as a leader when it last sent a message. */
    public boolean leads() {
        return role.leads();
    }

    /** Returns whether it may ignore candidates, because it leads or has recently heard from a leader. */
    public boolean trustsLeader() {
        return leads() || role.followsLeader();
    }

    /** Returns whether its last {@code timeout} started no election, as at a learner or at the only voter. */
    public boolean passive() {
        return role.passive();
    }

    /** Returns how often it has restarted, truncated its log or installed a snapshot, as far as messages show that. */
    public int rebuilds() {
        return role.rebuilds();
    }

    /** Returns a value that changes whenever its role, term or commit index does. */
    public RaftState state() {
        return new RaftState(role.current(), role.term(), role.commit());
    }

    /** Returns whether its messages suggest that its log is more up to date than another node's. */
    public boolean seemsAheadOf(SteppedNode other) {
        return role.seemsAheadOf(other.role);
    }

    /** Returns the running node that leads the latest term among some nodes. */
    public static Optional<SteppedNode> leaderAmong(List<SteppedNode> nodes) {
        return nodes.stream()
                .filter(node -> node.running() && node.leads())
                .max(Comparator.comparingLong(node -> node.role.term()));
    }

    DiskTap disk() {
        return disk;
    }

    NodeState life() {
        return life;
    }

    @Nullable ControlledProcess process() {
        return life instanceof NodeState.Alive alive ? alive.process() : null;
    }

    /** Returns how far its clocks have come since the setup, in nanoseconds. */
    long elapsed() {
        return elapsed;
    }

    int restarts() {
        return restarts;
    }

    /** Thread-safe, because the disk of a native process calls it. */
    FileSite.Stage stage() {
        return switch (life) {
            case NodeState.Running _, NodeState.Terminating _ -> role.stage();
            default -> FileSite.Stage.RECOVERY;
        };
    }

    /** Prepares a run, which begins after a downtime. The first begins at the reading of the shared clock. */
    void beginRun(Duration downtime, long sharedClock) {
        output.beginRun();
        role.started(started());
        passTime(downtime);
        elapsed = started() ? elapsed : sharedClock;
        restarts += started() ? 1 : 0;
        holdsSyncs = false;
    }

    void launched(ControlledProcess process) {
        life = new NodeState.Starting(process, started());
    }

    /** Does nothing if the node has not survived its start. */
    void endStart() {
        if (life instanceof NodeState.Starting starting) {
            life = new NodeState.Running(starting.process());
            disk.gate().enable();
        }
    }

    void beginShutdown() {
        if (life instanceof NodeState.Alive alive) {
            life = new NodeState.Terminating(alive.process());
        }
    }

    /** Ends its process, if it has one. */
    void kill() throws IOException {
        if (life instanceof NodeState.Alive alive) {
            alive.process().kill();
            life = new NodeState.Exited();
        }
        disk.gate().disable();
    }

    void stayDown() {
        life = new NodeState.Stopped();
    }

    void resign() {
        life = new NodeState.Resigned();
    }

    void requestRemoval() {
        removalRequested = true;
        disk.trigger().disarm();
    }

    void holdSyncs(boolean ofLog, boolean ofState) {
        holdsSyncs = ofLog;
        disk.gate().holdState(ofState);
    }

    void passTime(Duration time) {
        clock += time.toNanos();
        elapsed += time.toNanos();
    }

    void resetElapsed() {
        elapsed = 0;
    }
}
