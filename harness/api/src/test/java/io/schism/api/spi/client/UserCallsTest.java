package io.schism.api.spi.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.cluster.ClusterClient;
import io.schism.workloads.client.Outcome;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UserCallsTest {
    @Test
    void aClientFindsTheServicesOfItsPluginThroughTheThread() throws InterruptedException {
        ClassLoader plugin = new ClassLoader(getClass().getClassLoader()) {};
        List<ClassLoader> seen = new ArrayList<>();
        ClusterClient client = (ClusterClient)
                Proxy.newProxyInstance(plugin, new Class<?>[] {ClusterClient.class}, (self, method, arguments) -> {
                    seen.add(Thread.currentThread().getContextClassLoader());
                    return null;
                });

        runInNewThread(() -> UserCalls.session(client, null, List.of()));
        runInNewThread(() -> ClientOutcomes.of(client, "read", List.of(), Outcome::ok));

        assertThat(seen).containsExactly(plugin, plugin);
    }

    private static void runInNewThread(Runnable task) throws InterruptedException {
        Thread thread = new Thread(task);
        thread.start();
        thread.join();
    }
}
