package io.schism.core.spi.run;

import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.provider.OwnEnvironment;
import io.schism.api.spi.admin.Readiness;
import io.schism.api.spi.client.AdapterException;
import io.schism.api.spi.environment.AwaitsNodes;
import io.schism.api.spi.environment.Placement;
import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent.ProcessExited;
import io.schism.api.spi.event.RunEvent.ProcessStarting;
import io.schism.api.spi.event.RunExtension;
import io.schism.api.spi.storage.DeclaredStorage;
import io.schism.api.spi.storage.Storage;
import io.schism.api.system.Database;
import io.schism.api.system.ElectionTimeout;
import io.schism.api.system.Leadership;
import io.schism.api.system.Lifecycle;
import io.schism.base.InputException;
import io.schism.base.spi.input.Durations;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Checker;
import io.schism.checkers.UsageException;
import io.schism.checkers.raft.RaftEvent;
import io.schism.core.internal.event.EventBus;
import io.schism.core.internal.faults.FaultPlanning;
import io.schism.core.internal.replica.ReplicaWatch;
import io.schism.core.internal.replica.RoleWatch;
import io.schism.core.internal.supervisor.IncidentLog;
import io.schism.core.internal.supervisor.LinkageWatch;
import io.schism.core.internal.supervisor.ResourceWatch;
import io.schism.core.internal.supervisor.Supervisor;
import io.schism.core.spi.options.Environments;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.protocol.MessageGate;
import io.schism.core.spi.protocol.ProtocolExtension;
import io.schism.core.spi.recording.HarnessFailed;
import io.schism.core.spi.run.RunProgress.Phase;
import io.schism.nemesis.control.AdminControl;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import io.schism.workloads.spi.client.Replica;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The nodes of a run and the sources that observe them, from setup to teardown. Not thread-safe. */
final class Deployment implements AutoCloseable {
    private final RunContext run;
    private final RunConfiguration configuration;
    private final Database system;
    private final EventStream events;
    private final RunDirectory directory;
    /** What to stop after the nodes, latest first. */
    private final Deque<Runnable> sources = new ArrayDeque<>();

    private @Nullable Environment environment;
    private @Nullable Controls controls;
    private @Nullable ProtocolExtension protocol;
    private List<Checker> systemCheckers = List.of();
    private boolean prepared;
    private String faults = "";
    private Duration startTime = Duration.ZERO;

    Deployment(RunContext run, RunDirectory directory) {
        this.run = run;
        this.configuration = run.configuration();
        this.system = run.system();
        this.events = run.events();
        this.directory = directory;
    }

    /**
     * Creates the environment, attaches the extensions, and prepares the faults.
     *
     * @param raftObserver see {@link TestRun#observeRaft}
     */
    void prepare(Consumer<RaftEvent> raftObserver) {
        FaultPlanning planning = run.planning();
        boolean disks = planning.needs().contains(Control.DISKS)
                || (configuration.placement() == Placement.PROCESSES
                        && ProtocolExtension.needsDisks(configuration, system));
        boolean proxied =
                ProtocolExtension.decodes(configuration, system) && !Environments.rulesOutProxy(planning.needs());
        environment = Environments.create(configuration, system, directory.path(), disks, proxied, run.progressLog());
        protocol = new ProtocolExtension(configuration, environment, system, raftObserver);
        controls = planning.controls(environment, system, protocol.gate());
        Leadership.of(system).observe(controls.cluster());
        controls.processes()
                .observe(this::starting, node -> events.publish(new ProcessExited(events.nanos(), node, true)));
        faults = planning.prepare(controls, directory.path(), run.progressLog());
        Stream.of(environment, system)
                .filter(RunExtension.class::isInstance)
                .map(RunExtension.class::cast)
                .forEach(this::attach);
        followStorage(environment);
        attach(protocol);
        run.events().addBacklog(protocol::behind);
        configuration.plugins().services(RunExtension.class).forEach(this::attach);
        environment.prepare(planning.needs());
        Lifecycle.of(system).prepare(environment, directory.path());
        prepared = true;
    }

