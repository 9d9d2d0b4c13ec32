package io.schism.core.spi.run;

import io.schism.api.environment.Environment;
import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.UsageException;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.core.internal.cause.Causes;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.protocol.MessageGate;
import io.schism.core.spi.recording.InterimVerdict;
import io.schism.core.spi.recording.RunRecording;
import io.schism.nemesis.control.ClusterView;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.run.Nemesis;
import io.schism.results.RoleChange;
import io.schism.results.spi.ApplicationEvents;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.store.RunDirectory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;

/**
 * The cluster of a run whose workload has started; see {@link TestRun#cluster}. Once the run has left
 * {@link RunProgress.Phase#FINAL_READS}, its nodes are gone. Thread-safe.
 */
public final class LiveCluster {
    private final RunContext run;
    private final Deployment deployment;
    private final RunRecording recording;
    private final Nemesis nemesis;
    private final List<PlannedFault> onInstances = new CopyOnWriteArrayList<>();

    LiveCluster(RunContext run, Deployment deployment, RunRecording recording, Nemesis nemesis) {
        this.run = run;
        this.deployment = deployment;
        this.recording = recording;
        this.nemesis = nemesis;
    }

    /** Returns the environment, for observing the nodes. Faults must go through {@link #inject} to be recorded. */
    public Environment environment() {
        return deployment.environment();
    }

    /** Returns the node with a name, or throws a {@link UsageException}. */
    public Node member(String name) {
        List<Node> nodes = environment().nodes();
        return nodes.stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow(
                        () -> new UsageException("node (" + name + ") is not in the cluster; use one of " + nodes));
    }

    /** Returns where clients reach a node, or throws an {@link IllegalStateException} if that is not known. */
    public InetSocketAddress clientAddress(String node) {
        InetSocketAddress address = environment().clientAddress(member(node));
        if (address.isUnresolved()) {
            throw new IllegalStateException(
                    "the client port of " + node + " is not known; expose it, or ask your cluster for the address");
        }
        return address;
    }

    /** Returns the messages that faults hold, to inspect them or to settle them one by one. */
    public MessageGate messages() {
        return deployment.messages();
    }

    /** Returns the leader at which a fault would be aimed now, or empty if there is none or it cannot be told. */
    public Optional<Node> leader() {
        ClusterView view = deployment.controls().cluster();
        return view.rolesUnsupportedReason().isEmpty() ? view.leader() : Optional.empty();
    }

    /** Returns the system under test. */
    public Database system() {
        return run.system();
    }

    /** Returns how the run was configured. */
    public RunConfiguration configuration() {
        return run.configuration();
    }

    /** Returns the parameters of the run. */
    public RunInfo info() {
        return recording.info;
    }

    /** Returns the run directory. */
    public RunDirectory directory() {
        return recording.directory;
    }

    /** Returns the faults so far, ordered by id. */
    public List<FaultPeriod> faults() {
        return recording.cluster.faults();
    }

    /** Returns the role changes so far, in chronological order. */
    public List<RoleChange> roles() {
        return recording.cluster.roles();
    }

    /** Returns the nanoseconds since the start of the run. */
    public long nanos() {
        return run.events().nanos();
    }

    /**
     * Checks the history so far again, to obtain the evidence of a violation before the run ends. Pending operations
     * count as indeterminate. Blocks for as long as the checkers take, and does not affect the run's verdict.
     *
     * @param verdict names the checkers to run, those that have found a violation
     * @return the run so far with the result of those checkers; empty if the history is no longer in memory
     */
    public Optional<RunRecord> explain(InterimVerdict verdict) {
        if (!recording.recorder.inMemory()) {
            return Optional.empty();
        }
        DatabaseProvider system = run.configuration().system();
        RunRecord soFar = recording.checkSoFar(verdict.violated(), system).record();
        return Optional.of(soFar.withCause(Causes.ofFirst(soFar, KnownBugs.of(system))));
    }

    /** Returns why {@link #inject} would reject a fault, with a hint, or empty if it accepts it. */
    public Optional<String> unavailableReason(String family, String variant) {
        return run.planning().unavailableReason(family, variant, deployment.controls());
    }

    /**
     * Injects a fault into an {@linkplain TestRun#interactive interactive} run; see {@link Nemesis#inject}.
     *
     * @return the id of the fault
     * @throws UsageException if the fault is unavailable or a parameter is invalid
     * @throws IllegalStateException if the workload has ended
     */
    public int inject(String family, String variant, Map<String, String> parameters) {
        unavailableReason(family, variant).ifPresent(reason -> {
            throw new UsageException(reason);
        });
        return nemesis.inject(family, variant, parameters);
    }

    /**
     * Records a fault on an instance of the user's application, which has been verified and healed. It exempts no node
     * from a check.
     *
     * @param kind such as {@code partition}
     * @param evidence describes the measurement that verified it
     */
    public void recordOnInstance(String kind, String evidence, ApplicationEvents.Event fault) {
        int id = nemesis.nextId();
        Duration begun = Duration.ofNanos(fault.timeNanos());
        PlannedFault planned = new PlannedFault(
                id,
                begun,
                Duration.ofNanos(fault.end()).minus(begun),
                ApplicationEvents.FAULT_FAMILY,
                kind,
                id,
                Map.of());
        String name = fault.instance() + ": " + fault.text();
        BiConsumer<Long, FaultEvent.Details> log =
                (time, what) -> recording.faults.log(new FaultEvent(planned, time, name, List.of(), what));
        log.accept(
                fault.timeNanos(),
                new FaultEvent.Begun(
                        Duration.ZERO, Duration.ZERO, FaultEvent.Before.UNKNOWN, List.of(), List.of(), List.of()));
        log.accept(fault.timeNanos(), new FaultEvent.Evidence(true, evidence, Map.of()));
        log.accept(fault.end(), new FaultEvent.Healed(Duration.ZERO, 1));
        onInstances.add(planned);
    }

    /** Returns the faults that have been {@linkplain #recordOnInstance recorded on instances}. */
    List<PlannedFault> faultsOnInstances() {
        return List.copyOf(onInstances);
    }

    /** Starts healing a fault that {@link #inject} returned. Does nothing if it has ended. */
    public void heal(int id) {
        nemesis.heal(id);
    }

    /** Starts healing all faults that {@link #inject} has injected so far. */
    public void healAll() {
        nemesis.healAll();
    }
}
