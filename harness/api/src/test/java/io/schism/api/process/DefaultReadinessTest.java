package io.schism.api.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.environment.Environment;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class DefaultReadinessTest {
    @Test
    void aNodeThatSchismDidNotLaunchIsReadyWhileItListens() throws Exception {
        Store store = new Store();
        store.create();
        try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            store.prepare(withClientAddress(node.getLocalSocketAddress()), Path.of("run"));

            assertThat(store.ready("n1")).isTrue();
        }
        assertThat(store.ready("n1")).isFalse();
    }

    private static Environment withClientAddress(SocketAddress address) {
        return (Environment) Proxy.newProxyInstance(
                Environment.class.getClassLoader(), new Class<?>[] {Environment.class}, (self, method, arguments) -> {
                    assertThat(method.getName()).isEqualTo("clientAddress");
                    return address;
                });
    }

    private static final class Store extends ProcessCluster {
        @Override
        public ClusterClient client() {
            throw new AssertionError("readiness needs no client");
        }
    }
}
