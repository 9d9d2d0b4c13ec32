package io.schism.docker.internal;

import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.Network;
import io.schism.docker.internal.owned.OwnedResources;
import io.schism.docker.internal.sidecar.Sidecar;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps containers from reaching the engine's machine. An internal network does not: it only stops forwarding, and the
 * machine still answers at its gateway. So either the network has {@link #NO_GATEWAY}, and clients need the tunnel, or
 * the holder of each container {@linkplain #block blocks} the gateway.
 */
final class Egress {
    /** The option of the bridge driver that gives the engine's machine no address on a network. */
    static final String NO_GATEWAY = "com.docker.network.bridge.inhibit_ipv4";

    /** Takes a gateway. Connections that the machine opens still work. */
    private static final String RULES = """
            add table ip schism_egress
            add chain ip schism_egress out { type filter hook output priority 0; }
            add rule ip schism_egress out rt ip nexthop %1$s tcp flags & (syn | ack) == syn reject with tcp reset
            add rule ip schism_egress out rt ip nexthop %1$s meta l4proto udp reject
            """;

    private Egress() {}

    /** Blocks the gateways of the internal networks that Schism has created for a holder. No healing removes this. */
    static void block(Sidecar holder) {
        String rules = holder
                .client()
                .inspectContainerCmd(holder.sidecarId())
                .exec()
                .getNetworkSettings()
                .getNetworks()
                .values()
                .stream()
                .flatMap(endpoint -> gatewaysToBlock(holder, endpoint))
                .map(RULES::formatted)
                .collect(Collectors.joining());
        if (!rules.isEmpty()) {
            holder.shell().run("nft -f - <<'EOF'\n" + rules + "EOF");
        }
    }

    private static Stream<String> gatewaysToBlock(Sidecar holder, ContainerNetwork endpoint) {
        Network network = holder.client()
                .inspectNetworkCmd()
                .withNetworkId(Objects.requireNonNull(endpoint.getNetworkID()))
                .exec();
        Map<String, String> labels = Objects.requireNonNullElse(network.getLabels(), Map.of());
        if (!Boolean.TRUE.equals(network.getInternal()) || !labels.containsKey(OwnedResources.RUN_LABEL)) {
            return Stream.empty();
        }
        // Which of the two has the gateway depends on the engine's version, and on who chose the subnet.
        return Stream.concat(
                        Stream.ofNullable(endpoint.getGateway()),
                        network.getIpam().getConfig().stream().flatMap(it -> Stream.ofNullable(it.getGateway())))
                .filter(address -> address.matches("[\\d.]+"))
                .distinct();
    }
}
