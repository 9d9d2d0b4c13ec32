package io.schism.tune.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.core.spi.configuration.Configuration;
import io.schism.core.spi.configuration.Platform;
import io.schism.core.spi.configuration.TimeoutSpelling;
import io.schism.core.spi.plugin.Plugins;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writes 250 ms/5 s in the form of a configuration. In the tables, {@code ~} ends a line and {@code @} names a file. */
class SpellingTest {
    private static final Map<String, TimeoutModel> SYSTEMS = Conditions.tunableSystems(Plugins.installed());
    private static final Timeouts ADVISED = new Timeouts(Duration.ofMillis(250), Duration.ofSeconds(5));

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            @five-members.env | ETCD_HEARTBEAT_INTERVAL=250~export ETCD_ELECTION_TIMEOUT=5000~ETCD_PRE_VOTE=true
            @compose-with-anchors.yaml | - ETCD_HEARTBEAT_INTERVAL=250~- ETCD_ELECTION_TIMEOUT=5000~- ETCD_PRE_VOTE=true
            @unit-with-flags.service | --heartbeat-interval=250 --election-timeout=5000 --pre-vote=true
            @unit-with-drop-in.service | --heartbeat-interval=250 --election-timeout=5000 --pre-vote=true
            @static-pod.yaml | - --heartbeat-interval=250~- --election-timeout=5000
            @mounted-config-map.yaml | heartbeat-interval: 250~election-timeout: 5000~pre-vote: true
            @stateful-set.yaml | ETCD_HEARTBEAT_INTERVAL: "250"~ETCD_ELECTION_TIMEOUT: "5000"~ETCD_PRE_VOTE: "true"
            @kubeadm-config.json | - name: heartbeat-interval~  value: "250"~- name: election-timeout~  value: "5000"
            @k3s-config.yaml | ''
            @installer-variables.yml | ''
            etcd-arg:~  - election-timeout=4000 | - heartbeat-interval=250~- election-timeout=5000
            k3s server --etcd-arg=election-timeout=4000 | --etcd-arg=heartbeat-interval=250 --etcd-arg=election-timeout=5000
            etcd_election_timeout: "2000" | etcd_heartbeat_interval: "250"~etcd_election_timeout: "5000"
            etcd:~  electionTimeout: 2000 | heartbeatInterval: 250~electionTimeout: 5000
            ETCD_ELECTION_TIMEOUT=2000 etcd --pre-vote --heartbeat-interval 200 | --heartbeat-interval=250~ETCD_ELECTION_TIMEOUT=5000
            docker run -e ETCD_ELECTION_TIMEOUT=2000 quay.io/coreos/etcd:v3.6.5 | -e ETCD_HEARTBEAT_INTERVAL=250 -e ETCD_ELECTION_TIMEOUT=5000 -e ETCD_PRE_VOTE=true
            [Service]~Environment=ETCD_NAME=a~ExecStart=/usr/bin/etcd | Environment=ETCD_HEARTBEAT_INTERVAL=250~Environment=ETCD_ELECTION_TIMEOUT=5000~Environment=ETCD_PRE_VOTE=true
            name: a~listen-peer-urls: http://a:2380 | heartbeat-interval: 250~election-timeout: 5000~pre-vote: true
            {"name": "a", "snapshot-count": 9} | "heartbeat-interval": 250,~"election-timeout": 5000,~"pre-vote": true,
            services:~  a:~    image: any~    environment: {ETCD_INITIAL_CLUSTER: "a=http://a:2380"}~    command: etcd --advertise-client-urls http://a:2379 | ETCD_HEARTBEAT_INTERVAL: "250"~ETCD_ELECTION_TIMEOUT: "5000"~ETCD_PRE_VOTE: "true"
            """)
    void writesTheKeysOfEtcdAsTheConfigurationDoes(String configuration, String expected) throws IOException {
        assertThat(spelled(read(configuration, "etcd"))).isEqualTo(expected);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            raft.server.rpc.timeout.min = 1s~raft.server.rpc.timeout.max = 2s~raft.server.leaderelection.leader.step-down.wait-time=9s | raft.server.rpc.timeout.min=500ms~raft.server.rpc.timeout.max=5000ms
            app.raft.server.rpc.timeout.max=2s | app.raft.server.rpc.timeout.min=500ms~app.raft.server.rpc.timeout.max=5000ms~app.raft.server.leaderelection.leader.step-down.wait-time=5000ms
            @ozone-site.xml | <property>~  <name>ozone.om.ratis.minimum.timeout</name>~  <value>500ms</value>~</property>
            """)
    void writesTheKeysOfRatisAsTheConfigurationDoes(String configuration, String expected) throws IOException {
        assertThat(spelled(read(configuration, "ratis"))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "@compose-with-anchors.yaml, COMPOSE",
        "@static-pod.yaml, KUBERNETES",
        "@unit-with-flags.service, SYSTEMD"
    })
    void knowsWhatStartsTheMembers(String configuration, Platform platform) throws IOException {
        assertThat(read(configuration, "etcd").form().platform()).contains(platform);
    }

    @Test
    void takesTheFormFromTheComposeFileAndNotFromItsResolvedCopy() throws IOException {
        Configuration resolved = read("""
                {"services": {"a": {"image": "etcd", "environment": {"ETCD_ELECTION_TIMEOUT": "2000"}}}}""", "etcd");

        Configuration written = resolved.writtenAs(
                "services: {a: {image: '${IMAGE}', environment: ['ETCD_ELECTION_TIMEOUT=${TIMEOUT}']}}", model("etcd"));

        assertThat(spelled(written)).contains("- ETCD_ELECTION_TIMEOUT=5000");
        assertThat(written.timeouts()).isEqualTo(resolved.timeouts());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [KAFKA_NODE_ID=1]  | - KAFKA_FETCH_MS=7000
            {KAFKA_NODE_ID: 1} | KAFKA_FETCH_MS: 7000
            {}                 | KAFKA_FETCH_MS: 7000
            """)
    void writesVariablesOfAnySystemAsTheComposeFileDoes(String environment, String expected) {
        String file = "services: {a: {image: any, environment: " + environment + "}}";

        assertThat(TimeoutSpelling.ofVariables(Map.of("KAFKA_FETCH_MS", "7000"), file, "kraft"))
                .containsExactly(expected);
    }

    private static String spelled(Configuration configuration) {
        return configuration
                .form()
                .spelling()
                .map(own -> own.format(ADVISED).replace('\n', '~'))
                .orElse("");
    }

    private static Configuration read(String configuration, String system) throws IOException {
        String text = configuration.startsWith("@")
                ? Files.readString(Path.of("src/test/resources/tuning/configurations", configuration.substring(1)))
                : configuration.replace('~', '\n');
        return Configuration.read("", text, model(system), Optional.empty());
    }

    private static TimeoutModel model(String system) {
        return Objects.requireNonNull(SYSTEMS.get(system));
    }
}
