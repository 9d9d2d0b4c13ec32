package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.spi.system.ComposeServers;
import io.schism.api.spi.system.ComposeSettings.ServerOption;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.checkers.UsageException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import shaded.schism.tools.jackson.databind.node.JsonNodeFactory;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

class DeclaredNodesTest {
    private static final List<ServerOption> TIMEOUT = List.of(new ServerOption("timeout", "TIMEOUT", "1"));

    @Test
    void choosesOnlyServicesThatSystemRecognizes() {
        assertThat(declare("a=x b=x worker", "", TIMEOUT))
                .isEqualTo(new DeclaredNodes(List.of("a:7000", "b:7000"), Map.of("cluster", "x")));
    }

    @Test
    void takesNamedClusterWhateverTheOthersUse() {
        assertThat(declare("a=secure b=secure c=y d=y", "d c:7000", List.of()).named())
                .containsExactly("d:7000", "c:7000");
    }

    @Test
    void takesNamedNodesWithoutVariablesButGivesThemNoSettings() {
        assertThat(declare("a b", "a:1 b:1", List.of()).named()).containsExactly("a:1", "b:1");
        assertThatThrownBy(() -> declare("a b", "a:1 b:1", TIMEOUT))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("a setting may not reach [a, b]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a=fixed b=fixed   | service a has variables of a kind that Schism cannot set
            a=x b=x=timeout=5 | the command of service b sets timeout; move it to the variable TIMEOUT
            """)
    void refusesOnlySettingThatNodeWouldIgnore(String services, String error) {
        assertThat(declare(services, "", List.of()).named()).containsExactly("a:7000", "b:7000");
        assertThatThrownBy(() -> declare(services, "", TIMEOUT))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(error);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a b               | ''         | no service has the variables of a node of store
            a=x b=x c=y d=y   | ''         | [a, b] and [c, d] are separate clusters
            a=secure b=secure | ''         | service a is secure
            a=x               | ''         | the cluster has 2 members, but only [a]
            a=x b=x           | b          | the cluster has 2 members, but only [b]
            a=open b=open     | b          | the cluster has 2 members, but only [b]
            a=x b=x worker    | worker     | [worker] are no nodes; choose from [a, b]
            a=x b=x worker    | a b worker | service worker is no node
            a=x b=x           | a:1 b:1    | service a is a node on port 7000
            a=x b=x           | z          | there is no service z
            """)
    void refusesAnythingButOneWholeCluster(String services, String named, String error) {
        assertThatThrownBy(() -> declare(services, named, List.of()))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(error);
    }

    @ParameterizedTest
    @CsvSource({"a=host b=host, ''", "a=host b=host, a b", "a=host b=x, ''"})
    void namesTheHostsNetworkAsTheCause(String services, String named) {
        assertThatThrownBy(() -> declare(services, named, List.of()))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("has network_mode: host");
    }

    /** Takes each service as {@code NAME}, {@code NAME=CLUSTER} or {@code NAME=CLUSTER=ARGUMENT}. */
    private static DeclaredNodes declare(String services, String named, List<ServerOption> options) {
        ObjectNode file = JsonNodeFactory.instance.objectNode();
        for (String service : services.split(" ", -1)) {
            String[] parts = service.split("=", 3);
            ObjectNode defined = file.withObjectProperty("services").putObject(parts[0]);
            if (parts.length > 1) {
                defined.putObject("environment").put("CLUSTER", parts[1]);
            }
            if (service.endsWith("=host")) {
                defined.put("network_mode", "host");
            }
            if (parts.length > 2) {
                defined.putArray("command").add("--override").add(parts[2]);
            }
        }
        return DeclaredNodes.of(
                new ComposeModel(Path.of("compose.yaml"), file),
                named.isEmpty() ? List.of() : List.of(named.split(" ", -1)),
                new Store(),
                options);
    }

    private static final class Store implements DatabaseProvider, ComposeServers {
        @Override
        public String name() {
            return "store";
        }

        @Override
        public Database create(SystemOptions options) {
            throw new AssertionError("nothing starts");
        }

        @Override
        public Optional<Server> serverOf(Map<String, String> variables) {
            return Optional.ofNullable(variables.get("CLUSTER"))
                    .map(cluster -> new Server(
                            cluster,
                            cluster.equals("open") ? OptionalInt.empty() : OptionalInt.of(2),
                            OptionalInt.of(7000),
                            Map.of("cluster", cluster),
                            !cluster.equals("fixed"),
                            Optional.of("is secure").filter(any -> cluster.equals("secure"))));
        }
    }
}
