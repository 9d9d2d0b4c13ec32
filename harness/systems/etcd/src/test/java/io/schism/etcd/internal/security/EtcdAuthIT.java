package io.schism.etcd.internal.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.schism.api.environment.Environment;
import io.schism.api.system.Administration;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.api.system.Lifecycle;
import io.schism.etcd.internal.TestEtcd;
import io.schism.etcd.spi.client.EtcdErrors;
import io.schism.etcd.spi.client.EtcdMembers;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.local.SharedCluster;
import io.schism.local.internal.LocalNodes;
import io.schism.nemesis.control.AdminControl.Action;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a real three-member cluster with authentication. */
@Timeout(600)
class EtcdAuthIT {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);

    @RegisterExtension
    static final SharedCluster<Environment> CLUSTER =
            new SharedCluster<>(() -> TestEtcd.orSkip(Map.of("auth", "on")), directory -> LocalNodes.of(3, directory));

    @Test
    void servesOnlyCallsWithAToken() {
        Database etcd = CLUSTER.system();
        Environment cluster = CLUSTER.environment();
        Node node = cluster.nodes().get(0);

        Lifecycle.of(etcd).warmUp(cluster);

        try (Session session =
                ClientContext.sessions(etcd, cluster, "register", CALL_TIMEOUT).open(1)) {
            KeyValue keys = session.capability(KeyValue.class).orElseThrow();
            keys.put("key", "value");
            assertThat(keys.get("key")).map(KeyValue.Versioned::value).contains("value");
        }
        assertThat(((Administration) etcd).admin(cluster).perform(Action.SNAPSHOT, node))
                .startsWith("streamed a snapshot");
        try (PinnedChannel anonymous =
                PinnedChannel.open(cluster.clientAddress(node), CALL_TIMEOUT, EtcdErrors::kindOf)) {
            assertThat(catchThrowableOfType(StoreException.class, () -> EtcdMembers.revision(anonymous)))
                    .hasMessageContaining("user name is empty");
        }
    }
}
