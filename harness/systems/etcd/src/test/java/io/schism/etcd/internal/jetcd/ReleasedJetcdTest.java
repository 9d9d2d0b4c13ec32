package io.schism.etcd.internal.jetcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.schism.etcd.internal.EtcdSystem;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.SessionFactory;
import io.schism.workloads.client.StoreException;
import java.net.InetSocketAddress;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ReleasedJetcdTest {
    @Test
    void loadsBundledReleaseInIsolation() throws Exception {
        assertIsolated(EtcdSettings.Client.JETCD);
    }

    static void assertIsolated(EtcdSettings.Client release) throws Exception {
        try (URLClassLoader loader = (URLClassLoader) ReleasedJetcd.loader(release)) {
            Class<?> client = loader.loadClass("io.etcd.jetcd.Client");
            Class<?> ownChannel = loader.loadClass("io.grpc.ManagedChannel");

            assertThat(client.getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .getPath())
                    .endsWith("jetcd-core-" + release.release + ".jar");
            assertThat(client.getClassLoader()).isSameAs(loader);
            assertThat(ownChannel.getClassLoader()).isSameAs(loader);
            assertThat(loader.loadClass(SessionFactory.class.getName())).isSameAs(SessionFactory.class);
            assertThatThrownBy(() -> loader.loadClass(EtcdSystem.class.getName()))
                    .isInstanceOf(ClassNotFoundException.class);
        }
    }

    @Test
    void treatsUnreachableMemberAsIndeterminate() {
        SessionFactory stores = new ReleasedJetcd(EtcdSettings.Client.JETCD, Optional.empty())
                .stores(List.of(new InetSocketAddress("127.0.0.1", 1)), Duration.ofMillis(300));
        try (Session session = stores.open(0)) {
            KeyValue store = session.capability(KeyValue.class).orElseThrow();

            StoreException error = catchThrowableOfType(StoreException.class, () -> store.put("k", "v"));

            assertThat(error.definite()).isFalse();
        }
    }
}
