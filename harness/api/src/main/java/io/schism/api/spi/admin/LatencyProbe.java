package io.schism.api.spi.admin;

import io.schism.api.system.Database;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** An environment provider that can measure its hosts before any node starts. */
public interface LatencyProbe {
    /**
     * The network and disk latency of the hosts. Each value is that of the slowest pair of hosts or the slowest disk.
     *
     * @param roundTrip the minimum round-trip time
     * @param jitter the mean round-trip time minus the minimum
     * @param sync the mean latency of a small synchronous write
     */
    record Latencies(Duration roundTrip, Duration jitter, Duration sync) {}

    /**
     * Measures two or more hosts, using a scratch directory.
     *
     * @throws io.schism.api.environment.EnvironmentException if a host cannot be used
     */
    Latencies measure(List<String> hosts, Database database, Path directory);
}
