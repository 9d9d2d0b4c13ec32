package io.schism.nightly.internal.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.RunInfo;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BugCatalogTest {
    @ParameterizedTest
    @CsvSource({
        "etcd-leases-after-stall, lease-expired-early, linearizable, true",
        "etcd-leases-after-pause, lease-expired-early, linearizable, false",
        "ratis-linearizable-reads, read-index-current, lease, true",
        "ratis-linearizable-reads, read-index-current, linearizable, false",
    })
    void knowsWhatOnlyAReleaseIsExcusedFor(String bug, String anomaly, String read, boolean expected) {
        RunInfo run = new RunInfo(
                "store",
                "any",
                "local",
                List.of(),
                0,
                1,
                Instant.EPOCH,
                null,
                null,
                List.of(),
                Map.of(),
                Map.of("build", "custom", "read", read));
        BugCatalog catalog = BugCatalog.of(Plugins.installed());

        assertThat(BugCatalog.explainsOnlyInRelease(
                        catalog.find(bug).orElseThrow(),
                        Anomaly.of(anomaly),
                        Map.of("staleLeader", true, "votedFirst", true, "outdatedConfiguration", true),
                        run))
                .isEqualTo(expected);
        assertThat(BugCatalog.explainsOnlyInRelease(
                        catalog.find("ratis-append-after-vote").orElseThrow(),
                        Anomaly.of("election-restriction"),
                        Map.of("restarted", true),
                        run))
                .as("the same rule with other facts")
                .isFalse();
    }
}
