package io.schism.harness.system.maelstrom;

import io.schism.checkers.Checker;
import io.schism.harness.environment.Environment;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.Launch;
import io.schism.harness.environment.Site;
import io.schism.harness.system.AbilitySession;
import io.schism.harness.system.PinnedStores;
import io.schism.harness.system.Settings;
import io.schism.harness.system.SystemOptions;
import io.schism.harness.system.TestedSystem;
import io.schism.harness.system.maelstrom.bus.Envelope;
import io.schism.harness.system.maelstrom.bus.Latency;
import io.schism.harness.system.maelstrom.bus.MessageBus;
import io.schism.harness.system.maelstrom.bus.NodeClient;
import io.schism.harness.system.maelstrom.bus.NodeStreams;
import io.schism.harness.system.maelstrom.service.Services;
import io.schism.harness.system.maelstrom.workload.ProtocolWorkloads;
import io.schism.nemesis.DirectoryTree;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.NetworkControl;
import io.schism.nemesis.target.Node;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** A cluster of user-supplied Maelstrom nodes, connected by a simulated network. */
final class MaelstromSystem implements TestedSystem {
    private final Settings settings;
    private final SystemOptions options;
    private final MessageBus bus;
    private final Map<Node, NodeStreams> running = new ConcurrentHashMap<>();
    /** Number of messages that each node had sent at the previous call to {@link #leader}. */
    private Map<Node, Long> sent = Map.of();

    MaelstromSystem(Settings settings, SystemOptions options) {
        this.settings = settings;
        this.options = options;
        this.bus = new MessageBus(
                new Latency(settings.get(MaelstromType.LATENCY), settings.get(MaelstromType.DISTRIBUTION)),
                options.narrator(),
                shown(settings.get(MaelstromType.LOG_SENT), "sent", options),
                shown(settings.get(MaelstromType.LOG_RECEIVED), "received", options));
    }

    private static Consumer<Envelope> shown(boolean wanted, String what, SystemOptions options) {
        return wanted ? message -> options.narrator().accept(what + " " + message.line()) : message -> {};
    }

    @Override
    public String name() {
        return "maelstrom";
    }

    @Override
    public Map<String, String> description() {
        Map<String, String> description = new LinkedHashMap<>();
        description.put("software", options.program().orElse("your own nodes"));
        description.put("version", "");
        description.putAll(settings.all());
        return description;
    }

    /**
     * {@inheritDoc}
     *
     * @throws IllegalArgumentException if no program was specified, or it cannot be executed
     */
    @Override
    public void prepare(Path runDirectory) {
        String program = program()
                .orElseThrow(() -> new IllegalArgumentException(
                        "--system maelstrom needs a program to test; specify one, e.g. --binary ./my_node.py"));
        Path file = Path.of(program);
        if (program.contains("/") && Files.isRegularFile(file)) {
            Scripts.refusal(file).ifPresent(why -> {
                throw new IllegalArgumentException(why);
            });
        }
        try {
            bus.record(runDirectory.resolve("messages.jsonl"));
        } catch (IOException e) {
            throw new EnvironmentException("cannot write messages.jsonl: " + e.getMessage(), e);
        }
        Services.join(bus);
    }

    @Override
    public Launch launch(Site site, List<Site> all) {
        List<String> command = new ArrayList<>(List.of(program().orElseThrow()));
        command.addAll(arguments());
        if (!settings.get(MaelstromType.KEEP_DISK)) {
            empty(Path.of(site.dataDirectory()));
        }
        List<Node> nodes = all.stream().map(Site::node).toList();
        bus.nodes(nodes);
        return new Launch(
                command,
                Map.of("SCHISM_DATA", site.dataDirectory()),
                List.of(),
                Optional.of(process -> running.put(site.node(), streams(site, process, nodes))));
    }

    private Optional<String> program() {
        return options.program().map(name -> Scripts.resolve(name, Path.of(".")));
    }

    private static void empty(Path directory) {
        try {
            DirectoryTree.remove(directory);
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new FaultException("cannot clear " + directory + ": " + e.getMessage(), e);
        }
    }

    /**
     * Splits the arguments on newlines if they came from {@code --arg} (and may contain spaces), else on whitespace.
     */
    private List<String> arguments() {
        String text = settings.get(MaelstromType.ARGUMENTS);
        return text.isBlank() ? List.of() : List.of(text.split(text.contains("\n") ? "\n" : "\\s+"));
    }

    private NodeStreams streams(Site site, Process process, List<Node> nodes) {
        List<String> names = nodes.stream().map(Node::name).toList();
        Map<String, Map<String, ?>> introduction = new LinkedHashMap<>();
        introduction.put("init", Map.of("node_id", site.node().name(), "node_ids", names));
        if (options.workload().equals(ProtocolWorkloads.BROADCAST)) {
            introduction.put(
                    "topology",
                    Map.of("topology", settings.get(MaelstromType.TOPOLOGY).of(names)));
        }
        return new NodeStreams(
                site.node().name(),
                process,
                bus,
                Path.of(site.logDirectory()).resolve("output.log"),
                settings.get(MaelstromType.LOG_STDERR)
                        ? line -> options.narrator().accept(site.node() + ": " + line)
                        : line -> {},
                introduction);
    }

    @Override
    public boolean knowsLeader() {
        return false;
    }

    /**
     * Guesses the leader: the healthy node that has sent the most messages since the previous call. A leader sends to
     * every peer, while followers only reply to the leader.
     */
    @Override
    public synchronized Optional<Node> leader(Environment environment, Duration deadline) {
        Map<Node, Long> now = new HashMap<>();
        environment.nodes().forEach(node -> now.put(node, bus.sentBy(node)));
        Optional<Node> busiest = environment.nodes().stream()
                .filter(node -> healthy(environment, node, deadline))
                .max(Comparator.comparingLong(node -> now.getOrDefault(node, 0L) - sent.getOrDefault(node, 0L)));
        sent = now;
        return busiest;
    }

    @Override
    public boolean healthy(Environment environment, Node node, Duration deadline) {
        NodeStreams streams = running.get(node);
        return streams != null && streams.ready();
    }

    @Override
    public Optional<String> hopeless(Node node) {
        NodeStreams streams = running.get(node);
        return streams == null ? Optional.empty() : streams.hopeless();
    }

    @Override
    public NetworkControl network(Environment environment) {
        return bus.links();
    }

    @Override
    public Set<Class<?>> abilities() {
        return Set.of(NodeClient.class);
    }

    private Session session(String node, Duration deadline) {
        NodeClient client = new NodeClient(bus, node, deadline);
        return new AbilitySession(client::close, client);
    }

    @Override
    public Stores stores(Environment environment, Duration callDeadline) {
        return new PinnedStores<>(environment.nodes(), node -> session(node.name(), callDeadline));
    }

    @Override
    public void historyBegins(long nanos) {
        bus.historyBegins(nanos);
    }

    @Override
    public List<Checker> conclude() {
        bus.close();
        return List.of(
                new ProtocolChecker(bus.mistakes().all(), bus.betweenNodes(), bus.lost(), bus.silentNodes()),
                new SuccessShare(settings.get(MaelstromType.AVAILABILITY), bus.cutOff()));
    }
}
