package io.schism.ratis.spi.node;

import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/** The methods that a {@link StateMachineWrapper} passes on unchanged. */
abstract class ForwardingStateMachine implements StateMachine, StateMachine.EventApi, StateMachine.LeaderEventApi {
    /** Returns the application's state machine. */
    abstract StateMachine delegate();

    @Override
    public LifeCycle.State getLifeCycleState() {
        return delegate().getLifeCycleState();
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return delegate().getLatestSnapshot();
    }

    @Override
    public TermIndex getLastAppliedTermIndex() {
        return delegate().getLastAppliedTermIndex();
    }

    @Override
    public FollowerEventApi followerEvent() {
        return delegate().followerEvent();
    }

    @Override
    public String toString() {
        return delegate().toString();
    }

    @Override
    public void notifyGroupRemove() {
        delegate().event().notifyGroupRemove();
    }

    @Override
    public void notifySnapshotInstalled(InstallSnapshotResult result, long index, RaftPeer peer) {
        delegate().event().notifySnapshotInstalled(result, index, peer);
    }

    @Override
    @SuppressWarnings("deprecation") // Ratis 3.0 has only this variant
    public void notifyServerShutdown(RoleInfoProto role) {
        delegate().event().notifyServerShutdown(role);
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean allGroups) {
        delegate().event().notifyServerShutdown(role, allGroups);
    }

    @Override
    public void notifyFollowerSlowness(RoleInfoProto leader, RaftPeer follower) {
        delegate().leaderEvent().notifyFollowerSlowness(leader, follower);
    }
}
