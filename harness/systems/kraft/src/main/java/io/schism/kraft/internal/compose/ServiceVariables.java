package io.schism.kraft.internal.compose;

import io.schism.api.spi.system.ComposeServers.Server;
import io.schism.api.spi.system.ComposeSettings.ServerOption;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * The configuration of a Kafka container, as the image {@code apache/kafka} takes it: {@code KAFKA_NODE_ID} is the
 * property {@code node.id}. Bitnami's {@code KAFKA_CFG_NODE_ID} is read too, but never written.
 */
public record ServiceVariables(Map<String, String> variables) {
    private static final String PREFIX = "KAFKA_";
    private static final String BITNAMI_PREFIX = "KAFKA_CFG_";
    private static final String PLAINTEXT = "PLAINTEXT";
    private static final List<String> SECURE_PROTOCOLS = List.of("SSL", "SASL_PLAINTEXT", "SASL_SSL");

    public ServiceVariables {
        variables = Map.copyOf(variables);
    }

    /** Returns the option that gives a container a property. */
    public static ServerOption option(String property, String value) {
        return new ServerOption(property, variable(PREFIX, property), value);
    }

    private static String variable(String prefix, String property) {
        return prefix
                + property.replace("_", "__")
                        .replace("-", "___")
                        .replace('.', '_')
                        .toUpperCase(Locale.ROOT);
    }

    /**
     * Describes the container if it is a controller, whether or not it is also a broker.
     *
     * @param reported the properties that become settings of the run
     */
    public Optional<Server> controller(Collection<String> reported) {
        if (!list("process.roles").contains("controller")) {
            return Optional.empty();
        }
        List<String> voters = list("controller.quorum.voters");
        List<String> quorum = voters.isEmpty() ? list("controller.quorum.bootstrap.servers") : voters;
        // The quorum talks on the first of these.
        Optional<String> listener = list("controller.listener.names").stream().findFirst();
        Map<String, String> settings = new HashMap<>();
        reported.forEach(name -> list(name).forEach(value -> settings.put(name, value)));
        return Optional.of(new Server(
                quorum.stream().sorted().toList().toString(),
                voters.isEmpty() ? OptionalInt.empty() : OptionalInt.of(voters.size()),
                listener.flatMap(name -> entry("listeners", name)).stream()
                        .map(address -> address.substring(address.lastIndexOf(':') + 1))
                        .filter(port -> port.matches("\\d{1,5}"))
                        .mapToInt(Integer::parseInt)
                        .findFirst(),
                settings,
                !isBitnami(),
                listener.flatMap(this::unsupportedReason)));
    }

    private boolean isBitnami() {
        return variables.keySet().stream().anyMatch(name -> name.startsWith(BITNAMI_PREFIX));
    }

    private Optional<String> unsupportedReason(String listener) {
        String protocol = entry("listener.security.protocol.map", listener)
                .orElse(listener)
                .toUpperCase(Locale.ROOT);
        return Optional.of(protocol)
                .filter(SECURE_PROTOCOLS::contains)
                .map(secure ->
                        "has " + secure + " on its controller listener, which Schism can neither call nor decode;"
                                + " test a copy with " + listener + ":" + PLAINTEXT + " in "
                                + variable(isBitnami() ? BITNAMI_PREFIX : PREFIX, "listener.security.protocol.map"));
    }

    /** Returns what follows a listener's name and a colon in a list. Kafka ignores the case of these names. */
    private Optional<String> entry(String property, String listener) {
        return list(property).stream()
                .map(entry -> entry.split("\\s*:\\s*", 2))
                .filter(parts -> parts.length == 2 && parts[0].equalsIgnoreCase(listener))
                .map(parts -> parts[1])
                .findFirst();
    }

    private List<String> list(String property) {
        String plain = variables.getOrDefault(variable(PREFIX, property), "");
        return Stream.of(variables
                        .getOrDefault(variable(BITNAMI_PREFIX, property), plain)
                        .split(",", -1))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }
}
