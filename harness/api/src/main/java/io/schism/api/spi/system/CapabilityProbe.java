package io.schism.api.spi.system;

import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.checkers.Guarantee;
import io.schism.checkers.history.ExemptionRule;
import java.util.List;

/**
 * A {@link Database} that asks the running server what it implements, instead of inferring that from a version.
 *
 * <p>Before the probe, {@link Database#capabilities} and {@link StoreFeatures#storeFeatures} return everything that the
 * server may implement. Afterwards they return what it does implement, and the run reads them again. A request that a
 * probe cannot foresee can still fail with {@link io.schism.workloads.client.StoreException.Kind#UNSUPPORTED}.
 */
@FunctionalInterface
public interface CapabilityProbe {
    /** The rule for what a workload would use but the server lacks. */
    ExemptionRule UNIMPLEMENTED = new ExemptionRule("unimplemented", "the server does not implement the feature");

    /**
     * Probes the server. Called once, when the cluster is ready and before the workload starts. A capability must be
     * dropped only if the server shows that it lacks it, never because of a timeout or another error.
     *
     * @param context a ready node, and the workload of the run
     * @return the guarantees that the workload would check, but cannot on this server; see {@link Guarantee#skipped}.
     *     The verdict lists them as not tested
     */
    List<Guarantee> probe(ClientContext context);
}
