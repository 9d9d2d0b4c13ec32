package io.schism.etcd.internal.compatible;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.system.Settings;
import io.schism.api.system.Database;
import io.schism.api.system.SystemOptions;
import io.schism.base.spi.process.SearchPath;
import io.schism.checkers.UsageException;
import io.schism.nemesis.plan.Parameter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Provides {@code --system etcd-api}: any server that speaks etcd's API, started from a command template. */
public final class EtcdApiProvider extends CompatibleProvider {
    private static final Parameter<String> COMMAND = Parameter.text(
            "command",
            "",
            "The command line of a node, split at spaces, with placeholders such as `{client}` and `{data}`. Required.");

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{([a-z-]+)}");
    private static final List<String> PLACEHOLDERS =
            List.of("name", "data", "client", "client-port", "peer", "advertised-peer", "peers", "peer-urls");

    @Override
    public String name() {
        return "etcd-api";
    }

    @Override
    public String summary() {
        return "Any server that speaks etcd's API, started from a command template. See"
                + " [Test servers that speak etcd's API](../how-to/test-etcd.md#test-compatible-servers).";
    }

    @Override
    public String notes() {
        return """
                ### Placeholders

                | Placeholder | Value |
                | --- | --- |
                | `{name}` | The node's name, such as `n1`. |
                | `{data}` | The node's data directory, which exists and survives restarts. |
                | `{client}`, `{client-port}` | The `host:port`, or only the port, on which the node must serve etcd's API without TLS. |
                | `{peer}` | The `host:port` on which the node listens for its peers. |
                | `{advertised-peer}` | The `host:port` at which its peers must reach it, so that partitions take effect. |
                | `{peers}`, `{peer-urls}` | All nodes, as `n1=host:port,…` or `n1=http://host:port,…`. |
                """;
    }

    @Override
    public List<Parameter<?>> parameters() {
        return List.of(COMMAND);
    }

    @Override
    public boolean needsProgram() {
        return true;
    }

    @Override
    public Optional<String> unsupportedReason(String program) {
        return Optional.of("etcd-api takes the program from --set command; omit the option");
    }

    @Override
    public Database create(SystemOptions options) {
        String template =
                Settings.of(parameters(), options.settings()).get(COMMAND).strip();
        List<String> used = PLACEHOLDER
                .matcher(template)
                .results()
                .map(match -> match.group(1))
                .toList();
        used.stream().filter(name -> !PLACEHOLDERS.contains(name)).findFirst().ifPresent(name -> {
            throw new UsageException("--set command has an unknown placeholder {" + name + "}; choose one of "
                    + String.join(", ", PLACEHOLDERS));
        });
        if (!used.contains("client") && !used.contains("client-port")) {
            throw new UsageException("--system etcd-api needs a command that says where to listen, such as"
                    + " --set command='my-server --listen {client} --data {data}'");
        }
        List<String> words = List.of(template.split("\\s+"));
        if (SearchPath.resolve(words.get(0)).isEmpty()) {
            throw new EnvironmentException(
                    "cannot find " + words.get(0) + "; install it or give its path in --set command");
        }
        Map<String, String> description = new LinkedHashMap<>();
        description.put("software", name());
        description.put("version", "");
        description.put(COMMAND.name(), template);
        return new CompatibleServer(
                description,
                (node, all) -> words.stream()
                        .map(word -> PLACEHOLDER
                                .matcher(word)
                                .replaceAll(match -> Matcher.quoteReplacement(value(match.group(1), node, all))))
                        .toList());
    }

    private static String value(String placeholder, NodeConfig node, List<NodeConfig> all) {
        return switch (placeholder) {
            case "name" -> node.node().name();
            case "data" -> node.dataDirectory();
            case "client" -> node.listenHost() + ":" + node.clientPort();
            case "client-port" -> Integer.toString(node.clientPort());
            case "peer" -> node.listenHost() + ":" + node.tcpPeerPort(0).listenPort();
            case "advertised-peer" -> advertised(node);
            default ->
                all.stream()
                        .map(member -> member.node().name()
                                + (placeholder.equals("peers") ? "=" : "=http://")
                                + advertised(member))
                        .collect(Collectors.joining(","));
        };
    }

    private static String advertised(NodeConfig node) {
        return node.tcpPeerHost() + ":" + node.tcpPeerPort(0).advertisedPort();
    }
}
