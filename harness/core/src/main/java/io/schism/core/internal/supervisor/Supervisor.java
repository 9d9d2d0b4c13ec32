package io.schism.core.internal.supervisor;

import io.schism.api.environment.Environment;
import io.schism.api.environment.InternalFailure;
import io.schism.api.spi.admin.NodeLinkage;
import io.schism.api.spi.admin.NodePoll;
import io.schism.api.spi.admin.Readiness;
import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent.ProcessExited;
import io.schism.api.spi.event.RunEvent.RestartFailed;
import io.schism.api.spi.process.CrashReport;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.api.system.Lifecycle;
import io.schism.base.spi.linkage.LinkageLog;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.history.Exemption;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Hazard;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.MembershipControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.control.ProcessExit;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.spi.StartRefusedException;
import io.schism.nemesis.spi.thread.Uninterrupted;
import io.schism.results.spi.run.Incident;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * Watches the processes of a run, in any environment. Each exit that the nemesis did not cause is recorded, as one of:
 *
 * <ul>
 *   <li>excused, if the node was exposed to a {@link Hazard} that explains the exit;
 *   <li>inconclusive, if the machine, the harness or a linkage error may have caused it, or if nothing links it to
 *       the hazard;
 *   <li>a lost member, if the node has left the cluster;
 *   <li>a failed restart, if the node keeps exiting without becoming ready;
 *   <li>a crash otherwise.
 * </ul>
 *
 * <p>Only then is the node restarted, so that one crash does not hide what the rest of the run can find. Thread-safe.
 */
