package io.schism.core.internal.progress;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.catalog.FaultProvider;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import java.net.URL;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The faults that pause the clients, and their scenarios. Their control is an {@link IdleControl}. */
public final class IdleFaults implements FaultProvider {

    static final String FAMILY = "idle";

    @Override
    public List<FaultFamily> families() {
        return List.of(new FaultFamily(
                FAMILY,
                "Pauses the clients, so that no new write repairs what the cluster fails to do by itself.",
                List.of(IdleCatchUp.variant(), IdleRestarts.variant())));
    }

    @Override
    public List<URL> scenarios() {
        return List.of(Objects.requireNonNull(IdleFaults.class.getResource("idle-scenarios.yaml")));
    }

    static FaultVariant.Builder variant(String summary) {
        return FaultVariant.of(summary)
                .onlyOnDemand("it takes the load off other faults; targeted runs of over a minute include it")
                .needs(IdleControl.CONTROL, control -> Optional.empty());
    }

    /**
     * Waits for the work of a fault. A stall may outlast one attempt to heal, so the work has a thread of its own.
     *
     * @throws FaultException if it is still running; the nemesis then tries again
     */
    static void join(Thread work) {
        if (Polling.until(alive -> !alive, work::isAlive, Duration.ofMillis(20), Duration.ofSeconds(20))) {
            throw new FaultException("the nodes are still catching up");
        }
    }
}
