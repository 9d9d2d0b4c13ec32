package io.schism.kraft.internal.compose;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.system.ComposeServers.Server;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceVariablesTest {
    private static final String FETCH = "controller.quorum.fetch.timeout.ms";

    private final Map<String, String> variables = new HashMap<>(Map.of(
            "KAFKA_PROCESS_ROLES", "broker, controller",
            "KAFKA_CONTROLLER_QUORUM_VOTERS", "0@a:29093,1@b:29093,2@c:29093",
            "KAFKA_CONTROLLER_LISTENER_NAMES", "quorum,OTHER",
            "KAFKA_LISTENERS", "SSL://:9092, OTHER://a:9094, QUORUM://[::]:29093"));

    @Test
    void findsFirstControllerListenerOfCombinedServer() {
        Server server = controller().orElseThrow();

        assertThat(server.port()).hasValue(29093);
        assertThat(server.clusterSize()).hasValue(3);
        assertThat(server.unsupportedReason()).isEmpty();
        assertThat(server.settings()).isEmpty();
    }

    @Test
    void readsBitnamisVariablesButCannotSetThem() {
        Server plain = controller().orElseThrow();
        Map.copyOf(variables)
                .keySet()
                .forEach(name -> variables.put(name.replace("KAFKA_", "KAFKA_CFG_"), variables.remove(name)));
        variables.put("KAFKA_CFG_CONTROLLER_QUORUM_FETCH_TIMEOUT_MS", "5000");

        assertThat(plain.takesOptions()).isTrue();
        assertThat(controller())
                .contains(new Server(
                        plain.cluster(),
                        plain.clusterSize(),
                        plain.port(),
                        Map.of(FETCH, "5000"),
                        false,
                        Optional.empty()));

        variables.put("KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP", "QUORUM:SSL");
        assertThat(controller().orElseThrow().unsupportedReason().orElseThrow())
                .endsWith("in KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP");
    }

    @Test
    void takesNoBrokerForController() {
        variables.put("KAFKA_PROCESS_ROLES", "broker");
        assertThat(controller()).isEmpty();

        variables.clear();
        assertThat(controller()).isEmpty();
    }

    @Test
    void identifiesQuorumByItsVotersInAnyOrder() {
        String cluster = controller().orElseThrow().cluster();

        variables.put("KAFKA_CONTROLLER_QUORUM_VOTERS", "2@c:29093,0@a:29093,1@b:29093");
        assertThat(controller().orElseThrow().cluster()).isEqualTo(cluster);

        variables.put("KAFKA_CONTROLLER_QUORUM_VOTERS", "0@x:29093,1@y:29093,2@z:29093");
        assertThat(controller().orElseThrow().cluster()).isNotEqualTo(cluster);
    }

    @Test
    void leavesSizeOfDynamicQuorumOpen() {
        variables.remove("KAFKA_CONTROLLER_QUORUM_VOTERS");
        variables.put("KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS", "a:29093");

        assertThat(controller().orElseThrow().clusterSize()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            QUORUM | SSL:SSL, QUORUM:SSL           | SSL
            QUORUM | quorum:sasl_plaintext         | SASL_PLAINTEXT
            QUORUM | QUORUM:SASL_SSL               | SASL_SSL
            SSL    | ''                            | SSL
            QUORUM | QUORUM:PLAINTEXT,OUTSIDE:SSL  |
            SSL    | SSL:PLAINTEXT                 |
            """)
    void refusesOnlySecureControllerListener(String listener, String protocols, String refused) {
        variables.put("KAFKA_CONTROLLER_LISTENER_NAMES", listener);
        variables.put("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", protocols);

        assertThat(controller().orElseThrow().unsupportedReason().map(reason -> reason.split(" ", 3)[1]))
                .isEqualTo(Optional.ofNullable(refused));
    }

    @Test
    void readsPropertyFromVariableThatItSets() {
        variables.put(ServiceVariables.option(FETCH, "5000").variable(), "5000");

        assertThat(variables).containsKey("KAFKA_CONTROLLER_QUORUM_FETCH_TIMEOUT_MS");
        assertThat(controller().orElseThrow().settings()).isEqualTo(Map.of(FETCH, "5000"));
        assertThat(ServiceVariables.option("a.b_c-d", "").variable()).isEqualTo("KAFKA_A_B__C___D");
    }

    private Optional<Server> controller() {
        return new ServiceVariables(variables).controller(List.of(FETCH));
    }
}
