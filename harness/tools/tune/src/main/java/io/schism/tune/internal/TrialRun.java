package io.schism.tune.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.admin.NodePoll;
import io.schism.api.spi.admin.Readiness;
import io.schism.api.spi.event.RunEvent;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Leadership;
import io.schism.api.system.TestDefaults;
import io.schism.api.system.timeouts.LogEvent;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.spi.input.Durations;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.UsageException;
import io.schism.core.spi.run.LiveCluster;
import io.schism.core.spi.run.TestRun;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.lifecycle.NemesisProblem;
import io.schism.results.RoleChange;
import io.schism.results.spi.spec.TestKey;
import io.schism.simulation.FailoverStatistics.Way;
import io.schism.tune.internal.Measurement.Consistency;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.client.Session;
import io.schism.workloads.spi.client.Replica;
import io.schism.workloads.spi.client.Replica.NodeStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An {@linkplain TestRun#interactive interactive} run under given conditions, driven by a script. Not thread-safe. */
final class TrialRun {
    /** The writes that a node gets per timeout even if none returns, so that blocked calls hide no recovery. */
    private static final int MAX_PENDING_WRITES_PER_NODE = 9;

    private static final Duration BUILT_IN_CALL_TIMEOUT = Duration.ofMillis(250);
    private static final Duration PLUGIN_CALL_TIMEOUT = Duration.ofSeconds(2);

    private final Conditions conditions;
    private final Timeouts timeouts;
    private final Duration callTimeout;
    private final ProbeWorkload probes;
    private final TestRun test;
    private final Map<Integer, Queue<FaultEvent>> faults = new ConcurrentHashMap<>();
    private final Map<Node, Session> sessions = new ConcurrentHashMap<>();
    private Optional<Injected> slowDisks = Optional.empty();

    /** The leader and its term; the term is 0 if the system does not report it. */
    record Leader(Node node, long term) {}

    /** A fault whose injection began at {@code from} and was complete at {@code active}. */
    record Injected(int id, long from, long active) {}

    /** The role changes while the script ran, why it was aborted, and the verdict of the run. */
    record Ending(List<RoleChange> roles, Optional<String> problem, Consistency consistency) {}

    /** Prepares a run below the directory. Throws {@link UsageException} if the timeouts are rejected. */
    TrialRun(Conditions conditions, Timeouts timeouts, Path directory, long seed) {
        this.conditions = conditions.supportedLocally();
        this.timeouts = timeouts;
        SessionWorkload workload = ProbeWorkload.workloadOf(conditions);
        Duration latency = conditions.meanRoundTrip().multipliedBy(4);
        Duration usualTimeout = conditions.isPlugin()
                ? Grid.max(
                        PLUGIN_CALL_TIMEOUT,
                        TestDefaults.of(conditions.provider()).defaultCallTimeout(workload, conditions.settings()))
                : BUILT_IN_CALL_TIMEOUT;
        callTimeout = conditions.options().find(TestKey.CALL_TIMEOUT).orElse(latency.plus(usualTimeout));
        // This is the resolution of the measurement, so it must not grow with the call timeout.
        Duration nodeInterval = Grid.max(
                Duration.ofMillis(Math.min(25, timeouts.election().toMillis() / 40) * conditions.nodes()),
                (conditions.isPlugin() ? timeouts.election() : latency.plus(usualTimeout))
                        .dividedBy(MAX_PENDING_WRITES_PER_NODE));
        probes = new ProbeWorkload(workload, nodeInterval.dividedBy(conditions.nodes()));
        test = TestRun.interactive(
                this.conditions
                        .runOptions(timeouts)
                        .workload(probes)
                        .concurrency(probes.processesPerNode(callTimeout.dividedBy(nodeInterval)) + "n")
                        .callTimeout(callTimeout)
                        .seed(seed)
                        .runs(directory)
                        .build(),
                line -> {});
        test.events().subscribeDirect(RunEvent.OperationRecorded.class, event -> probes.observe(event.operation()));
        test.events()
                .subscribeDirect(
                        RunEvent.FaultChanged.class,
                        event -> eventsOf(event.fault().id()).add(event.fault()));
    }

    /**
     * Runs the script on a healthy cluster, and waits for the verdict. An interrupt ends only the script.
     *
     * @throws EnvironmentException if the cluster does not start
     */
    Ending execute(Runnable script) {
        CompletableFuture<RunOutcome> run =
                CompletableFuture.supplyAsync(test::execute, task -> DaemonThread.start("schism-trial", task));
        Optional<String> problem = Optional.empty();
        long start = Long.MAX_VALUE;
        long end;
        RunOutcome outcome;
        try {
            while (test.cluster().isEmpty() && !run.isDone()) {
                sleep(Duration.ofMillis(10));
            }
            List<Injected> impairments = imposeConditions();
            awaitHealthy();
            requireLoggedTimeouts();
            start = now();
            script.run();
            impairments.forEach(this::heal);
            slowDisks.ifPresent(this::heal);
        } catch (EnvironmentException | IllegalStateException e) {
            problem = Optional.of(String.valueOf(e.getMessage()));
        } finally {
            end = now();
            outcome = conclude(run);
        }
        long from = Math.min(start, end);
        List<RoleChange> roles = outcome.record().roles().stream()
                .filter(change -> change.time() > from && change.time() < end)
                .toList();
        return new Ending(roles, problem, Consistency.of(outcome));
    }

    /** A configuration file or an entry point in the user's containers can override the timeouts that they were given. */
    private void requireLoggedTimeouts() {
        if (conditions.isPlugin() || !conditions.options().has(TestKey.COMPOSE)) {
            return;
        }
        for (Node node : nodes()) {
            List<LogEvent> logged =
                    cluster().environment().liveLog(node).map(this::logEvents).orElse(List.of());
            if (!logged.contains(new LogEvent.ElectionTimeout(timeouts.election()))
                    || !logged.contains(new LogEvent.Heartbeat(timeouts.heartbeat()))) {
                throw new EnvironmentException(node + " has not logged the timeouts " + conditions.describe(timeouts)
                        + "; set them in its configuration file, and let it log at the level info");
            }
        }
    }

    private List<LogEvent> logEvents(Path log) {
        TimeoutModel model = conditions.timeouts();
        try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            return lines.flatMap(line -> model.parseLog(line).stream()).toList();
        } catch (IOException | UncheckedIOException e) {
            throw new EnvironmentException("cannot read " + log + ": " + e.getMessage(), e);
        }
    }

    private RunOutcome conclude(CompletableFuture<RunOutcome> run) {
        probes.finish();
        if (test.cluster().isEmpty() && !run.isDone()) {
            test.stop();
        }
        sessions.values().forEach(Session::close);
        try {
            return run.whenComplete((outcome, failure) -> probes.disconnect()).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Returns the faults that must show an effect. Delays need not, because a link between followers may be idle. */
    private List<Injected> imposeConditions() {
        List<Node> nodes = nodes();
        Duration jitter = conditions.jitter().dividedBy(2);
        for (int a = 0; a < nodes.size() && conditions.machines().isEmpty(); a++) {
            for (int b = 0; b < a; b++) {
                Duration delay =
                        conditions.topology().roundTrip(a, b).dividedBy(2).plus(jitter);
                Map<String, String> link = new HashMap<>(Map.of("links", "between", "correlation", "0"));
                link.putAll(Map.of("delay", Durations.format(delay), "jitter", Durations.format(jitter)));
                if (!delay.isZero()) {
                    inject("packet", "delay", List.of(nodes.get(a), nodes.get(b)), link);
                }
            }
        }
        List<Injected> impairments = new ArrayList<>();
        if (conditions.loss() > 0) {
            impairments.add(inject("packet", "loss", nodes, Map.of("probability", "" + conditions.loss())));
        }
        slowDownDisks();
        return impairments;
    }

    private LiveCluster cluster() {
        return test.cluster().orElseThrow(() -> new EnvironmentException("the run ended before its workload began"));
    }

    List<Node> nodes() {
        return cluster().environment().nodes();
    }

    /** Returns the time on the clock of the run, in nanoseconds. */
    long now() {
        return test.events().nanos();
    }

    Session connect(Node node) {
        return cluster().system().connect(ClientContext.of(cluster().environment(), node, queryTimeout()));
    }

    private Duration queryTimeout() {
        return conditions.meanRoundTrip().multipliedBy(4).plusSeconds(1);
    }

    /** Pauses a node, and returns whether the pause ended on time. */
    boolean stall(Node node, Duration time) {
        return hold(inject("pause", "one", List.of(node), Map.of()), time);
    }

    /** Blocks the fsyncs of a node, and returns whether that ended on time. A disk takes one delay at a time. */
    boolean blockSyncs(Node node, Duration time) {
        slowDisks.ifPresent(this::heal);
        boolean onTime = hold(delaySyncs(List.of(node), Duration.ofHours(1)), time);
        slowDownDisks();
        return onTime;
    }

    private void slowDownDisks() {
        if (!conditions.diskDelay().isZero()) {
            slowDisks = Optional.of(delaySyncs(nodes(), conditions.diskDelay()));
        }
    }

    /** Returns whether the stall ended on time: late by at most a quarter of its length plus one heartbeat. */
    private boolean hold(Injected stall, Duration time) {
        sleep(time.minusNanos(now() - stall.from));
        heal(stall);
        return now() - stall.active
                <= time.toNanos() * 5 / 4 + timeouts.heartbeat().toNanos();
    }

    /** Restarts some nodes with other timeouts. Healing restarts the rest with them. */
    Injected retune(List<Node> first, Timeouts other) {
        String settings = conditions.settings(other).entrySet().stream()
                .filter(setting -> !conditions.settings(timeouts).entrySet().contains(setting))
                .map(Object::toString)
                .collect(Collectors.joining(","));
        return inject("retune", "rolling", first, Map.of("set", settings));
    }

    private Injected delaySyncs(List<Node> nodes, Duration delay) {
        return inject("disk", "slow-fsync", nodes, Map.of("delay", Durations.format(delay)));
    }

    /** Fails the leader until a later write succeeds and then for the extra time. Returns the outage. */
    TrialLog.Event failOver(Node leader, Way way, Duration extraTime) {
        Injected fault = inject(way.name().toLowerCase(Locale.ROOT), "one", List.of(leader), Map.of());
        // A terminated leader exits some time after it has handed over.
        long since = way == Way.TERMINATE ? fault.from : fault.active;
        // With several Raft groups, writes to those that are led elsewhere succeed throughout.
        long elected = conditions.isPlugin() && lastTermOf(leader) > 0 ? awaitSuccessor(leader, fault.from) : since;
        ProbeWorkload.Write first = await(
                "no write succeeded after the leader failure",
                () -> probes.writes.stream()
                        .filter(write -> write.sent() >= since && write.completed() >= elected)
                        .findFirst());
        sleep(extraTime);
        heal(fault);
        return TrialLog.Event.failure(fault.from, first.completed());
    }

    /** Waits until another node has become leader after a time, and returns the earliest time at which it may have. */
    private long awaitSuccessor(Node leader, long after) {
        return await(
                "no other node became leader",
                () -> roles().stream()
                        .filter(change -> change.role() == RoleChange.Role.LEADER && change.time() >= after)
                        .filter(change -> !change.node().equals(leader.name()))
                        .findFirst()
                        .map(RoleChange::since));
    }

    private Injected inject(String family, String variant, List<Node> nodes, Map<String, String> parameters) {
        Map<String, String> targeted = new HashMap<>(parameters);
        targeted.put("nodes", Node.names(nodes));
        FaultEvent begun = awaitEvent(cluster().inject(family, variant, targeted), FaultEvent.Begun.class);
        Duration latency = ((FaultEvent.Begun) begun.what()).latency();
        return new Injected(begun.id(), begun.time() - latency.toNanos(), begun.time());
    }

    void heal(Injected fault) {
        if (!healAndVerify(fault)) {
            throw new EnvironmentException(eventsOf(fault.id).element().name() + " had no measurable effect");
        }
    }

    /** Heals a fault, and returns whether it had an effect. */
    private boolean healAndVerify(Injected fault) {
        cluster().heal(fault.id);
        awaitEvent(fault.id, FaultEvent.Planned.class); // the last event of a fault on request
        return eventsOf(fault.id).stream()
                .anyMatch(event -> event.what() instanceof FaultEvent.Evidence evidence && evidence.verified());
    }

    /** Waits for a step of a fault. The nemesis has timeouts, so either that or a failure is certain to come. */
    private FaultEvent awaitEvent(int id, Class<? extends FaultEvent.Details> step) {
        while (true) {
            for (FaultEvent event : eventsOf(id)) {
                if (step.isInstance(event.what())) {
                    return event;
                }
                if (event.what() instanceof NemesisProblem || event.what() instanceof FaultEvent.Planned) {
                    throw new EnvironmentException(event.name() + " failed; see "
                            + cluster().directory().faultsFile());
                }
            }
            sleep(Duration.ofMillis(1));
        }
    }

    private Queue<FaultEvent> eventsOf(int fault) {
        return faults.computeIfAbsent(fault, id -> new ConcurrentLinkedQueue<>());
    }

    /** Waits until the leader is stable and the nodes accept writes. */
    Leader awaitHealthy() {
        // Connections between followers may recover last, and their state cannot be queried.
        // A node of a plugin system may count as ready long before it has rejoined.
        Duration settleTime = conditions
                .meanRoundTrip()
                .multipliedBy(2)
                .plus(conditions.isPlugin() ? timeouts.election() : timeouts.heartbeat())
                .plusMillis(200);
        // The followers of a plugin system may refuse writes.
        int writable = conditions.isPlugin() ? 1 : conditions.nodes();
        probes.writes.clear();
        return await(
                "the cluster did not recover",
                () -> leader().filter(leader -> {
                    sleep(settleTime);
                    return probes.writes.stream()
                                            .map(ProbeWorkload.Write::node)
                                            .distinct()
                                            .count()
                                    >= writable
                            && leader().equals(Optional.of(leader));
                }));
    }

    List<RoleChange> roles() {
        return cluster().roles();
    }

    /** Returns the term in which a node was last seen to become leader, or 0. */
    private long lastTermOf(Node leader) {
        return roles().stream()
                .filter(change ->
                        change.role() == RoleChange.Role.LEADER && change.node().equals(leader.name()))
                .reduce((earlier, later) -> later)
                .map(RoleChange::term)
                .orElse(0L);
    }

    /** Returns the leader if all nodes agree on it and on the term or, for a plugin system, if all are ready. */
    private Optional<Leader> leader() {
        if (conditions.isPlugin()) {
            Optional<String> undecoded = cluster().messages().unsupportedReason();
            if (!Leadership.of(cluster().system()).knowsLeader() && undecoded.isPresent()) {
                throw new EnvironmentException("tune cannot identify the leader: " + undecoded.get()
                        + "; implement roles() for " + conditions.system());
            }
            var _ = Readiness.await(cluster().environment(), cluster().system(), recoveryTimeout());
            return cluster().leader().map(leader -> new Leader(leader, lastTermOf(leader)));
        }
        // The members of a Compose file have names of their own.
        Map<Node, NodeStatus> views = NodePoll.query(nodes(), this::statusOf);
        return views.entrySet().stream()
                .filter(view -> views.size() == conditions.nodes()
                        && views.values().stream()
                                .allMatch(
                                        other -> other.term() == view.getValue().term()
                                                && other.leader()
                                                        .equals(Optional.of(
                                                                view.getValue().node()))))
                .findFirst()
                .map(view -> new Leader(view.getKey(), view.getValue().term()));
    }

    private Optional<NodeStatus> statusOf(Node node) {
        return Optional.of(sessions.computeIfAbsent(node, this::connect)
                .require(Replica.class)
                .status());
    }

    private Duration recoveryTimeout() {
        return timeouts.election().multipliedBy(20).plusSeconds(20);
    }

    private <T> T await(String failure, Supplier<Optional<T>> poll) {
        return Polling.until(Optional::isPresent, poll, Duration.ofMillis(10), recoveryTimeout())
                .orElseThrow(() -> new EnvironmentException(
                        Thread.currentThread().isInterrupted()
                                ? "interrupted"
                                : failure + " within " + recoveryTimeout().toSeconds() + " s" + hint()));
    }

    private String hint() {
        return probes.hasSucceeded()
                ? ""
                : "; no write ever succeeded, so run schism doctor, or raise --call-timeout ("
                        + Durations.format(callTimeout) + ")";
    }

    static void sleep(Duration time) {
        if (!Polling.sleep(time)) {
            throw new EnvironmentException("interrupted");
        }
    }
}
