package io.schism.etcd.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.environment.Environment;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.etcd.internal.admin.EtcdReplica;
import io.schism.etcd.spi.client.EtcdErrors;
import io.schism.etcd.spi.client.EtcdLeases;
import io.schism.etcd.spi.client.EtcdStore;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.local.SharedCluster;
import io.schism.local.internal.LocalNodes;
import io.schism.nemesis.Polling;
import io.schism.workloads.spi.client.Replica.Digest;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import shaded.schism.io.etcd.jetcd.api.HashKVRequest;
import shaded.schism.io.etcd.jetcd.api.MaintenanceGrpc;

/** Tests the state hash of a store without keys, of which etcd's own changes during a compaction. */
class EmptyStoreHashIT {
    @RegisterExtension
    static final SharedCluster<Environment> CLUSTER = new SharedCluster<>(
            () -> {
                NeedsEtcd.version("3.7");
                return TestEtcd.with(
                        "3.7", Map.of("flag", "--compaction-batch-limit=5 --compaction-sleep-interval=50ms"));
            },
            directory -> LocalNodes.of(1, directory));

    @Test
    void isStableDuringACompaction() {
        CLUSTER.awaitReady();
        Environment cluster = CLUSTER.environment();
        try (PinnedChannel channel = PinnedChannel.open(
                cluster.clientAddress(cluster.nodes().get(0)), Duration.ofSeconds(20), EtcdErrors::kindOf)) {
            EtcdStore store = new EtcdStore(channel, new EtcdLeases(channel), false, Set.of());
            IntStream.range(0, 100).forEach(key -> store.execute(new StoreRequest.Put("k" + key, "v")));
            long revision = store.execute(new StoreRequest.Delete(KeyRange.prefix("k"), false))
                    .revision();
            Set<Integer> own = new HashSet<>();
            Set<Optional<Digest>> ours = new HashSet<>();

            store.execute(new StoreRequest.Compact(revision, false));
            var request = HashKVRequest.newBuilder().setRevision(revision).build();
            int hashes = Polling.until(
                    count -> count > 2,
                    () -> {
                        ours.add(EtcdReplica.digest(channel, revision));
                        own.add(channel.call(MaintenanceGrpc.getHashKVMethod(), request)
                                .getHash());
                        return own.size();
                    },
                    Duration.ofMillis(5),
                    Duration.ofSeconds(20));

            assertThat(hashes).as("etcd's hashes").isGreaterThan(1);
            assertThat(ours).map(digest -> digest.orElseThrow().value()).containsOnly(0L);

            long withKey = store.execute(new StoreRequest.Put("k0", "v")).revision();
            assertThat(EtcdReplica.digest(channel, withKey).orElseThrow().value())
                    .as("the hash of a compacted member that has a key")
                    .isNotZero();
        }
    }
}
