package io.schism.core.internal.supervisor;

import io.schism.checkers.history.Effect;
import io.schism.checkers.spi.replica.Observation;
import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.Optional;

/** A run whose faults have all healed, whose replicas report no status, and which allows no repair. */
class ScriptedRun implements RecoveryCheck.Run {
    @Override
    public Optional<String> obstacle() {
        return Optional.empty();
    }

    @Override
    public Optional<Long> appliedIndex(Node node) {
        return Optional.empty();
    }

    @Override
    public List<Observation> observations() {
        return List.of();
    }

    @Override
    public void repair(String family, Effect effect, String name, Node node, Runnable work) {
        throw new AssertionError("nothing may rescue the cluster");
    }
}
