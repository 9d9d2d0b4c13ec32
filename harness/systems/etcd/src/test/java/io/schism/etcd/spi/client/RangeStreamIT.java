package io.schism.etcd.spi.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.environment.Environment;
import io.schism.api.system.ClientContext;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.etcd.internal.TestEtcd;
import io.schism.local.SharedCluster;
import io.schism.local.internal.LocalNodes;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.RevisionedStore.RangeStore;
import io.schism.workloads.client.RevisionedStore.StreamingStore;
import io.schism.workloads.client.Session;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests streamed ranges against releases of etcd. */
class RangeStreamIT {
    @Test
    void isNotOfferedBeforeVersion37() {
        NeedsEtcd.version("3.6");
        assertThat(TestEtcd.with("3.6", Map.of()).capabilities()).doesNotContain(StreamingStore.class);
    }

    @Nested
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    class AgainstRealMember {
        @RegisterExtension
        final SharedCluster<Environment> cluster = new SharedCluster<>(
                () -> {
                    NeedsEtcd.version("3.7");
                    return TestEtcd.with("3.7", Map.of());
                },
                directory -> LocalNodes.of(1, directory));

        @Test
        void matchesUnaryRange() {
            cluster.awaitReady();
            try (Session session = ClientContext.sessions(
                            cluster.system(), cluster.environment(), "register", Duration.ofSeconds(20))
                    .open(0)) {
                KeyValue store = session.require(KeyValue.class);
                for (int i = 0; i < 50; i++) {
                    store.put("s/" + i, "v" + i);
                }
                store.put("t", "outside the prefix");

                GetResult streamed = session.require(StreamingStore.class).stream(KeyRange.prefix("s/"));

                assertThat(streamed).isEqualTo(session.require(RangeStore.class).prefix("s/"));
                assertThat(streamed.entries()).hasSize(50);
            }
        }
    }
}
