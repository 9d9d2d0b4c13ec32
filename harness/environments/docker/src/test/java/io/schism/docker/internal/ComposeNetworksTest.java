package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import shaded.schism.tools.jackson.databind.node.ObjectNode;
import shaded.schism.tools.jackson.dataformat.yaml.YAMLMapper;

class ComposeNetworksTest {
    private static final String FILE = """
            services:
              a: {networks: {n: {ipv4_address: 172.29.88.11}}, command: ["--peer=http://172.29.88.250:1,10.0.0.1"]}
              b: {networks: {n: {ipv4_address: 172.29.88.250}}}
            networks: {n: %s}
            """;

    @Test
    void givesExternalNetworkASubnetWithRoomForOtherContainers() throws IOException {
        ComposeNetworks networks = complete("{external: true}", "172.17.0.0/16", "fe80::1/64");

        assertThat(networks.model().root().at("/networks/n/ipam/config/0").toString())
                .contains("172.29.88.0/24", "172.29.88.192/27", "172.29.88.193");
        assertThat(networks.notes()).isEmpty();
    }

    @Test
    void movesAddressesOutOfASubnetThatIsInUse() throws IOException {
        ComposeNetworks networks = complete("{external: true}", "172.29.0.1/16", "198.18.0.0/24");

        assertThat(networks.model().root().toString())
                .contains("198.18.1.0/24", "198.18.1.11", "http://198.18.1.250:1,10.0.0.1")
                .doesNotContain("172.29");
        assertThat(networks.notes()).singleElement().asString().contains("172.29.88.0/24, which is in use");
    }

    @Test
    void keepsSubnetThatTheFileDeclares() throws IOException {
        assertThat(ComposeNetworks.subnets(
                        complete("{ipam: {config: [{subnet: 172.29.0.0/16}]}}").model()))
                .containsExactly("172.29.0.0/16");
    }

    private static ComposeNetworks complete(String network, String... inUse) throws IOException {
        ObjectNode root = new YAMLMapper().readValue(FILE.formatted(network), ObjectNode.class);
        return ComposeNetworks.of(new ComposeModel(Path.of("compose.yaml"), root), () -> List.of(inUse));
    }
}
