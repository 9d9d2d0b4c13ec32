package io.schism.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.etcd.internal.EtcdProvider;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plays single scenarios on etcd 3.7. The seeded bugs are its unsafe settings, and those of {@link SeededEtcd}. */
@Timeout(600)
class StoreScenariosIT {
    @BeforeEach
    void requireEtcd() {
        NeedsEtcd.version("3.7");
    }

    @ParameterizedTest
    @CsvSource({
        "watch-groups, cancel n1",
        "watch-crowd, timeout n1 .*watch is compacted",
        "watch-backlog, timeout n1 .*watch is compacted",
        "store-snapshots, deliver snapshot",
        "store-restarts, maintain n1 alarm-get",
        "lagging-reads, drop read-index",
        "store-batches, request n1 delete",
        "apply-late, hold-sync n1 state",
        "hold-leases, stop n",
        "crash-maintenance, crash-at n1 rename .*db",
        "fail-reads, power .*fails to read",
        "queue-behind-commits, sync n1 +-> the request hash succeeds; write",
        "slow-disk, sync n. +-> .*append-response",
        "crash-install, crash-at n. rename .*snap.db",
        "crash-join, crash-at n4 rename .*wal",
        "promote, .*the promotion of n4 succeeds",
        "replace-leader, .*the removal of n. succeeds",
        "unknown-leader, transfer n1 n4 +-> timeout-now",
        "miss-changes, .*the removal of n. succeeds",
        "lose-change, remove .* -> append"
    })
    void theReleasePassesAScenarioThatReachesItsFault(String scenario, String line) throws IOException {
        Episode episode = play(scenario, Map.of());

        assertThat(episode.failures()).isEmpty();
        assertThat(episode.counts().of(Tolerance.UNSETTLED)).isZero();
        assertThat(episode.lines()).anyMatch(played -> played.toString().matches(line + ".*"));
    }

    @ParameterizedTest
    @CsvSource({
        "apply-late, read, serializable",
        "lagging-reads, read, serializable",
        "crash-maintenance, unsafe-no-fsync, on"
    })
    void aScenarioDetectsAnUnsafeSetting(String scenario, String setting, String value) throws IOException {
        assertThat(play(scenario, Map.of(setting, value)).failures()).isNotEmpty();
    }

    /** Only a leader that has neither timed out nor heard of its successor has to ask a quorum whether it leads. */
    @Test
    void aStalledLeaderExposesARevocationThatIsNotFenced() throws IOException {
        Episode episode = play(SeededEtcd.revokingAfterAFailedLeadershipCheck(), "hold-leases", Map.of());

        assertThat(episode.failures())
                .extracting(failure -> failure.anomaly().id())
                .contains("lease-expired-early");
    }

    /** The first snapshot has all events that the watches have missed. */
    @Test
    void aSecondSnapshotExposesAWatchThatIsNotCanceled() throws IOException {
        Episode episode = play(SeededEtcd.keepingOvertakenWatches(), "store-snapshots", Map.of());

        assertThat(episode.failures())
                .extracting(failure -> failure.anomaly().id())
                .contains("watch-stuck");
    }

    @Test
    void aMalformedMessageIsAFailureOfItsSender() throws IOException {
        Episode episode = play(SeededEtcd.garblingAfterASnapshot(), "store-snapshots", Map.of());

        assertThat(episode.failures())
                .extracting(failure -> failure.anomaly().id())
                .containsExactly("impossible-response (malformed message)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"store", "append"})
    void theStaleReadOfARemovedLeaderIsKnown(String workload) throws IOException {
        assertThat(bugsBehind(LockStep.require(new EtcdProvider()), removedLeader(workload)))
                .containsOnly("etcd-removed-leader-stale-read");
    }

    @Test
    void theStaleReadOfARemovedLeaderHidesNoOther() throws IOException {
        String staleFollower = """
                write n1
                deliver append n1>n2
                deliver append-response n2>n1
                read n2
                settle
                remove n1 n1""";

        assertThat(bugsBehind(
                        SeededEtcd.readingLocally(), removedLeader("store").replace("remove n1 n1", staleFollower)))
                .containsOnly("");
    }

    private static String removedLeader(String workload) {
        return KnownBugs.resource(new EtcdProvider(), "etcd-removed-leader-stale-read.schedule")
                .orElseThrow()
                .replace("disks=off", "workload=" + workload);
    }

    private static List<String> bugsBehind(LockStep etcd, String schedule) throws IOException {
        try (EpisodePool pool = new EpisodePool(etcd, Optional.of("3.7"), 1)) {
            return HarmAttribution.of(new EtcdProvider(), pool, schedule);
        }
    }

    private static Episode play(String scenario, Map<String, String> settings) throws IOException {
        return play(LockStep.require(new EtcdProvider()), scenario, settings);
    }

    private static Episode play(LockStep etcd, String scenario, Map<String, String> settings) throws IOException {
        try (EpisodePool pool = new EpisodePool(etcd, Optional.of("3.7"), settings, 1)) {
            return SingleScenario.play(pool, scenario);
        }
    }
}
