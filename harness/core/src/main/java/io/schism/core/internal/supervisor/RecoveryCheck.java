package io.schism.core.internal.supervisor;

import io.schism.api.environment.Environment;
import io.schism.api.spi.admin.Readiness;
import io.schism.api.spi.process.CrashReport;
import io.schism.api.spi.process.ExitWatch;
import io.schism.api.system.LogPatterns;
import io.schism.base.spi.linkage.Linkage;
import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.history.Effect;
import io.schism.checkers.history.Exemption;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.replica.Observation;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Hazard;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.MembershipControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.results.spi.run.Incident;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Demands progress once all faults are healed. A stall is a failure of the system only if it lasted long, all
 * needed processes ran, and the load of the machine does not {@linkplain PeerComparison explain} it; otherwise the run
 * is unknown. Thread-safe, except for {@link #awaitReady}.
 */
public final class RecoveryCheck {
    static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
    static final Duration RETRY_INTERVAL = Duration.ofMillis(200);
    private static final int LOG_LINES = 30;

    static final String NODE_NOT_READY = "node not ready";
    private static final String CLUSTER_NOT_READY = "cluster not ready";

    /** Stands in for a fault's id while a node is added again. Planned faults have positive ids. */
    private static final int READMISSION = -1;

    private final Supervisor supervisor;
    private final Environment environment;
    private final Controls controls;
    private final Duration stallLimit;
    private final Run run;
    private final StallDoubts doubts;
    private volatile boolean reported;

    /** What the check needs from its run. */
    public interface Run {
        /** Returns a clause that says why no progress can be demanded, such as a fault that was not healed. */
        Optional<String> obstacle();

        /** Returns the highest log index that a node reported as applied. */
        Optional<Long> appliedIndex(Node node);

        /** Returns the polls of the replicas so far, in order of arrival; empty if the system reports no status. */
        List<Observation> observations();

        /** Performs a repair, and records it as a fault of the given family so that checkers allow for it. */
        void repair(String family, Effect effect, String name, Node node, Runnable work);
    }

    /** Creates the check; a stall shorter than {@code stallLimit} is never a failure. */
    public RecoveryCheck(Supervisor supervisor, Duration stallLimit, Run run) {
        this.supervisor = supervisor;
        this.environment = supervisor.environment;
        this.controls = supervisor.controls;
        this.stallLimit = stallLimit;
        this.run = run;
        this.doubts = new StallDoubts(supervisor, stallLimit, run);
    }

    /**
     * Waits for all nodes to become ready. If that fails, repairs what a fault may have left behind and waits once
     * more.
     *
     * @return a one-line reason if the cluster did not recover
     */
    public Optional<String> awaitReady(Duration timeout) {
        Optional<NotReady> problem = await(timeout);
        if (problem.isPresent() && environment.lossReason().isEmpty() && repair()) {
            problem = await(timeout);
            controls.hazards().end(READMISSION, false);
        }
        if (problem.isEmpty() || !supervisor.incidents.alarms().isEmpty()) {
            supervisor.incidents.checkedRecovery(environment.nodes().size());
        }
        return problem.map(this::diagnose);
    }

    /**
     * Demands that the other nodes serve requests while membership changes remain unhealed. Healing those needs a
     * leader, so they must not excuse its absence. Does nothing unless the other nodes are an undamaged quorum.
     *
     * @param unhealed all faults that are still in effect
     * @param stopped whether the user has stopped the run, which ends the wait
     */
    public void requireQuorum(List<FaultPeriod> unhealed, BooleanSupplier stopped) {
        List<Node> others = environment.nodes().stream()
                .filter(node -> unhealed.stream().noneMatch(fault -> fault.affects(node.name())))
                .toList();
        if (unhealed.isEmpty()
                || !unhealed.stream().allMatch(fault -> fault.has(Effect.CHANGES_MEMBERS, Effect.WIPES))
                || !isQuorum(others)) {
            return;
        }
        long start = supervisor.now();
        long restarts = supervisor.restarts();
        boolean ended = Polling.until(
                Boolean::booleanValue,
                () -> stopped.getAsBoolean()
                        || !supervisor.ready(others, PROBE_TIMEOUT).isEmpty(),
                RETRY_INTERVAL,
                stallLimit);
        if (ended || supervisor.restarts() != restarts || !isQuorum(others)) {
            return;
        }
        long now = supervisor.now();
        Duration waited = Duration.ofNanos(now - start);
        String message = Node.names(others) + " form a quorum, but none became ready within "
                + Formats.duration(waited.toNanos()) + " after the other faults had ended, so \""
                + unhealed.get(0).name() + "\" could not be healed";
        Optional<String> doubt = doubts.apartFromLoad(others, waited).or(() -> supervisor.load.starvation(start, now));
        var _ = record(now, others, CLUSTER_NOT_READY, message, doubt);
    }

    /** Returns whether these nodes are a running majority, and every member that a fault has added responds too. */
    private boolean isQuorum(List<Node> nodes) {
        if (2 * nodes.size() <= environment.nodes().size() || !supervisor.allAlive(nodes)) {
            return false;
        }
        Map<Node, List<Node>> views =
                controls.find(Control.MEMBERSHIP).map(MembershipControl::views).orElse(Map.of());
        return views.values().stream()
                .flatMap(List::stream)
                .allMatch(member -> environment.nodes().contains(member) || views.containsKey(member));
    }

    /** A wait that failed; {@code waited} is zero if a node was restarted in that time. */
    private record NotReady(String reason, Duration waited) {}

    private Optional<NotReady> await(Duration timeout) {
        Deadline deadline = Deadline.after(timeout);
        while (true) {
            long restarts = supervisor.restarts();
            long start = supervisor.now();
            try {
                var unusedLeader = Readiness.await(environment, supervisor.system, timeout);
                return Optional.empty();
            } catch (RuntimeException e) {
                Linkage.rethrow(e);
                Duration waited = Duration.ofNanos(supervisor.now() - start);
                supervisor.restartDeadNodes();
                boolean restarted = supervisor.restarts() != restarts;
                if (!restarted || !deadline.sleepBeforeRetry(RETRY_INTERVAL)) {
                    // The other lines are a log tail, and the full log is in the run directory.
                    String reason =
                            String.valueOf(e.getMessage()).lines().findFirst().orElse("");
                    return Optional.of(new NotReady(reason, restarted ? Duration.ZERO : waited));
                }
            }
        }
    }

    /**
     * Reports lost members, and brings back the nodes whose absence a fault explains. Returns whether there were any.
     */
    private boolean repair() {
        List<Node> members = supervisor.members().orElse(environment.nodes());
        List<Node> unready = unready();
        boolean repaired = false;
        for (Node node : environment.nodes()) {
            if (!members.contains(node)) {
                repaired |= readmit(node);
            } else if (unready.contains(node)) {
                if (2 * unready.size() < environment.nodes().size()) {
                    recordLateHalt(node);
                }
                repaired |= restartHalted(node);
            }
        }
        return repaired;
    }

    /**
     * Makes the run unknown if a halted node had outlived the fault that excuses it. That proves no failure, because a
     * node whose log has failed can still apply a backlog or a snapshot.
     */
    private void recordLateHalt(Node node) {
        haltExemption(node)
                .filter(exemption -> advancedAfter(node, exemption.to()))
                .ifPresent(exemption -> undecided(
                        "late halt",
                        node + " applied entries and then stopped serving",
                        "that may be because " + exemption.rule().description()));
    }

    private boolean advancedAfter(Node node, long time) {
        long indexes = run.observations().stream()
                .filter(poll ->
                        poll.node().equals(node.name()) && poll.occasion().requestTime() > time)
                .filter(Observation.Status.class::isInstance)
                .mapToLong(poll -> ((Observation.Status) poll).applied())
                .filter(applied -> applied > 0)
                .distinct()
                .count();
        return indexes > 1;
    }

    private boolean readmit(Node node) {
        Optional<Exemption> exemption = supervisor.exemptions.forAbsence(node);
        if (exemption.isEmpty()) {
            supervisor.recordLostMember(node, log(node, LOG_LINES));
            return false;
        }
        supervisor.incidents.add(
                new Incident.Excused(supervisor.now(), node + " was missing from the member list", exemption.get()));
        MembershipControl membership = controls.get(Control.MEMBERSHIP);
        controls.hazards().begin(READMISSION, Hazard.MEMBERSHIP_CHANGE, List.of(node));
        return tryRepair("membership", Effect.CHANGES_MEMBERS, node + " rejoins the cluster", node, () -> {
            controls.processes().whileDead(node, dead -> {
                membership.remove(dead);
                membership.readmit(dead);
            });
        });
    }

    /**
     * Restarts the nodes that have stopped serving in correct response to a fault that has ended. Returns whether it
     * did.
     */
    public boolean restartHalted() {
        boolean restarted = false;
        for (Node node : unready()) {
            restarted |= !supervisor.exemptions.exposed(node) && restartHalted(node);
        }
        return restarted;
    }

    /**
     * Restarts the nodes that a fault allowed to halt, even if they are ready. A replica that has correctly closed its
     * log after an I/O error may go on serving stale reads, and would never converge.
     */
    public void restartPossiblyHalted() {
        for (Node node : environment.nodes()) {
            if (!supervisor.exemptions.exposed(node)) {
                var _ = restartIfExempt(node, "may have stopped replicating");
            }
        }
    }

    /** Restarts a node that may have stopped serving in correct response to a fault. Returns whether it did. */
    private boolean restartHalted(Node node) {
        return restartIfExempt(node, "had stopped serving");
    }

    private boolean restartIfExempt(Node node, String symptom) {
        Optional<Exemption> exemption = supervisor.exemptions.forHalt(node);
        exemption.ifPresent(
                rule -> supervisor.incidents.add(new Incident.Excused(supervisor.now(), node + " " + symptom, rule)));
        return exemption.isPresent()
                && tryRepair(
                        "restart",
                        Effect.RESTARTS,
                        "restart " + node,
                        node,
                        () -> controls.processes().restart(node));
    }

    private boolean tryRepair(String family, Effect effect, String name, Node node, Runnable work) {
        try {
            run.repair(family, effect, name, node, work);
            return true;
        } catch (FaultException e) {
            supervisor.incidents.add(new Incident.Inconclusive(
                    supervisor.now(), "repair failed", node + " could not be repaired: " + e.getMessage()));
            return false;
        }
    }

    private String diagnose(NotReady problem) {
        String reason = "the cluster did not recover: "
                + environment.lossReason().or(this::keptDown).orElse(problem.reason());
        if (environment.lossReason().isPresent() || problem.waited().isZero() || !supervisor.allAlive()) {
            return reason;
        }
        List<Node> stuck =
                unready().stream().filter(node -> !supervisor.isLost(node)).toList();
        if (stuck.isEmpty()) {
            return reason;
        }

        Node first = stuck.get(0);
        String cause = CrashReport.in(log(first, LOG_LINES))
                .map(CrashReport::message)
                .or(() -> Readiness.probeError(environment, supervisor.system, first))
                .map(error -> " (" + first + ": " + error + ")")
                .orElse("");
        return notReady(stuck, environment.nodes(), problem.waited()) + cause;
    }

    /** Names a node that an unhealed fault keeps down, which would otherwise be reported as having exited. */
    private Optional<String> keptDown() {
        return environment.nodes().stream()
                .filter(node -> controls.processes().heldDead(node))
                .findFirst()
                .map(node -> node + " is still stopped by a fault that was not healed");
    }

    private String notReady(List<Node> nodes, List<Node> needed, Duration waited) {
        boolean minority = 2 * nodes.size() < environment.nodes().size();
        String symptom = nodes.equals(environment.nodes())
                ? "no node became ready"
                : Node.names(nodes) + " did not become ready";
        return stalled(nodes, needed, minority ? NODE_NOT_READY : CLUSTER_NOT_READY, symptom, waited);
    }

    /** Like {@link #stuck(List, List, boolean)}, for nodes that may need all others. */
    public void stuck(List<Node> nodes, boolean ready) {
        stuck(nodes, environment.nodes(), ready);
    }

    /**
     * Records that nodes have applied nothing for the {@link #stallLimit}.
     *
     * @param needed the nodes that must run for them to make progress, including themselves
     * @param ready whether they serve reads
     */
    public void stuck(List<Node> nodes, List<Node> needed, boolean ready) {
        var _ = ready
                ? stalled(
                        nodes,
                        needed,
                        "replica does not catch up",
                        Node.names(nodes) + " lagged behind and applied nothing",
                        stallLimit)
                : notReady(nodes, needed, stallLimit);
    }

    /** Returns whether a stall has been recorded, as a failure or as inconclusive. */
    public boolean hasReported() {
        return reported;
    }

    /** Returns the shortest stall that is a failure. */
    public Duration stallLimit() {
        return stallLimit;
    }

    /**
     * Returns whether a node may have stopped serving in correct response to a fault, or a node that it needs has
     * exited.
     *
     * @param needed the nodes that must run for it to make progress, including itself
     */
    public boolean mayHaveStopped(Node node, List<Node> needed) {
        return supervisor.exemptions.forHalt(node).isPresent() || !supervisor.allAlive(needed);
    }

    /** Returns the exemption of a node that may have stopped serving in correct response to a fault. */
    public Optional<Exemption> haltExemption(Node node) {
        return supervisor.exemptions.forHalt(node);
    }

    /**
     * Records a stall that has lasted until now, as a failure or as inconclusive, and returns its description.
     *
     * @param signature what all stalls of this kind have in common
     * @param symptom a clause such as {@code n2 did not become ready}
     */
    public String stalled(List<Node> nodes, String signature, String symptom, Duration duration) {
        return stalled(nodes, environment.nodes(), signature, symptom, duration);
    }

    private String stalled(List<Node> nodes, List<Node> needed, String signature, String symptom, Duration duration) {
        String message = symptom + " within " + Formats.duration(duration.toNanos()) + " after healing";
        return record(supervisor.now(), nodes, signature, message, doubts.of(nodes, needed, signature, duration));
    }

    /**
     * Records that nodes have not served during an upgrade, and returns whether that is a failure.
     *
     * @param nodes empty if each has served at some time, but the cluster was never healthy
     * @param waited for how long no other fault was active
     */
    boolean stalledInUpgrade(List<Node> nodes, Duration waited) {
        String when = " for " + Formats.duration(waited.toNanos()) + " during an upgrade";
        long now = supervisor.now();
        if (nodes.isEmpty()) {
            var _ = record(
                    now,
                    nodes,
                    CLUSTER_NOT_READY,
                    "the cluster was not healthy" + when,
                    Optional.of("each node served"));
            return false;
        }
        Node first = nodes.stream()
                .filter(node -> controls.sharedBuilds().installed(node).isPresent())
                .findFirst()
                .orElse(nodes.getFirst());
        String lastLine = log(first, LOG_LINES).stream()
                .filter(line -> !line.isBlank())
                .reduce((earlier, later) -> later)
                .map(line -> "; the last line of " + first + "'s log is: " + line)
                .orElse("");
        String signature = 2 * nodes.size() < environment.nodes().size() ? NODE_NOT_READY : CLUSTER_NOT_READY;
        Optional<String> doubt = doubts.of(nodes, environment.nodes(), signature, waited);
        String message = Node.names(nodes) + " did not serve" + when + supervisor.describeBuild(first) + lastLine;
        var _ = record(now, nodes, signature, message, doubt);
        return doubt.isEmpty();
    }

    /** Records a stall that lasted until {@code now}. Resolving a doubt may have taken time since. */
    private String record(long now, List<Node> nodes, String signature, String message, Optional<String> doubt) {
        reported = true;
        if (doubt.isPresent()) {
            String inconclusive = message + ", but " + doubt.get();
            supervisor.incidents.add(new Incident.Inconclusive(now, signature, inconclusive));
            return inconclusive;
        }
        supervisor.incidents.checkedRecovery(environment.nodes().size());
        // The nodes of a minority are stuck independently, perhaps for different reasons.
        List<List<Node>> groups = 2 * nodes.size() < environment.nodes().size()
                ? nodes.stream().map(List::of).toList()
                : List.of(nodes);
        for (List<Node> group : groups) {
            supervisor.incidents.add(new Incident.Failed(
                    now,
                    SystemFailure.NO_PROGRESS,
                    signature,
                    group.stream().map(Node::name).toList(),
                    message,
                    group.size() == 1 ? facts(group.get(0)) : Incident.NodeFacts.NONE,
                    log(group.get(0), LOG_LINES)));
        }
        return message;
    }

    /**
     * Records a stall that could be neither established nor ruled out, which makes the run unknown.
     *
     * @param signature what all stalls of this kind have in common
     */
    public void undecided(String signature, String symptom, String doubt) {
        supervisor.incidents.add(
                new Incident.Inconclusive(supervisor.now(), signature, symptom + " after healing, but " + doubt));
    }

    private Incident.NodeFacts facts(Node node) {
        String snapshot = null;
        if (supervisor.system instanceof LogPatterns patterns) {
            List<String> log = environment
                    .liveLog(node)
                    .map(file -> ExitWatch.readLog(file, 0, file.toFile().length()))
                    .orElseGet(() -> log(node, ExitWatch.LOG_LINES));
            snapshot = patterns.snapshotInstalledMarker()
                    .flatMap(marker ->
                            log.stream().filter(line -> line.contains(marker)).reduce((earlier, later) -> later))
                    .map(CrashReport::printable)
                    .orElse(null);
        }
        return Incident.NodeFacts.stuck(run.appliedIndex(node).orElse(null), snapshot);
    }

    private List<Node> unready() {
        Set<Node> ready = supervisor.ready(environment.nodes(), PROBE_TIMEOUT);
        return environment.nodes().stream()
                .filter(node -> !ready.contains(node))
                .toList();
    }

    private List<String> log(Node node, int lines) {
        return environment
                .logTail(node, lines)
                .lines()
                .map(Secrets::hidePlaces)
                .map(CrashReport::printable)
                .toList();
    }
}
