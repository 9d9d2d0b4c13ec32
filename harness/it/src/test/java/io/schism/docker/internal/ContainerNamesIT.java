package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.Await;
import io.schism.api.environment.provider.EnvironmentRequest;
import io.schism.api.environment.provider.EnvironmentRequest.Compose;
import io.schism.api.environment.provider.EnvironmentRequest.Containers;
import io.schism.api.system.Database;
import io.schism.core.spi.plugin.Plugins;
import io.schism.docker.StandInImages;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.linux.spi.machine.MachineShell;
import io.schism.nemesis.control.NameCache;
import io.schism.nemesis.control.NameControl.HiddenNames;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Hides names from glibc's resolver in real holders. */
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ContainerNamesIT {
    private static final Node ONE = new Node("n1");
    private static final Node TWO = new Node("n2");
    private static final List<String> NAMES = List.of("a", "A", "Store-0.store.svc.test", "sTORE-0.STORE.svc.test.");
    private static final String FILE = """
            x-server: &server
              image: %s
              command: etcd --data-dir /tmp/data --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://a:2379
              dns_search: [store.svc.test]
            services:
              a: {<<: *server, networks: {default: {aliases: [store-0.store.svc.test, store]}}}
              b: {<<: *server, networks: {default: {aliases: [a.b, aa, store]}}}
            """;

    @TempDir
    static Path directory;

    private static AttachedEnvironment cluster;

    @BeforeAll
    static void start() throws IOException {
        StandInImages.requireCompose();
        Path file = Files.writeString(directory.resolve("compose.yaml"), FILE.formatted(StandInImages.of("etcd")));
        // As etcd, these separate servers would be refused.
        Compose compose = ComposeProject.resolve(
                file,
                List.of("a", "b"),
                Plugins.installed().system("etcd-api"),
                Optional.empty(),
                Map.of(),
                List.of(),
                List.of());
        Database etcd = Plugins.installed().system("etcd").create();
        cluster = (AttachedEnvironment) compose.instance()
                .createEnvironment(new EnvironmentRequest(
                        etcd,
                        List.of(ONE, TWO),
                        directory,
                        List.of(),
                        List.of(),
                        Containers.DEFAULTS,
                        false,
                        false,
                        false,
                        line -> {}));
        cluster.start(etcd);
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ndots:0", "ndots:5", "edns0", "use-vc"})
    void hidesEveryNameOfTheNodeAndNoOther(String options) {
        try (HiddenNames names = hide()) {
            assertThat(names.lookUp(ONE).missing()).contains("a", "store-0.store.svc.test");
            assertThat(names.failedLookups()).containsEntry(TWO, 0L);

            assertThat(NAMES).noneMatch(name -> resolves(name, options));
            assertThat(List.of("b.", "aa.", "a.b.", "store.")).allMatch(name -> resolves(name, options));
            assertThat(names.failedLookups().get(TWO)).isGreaterThanOrEqualTo(NAMES.size());
        }
        assertThat(List.of("a.", "Store-0.store.svc.test.")).allMatch(name -> resolves(name, options));
    }

    @Test
    void keepsNameHiddenUntilTheLastOfTwoFaultsIsHealed() {
        try (HiddenNames _ = hide()) {
            hide().close();

            assertThat(resolves("a", "")).isFalse();
        }
        assertThat(resolves("a", "")).isTrue();
    }

    @Test
    void outlastsRestartsAndReplacements() {
        try (HiddenNames names = hide()) {
            for (Node node : List.of(ONE, TWO)) {
                cluster.processes().kill(node);
                cluster.containerControl().orElseThrow().replace(node, Optional.empty());
                cluster.processes().start(node);

                assertThat(NAMES).noneMatch(name -> resolves(name, ""));
                assertThat(names.lookUp(ONE).others()).isEmpty();
            }
        }
        assertThat(resolves("a", "")).isTrue();
    }

    @Test
    void findsNoCacheInGo() {
        assertThat(cluster.nameCaches().orElseThrow().of(ONE)).isEqualTo(NameCache.NONE);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void healsWhenTheHarnessIsGone() {
        var _ = hide();
        Sidecar holder = cluster.sidecar(TWO);
        try (MachineShell other = cluster.helpers.shell(holder.sidecarId(), "a test", () -> {}, "true")) {
            assertThat(resolves(other, "a", "")).isFalse();

            holder.shell().close();

            Await.until("the name resolves", () -> resolves(other, "a", ""));
        }
    }

    private static HiddenNames hide() {
        return cluster.nameControl().orElseThrow().hide(List.of(ONE));
    }

    private static boolean resolves(String name, String options) {
        return resolves(cluster.sidecar(TWO).shell(), name, options);
    }

    /** Throws if a query gets no response, because the resolver would then outwait this command. */
    private static boolean resolves(MachineShell shell, String name, String options) {
        return !shell.run("RES_OPTIONS='timeout:30 %s' timeout 20 getent ahosts %s || [ $? = 2 ]"
                        .formatted(options, name))
                .isEmpty();
    }
}