public final class Supervisor implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    /** Bounds the wait for one inspection, because a container engine may hang. */
    private static final Duration INSPECTION_TIMEOUT = Duration.ofSeconds(30);

    /** How far back the load of the machine can explain a process that exits with a timeout. */
    private static final Duration LOAD_WINDOW = Duration.ofSeconds(30);

    /** The number of exits in a row, without becoming ready in between, after which a node is left dead. */
    private static final int MAX_ATTEMPTS = 3;

    /** The number of crashes that are recorded per node and signature. */
    private static final int MAX_REPEATS = 20;

    private static final String STAYS_DOWN =
            "; it started while a name did not resolve, and stays down without a policy such as restart: always";

    final Environment environment;
    final Database system;
    final Controls controls;
    final IncidentLog incidents;
    final StopExemptions exemptions;
    final MachineLoad load = new MachineLoad();

    private final EventStream events;
    private final long origin;
    private final ScheduledExecutorService inspector =
            Executors.newSingleThreadScheduledExecutor(DaemonThread.named("schism-supervisor"));
    private final ScheduledExecutorService sampler =
            Executors.newSingleThreadScheduledExecutor(DaemonThread.named("schism-load"));
    private final Set<Node> lostMembers = ConcurrentHashMap.newKeySet();
    private final Map<Node, Exemption> removals = new ConcurrentHashMap<>();

    /** The nodes that have crashed and not been ready since, with the build that an upgrade had given them. */
    private final Map<Node, Optional<String>> crashed = new ConcurrentHashMap<>();

    private final AtomicLong restarts = new AtomicLong();

    /** The nodes that have exited and not been ready since, with their unexcused exits. Confined to the inspector. */
    private final Map<Node, Integer> attempts = new HashMap<>();

    /** The number of failures by node and anomaly. Confined to the inspector. */
    private final Map<List<String>, Integer> repeats = new HashMap<>();

    private volatile Predicate<String> toleratedLinkageErrors = error -> false;
    private volatile boolean closed;

    Supervisor(Environment environment, Database system, Controls controls, IncidentLog incidents, EventStream events) {
        this.environment = environment;
        this.system = system;
        this.controls = controls;
        this.incidents = incidents;
        this.events = events;
        this.origin = System.nanoTime() - events.nanos();
        this.exemptions = new StopExemptions(controls, origin);
    }

    /** Starts to watch a cluster that is ready. */
    public static Supervisor start(
            Environment environment,
            Database system,
            Controls controls,
            IncidentLog incidents,
            EventStream events,
            Predicate<String> toleratedLinkageErrors) {
        Supervisor supervisor = new Supervisor(environment, system, controls, incidents, events);
        supervisor.tolerate(toleratedLinkageErrors);
        incidents.watched(environment.nodeConfigs().size());
        var unusedSamples = supervisor.sampler.scheduleWithFixedDelay(
                () -> supervisor.load.record(supervisor.now(), MachineLoad.pressure()), 0, 1, TimeUnit.SECONDS);
        var unusedPolls = supervisor.inspector.scheduleWithFixedDelay(
                supervisor::poll, 0, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        return supervisor;
    }

    /** Keeps the linkage errors that a watch {@linkplain LinkageWatch#tolerates tolerates} from hiding a crash. */
    void tolerate(Predicate<String> linkageErrors) {
        toleratedLinkageErrors = linkageErrors;
    }

    /** Returns the nanoseconds since the start of the run. */
    long now() {
        return System.nanoTime() - origin;
    }

    /** Returns how often this supervisor has tried to restart a node. */
    long restarts() {
        return restarts.get();
    }

    private void poll() {
        try {
            inspect();
        } catch (RuntimeException | LinkageError e) {
            // The environment keeps its exits for the next poll, and close() reports an error that persists.
        }
    }

    /** Records new exits, and restarts the nodes that have exited. */
    void inspect() {
        recordExits();
        List<Node> recovering = List.copyOf(attempts.keySet());
        if (!recovering.isEmpty()) {
            recovering.forEach(this::restart);
            Set<Node> recovered = ready(recovering, PROBE_TIMEOUT);
            attempts.keySet().removeAll(recovered);
            crashed.keySet().removeAll(recovered);
        }
        List<Node> resolving = environment.nodes().stream()
                .filter(node -> exemptions.mayFailToResolve(node)
                        && environment.processes().state(node) == State.RUNNING)
                .toList();
        if (!resolving.isEmpty()) {
            long probed = System.nanoTime();
            ready(resolving, PROBE_TIMEOUT).forEach(node -> exemptions.served(node, probed));
        }
    }

    /** Records new exits and restarts every dead node, including those that the nemesis failed to start. */
    void restartDeadNodes() {
        var unusedProblem = onInspector(() -> {
            recordExits();
            environment.nodes().forEach(this::restart);
        });
    }

    private void recordExits() {
        if (closed || environment.lossReason().isPresent()) {
            return;
        }
        List<ProcessExit> exits = new ArrayList<>(Lifecycle.of(system).takeExits());
        try {
            exits.addAll(environment.processes().takeExits());
        } finally {
            Optional<String> broken = environmentProblem();
            exits.forEach(exit -> record(ExitDiagnosis.of(exit), broken));
        }
    }

    /** Returns why the environment can no longer be trusted, if so. */
    Optional<String> environmentProblem() {
        return environment.lossReason().or(() -> environment.internalFailure().map(InternalFailure::message));
    }

    private void record(ExitDiagnosis diagnosis, Optional<String> environmentProblem) {
        ProcessExit exit = diagnosis.exit();
        Node node = exit.node();
        long time = Math.max(0, exit.noticedAt() - origin);
        String message = diagnosis.describe(time) + describeBuild(node);
        boolean member = exit.companion().isEmpty() && environment.nodes().contains(node);
        if (exit.companion().isEmpty()) {
            events.publish(new ProcessExited(time, node, false));
        }
        Optional<Exemption> exemption = exemptions.forExit(diagnosis);
        int attempt = member ? attempts.merge(node, exemption.isPresent() ? 0 : 1, Integer::sum) : 1;
        if (member && StopExemptions.explains(Hazard.MEMBERSHIP_CHANGE, diagnosis)) {
            Optional<Exemption> removal = exemption.isPresent() ? Optional.empty() : exemptions.forAbsence(node);
            Optional<Boolean> stillMember = removal.flatMap(_ -> isMember(node));
            // Without a quorum, there is no way to tell whether the removal took effect.
            exemption = exemption.or(() -> removal.filter(_ -> !stillMember.orElse(false)));
            removal.filter(_ -> !stillMember.orElse(true)).ifPresent(confirmed -> removals.put(node, confirmed));
        }
        Optional<String> doubt = environmentProblem
                .or(diagnosis::machineCause)
                .or(() -> diagnosis.timedOut()
                        ? load.starvation(Math.max(0, time - LOAD_WINDOW.toNanos()), time)
                        : Optional.empty());
        Optional<String> unlinked =
                NodeLinkage.explain(LinkageLog.of(exit.log(), toleratedLinkageErrors), node, environment, system);
        if (unlinked.isPresent()) {
            incidents.add(new Incident.Inconclusive(time, "linkage error", unlinked.get()));
        } else if (exemption.isPresent() && exemptions.lacksEvidence(diagnosis)) {
            String reason = exemption.get().rule().description() + ", but its log does not name that as the cause";
            incidents.add(new Incident.Inconclusive(time, diagnosis.signature(), message + "; " + reason));
        } else if (exemption.isPresent()) {
            incidents.add(new Incident.Excused(time, message, exemption.get()));
        } else if (doubt.isPresent()) {
            incidents.add(new Incident.Inconclusive(time, diagnosis.signature(), message + "; " + doubt.get()));
        } else if (member && (isLost(node) || (attempt == 1 && leftCluster(diagnosis)))) {
            recordLostMember(node, diagnosis.lines());
        } else if (attempt >= MAX_ATTEMPTS) {
            recordFailure(SystemFailure.FAILED_RESTART, diagnosis, time, message + " (" + attempt + " exits in a row)");
            events.publish(new RestartFailed(time, node));
        } else if (exemptions.lacksRestartPolicy(diagnosis)) {
            recordFailure(SystemFailure.CRASH, diagnosis, time, message + STAYS_DOWN);
        } else {
            recordFailure(SystemFailure.CRASH, diagnosis, time, message);
        }
    }

    /** Asks the cluster, unless a fatal error explains the exit: without a leader, the response takes seconds. */
    private boolean leftCluster(ExitDiagnosis diagnosis) {
        return diagnosis.severity() != CrashReport.Severity.FATAL
                && StopExemptions.explains(Hazard.MEMBERSHIP_CHANGE, diagnosis)
                && !isMember(diagnosis.exit().node()).orElse(true);
    }

    private void recordFailure(SystemFailure kind, ExitDiagnosis diagnosis, long time, String message) {
        String node = diagnosis.exit().node().name();
        if (diagnosis.exit().companion().isEmpty()) {
            crashed.put(
                    diagnosis.exit().node(),
                    controls.sharedBuilds().installed(diagnosis.exit().node()));
        }
        int limit = kind == SystemFailure.CRASH ? MAX_REPEATS : 1;
        if (repeats.merge(List.of(node, kind.id(), diagnosis.signature()), 1, Integer::sum) <= limit) {
            Incident.NodeFacts facts =
                    Incident.NodeFacts.exited(diagnosis.exit().status()).withErrors(diagnosis.errors());
            incidents.add(new Incident.Failed(
                    time, kind, diagnosis.signature(), List.of(node), message, facts, diagnosis.lines()));
        }
    }

    /** Records that a node is missing from the member list. Idempotent. */
    void recordLostMember(Node node, List<String> log) {
        if (lostMembers.add(node)) {
            long time = now();
            String message = node + " was missing from the member list" + Formats.at(time)
                    + ", although Schism had not requested its removal";
            incidents.add(new Incident.Failed(
                    time,
                    SystemFailure.LOST_MEMBER,
                    "not removed by a fault",
                    List.of(node.name()),
                    message,
                    Incident.NodeFacts.NONE,
                    log));
        }
    }

    /** Returns whether the node has not been ready since a recorded crash of the build that it has now. */
    boolean hasCrashed(Node node) {
        return controls.sharedBuilds().installed(node).equals(crashed.get(node));
    }

    /** Returns a clause that names the node's build if a fault has changed that, or else nothing. */
    String describeBuild(Node node) {
        return controls.sharedBuilds()
                .installed(node)
                .map(build -> "; " + node + " had been changed to " + build)
                .orElse("");
    }

    boolean isLost(Node node) {
        return lostMembers.contains(node);
    }

    /** Returns whether the cluster has confirmed a node's removal, and nothing has added it since. */
    private boolean isRemoved(Node node) {
        return exemptions
                .forAbsence(node)
                .filter(removal -> removal.equals(removals.get(node)))
                .isPresent();
    }

    private void restart(Node node) {
        if (closed
                || isLost(node)
                || isRemoved(node) // it could only fail, in any way
                || exemptions.exposed(node)
                || attempts.getOrDefault(node, 0) >= MAX_ATTEMPTS
                || !Lifecycle.of(system).restartsAfterCrash()) {
            return;
        }
        try {
            if (!controls.processes().restartIfExited(node)) {
                return;
            }
        } catch (StartRefusedException e) {
            StringWriter trace = new StringWriter();
            Objects.requireNonNull(e.getCause()).printStackTrace(new PrintWriter(trace));
            long now = System.nanoTime();
            record(
                    ExitDiagnosis.of(new ProcessExit(
                            node,
                            "",
                            now,
                            now,
                            null,
                            false,
                            trace.toString().lines().toList())),
                    environmentProblem());
        } catch (FaultException e) {
            // If the process exited at once, the next inspection records that. Otherwise the recovery times out.
        }
        restarts.incrementAndGet();
    }

    /** Returns those of the nodes that serve requests. */
    Set<Node> ready(List<Node> nodes, Duration timeout) {
        return NodePoll.query(
                        nodes,
                        node -> Optional.of(Readiness.isReady(system, ClientContext.of(environment, node, timeout)))
                                .filter(Boolean::booleanValue))
                .keySet();
    }

    /** Returns whether every node is known to have a process. */
    boolean allAlive() {
        return allAlive(environment.nodes());
    }

    /** Returns whether each of these nodes is known to have a process. */
    boolean allAlive(List<Node> nodes) {
        AtomicBoolean alive = new AtomicBoolean();
        return onInspector(() -> alive.set(nodes.stream()
                                .noneMatch(node -> environment.processes().state(node) == State.DEAD)))
                        .isEmpty()
                && alive.get();
    }

    private Optional<Boolean> isMember(Node node) {
        return anyAlive() ? members().map(members -> members.contains(node)) : Optional.empty();
    }

    private boolean anyAlive() {
        try {
            return environment.nodes().stream()
                    .anyMatch(node -> environment.processes().state(node) != State.DEAD);
        } catch (RuntimeException unresponsive) {
            return false;
        }
    }

    /** Returns the member list, or empty if the system has none or cannot provide it now. */
    Optional<List<Node>> members() {
        try {
            return controls.find(Control.MEMBERSHIP)
                    .filter(membership -> membership.unsupportedReason().isEmpty())
                    .map(MembershipControl::members)
                    .filter(members -> !members.isEmpty());
        } catch (RuntimeException unavailable) {
            return Optional.empty();
        }
    }

    /** Runs work on the inspector's thread and waits for it. Returns why it did not complete, if so. */
    private Optional<String> onInspector(Runnable work) {
        CompletableFuture<Optional<String>> done = CompletableFuture.runAsync(work, inspector)
                .handle((nothing, error) -> Optional.ofNullable(error).map(Throwable::getMessage));
        Uninterrupted.run(() -> Polling.until(
                Boolean::booleanValue,
                () -> done.isDone() || environment.lossReason().isPresent(),
                Duration.ofMillis(10),
                INSPECTION_TIMEOUT));
        return done.getNow(Optional.of("the environment does not respond"));
    }

    /** Records the remaining exits and stops watching. Call this once, before the nodes are stopped. */
    @Override
    public void close() {
        Optional<String> problem = onInspector(this::recordExits);
        closed = true;
        inspector.shutdown();
        sampler.shutdown();
        problem.ifPresent(reason -> incidents.add(
                new Incident.Inconclusive(now(), "exits not inspected", "crashes may have gone unnoticed: " + reason)));
    }
}
