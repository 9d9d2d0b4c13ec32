package io.schism.api.process;

import io.schism.api.spi.client.UserCalls;
import io.schism.nemesis.control.Node;
import io.schism.workloads.spi.client.Replica;
import java.time.Duration;
import java.util.Optional;

/** Offers a user's {@link ReplicaState} as the {@link Replica} capability of a session. */
record HashedReplica(ReplicaState state, Node node, Duration timeout) implements Replica {
    private ReplicaState.StateHash stateHash() {
        return UserCalls.call(() -> state.stateHash(node.name()), timeout);
    }

    @Override
    public NodeStatus status() {
        return NodeStatus.ofRevision(node.name(), stateHash().logIndex());
    }

    @Override
    public Optional<Digest> digest(long logIndex) {
        ReplicaState.StateHash current = stateHash();
        return current.logIndex() == logIndex ? Optional.of(new Digest(logIndex, 0, current.hash())) : Optional.empty();
    }
}