    /** Makes the nodes lose the data that their storage does not keep. */
    private void followStorage(Environment environment) {
        List<Storage> declared =
                configuration.get(TestKey.STORAGE).stream().map(Storage::parse).toList();
        if (environment instanceof DeclaredStorage.Owner owner) {
            List<Node> nodes = environment.nodes();
            for (int i = 0; i < nodes.size() && !declared.isEmpty(); i++) {
                owner.storage().declare(nodes.get(i), declared.get(i < declared.size() ? i : 0));
            }
            owner.storage().attach(events);
        } else if (!declared.isEmpty()) {
            throw new UsageException("--storage needs nodes that Schism creates; omit it");
        }
    }

    /** Returns a phrase that describes the faults, such as {@code with 5 faults}. */
    String describeFaults() {
        return faults;
    }

    private void attach(RunExtension extension) {
        extension.attach(new RunExtension.Run(events, environment(), system, directory.path()));
        sources.push(extension::detach);
    }

    private void starting(Node node) {
        events.publish(new ProcessStarting(events.nanos(), node));
    }

    /**
     * Starts the nodes and waits until they are ready. Fits the faults again if the nodes turn out to have another
     * election timeout, to report no leader, to send no Raft messages that can be decoded, or to deny maintenance.
     */
    void start() {
        Environment environment = environment();
        Consumer<String> progressLog = run.progressLog();
        String verb = configuration.endpoints().isEmpty() ? "starting " : "connecting to ";
        progressLog.accept(verb + system.name() + " on " + Formats.count(configuration.nodes(), "node") + " ("
                + environment.name() + ")");
        if (configuration.endpoints().isEmpty()) {
            environment.nodes().forEach(this::starting);
        }
        Optional<Duration> assumedTimeout = ElectionTimeout.of(system);
        boolean assumedLeader = Leadership.of(system).findsLeader();
        boolean assumedMessages = messages().unsupportedReason().isEmpty();
        List<Optional<String>> assumedAdmin = adminObstacles();
        environment.start(system);
        startTime = environment instanceof AwaitsNodes waited ? waited.awaitedStart() : Duration.ZERO;
        Node leader = timed(() -> Optional.of(awaitReady())).orElseThrow();
        protocol().observeImages(environment.imageIds());
        protocol().observePrograms(environment);
        boolean knewLeader = Leadership.of(system).knowsLeader();
        Lifecycle.of(system)
                .setUp(
                        environment,
                        timed(() -> protocol().awaitUnreportedLeader(startTime)).orElse(leader),
                        configuration.readyTimeout());
        if (!knewLeader && Leadership.of(system).knowsLeader()) {
            // The set-up has created what has a leader, such as a stream.
            leader = Readiness.await(environment, system, configuration.readyTimeout());
        }
        Optional<Node> onWire = timed(() -> protocol().awaitRecognition(startTime, progressLog));
        Optional<Node> known = Leadership.of(system).knowsLeader() ? Optional.of(leader) : onWire;
        progressLog.accept(known.map(node -> "ready, leader is " + node).orElse("ready"));
        Lifecycle.of(system).warmUp(environment);
        Optional<Duration> timeout = ElectionTimeout.of(system);
        boolean otherTimeout = !timeout.equals(assumedTimeout);
        if (otherTimeout) {
            timeout.ifPresent(actual -> progressLog.accept("the election timeout is " + Durations.format(actual)));
        }
        // A cluster that starts itself may name its leader only later.
        boolean noLeader = assumedLeader
                && !Leadership.of(system).findsLeader()
                && !(configuration.system() instanceof OwnEnvironment);
        boolean noMessages = assumedMessages && messages().unsupportedReason().isPresent();
        if (otherTimeout || noLeader || noMessages || !adminObstacles().equals(assumedAdmin)) {
            fitFaults();
        }
    }

    /** Adds a wait for the leader to the start time, unless it finds none and so has only run out. */
    private Optional<Node> timed(Supplier<Optional<Node>> wait) {
        long since = System.nanoTime();
        Optional<Node> leader = wait.get();
        if (leader.isPresent()) {
            startTime = startTime.plusNanos(System.nanoTime() - since);
        }
        return leader;
    }

    /** Returns how long the launched nodes took to become ready and to elect a leader. */
    Duration startTime() {
        return startTime;
    }

    /** Prepares the faults again, for what has been learned about the cluster. */
    void fitFaults() {
        faults = run.planning().prepare(controls(), directory.path(), run.progressLog());
    }

