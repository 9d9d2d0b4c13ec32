package io.schism.etcd.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.schism.api.environment.Environment;
import io.schism.api.spi.admin.Readiness;
import io.schism.api.spi.system.Upgrades;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.linux.Requires;
import io.schism.local.internal.LocalNodes;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.UpgradeControl;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.KeyValue.Versioned;
import io.schism.workloads.client.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a cluster whose members run two releases: the etcd on the PATH and the newest cached etcd 3.5. */
@Timeout(900)
class EtcdUpgradeIT {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    Path directory;

    @Test
    void mixesVersionsRollsBackAndCompletesUpgrade() {
        Database system = TestEtcd.orSkip();
        NeedsEtcd.version("3.5");
        try (Environment environment = LocalNodes.of(3, directory)) {
            environment.start(system);
            Readiness.await(environment, system, START_TIMEOUT);
            UpgradeControl upgrades = ((Upgrades) system).upgrades(environment);
            assumeThat(upgrades.unsupportedReason())
                    .as("an upgrade of the etcd on the PATH")
                    .isEmpty();
            String old = upgrades.oldVersion();
            String newer = upgrades.newVersion();
            List<Node> nodes = environment.nodes();
            put(system, environment, "before", "1");

            restartWithVersion(environment, system, upgrades, nodes.get(0), newer);
            assertThat(upgrades.version(nodes.get(0))).contains(newer);
            assertThat(upgrades.version(nodes.get(1))).contains(old);
            put(system, environment, "mixed", "2");
            restartWithVersion(environment, system, upgrades, nodes.get(0), old);
            assertThat(upgrades.version(nodes.get(0))).contains(old);

            upgrades.commit();
            nodes.forEach(node -> restartWithVersion(environment, system, upgrades, node, newer));

            assertThat(nodes)
                    .allSatisfy(node -> assertThat(upgrades.version(node)).contains(newer));
            for (Node node : nodes) {
                try (Session session = system.connect(ClientContext.of(environment, node, CALL_TIMEOUT))) {
                    KeyValue store = session.capability(KeyValue.class).orElseThrow();
                    assertThat(store.get("before")).map(Versioned::value).contains("1");
                    assertThat(store.get("mixed")).map(Versioned::value).contains("2");
                }
            }
        }
    }

    @Test
    void reportsMissingUpgradeTarget() {
        Requires.etcd();
        Database system = TestEtcd.with("etcd", Map.of("upgrade-to", "/nowhere/etcd"));
        try (Environment environment = LocalNodes.of(3, directory)) {
            assertThat(((Upgrades) system).upgrades(environment).unsupportedReason())
                    .hasValueSatisfying(
                            reason -> assertThat(reason).contains("--set upgrade-to=/nowhere/etcd", "cannot be run"));
        }
    }

    private static void restartWithVersion(
            Environment environment, Database system, UpgradeControl upgrades, Node node, String version) {
        environment.processes().kill(node);
        upgrades.install(node, version);
        environment.processes().start(node);
        Readiness.await(environment, system, START_TIMEOUT);
    }

    private static void put(Database system, Environment environment, String key, String value) {
        try (Session session = ClientContext.sessions(system, environment, "register", CALL_TIMEOUT)
                .open(0)) {
            session.capability(KeyValue.class).orElseThrow().put(key, value);
        }
    }
}
