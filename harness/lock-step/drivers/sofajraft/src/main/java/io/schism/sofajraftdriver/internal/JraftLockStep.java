package io.schism.sofajraftdriver.internal;

import io.schism.api.system.DatabaseProvider;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.LockStepProvider;
import io.schism.sofajraft.spi.JraftCluster;
import java.util.Optional;

/** Adds lock-step to the system {@code sofajraft}, and to every application on SOFAJRaft. Thread-safe. */
public final class JraftLockStep implements LockStepProvider {
    @Override
    public Optional<LockStep> forSystem(DatabaseProvider system) {
        return system instanceof JraftCluster cluster ? Optional.of(new SteppedJraft(cluster)) : Optional.empty();
    }
}
