package io.schism.tune.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.core.spi.plugin.Plugins;
import io.schism.linux.Requires;
import io.schism.results.spi.spec.TestSpec;
import io.schism.simulation.FailoverStatistics.Way;
import io.schism.tune.internal.KeepAliveClients.Disruption;
import io.schism.tune.internal.KeepAliveClients.Expirations;
import io.schism.tune.internal.KeepAliveClients.Result;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Measures lease expirations on a real etcd cluster. */
class SessionCheckIT {
    private static final Timeouts DEFAULTS = new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(1));
    private static final Conditions CONDITIONS = new Conditions(
            "etcd",
            Topology.uniform(3, Duration.ofMillis(10)),
            Duration.ZERO,
            0,
            Duration.ZERO,
            false,
            Map.of(),
            TestSpec.EMPTY,
            Optional.empty(),
            Plugins.installed());

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void expiresLeasesOnLongPauseButNotOnFailover(@TempDir Path directory) {
        Requires.etcd();
        // When the clients pause for longer than the TTL, and then only the leader fails
        Expirations paused = measureExpirations(directory, 2, Duration.ofSeconds(4), Disruption.CLIENT_PAUSES);
        Expirations healthy = measureExpirations(directory, 20, Duration.ZERO, Disruption.LEADER_LOST);

        // Then
        assertThat(paused.leases()).isEqualTo(paused.of());
        assertThat(healthy.leases()).isZero();
    }

    /**
     * Measures lease expirations. Repeats until at least one client obtained its lease before the disruption, which can
     * take several attempts on a slow machine.
     */
    private static Expirations measureExpirations(Path directory, int session, Duration pause, Disruption disruption) {
        while (true) {
            Result result = new KeepAliveClients(CONDITIONS, DEFAULTS, directory, 1)
                    .measure(Way.KILL, Duration.ofSeconds(session), pause, Duration.ofMillis(1));
            assertThat(result.problem()).isEmpty();
            if (result.expired(disruption).of() > 0) {
                return result.expired(disruption);
            }
        }
    }
}