    private List<Optional<String>> adminObstacles() {
        return controls().find(Control.ADMINISTRATION).stream()
                .flatMap(admin -> Stream.of(AdminControl.Action.values()).map(admin::unsupportedReason))
                .toList();
    }

    /** Returns the leader. A client program that has never worked is the user's mistake, whatever the nodes do. */
    private Node awaitReady() {
        try {
            return Readiness.await(environment(), system, configuration.readyTimeout());
        } catch (EnvironmentException e) {
            Lifecycle lifecycle = Lifecycle.of(system);
            environment().nodes().stream()
                    .filter(node -> lifecycle
                            .clientFailure(node, configuration.readyTimeout())
                            .isPresent())
                    .flatMap(node -> lifecycle.fatalError(node).stream())
                    .findFirst()
                    .ifPresent(reason -> {
                        throw new AdapterException(reason);
                    });
            throw e;
        }
    }

    /** Lets the system examine its recovered cluster. */
    void inspect() {
        Lifecycle.of(system).inspect(environment());
    }

    Environment environment() {
        return Objects.requireNonNull(environment);
    }

    Controls controls() {
        return Objects.requireNonNull(controls);
    }

    /** Returns what the environment and the traffic show about the software, as {@code run.json} records it. */
    Map<String, String> versions() {
        return protocol().versions();
    }

    MessageGate messages() {
        return protocol().gate();
    }

    private ProtocolExtension protocol() {
        return Objects.requireNonNull(protocol);
    }

    /** Publishes log lines and role changes until the nodes have stopped. */
    void watchLogs() {
        sources.push(RoleWatch.start(system, environment(), events)::close);
        protocol().publishRoles(environment(), events);
    }

    ResourceWatch watchResources() {
        return ResourceWatch.start(environment(), events, configuration.get(TestKey.TRACK_HEAP));
    }

    /** Starts polling the status of the nodes. Returns null if the system does not support {@link Replica}. */
    @Nullable ReplicaWatch watchReplicas() {
        return system.capabilities().contains(Replica.class)
                ? ReplicaWatch.start(
                        system, environment(), events, configuration.get(TestKey.PRELOAD), configuration.sweeps())
                : null;
    }

    Supervisor supervise(IncidentLog incidents, LinkageWatch linkage) {
        return Supervisor.start(environment(), system, controls(), incidents, events, linkage::tolerates);
    }

    /** Returns the checkers that the system added when this was closed. */
    List<Checker> systemCheckers() {
        return systemCheckers;
    }

    /**
     * Cleans up after a failure during setup. Removes the run directory after a stop request, and if {@link #prepare}
     * rejected an option. After any other failure, it may hold the evidence.
     *
     * @throws EnvironmentException after a stop request, whose interrupt most likely caused the failure
     */
    void abandon(Throwable failure) {
        try (EventBus stream = run.events()) {
            close();
        }
        if (failure instanceof AdapterException adapter) {
            AtomicFile.write(directory.adapterErrorFile(), adapter.getMessage() + "\n" + adapter.adapterTrace());
        }
        boolean stopped = run.progress().stopped();
        if (stopped || (failure instanceof InputException && !prepared)) {
            RunStore.at(configuration.runs()).discard(directory);
        }
        if (stopped) {
            throw new EnvironmentException("stopped before the cluster was ready; there is nothing to check", failure);
        }
    }

    /** Removes the nodes, even after an interrupt, and then stops the sources. */
    @Override
    public void close() {
        boolean interrupted = Thread.interrupted();
        try {
            if (environment != null) {
                tearDown(environment);
            }
            for (Runnable stop : sources) {
                try {
                    stop.run();
                } catch (RuntimeException | Error failure) {
                    run.abort(failure);
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
            // Removes what the run left in a running cluster, and closes recordings that may explain a failure.
            systemCheckers = Lifecycle.of(system).finish();
        }
    }

    private void tearDown(Environment environment) {
        environment.lossReason().ifPresent(run.problems()::environmentLost);
        environment.internalFailure().ifPresent(failure -> HarnessFailed.publish(events, failure));
        run.progress().enter(Phase.STOPPING);
        try {
            environment.close();
        } catch (RuntimeException e) {
            // Report a teardown failure without losing the verdict.
            run.progressLog().andThen(events::note).accept("teardown failed: " + e.getMessage());
        }
    }
}
