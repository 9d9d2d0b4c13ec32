package io.schism.maelstromcli.internal.lab;

import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.provider.EnvironmentRequest;
import io.schism.api.spi.admin.Readiness;
import io.schism.api.spi.process.CrashReport;
import io.schism.api.system.Database;
import io.schism.api.system.Lifecycle;
import io.schism.api.system.SystemOptions;
import io.schism.base.InputException;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Evidence;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.HistoryArchive;
import io.schism.core.spi.doctor.Doctor;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.recording.SecretSweep;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.CheckedRun;
import io.schism.maelstrom.spi.raft.RaftNetwork;
import io.schism.maelstromcli.internal.lab.LabCluster.CaseOverException;
import io.schism.maelstromcli.internal.lab.LabCluster.NotSetUpException;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RoleLog;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunLock;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.StoredJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Runs each case on a new cluster, and stores it as a run of its own. Thread-safe. */
public final class RaftLab {
    static final String SYSTEM = "maelstrom";
    private static final String MODEL = "cas-register";
    /** The name of the result that says whether the script reached its end. */
    private static final String SCRIPT = "case";

    private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);
    private static final int CRASH_LOG_LINES = 50;
    private static final String NO_PERSISTENCE = "The nodes stored nothing in $SCHISM_DATA. If they need not survive a"
            + " restart, add --skip persistence.";

    private final Plugins plugins;
    private final Setup setup;
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private volatile boolean stopped;

    /**
     * What to test.
     *
     * @param settings those of the {@code maelstrom} system
     * @param timeLimit the time in which a case must be set up, from when its nodes are ready
     */
    public record Setup(
            String program, Map<String, String> settings, Duration timeLimit, Path runs, List<String> commandLine) {}

    /**
     * What one run plays.
     *
     * @param test what a replay needs besides the name of the case
     * @param notes says afterwards what was played
     */
    private record Script(
            LabCase labCase, int nodes, TestSpec test, Consumer<LabCluster> play, Supplier<List<String>> notes) {}

    public RaftLab(Plugins plugins, Setup setup) {
        this.plugins = plugins;
        this.setup = setup;
    }

    /** Ends the running cases as unknown, unless they have failed. */
    public void stop() {
        stopped = true;
    }

    /** Returns whether {@link #stop} was called. */
    public boolean stopped() {
        return stopped;
    }

    /** Deletes the run of an outcome. No other run may be starting. */
    void discard(CaseOutcome outcome) {
        RunStore.at(setup.runs()).discard(outcome.directory());
    }

    /**
     * Runs one case.
     *
     * @throws UsageException if the program cannot be executed, or the mapping cannot be read
     */
    public CaseOutcome run(LabCase labCase) {
        return run(new Script(labCase, labCase.nodes(), TestSpec.EMPTY, labCase::play, List::of), () -> false);
    }

    /** Runs one episode of a search. */
    CaseOutcome run(StepPlayer player, BooleanSupplier cancelled) {
        SearchPlan plan = player.plan();
        return run(
                new Script(LabCase.SEARCH, plan.nodes(), plan.toTest(), player::play, () -> List.of(player.describe())),
                cancelled);
    }

    private CaseOutcome run(Script script, BooleanSupplier cancelled) {
        LabCase labCase = script.labCase();
        Database system = plugins.system(SYSTEM)
                .create(new SystemOptions(
                        setup.settings(),
                        Optional.of(setup.program()),
                        "lin-kv",
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        line -> {}));
        List<String> nodes =
                IntStream.range(0, script.nodes()).mapToObj(i -> "n" + i).toList();
        RunInfo info = describe(script, nodes, system);
        RunStore store = RunStore.at(setup.runs());
        RunDirectory directory = store.create(info);
        try (RunLock lock = RunLock.hold(directory.path())) {
            directory.writeTest(info.test()
                    .overriddenBy(script.test())
                    .with(TestKey.CASE, labCase.id())
                    .with(TestKey.TIME_LIMIT, setup.timeLimit())
                    .resolvedAgainst(Path.of("")));
            LabCluster cluster;
            CheckResult played;
            List<String> hints = new ArrayList<>();

            List<Checker> systemCheckers;

            Environment environment = environment(system, nodes, directory);
            SecretSweep sweep = SecretSweep.start(directory.path(), warnings::add);
            try {
                cluster = new LabCluster(
                        labCase,
                        (RaftNetwork) system,
                        nodes,
                        environment.processes(),
                        () -> stopped || cancelled.getAsBoolean());
                ((RaftNetwork) system).steer(cluster::nanos, cluster);
                labCase.prepare(cluster);
                environment.prepare(Set.of());
                Lifecycle.of(system).prepare(environment, directory.path());
                played = startAndPlay(script, system, environment, cluster);
                cluster.loseDropped();
                if (labCase.isIn(LabStage.PERSISTENCE) && !cluster.storesData()) {
                    hints.add(NO_PERSISTENCE);
                }
            } catch (InputException e) {
                close(environment);
                store.discard(directory);
                throw e;
            } finally {
                close(environment);
                systemCheckers = Lifecycle.of(system).finish();
                sweep.close();
            }
            hints.addAll(((RaftNetwork) system).notes());
            hints.addAll(script.notes().get());
            LabCluster.Recorded recorded = cluster.finish();
            RunInfo ended = info.endedAt(Instant.now()).withLengthOf(recorded.history());
            return conclude(labCase, ended, directory, recorded, played, systemCheckers, hints);
        }
    }

    /** A failed teardown must not cost the verdict. */
    private void close(Environment environment) {
        try {
            environment.close();
        } catch (EnvironmentException e) {
            warnings.add(String.valueOf(e.getMessage()));
        }
    }

    /** Returns what has gone wrong in the harness without affecting a verdict. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    private RunInfo describe(Script script, List<String> nodes, Database system) {
        return new RunInfo(
                "raft-" + script.labCase().id(),
                SYSTEM,
                plugins.defaultEnvironment().name(),
                nodes,
                0,
                script.test().find(TestKey.SEED).orElse(0L),
                Instant.now(),
                null,
                null,
                setup.commandLine(),
                Map.of("binary", setup.program(), "set", setup.settings(), "models", List.of(MODEL)),
                Map.of("software", system.description().getOrDefault("software", ""), "schism", Doctor.version()));
    }

    private Environment environment(Database system, List<String> nodes, RunDirectory directory) {
        return plugins.defaultEnvironment()
                .create(new EnvironmentRequest(
                        system,
                        nodes.stream().map(Node::new).toList(),
                        directory.path(),
                        List.of(),
                        List.of(),
                        EnvironmentRequest.Containers.DEFAULTS,
                        false,
                        false,
                        false,
                        line -> {}));
    }

    private CheckResult startAndPlay(Script script, Database system, Environment environment, LabCluster cluster) {
        try {
            environment.start(system);
            var _ = Readiness.await(environment, system, READY_TIMEOUT);
        } catch (EnvironmentException e) {
            return CheckResult.unknown(
                    SCRIPT, String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
        }
        CheckResult result = play(script, cluster);
        return cluster.exited().map(node -> crash(node, environment)).orElse(result);
    }

    /** Plays the script until it reaches its end, starting over on the same cluster if it must. */
    private CheckResult play(Script script, LabCluster cluster) {
        cluster.limit(setup.timeLimit());
        Optional<String> obstacle = Optional.empty();
        while (true) {
            try {
                script.play().accept(cluster);
                return CheckResult.valid(SCRIPT, script.labCase().summary());
            } catch (CaseOverException e) {
                return CheckResult.unknown(SCRIPT, String.valueOf(e.getMessage()));
            } catch (NotSetUpException e) {
                String reason = String.valueOf(e.getMessage());
                if (cluster.outOfTime()) {
                    // The last attempt was cut short, so the one before it says more.
                    return CheckResult.unknown(SCRIPT, "could not be set up: " + obstacle.orElse(reason));
                }
                obstacle = Optional.of(reason);
            }
        }
    }

    private static CheckResult crash(Node node, Environment environment) {
        String log = environment.logTail(node, CRASH_LOG_LINES);
        String message = node + " exited"
                + CrashReport.in(log.lines().toList())
                        .map(report -> ": " + report.message())
                        .orElse("");
        return CheckResult.invalid(
                SCRIPT,
                message,
                Map.of(),
                List.of(new Evidence(SystemFailure.CRASH.anomaly(), message, log, List.of(), Map.of(), null)));
    }

    private CaseOutcome conclude(
            LabCase labCase,
            RunInfo info,
            RunDirectory directory,
            LabCluster.Recorded recorded,
            CheckResult script,
            List<Checker> systemCheckers,
            List<String> hints) {
        Checker linearizable = CheckerCatalog.named(MODEL, CheckerOptions.ofDefaults());
        List<CheckResult> parts = new ArrayList<>();
        recorded.violations().forEach(violation -> parts.add(violation.result()));
        recorded.coverage().ifPresent(parts::add);
        if (!recorded.history().operations().isEmpty()) {
            parts.add(linearizable.check(recorded.history(), Budget.ofDefaults()));
        }
        // The cases leave requests unanswered on purpose, so only malformed messages count.
        systemCheckers.stream()
                .map(checker -> checker.check(recorded.history(), Budget.ofDefaults()))
                .filter(part -> part.checker().equals("message-format") && part.verdict() == Verdict.INVALID)
                .forEach(parts::add);
        // The first part with the worst verdict gives the reason. A broken rule explains a crash, but not the reverse.
        parts.add(script.verdict() == Verdict.INVALID ? parts.size() : 0, script);
        Result decided = CaseOutcome.resultOf(labCase, parts);
        // The stored run is invalid by any rule, whichever stage it counts in.
        recorded.deferred().forEach(violation -> parts.add(violation.result()));
        CheckResult composed = CheckResult.compose("raft-lab", parts);
        CheckResult result = composed.verdict() == decided.verdict() ? composed.withReason(decided.reason()) : composed;
        directory.writeInfo(info);
        try (RoleLog roles = RoleLog.create(directory.rolesFile())) {
            recorded.roles()
                    .forEach(change -> roles.append(change.node(), change.time(), change.role(), change.term()));
            Files.write(
                    directory.historyFile(),
                    recorded.history().operations().stream()
                            .map(StoredJson::line)
                            .toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<String> explanations = new ArrayList<>();
        if (result.verdict() != Verdict.VALID) {
            firstException(info.nodes(), directory).ifPresent(explanations::add);
        }
        if (result.verdict() == Verdict.INVALID) {
            explanations.addAll(hints);
        }
        List<String> notes = new ArrayList<>(List.of(labCase.summary() + " (Raft paper " + labCase.section() + ")"));
        notes.addAll(explanations);
        var _ = new CheckedRun(
                        new RunRecord(info, recorded.history(), recorded.faults(), result, notes, recorded.roles()),
                        HistoryArchive.of(recorded.history()),
                        Optional.of(plugins.system(SYSTEM)),
                        List.of(linearizable),
                        Budget.ofDefaults())
                .conclude(directory, Baseline.EMPTY, line -> {});
        return new CaseOutcome(
                labCase,
                decided,
                recorded.violations().stream().findFirst(),
                recorded.deferred().stream().findFirst(),
                recorded.untranslated(),
                explanations,
                recorded.effort(),
                directory,
                info.started(),
                Duration.between(info.started(), Instant.now()));
    }

    private static Optional<String> firstException(List<String> nodes, RunDirectory directory) {
        return nodes.stream()
                .flatMap(node ->
                        FirstException.in(node, directory.path().resolve(Path.of("nodes", node, "output.log")))
                                .stream())
                .findFirst();
    }
}
