package io.schism.kraft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.NodeConfig;
import io.schism.api.environment.NodeConfig.PeerPort;
import io.schism.checkers.UsageException;
import io.schism.kraft.internal.release.KafkaRelease;
import io.schism.nemesis.control.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class ControllerLauncherTest {
    private static final List<NodeConfig> CLUSTER = List.of(node(1), node(2));

    @Test
    void peersReachAControllerOnlyThroughItsProxy() {
        assertThat(launcher(Map.of()).properties(node(2), CLUSTER))
                .containsEntry("node.id", "2")
                .containsEntry("listeners", "CONTROLLER://127.0.0.1:1002")
                .containsEntry("advertised.listeners", "CONTROLLER://127.0.0.1:2002")
                .containsEntry("controller.quorum.voters", "1@127.0.0.1:2001,2@127.0.0.1:2002");
    }

    @Test
    void passesSettingsInAFile() {
        LaunchSpec spec = launcher(Map.of("num.io.threads", "3")).launch(node(1), CLUSTER, List.of());

        assertThat(spec.files().get(0)).content().contains("num.io.threads=3", "metadata.log.segment.ms=10000");
        assertThat(spec.command()).contains(spec.files().get(0).toString()).noneMatch(word -> word.contains("num.io"));
    }

    @Test
    void readsTheTimeoutsFromKafkasProperties() {
        KraftSettings settings = KraftSettings.of(Map.of("controller.quorum.fetch.timeout.ms", "700"));

        assertThat(settings.timeout(KraftSettings.FETCH_TIMEOUT)).isEqualTo(Duration.ofMillis(700));
        assertThat(settings.timeout(KraftSettings.ELECTION_TIMEOUT)).isEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void rejectsEveryPropertyThatItSets() {
        Map<String, String> defaults = KraftSettings.of(Map.of()).properties();

        assertThat(launcher(Map.of()).properties(node(1), CLUSTER).keySet())
                .filteredOn(name -> !defaults.containsKey(name))
                .isNotEmpty()
                .allSatisfy(name -> assertThatThrownBy(() -> KraftSettings.of(Map.of(name, "1")))
                        .isInstanceOf(UsageException.class)
                        .hasMessageContaining("managed by Schism"));
    }

    private static ControllerLauncher launcher(Map<String, String> settings) {
        return new ControllerLauncher(
                new KafkaRelease("4.4.0", Path.of("kafka"), List.of()), KraftSettings.of(settings));
    }

    private static NodeConfig node(int number) {
        String host = "127.0.0.1";
        int port = 1000 + number;
        return new NodeConfig(
                new Node("n" + number),
                host,
                3000 + number,
                port,
                host,
                "data",
                "logs",
                OptionalInt.empty(),
                List.of(new PeerPort(port, 2000 + number)));
    }
}
