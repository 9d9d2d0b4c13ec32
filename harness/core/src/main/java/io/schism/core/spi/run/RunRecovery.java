package io.schism.core.spi.run;

import io.schism.api.environment.Environment;
import io.schism.api.spi.event.RunEvent;
import io.schism.api.system.Database;
import io.schism.api.system.ElectionTimeout;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Guarantee;
import io.schism.checkers.history.Effect;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.FaultTimeline;
import io.schism.checkers.spi.liveness.MemberOutages;
import io.schism.checkers.spi.liveness.Outages;
import io.schism.checkers.spi.liveness.Outages.Requests;
import io.schism.checkers.spi.replica.Observation;
import io.schism.core.internal.event.EventBus;
import io.schism.core.internal.progress.IdleControl;
import io.schism.core.internal.progress.ProgressCheck;
import io.schism.core.internal.progress.ServingCheck;
import io.schism.core.internal.progress.UnansweredWrites;
import io.schism.core.internal.replica.ReplicaWatch;
import io.schism.core.internal.supervisor.RecoveryCheck;
import io.schism.core.internal.supervisor.Supervisor;
import io.schism.core.internal.supervisor.UpgradeReferee;
import io.schism.core.spi.engine.Engine;
import io.schism.core.spi.engine.PhaseEnd;
import io.schism.core.spi.engine.Recorder;
import io.schism.core.spi.options.Calibration;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.recording.RunRecording;
import io.schism.core.spi.recording.UnsavedWrites;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.SharedBuilds;
import io.schism.nemesis.spi.lifecycle.NemesisProblem;
import io.schism.nemesis.spi.run.NemesisSummary;
import io.schism.results.spi.spec.TestKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@link RecoveryCheck} to a run: after healing, all nodes must become ready, every replica must catch up,
 * both reads and writes must be served, and every member must respond. Only {@link #awaitAdvance} is thread-safe.
 */
final class RunRecovery implements RecoveryCheck.Run {
    private static final Duration MIN_STALL = Duration.ofSeconds(30);
    private static final int MIN_STALL_ELECTIONS = 10;
    private static final int MIN_STALL_STARTS = 2;

    /** The slowest transfer of a snapshot that is allowed for. A node shows no progress while it receives one. */
    private static final long SNAPSHOT_BYTES_PER_SECOND = 5_000_000;

    private final RunConfiguration configuration;
    private final EventBus events;
    private final RunProblems problems;
    private final RunRecording recording;
    private final RunProgress progress;
    private final Duration stallLimit;
    private final Supervisor supervisor;
    private final RecoveryCheck check;
    private final UnansweredWrites unanswered = new UnansweredWrites();
    private final IdleControl idle;
    private volatile Optional<ProgressCheck> replicaProgress = Optional.empty();

    /** What the nemesis has done, once it has stopped. */
    private volatile @Nullable NemesisSummary nemesis;

    private boolean healedAsPlanned;
    private boolean ready;

    /** Runs the workload again with new clients. */
    interface Probe {
        /** Blocks until {@code done} or the end of the workload. */
        PhaseEnd run(Recorder recorder, BooleanSupplier done);
    }

    RunRecovery(RunContext run, RunRecording recording, Supervisor supervisor) {
        this.configuration = run.configuration();
        this.events = run.events();
        this.problems = run.problems();
        this.progress = run.progress();
        this.recording = recording;
        this.idle = run.planning().idle();
        Duration elections =
                ElectionTimeout.of(run.system()).orElse(Duration.ZERO).multipliedBy(MIN_STALL_ELECTIONS);
        // A stall that outlasts the ready timeout is never established, so the time scale must not lead beyond that.
        Duration starts = Collections.min(List.of(
                Calibration.allowingForStarts(MIN_STALL_STARTS, configuration.timeScale(), MIN_STALL),
                configuration.readyTimeout()));
        this.stallLimit = Collections.max(List.of(MIN_STALL, elections, starts))
                .plusSeconds(configuration.get(TestKey.PRELOAD) / SNAPSHOT_BYTES_PER_SECOND);
        this.supervisor = supervisor;
        this.check = new RecoveryCheck(supervisor, stallLimit, this);
    }

    /** Starts the checks of progress that run beside the faults, if the system supports them. */
    void watch(Database system, Environment environment, Engine clients) {
        if (!configuration.endpoints().isEmpty() || !IdleControl.supports(system)) {
            return;
        }
        ProgressCheck replicas = new ProgressCheck(system, environment, events, check, progress::stopped);
        replicaProgress = Optional.of(replicas);
        idle.start(new IdleControl.Run(
                system, environment, events, replicas, () -> clients.progress().open()));
        if (system.pinsClients()) {
            events.subscribeRequired(RunEvent.class, unanswered::accept);
        }
    }

    /** Returns what checks the nodes during an upgrade, which is given up once the run {@code endsEarly}. */
    SharedBuilds.Referee referee(BooleanSupplier endsEarly) {
        return new UpgradeReferee(
                supervisor, check, configuration.readyTimeout(), () -> progress.stopped() || endsEarly.getAsBoolean());
    }

    /** Holds up the next fault for a replica that seems stuck, if the run has enough time left to establish that. */
    void awaitAdvance(BooleanSupplier cancelled) {
        if (events.nanos() + stallLimit.toNanos() < configuration.timeLimit().toNanos()) {
            replicaProgress.ifPresent(replicas -> replicas.awaitAdvance(cancelled));
        }
    }

    /**
     * Restarts the nodes that have stopped serving in correct response to a fault, and returns whether there were any.
     */
    boolean restartHalted() {
        return check.restartHalted();
    }

    /** See {@link RecoveryCheck#restartPossiblyHalted}. */
    void restartPossiblyHalted() {
        check.restartPossiblyHalted();
    }

    /** Records that the nemesis has stopped, and adds what was found until then to the verdict. */
    void healed(NemesisSummary summary) {
        nemesis = summary;
        healedAsPlanned = obstacle().isEmpty();
        idle.result().ifPresent(problems::add);
        if (healedAsPlanned) {
            unanswered.violations().ifPresent(problems::add);
        }
    }

    /** Waits for all nodes to become ready, and records it in the verdict if they do not. */
    void awaitReady() {
        if (interference().isEmpty()) {
            check.requireQuorum(unhealed(), progress::stopped);
        }
        Optional<String> problem = check.awaitReady(configuration.readyTimeout());
        ready = problem.isEmpty();
        problem.ifPresent(reason -> {
            problems.notRecovered(reason);
            List<Node> nodes = recording.info.nodes().stream().map(Node::new).toList();
            UnsavedWrites unsaved = recording.unsaved;
            unsaved.findViolation(unsaved.relevant(recording.recorder), nodes).ifPresent(problems::add);
        });
        if (demandsProgress()) {
            // The final phase may write, which could get a stuck replica going again.
            replicaProgress.ifPresent(ProgressCheck::awaitCatchUp);
        }
        List<Guarantee> withExemptions = Stream.concat(
                        Stream.of(unanswered.counts()), replicaProgress.map(ProgressCheck::counts).stream())
                .filter(counts -> counts.excusedCases() > 0)
                .toList();
        if (!withExemptions.isEmpty()) {
            long excused =
                    withExemptions.stream().mapToLong(Guarantee::excusedCases).sum();
            problems.add(
                    CheckResult.valid("waits", Formats.count(excused, "wait") + " for a write or a replica excused")
                            .withGuarantees(withExemptions));
        }
    }

    /** Waits for the replicas to catch up, and has their final states recorded. */
    void awaitReplicas(ReplicaWatch replicas) {
        boolean demanded = demandsProgress()
                && replicaProgress.filter(ProgressCheck::hasReported).isEmpty();
        List<Node> stuck = replicas.conclude(demanded ? stallLimit : Duration.ZERO);
        if (!stuck.isEmpty() && demanded) {
            check.stuck(stuck, true);
        }
    }

    /**
     * If the history ends in an outage of the cluster or of a member, sends more requests to find out whether it has
     * ended. They are not part of the history, so call this only after the final reads and {@link #awaitReplicas}.
     */
    void probeOutages(Probe probe) {
        probeCluster(probe);
        checkMembers(Optional.of(probe));
    }

    /** Checks the members of a run whose workload cannot be repeated, by its history alone. */
    void checkMembers() {
        checkMembers(Optional.empty());
    }

    private void checkMembers(Optional<Probe> probe) {
        if (!ready || check.hasReported()) {
            return; // the verdict already has a stall, of which an outage is a symptom
        }
        events.catchUp();
        long healedAt = faults().stream()
                .filter(fault -> !fault.stallsHarness())
                .mapToLong(fault -> fault.endOr(events.nanos()))
                .max()
                .orElse(0);
        ServingCheck members = new ServingCheck(check, recording.info.nodes(), recording.memberOutages, healedAt);
        if (probe.isPresent() && healedAsPlanned) {
            MemberOutages probed = new MemberOutages(recording.info::nodeOf);
            Duration waited = send(probe.get(), probed::accept, () -> members.isSettledBy(probed));
            members.conclude(probed, waited, progress.stopped());
        } else {
            members.concludeWithoutProbe(obstacle().orElse("the workload cannot be repeated to confirm it"));
        }
        members.exemptions().ifPresent(problems::add);
    }

    private void probeCluster(Probe probe) {
        events.catchUp();
        Outages recorded = recording.outages;
        List<Requests> suspects = Stream.of(Requests.values())
                .filter(recorded::everServed)
                .filter(requests -> recorded.current(requests)
                        .filter(outage -> outage.duration().compareTo(ServingCheck.MIN_OUTAGE) >= 0)
                        .isPresent())
                .toList();
        if (suspects.isEmpty() || !demandsProgress()) {
            return;
        }
        Outages probed = recorded.forProbe();
        Duration waited = send(probe, probed::accept, () -> suspects.stream().allMatch(probed::everServed));
        suspects.stream()
                .filter(requests -> !probed.everServed(requests))
                .findFirst()
                .ifPresent(requests -> report(requests, probed, waited));
    }

    /** Sends requests until the outage has ended or counts as a stall, and returns how long that took. */
    private Duration send(Probe probe, Consumer<Operation> observer, BooleanSupplier ended) {
        long start = events.nanos();
        long limit = Math.min(stallLimit.toNanos(), configuration.readyTimeout().toNanos());
        BooleanSupplier done = () -> progress.stopped() || ended.getAsBoolean() || events.nanos() - start > limit;
        boolean usable = true;
        while (usable && !done.getAsBoolean()) {
            try (Recorder recorder = Recorder.open(
                    recording.directory.path().resolve("probe.jsonl"),
                    events::nanos,
                    recording.info::nodeOf,
                    null,
                    observer)) {
                usable = probe.run(recorder, done).reason() != PhaseEnd.Reason.BROKEN && recorder.size() > 0;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return Duration.ofNanos(events.nanos() - start);
    }

    private void report(Requests requests, Outages probed, Duration waited) {
        List<String> nodes = recording.info.nodes();
        // Followers need not forward requests, so an outage is established only if every node was asked.
        Optional<Outages.Outage> outage =
                probed.current(requests).filter(found -> found.nodes().containsAll(nodes));
        String symptom = "no " + requests.noun() + " was served";
        if (outage.isEmpty()) {
            check.undecided(symptom, symptom, obstacle().orElse("too few were sent, or not to every node"));
            return;
        }
        String attempts = " (the last of " + Formats.count(outage.get().failures(), "attempt") + " "
                + outage.get().lastError() + ")";
        var _ = check.stalled(nodes.stream().map(Node::new).toList(), symptom, symptom + attempts, waited);
    }

    /** A stop request during the recovery does not lift the demand: it makes a stall inconclusive. */
    private boolean demandsProgress() {
        return ready && configuration.readyTimeout().compareTo(stallLimit) >= 0 && healedAsPlanned;
    }

    @Override
    public Optional<String> obstacle() {
        // Until the nemesis has stopped, the ProgressCheck allows for the faults itself.
        return interference()
                .or(() -> nemesis == null
                        ? Optional.empty()
                        : unhealed().stream().findFirst().map(fault -> "\"" + fault.name() + "\" was not healed"));
    }

    /** Returns an obstacle other than an unhealed fault. */
    private Optional<String> interference() {
        if (progress.stopped()) {
            return Optional.of("the run was stopped");
        }
        if (!configuration.endpoints().isEmpty()) {
            return Optional.of("Schism cannot see what else affects a running cluster");
        }
        NemesisSummary summary = nemesis;
        if (summary == null) {
            return Optional.empty();
        }
        if (summary.problems().stream()
                .map(NemesisProblem::kind)
                .anyMatch(kind -> kind == NemesisProblem.Kind.DIED || kind == NemesisProblem.Kind.PARTIALLY_INJECTED)) {
            return Optional.of("the nemesis failed");
        }
        events.catchUp();
        return events.failure();
    }

    private List<FaultPeriod> unhealed() {
        return faults().stream().filter(fault -> fault.healed() == null).toList();
    }

    private List<FaultPeriod> faults() {
        return FaultTimeline.of(recording.activity.nemesisHistory()).periods();
    }

    @Override
    public Optional<Long> appliedIndex(Node node) {
        return recording.cluster.highestApplied(node);
    }

    @Override
    public List<Observation> observations() {
        return recording.cluster.observations();
    }

    @Override
    public void repair(String family, Effect effect, String name, Node node, Runnable work) {
        recording.faults.repair(family, effect, name, node, work);
    }
}
