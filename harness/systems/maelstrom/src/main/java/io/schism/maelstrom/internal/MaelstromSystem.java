package io.schism.maelstrom.internal;

import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.event.RunEvent.HistoryStarted;
import io.schism.api.spi.event.RunEvent.InputRefused;
import io.schism.api.spi.event.RunExtension;
import io.schism.api.spi.system.FaultControls;
import io.schism.api.spi.system.Settings;
import io.schism.api.spi.tap.RaftEventSource;
import io.schism.api.system.ClientContext;
import io.schism.api.system.CompositeSession;
import io.schism.api.system.Database;
import io.schism.api.system.Leadership;
import io.schism.api.system.Lifecycle;
import io.schism.api.system.SystemOptions;
import io.schism.base.spi.file.Owned;
import io.schism.checkers.Checker;
import io.schism.checkers.UsageException;
import io.schism.checkers.history.Operation;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.spi.raft.RaftTraceReader;
import io.schism.maelstrom.internal.bus.Envelope;
import io.schism.maelstrom.internal.bus.ErrorCodes;
import io.schism.maelstrom.internal.bus.Latency;
import io.schism.maelstrom.internal.bus.MessageBus;
import io.schism.maelstrom.internal.bus.NodeClient;
import io.schism.maelstrom.internal.bus.NodeStreams;
import io.schism.maelstrom.internal.bus.ProtocolViolations;
import io.schism.maelstrom.internal.service.Services;
import io.schism.maelstrom.internal.workload.MaelstromWorkloads;
import io.schism.maelstrom.spi.raft.RaftNetwork;
import io.schism.maelstrom.spi.raft.RaftTap;
import io.schism.maelstrom.spi.raft.RaftVocabulary;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.workloads.client.Session;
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
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** A cluster of user-supplied Maelstrom nodes, connected by a simulated network. */
final class MaelstromSystem
        implements Database, Leadership, Lifecycle, FaultControls, RunExtension, RaftNetwork, RaftEventSource {
    private final Settings settings;
    private final SystemOptions options;
    private final MessageBus bus;
    private final RaftVocabulary vocabulary;
    private final Map<Path, Owned> cleared = new ConcurrentHashMap<>();
    private final Set<Path> dataDirectories = ConcurrentHashMap.newKeySet();
    private final Map<Node, NodeStreams> running = new ConcurrentHashMap<>();
    /** Number of messages that each node had sent at the previous call to {@link #leader}. */
    private Map<Node, Long> previousSentCounts = Map.of();

    private RaftTap.Driver driver = new RaftTap.Driver(() -> 0, Optional.empty(), event -> {});
    private volatile Consumer<RaftEvent> observer = event -> {};
    private Optional<RaftTap> raft = Optional.empty();

    MaelstromSystem(Settings settings, SystemOptions options) {
        this.settings = settings;
        this.options = options;
        String mapping = settings.get(MaelstromProvider.MAPPING);
        this.vocabulary = mapping.isEmpty() ? RaftVocabulary.COMMON : RaftVocabulary.read(Path.of(mapping));
        this.bus = new MessageBus(
                new Latency(settings.get(MaelstromProvider.LATENCY), settings.get(MaelstromProvider.DISTRIBUTION)),
                options.progress(),
                messageLogger(settings.get(MaelstromProvider.LOG_SENT), "sent", options),
                messageLogger(settings.get(MaelstromProvider.LOG_RECEIVED), "received", options));
    }

    private static Consumer<Envelope> messageLogger(boolean enabled, String verb, SystemOptions options) {
        return enabled ? message -> options.progress().accept(verb + " " + message.line()) : message -> {};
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
     * @throws UsageException if no program was specified, or it cannot be executed
     */
    @Override
    public void prepare(Environment environment, Path runDirectory) {
        String program = program()
                .orElseThrow(() -> new UsageException(
                        "--system maelstrom needs a program to test; specify one, e.g. --binary ./my_node.py"));
        Path file = Path.of(program);
        if (program.contains("/") && Files.isRegularFile(file)) {
            Scripts.launchError(file).ifPresent(reason -> {
                throw new UsageException(reason);
            });
        }
        try {
            bus.record(runDirectory.resolve("messages.jsonl"));
        } catch (IOException e) {
            throw new EnvironmentException("cannot write messages.jsonl: " + e.getMessage(), e);
        }
        Services.register(bus);
        if (options.workload().equals(MaelstromWorkloads.LIN_KV)) {
            raft = Optional.of(new RaftTap(
                    vocabulary,
                    environment.nodes().stream().map(Node::name).toList(),
                    settings.get(MaelstromProvider.KEEP_DISK),
                    runDirectory.resolve(RaftTraceReader.FILE),
                    driver,
                    options.progress()));
            raft.ifPresent(bus::tap);
        }
    }

    @Override
    public LaunchSpec launch(NodeConfig site, List<NodeConfig> all) {
        List<String> command = new ArrayList<>(List.of(program().orElseThrow()));
        command.addAll(arguments());
        if (!settings.get(MaelstromProvider.KEEP_DISK)) {
            clearDirectory(Path.of(site.dataDirectory()));
        }
        List<Node> nodes = all.stream().map(NodeConfig::node).toList();
        bus.nodes(nodes);
        dataDirectories.add(Path.of(site.dataDirectory()));
        return new LaunchSpec(
                command,
                Map.of("SCHISM_DATA", site.dataDirectory()),
                List.of(),
                Optional.of(process -> running.put(site.node(), streams(site, process, nodes))));
    }

    private Optional<String> program() {
        return options.program().map(name -> Scripts.resolve(name, Path.of(".")));
    }

    private void clearDirectory(Path directory) {
        try {
            if (!cleared.containsKey(directory)) {
                cleared.put(directory, Owned.reserve(Files.createDirectories(directory)));
            }
            var _ = cleared.get(directory).clear();
        } catch (IOException e) {
            throw new FaultException("cannot clear " + directory + ": " + e.getMessage(), e);
        }
    }

    /**
     * Splits the arguments setting into the program's arguments. Values from {@code --arg} may contain spaces, so they
     * are stored separated by newlines. A setting without newlines is split at any whitespace.
     */
    private List<String> arguments() {
        String text = settings.get(MaelstromProvider.ARGUMENTS);
        return text.isBlank() ? List.of() : List.of(text.split(text.contains("\n") ? "\n" : "\\s+"));
    }

    private NodeStreams streams(NodeConfig site, Process process, List<Node> nodes) {
        List<String> names = nodes.stream().map(Node::name).toList();
        Map<String, Map<String, ?>> handshake = new LinkedHashMap<>();
        handshake.put("init", Map.of("node_id", site.node().name(), "node_ids", names));
        if (options.workload().equals(MaelstromWorkloads.BROADCAST)) {
            handshake.put(
                    "topology",
                    Map.of("topology", settings.get(MaelstromProvider.TOPOLOGY).neighbours(names)));
        }
        return new NodeStreams(
                site.node().name(),
                process,
                bus,
                Path.of(site.logDirectory()).resolve("output.log"),
                settings.get(MaelstromProvider.LOG_STDERR)
                        ? line -> options.progress().accept(site.node() + ": " + line)
                        : line -> {},
                handshake);
    }

    @Override
    public boolean knowsLeader() {
        return false;
    }

    @Override
    public boolean findsLeader() {
        return true;
    }

    /**
     * Guesses the leader: the healthy node that has sent the most messages since the previous call. A leader sends to
     * every peer, while followers only reply to the leader.
     */
    @Override
    public synchronized Optional<Node> leader(Environment environment, Duration deadline) {
        Map<Node, Long> sentCounts = new HashMap<>();
        environment.nodes().forEach(node -> sentCounts.put(node, bus.sentBy(node)));
        Optional<Node> busiest = environment.nodes().stream()
                .filter(this::isReady)
                .max(Comparator.comparingLong(
                        node -> sentCounts.getOrDefault(node, 0L) - previousSentCounts.getOrDefault(node, 0L)));
        previousSentCounts = sentCounts;
        return busiest;
    }

    @Override
    public boolean ready(ClientContext context) {
        return isReady(context.node());
    }

    @Override
    public boolean storesData() {
        return dataDirectories.stream()
                .map(directory -> directory.toFile().list())
                .anyMatch(files -> files != null && files.length > 0);
    }

    @Override
    public List<String> notes() {
        return raft.map(RaftTap::notes).orElse(List.of());
    }

    @Override
    public void observeRaft(Consumer<RaftEvent> events) {
        observer = events;
    }

    @Override
    public boolean isReady(Node node) {
        NodeStreams streams = running.get(node);
        return streams != null && streams.ready();
    }

    @Override
    public Optional<String> fatalError(Node node) {
        NodeStreams streams = running.get(node);
        return streams == null ? Optional.empty() : streams.fatalError();
    }

    /** Replaces the environment's network, which the nodes do not use, with the simulated one. */
    @Override
    public void addControls(Environment environment, Controls.Builder controls) {
        controls.add(NetworkControl.class, bus.links());
    }

    @Override
    public Set<Class<?>> capabilities() {
        return Set.of(NodeClient.class);
    }

    @Override
    public Session connect(ClientContext context) {
        NodeClient client = new NodeClient(bus, context.node().name(), context.timeout());
        return new CompositeSession(client::close, client);
    }

    @Override
    public void steer(LongSupplier clock, Router router) {
        driver = new RaftTap.Driver(clock, Optional.of(router), router::observe);
        bus.historyBegins(clock.getAsLong());
    }

    @Override
    public CompletableFuture<Operation> request(Operation invocation) {
        NodeClient client = new NodeClient(bus, Objects.requireNonNull(invocation.node()), Duration.ZERO);
        Object key = Objects.requireNonNull(invocation.key());
        if (invocation.f().equals("write")) {
            return client.submit("write", Map.of("key", key, "value", Objects.requireNonNull(invocation.value())))
                    .thenApply(response -> response.is("write_ok")
                            ? invocation.withType(Operation.Type.OK)
                            : unserved(invocation, Operation.Type.INFO, response));
        }
        return client.submit("read", Map.of("key", key))
                .thenApply(response -> response.is("read_ok") || response.error() == ErrorCodes.KEY_DOES_NOT_EXIST
                        ? invocation.withType(Operation.Type.OK).withCall("read", response.value("value"))
                        : unserved(invocation, Operation.Type.FAIL, response));
    }

    private static Operation unserved(Operation call, Operation.Type type, NodeClient.NodeResponse response) {
        String error = ProtocolViolations.excerpt(response.body().toString());
        return new Operation(
                call.index(),
                call.time(),
                call.process(),
                type,
                call.f(),
                call.key(),
                call.value(),
                error,
                call.node());
    }

    @Override
    public void attach(Run run) {
        driver = new RaftTap.Driver(run.events()::nanos, Optional.empty(), event -> observer.accept(event));
        run.events()
                .subscribeDirect(
                        HistoryStarted.class,
                        started -> bus.historyBegins(run.events().nanos()));
        bus.violations()
                .onRefusal(message ->
                        run.events().publish(new InputRefused(run.events().nanos(), message)));
    }

    @Override
    public boolean restartsAfterCrash() {
        return false;
    }

    @Override
    public List<Checker> finish() {
        raft.ifPresent(RaftTap::close);
        bus.close();
        return List.of(
                new ProtocolChecker(
                        bus.violations().all(), bus.interNodeMessages(), bus.lost(), bus.unresponsiveNodes()),
                new SuccessRateChecker(settings.get(MaelstromProvider.AVAILABILITY), bus.blockedRequests()));
    }
}
