package io.schism.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.etcd.internal.EtcdProvider;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.explore.internal.engine.Episode;
import io.schism.explore.internal.search.EpisodePool;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plays single tours on etcd 3.7. Its unsafe settings are the seeded bugs. */
@Timeout(600)
class StoreToursIT {
    @BeforeEach
    void requireEtcd() {
        NeedsEtcd.version("3.7");
    }

    @ParameterizedTest
    @CsvSource({
        "applySnapshotRestore, deliver snapshot",
        "consistentEntry, maintain n1 list-alarms",
        "waitApplied, hold-sync n1 state",
        "lessor, stop n",
        "commitBatch, crash-at n1 rename .*db",
        "loadDecoder, power .*fails to read"
    })
    void theReleasePassesATourThatReachesItsFault(String changed, String line) throws IOException {
        Episode episode = play(changed, Map.of());

        assertThat(episode.failures()).isEmpty();
        assertThat(episode.counts().unsettled()).isZero();
        assertThat(episode.lines()).anyMatch(played -> played.toString().matches(line + ".*"));
    }

    @ParameterizedTest
    @CsvSource({"waitApplied, read, serializable", "commitBatch, unsafe-no-fsync, on"})
    void aTourDetectsAnUnsafeSetting(String changed, String setting, String value) throws IOException {
        assertThat(play(changed, Map.of(setting, value)).failures()).isNotEmpty();
    }

    private static Episode play(String changed, Map<String, String> settings) throws IOException {
        try (EpisodePool pool = new EpisodePool(new EtcdProvider(), Optional.of("3.7"), settings, 1)) {
            return OpeningTour.play(pool, changed);
        }
    }
}
