package io.schism.core.spi.options;

import io.schism.api.spi.client.ClientProgramProvider;
import io.schism.api.spi.environment.Placement;
import io.schism.api.spi.system.Attachable;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.checkers.UsageException;
import io.schism.results.spi.spec.TestKey;
import java.util.stream.Collectors;

/** The defaults and restrictions of a run against a cluster that has other users ({@code --endpoints}). */
final class ExternalCluster {
    /** The default of {@code --rate}. */
    static final double RATE = 100;

    /** The only allowed value of {@code --faults}. */
    static final String FAULTS = "none";

    /** Some workloads rewrite a growing value, so the stored bytes are quadratic in the operations per key. */
    private static final int MAX_OPERATIONS_PER_KEY = 1_000;

    private ExternalCluster() {}

    /**
     * Creates the system of a run whose placement is {@link Placement#ENDPOINTS}.
     *
     * @throws UsageException if an option is unsafe there, or would be ignored
     */
    static Database attach(RunConfiguration run, SystemOptions options) {
        if (!(run.system() instanceof Attachable system)) {
            String others = run.plugins().systems().stream()
                    .filter(other -> other instanceof Attachable && !(other instanceof ClientProgramProvider))
                    .map(DatabaseProvider::name)
                    .collect(Collectors.joining(" or "));
            throw new UsageException("--system " + run.system().name() + " does not support --endpoints; "
                    + (others.isEmpty() ? "omit it" : "use --system " + others));
        }
        refuse(
                run.plan().isPresent() || !run.faults().equals(FAULTS),
                run.plan().isPresent() ? "--plan" : "--faults",
                "Schism injects no faults into a running cluster; omit it, and inject them with your own tools");
        refuse(run.rate() == 0, "--rate 0", "the load on a running cluster is bounded; give a rate such as 500");
        refuse(run.get(TestKey.PRELOAD) > 0, "--preload", "it could fill the cluster's storage; omit it");
        refuse(
                run.operationsPerKey() > MAX_OPERATIONS_PER_KEY,
                "--ops-per-key above " + MAX_OPERATIONS_PER_KEY,
                "growing values could fill the cluster's storage; lower it");
        refuse(run.program().isPresent(), "--binary", "the cluster is already running; omit it");
        refuse(run.nodes() != run.endpoints().size(), "--nodes", "each endpoint is one node; omit it");
        return system.attach(options, run.endpoints(), run.rate());
    }

    private static void refuse(boolean given, String option, String reason) {
        if (given) {
            throw new UsageException(option + " cannot be used with --endpoints: " + reason);
        }
    }
}
