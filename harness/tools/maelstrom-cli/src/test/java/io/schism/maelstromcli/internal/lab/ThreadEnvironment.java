package io.schism.maelstromcli.internal.lab;

import io.schism.api.environment.DoctorCheck;
import io.schism.api.environment.Environment;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.Launcher;
import io.schism.api.environment.NodeConfig;
import io.schism.api.environment.provider.EnvironmentRequest;
import io.schism.api.spi.environment.EnvironmentProvider;
import io.schism.api.spi.environment.Placement;
import io.schism.api.spi.environment.UnsupportedNetwork;
import io.schism.core.spi.plugin.Plugins;
import io.schism.maelstromcli.internal.lab.SampleRaft.Bug;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The only environment of this module's tests. Each node is a {@link SampleRaftProcess}; the program names its bug. */
final class ThreadEnvironment implements Environment, ProcessControl {
    private static final String NAME = "threads";

    private final EnvironmentRequest request;
    private final Map<Node, SampleRaft.Storage> storage = new ConcurrentHashMap<>();
    private final Map<Node, Process> running = new ConcurrentHashMap<>();

    private ThreadEnvironment(EnvironmentRequest request) {
        this.request = request;
    }

    static RaftLab lab(Bug bug, Path runs) {
        return lab(bug, runs, Duration.ofMinutes(2));
    }

    static RaftLab lab(Bug bug, Path runs, Duration timeLimit) {
        return new RaftLab(Plugins.installed(), new RaftLab.Setup(bug.name(), Map.of(), timeLimit, runs, List.of()));
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public List<Node> nodes() {
        return request.nodes();
    }

    @Override
    public List<NodeConfig> nodeConfigs() {
        return nodes().stream().map(this::config).toList();
    }

    /** The log is in the data directory, so the lab sees that the node stores data. */
    private NodeConfig config(Node node) {
        String directory =
                request.directory().resolve("nodes").resolve(node.name()).toString();
        return new NodeConfig(node, "", 0, 0, "", directory, directory, OptionalInt.empty(), List.of());
    }

    @Override
    public void start(Launcher launcher) {
        nodes().forEach(this::start);
    }

    @Override
    public void start(Node node) {
        try {
            Files.createDirectories(Path.of(config(node).dataDirectory()));
            LaunchSpec launch = request.database().launch(config(node), nodeConfigs());
            Process process = new SampleRaftProcess(
                    Bug.valueOf(launch.command().get(0)),
                    storage.computeIfAbsent(node, first -> new SampleRaft.Storage()));
            running.put(node, process);
            launch.stdioHandler().orElseThrow().accept(process);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public State state(Node node) {
        Process process = running.get(node);
        return process != null && process.isAlive() ? State.RUNNING : State.DEAD;
    }

    @Override
    public Optional<Long> pid(Node node) {
        return Optional.empty();
    }

    @Override
    public void kill(Node node) {
        Optional.ofNullable(running.remove(node)).ifPresent(Process::destroy);
    }

    @Override
    public void terminate(Node node) {
        kill(node);
    }

    @Override
    public void pause(Node node) {
        throw new AssertionError("the lab pauses no node");
    }

    @Override
    public void resume(Node node) {}

    @Override
    public InetSocketAddress clientAddress(Node node) {
        return InetSocketAddress.createUnresolved(node.name(), 0);
    }

    @Override
    public ProcessControl processes() {
        return this;
    }

    @Override
    public NetworkControl network() {
        return new UnsupportedNetwork("the lab routes the messages");
    }

    @Override
    public Optional<ClockControl> clocks() {
        return Optional.empty();
    }

    @Override
    public String logTail(Node node, int lines) {
        return "";
    }

    @Override
    public void close() {
        nodes().forEach(this::kill);
    }

    /** Listed in {@code META-INF/services}. */
    public static final class Provider implements EnvironmentProvider {
        @Override
        public String name() {
            return NAME;
        }

        @Override
        public Placement placement() {
            return Placement.PROCESSES;
        }

        @Override
        public Environment create(EnvironmentRequest request) {
            return new ThreadEnvironment(request);
        }

        @Override
        public List<DoctorCheck> check(List<String> hosts) {
            return List.of();
        }

        @Override
        public Optional<String> clean(Optional<String> run, List<String> hosts, Consumer<String> progress) {
            return Optional.empty();
        }
    }
}
