package io.schism.tune.internal.command;

import io.schism.checkers.UsageException;
import io.schism.tune.internal.TunedDeployment;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code schism tune} that state requirements. Not thread-safe. */
final class LimitOptions {
    @Option(
            names = "--max-outage",
            paramLabel = "TIME",
            description = "The highest acceptable p90 failover time (default: none).")
    private @Nullable Duration failover;

    @Option(
            names = "--max-elections",
            paramLabel = "N",
            description = "The most elections per week that stalls may cause (default: 1).")
    private @Nullable Double elections;

    @Option(
            names = "--max-write-latency",
            paramLabel = "TIME",
            description = "The highest acceptable p99 commit latency, whichever member leads (default: none).")
    private @Nullable Duration writeLatency;

    @Option(
            names = "--survive-zone-loss",
            description = "Require a failover, within --max-outage, after the loss of any one zone.")
    private boolean zoneLoss;

    /**
     * Returns the requirements.
     *
     * @param session the lease TTL to check, if any
     * @param onlySession whether no timeouts are being checked, so that elections have no default limit
     */
    TunedDeployment.Limits limits(Optional<Duration> session, boolean onlySession) {
        if (elections != null && !(elections >= 0 && Double.isFinite(elections))) {
            throw new UsageException(
                    "--max-elections (" + elections + ") must be a number per week, such as 1 or 0.25");
        }
        return new TunedDeployment.Limits(
                Optional.ofNullable(failover),
                elections == null && !onlySession
                        ? Optional.of(TunedDeployment.Limits.DEFAULT_ELECTIONS)
                        : Optional.ofNullable(elections),
                elections != null,
                Optional.ofNullable(writeLatency),
                zoneLoss,
                session);
    }
}
