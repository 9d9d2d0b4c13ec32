package io.schism.external.internal;

import io.schism.api.environment.Endpoint;
import io.schism.api.environment.Environment;
import io.schism.api.environment.Launcher;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.environment.UnsupportedNetwork;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A running cluster, known only by its client addresses. Starts and stops nothing, and refuses every fault. */
final class ExternalEnvironment implements Environment, ProcessControl {
    private static final String NO_FAULTS = "Schism injects no faults into a running cluster; use --env local";

    private final List<Node> nodes;
    private final List<Endpoint> endpoints;
    private final Consumer<String> progress;

    ExternalEnvironment(List<Node> nodes, List<Endpoint> endpoints, Consumer<String> progress) {
        this.nodes = nodes;
        this.endpoints = endpoints;
        this.progress = progress;
    }

    @Override
    public String name() {
        return ExternalProvider.NAME;
    }

    @Override
    public List<Node> nodes() {
        return nodes;
    }

    @Override
    public List<NodeConfig> nodeConfigs() {
        return List.of();
    }

    @Override
    public void start(Launcher launcher) {
        progress.accept(
                nodes.stream().map(node -> node + " is " + endpoint(node)).collect(Collectors.joining(", ")));
    }

    private Endpoint endpoint(Node node) {
        return endpoints.get(nodes.indexOf(node));
    }

    @Override
    public InetSocketAddress clientAddress(Node node) {
        return endpoint(node).address();
    }

    @Override
    public ProcessControl processes() {
        return this;
    }

    @Override
    public NetworkControl network() {
        return new UnsupportedNetwork(NO_FAULTS);
    }

    @Override
    public Optional<ClockControl> clocks() {
        return Optional.empty();
    }

    @Override
    public String logTail(Node node, int lines) {
        return "(not available; see the log of " + endpoint(node) + ")";
    }

    /** Returns {@code RUNNING}, because a member that does not respond may return at any time. */
    @Override
    public State state(Node node) {
        return State.RUNNING;
    }

    @Override
    public Optional<Long> pid(Node node) {
        return Optional.empty();
    }

    @Override
    public void kill(Node node) {
        throw new FaultException(NO_FAULTS);
    }

    @Override
    public void terminate(Node node) {
        throw new FaultException(NO_FAULTS);
    }

    @Override
    public void start(Node node) {}

    @Override
    public void pause(Node node) {
        throw new FaultException(NO_FAULTS);
    }

    @Override
    public void resume(Node node) {}

    @Override
    public void close() {}
}
