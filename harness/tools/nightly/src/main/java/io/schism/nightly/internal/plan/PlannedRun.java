package io.schism.nightly.internal.plan;

import io.schism.api.system.TestDefaults;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer;
import io.schism.nemesis.spi.crash.CrashPointSweep;
import io.schism.nemesis.spi.run.OrdinaryIncident;
import io.schism.nemesis.spi.run.Rehearsal;
import io.schism.nemesis.spi.run.Scenarios;
import io.schism.nightly.internal.assess.Upgrade;
import io.schism.nightly.internal.process.SharingRules;
import io.schism.nightly.internal.store.CampaignMetrics;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.spec.FaultPlan;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The specification of one run in a campaign. Immutable.
 *
 * @param target the name of the target
 * @param workload the name of the workload, or {@value CampaignRun#EXPLORE}
 * @param faults the fault labels, or an id that stands for them, such as {@code "targeted"} or {@code "incidents"}
 * @param command the subcommand and, for a replay, its file
 * @param test the test or, for a replay, what overrides its file
 * @param extensible whether the campaign has chosen the time limit, and so may change it
 */
public record PlannedRun(
        String target, String workload, List<String> faults, List<String> command, TestSpec test, boolean extensible) {
    /** The faults of a run that provokes the installation of a snapshot. */
    static final List<String> SNAPSHOT_FAULTS = List.of("partition@one");

    private static final Duration SNAPSHOT_TIME_LIMIT = Duration.ofSeconds(42);
    private static final Duration RANDOM_FAULT_INTERVAL = Duration.ofSeconds(2);

    /** Only a bound: a run that {@link #endsItself} takes as long as its cluster needs, or ends with the campaign. */
    private static final Duration SELF_ENDING_TIME_LIMIT = Duration.ofMinutes(30);

    /** A restarted member must catch up before the next one stops, which it cannot on a saturated machine. */
    private static final double ROLLING_RATE = 50;

    /** The time limit of a run with random faults, which is the shortest kind. */
    public static final Duration RANDOM_TIME_LIMIT = Duration.ofSeconds(20);

    /** A time limit that fits the scenarios of {@code --faults targeted} that provoke the main conditions. */
    private static final Duration TARGETED_TIME_LIMIT = Duration.ofSeconds(35);

    /** A time limit that leaves most of the run for crashes, after the points have been discovered. */
    private static final Duration SWEEP_TIME_LIMIT = Duration.ofSeconds(90);

    /** Sweeps, rehearsals and incidents restart one node at a time, so more nodes and their clients only slow them down. */
    private static final int FEW_NODES = 3;

    /** The keys of a target that also apply in lock-step. */
    private static final Set<TestKey<?>> LOCK_STEP_KEYS = Set.of(
            TestKey.SYSTEM, TestKey.BINARY, TestKey.SET, TestKey.KEEP_SETTINGS, TestKey.NODES, TestKey.TIME_LIMIT);

    /** The time limit of a search in lock-step, which needs almost no time for setup and checking. */
    private static final Duration EXPLORE_TIME_LIMIT = Duration.ofSeconds(60);

    /**
     * One run in this many enables the system's internal assertions. As many take frequent snapshots, and the
     * others match production.
     */
    private static final int SELF_CHECK_PERIOD = 3;

    /** One targeted run in this many keeps the system's production timeouts, as all runs with random faults do. */
    private static final int PRODUCTION_TIMEOUTS_PERIOD = 4;

    /** The time limit at which setup, the final phase and checking, about 30 s, take a fifth of a run. */
    private static final Duration LONG_TIME_LIMIT = Duration.ofMinutes(2);

    /** A run gets at most this fraction of its target's budget, which thus tests several combinations. */
    private static final int BUDGET_DIVISOR = 5;

    /** From this budget per target, targeted runs are long: their scenarios of recovery do not fit into a short one. */
    private static final Duration BUDGET_FOR_LONG_TARGETED_RUNS = Duration.ofMinutes(4);

    private static final double LOWEST_RATE = 50;
    private static final double HIGHEST_RATE = 3000;
    /** The median latency in milliseconds below which the request rate is raised. */
    private static final double LOW_LATENCY_MS = 20;
    /** The median latency in milliseconds above which the request rate is lowered. */
    private static final double HIGH_LATENCY_MS = 100;

    public PlannedRun {
        faults = List.copyOf(faults);
        command = List.copyOf(command);
    }

    static PlannedRun of(Plugins plugins, CampaignTarget target, String workload, List<String> faults, long seed) {
        if (CampaignRun.isExploration(workload, faults)) {
            return exploring(target, seed);
        }
        Optional<Rehearsal> rehearsal = Rehearsal.among(faults);
        if (rehearsal.isPresent()) {
            return rehearsing(plugins, target, rehearsal.get(), workload, seed);
        }
        if (faults.contains(OrdinaryIncident.ID)) {
            return throughIncidents(plugins, target, IncidentRuns.on(target), seed);
        }
        TestSpec test = target.options()
                .without(TestKey.AGAINST)
                .with(TestKey.WORKLOAD, workload)
                .with(TestKey.FAULTS, String.join(",", faults));
        if (faults.equals(SNAPSHOT_FAULTS) && seed == snapshotSeed(seed)) {
            TestSpec held = test.withPlan(new FaultPlan.Reference(TestSpec.BUILTIN + "node-left-behind"))
                    .withSettings(target.frequentSnapshots(plugins))
                    .with(TestKey.TIME_LIMIT, SNAPSHOT_TIME_LIMIT)
                    .with(TestKey.SEED, seed);
            return new PlannedRun(target.name(), workload, faults, List.of(CampaignRun.TEST), held, false);
        }
        boolean targeted = faults.contains(Scenarios.ID);
        boolean sweep = faults.contains(CrashPointSweep.ID);
        if (!targeted && !sweep) {
            test = test.with(TestKey.OPTIONAL_FAULTS, true).with(TestKey.FAULT_INTERVAL, RANDOM_FAULT_INTERVAL);
        }
        if (sweep && !target.keepsSettings() && defaultNodeCount(plugins, target, workload) > FEW_NODES) {
            test = test.with(TestKey.NODES, FEW_NODES);
        }
        test = test.withDefault(
                TestKey.TIME_LIMIT, targeted ? TARGETED_TIME_LIMIT : sweep ? SWEEP_TIME_LIMIT : RANDOM_TIME_LIMIT);
        if (targeted && seed % PRODUCTION_TIMEOUTS_PERIOD == 0) {
            test = test.with(TestKey.KEEP_TIMEOUTS, true);
        }
        if (seed % SELF_CHECK_PERIOD == 1 && !targeted && !sweep) {
            test = test.withSettings(target.frequentSnapshots(plugins));
        } else if (seed % SELF_CHECK_PERIOD == 0) {
            test = test.withSettings(target.selfChecks(plugins));
        }
        return new PlannedRun(
                target.name(),
                workload,
                faults,
                List.of(CampaignRun.TEST),
                test.with(TestKey.SEED, seed),
                !target.options().has(TestKey.TIME_LIMIT));
    }

    /**
     * Returns the nearest seed with which the {@link #SNAPSHOT_FAULTS} are held until a snapshot is needed. The seed
     * decides this, because a {@link Rerun} has nothing else to go by.
     */
    static long snapshotSeed(long seed) {
        return seed - seed % 2;
    }

    /** Returns the system's default, or 0 if the target has an option that sets or depends on the number of nodes. */
    private static int defaultNodeCount(Plugins plugins, CampaignTarget target, String workload) {
        if (Stream.of(TestKey.NODES, TestKey.CONCURRENCY, TestKey.HOSTS, TestKey.COMPOSE)
                .anyMatch(target.options()::has)) {
            return 0;
        }
        return target.options()
                .find(TestKey.SYSTEM)
                .flatMap(plugins::findSystem)
                .map(system -> TestDefaults.of(system).defaultNodeCount(plugins.workload(workload)))
                .orElse(0);
    }

    /** Returns a run of {@code schism explore} on a target that {@linkplain CampaignTarget#explores is explored}. */
    static PlannedRun exploring(CampaignTarget target, long seed) {
        TestSpec keys = target.lockStepOptions();
        // Lock-step runs no image, so it searches the release of the same version.
        Optional<String> reference = target.options().has(TestKey.IMAGE)
                ? keys.find(TestKey.BINARY)
                : Optional.of(target.builds().against()).filter(program -> !program.isEmpty());
        TestSpec test =
                keys.only(LOCK_STEP_KEYS::contains).with(TestKey.SEED, seed).withOptional(TestKey.AGAINST, reference);
        if (target.keepsSettings() || (reference.isPresent() && !target.comparesBuilds())) {
            test = test.without(TestKey.SET).withOptional(TestKey.SET_BOTH, test.find(TestKey.SET));
        }
        return new PlannedRun(
                target.exploredAs(),
                CampaignRun.EXPLORE,
                List.of(),
                List.of(CampaignRun.EXPLORE),
                test.withDefault(TestKey.TIME_LIMIT, EXPLORE_TIME_LIMIT),
                !test.has(TestKey.TIME_LIMIT));
    }

    /** Returns a run that starts on the older build of a target, with the user's settings, and changes back and forth. */
    static PlannedRun rehearsing(Plugins plugins, CampaignTarget target, Rehearsal kind, String workload, long seed) {
        Upgrade upgrade = Objects.requireNonNull(target.builds().upgrade());
        TestKey<String> build = BuildPair.buildKey(target.options());
        TestSpec test = selfEnding(
                        plugins, target, kind.plan(upgrade.noRollback().isEmpty()), workload, seed)
                .without(build)
                .withOptional(build, Optional.of(upgrade.start()).filter(name -> !name.isEmpty()))
                .withSettings(upgrade.settings());
        return new PlannedRun(target.name(), workload, List.of(kind.id()), List.of(CampaignRun.TEST), test, false);
    }

    /** Returns a run of some incidents. It continues past a violation, because only its final reads show every loss. */
    static PlannedRun throughIncidents(
            Plugins plugins, CampaignTarget target, List<OrdinaryIncident> incidents, long seed) {
        String workload = IncidentRuns.workload(target);
        TestSpec test = selfEnding(plugins, target, OrdinaryIncident.plan(incidents), workload, seed)
                .withDefault(TestKey.FAIL_FAST, false);
        return new PlannedRun(
                target.name(), workload, List.of(OrdinaryIncident.ID), List.of(CampaignRun.TEST), test, false);
    }

    /** Returns the test of a built-in plan that ends its run. It has the user's settings, and no others. */
    private static TestSpec selfEnding(
            Plugins plugins, CampaignTarget target, String plan, String workload, long seed) {
        double usualRate = plugins.workload(workload).defaultRate();
        TestSpec test = target.options()
                .withDefault(TestKey.RATE, usualRate == 0 ? ROLLING_RATE : Math.min(usualRate, ROLLING_RATE))
                .without(TestKey.AGAINST)
                .with(TestKey.WORKLOAD, workload)
                .withPlan(new FaultPlan.Reference(TestSpec.BUILTIN + plan))
                .with(TestKey.TIME_LIMIT, SELF_ENDING_TIME_LIMIT)
                .with(TestKey.SEED, seed);
        return defaultNodeCount(plugins, target, workload) > FEW_NODES ? test.with(TestKey.NODES, FEW_NODES) : test;
    }

    /** Returns this rehearsal without its way back. */
    public PlannedRun withoutRollback() {
        String plan = Rehearsal.among(faults).orElseThrow().plan(false);
        return withTest(test.withPlan(new FaultPlan.Reference(TestSpec.BUILTIN + plan)));
    }

    /** Returns the replay of a regression file on a target. */
    static PlannedRun replaying(CampaignTarget target, Path file, Replayer.Recording recording) {
        boolean lockStep = recording.lockStep();
        // The bug may depend on the settings of the file, so the target must not override them.
        Map<String, String> settings =
                new TreeMap<>((lockStep ? target.lockStepOptions() : target.options()).get(TestKey.SET));
        settings.entrySet()
                .removeIf(own -> !recording
                        .settings()
                        .getOrDefault(own.getKey(), own.getValue())
                        .equals(own.getValue()));
        TestSpec overrides = target.replayOverrides().with(TestKey.SET, settings);
        return new PlannedRun(
                lockStep && target.explores() ? target.exploredAs() : target.name(),
                CampaignRun.REPLAY + " " + file.getFileName(),
                List.of(),
                List.of(CampaignRun.REPLAY, file.toString()),
                lockStep ? overrides.without(TestKey.ENV, TestKey.DATA) : overrides,
                false);
    }

    /** See {@link CampaignRun#rehearsal}. */
    public boolean rehearsal() {
        return Rehearsal.among(faults).isPresent();
    }

    /** See {@link CampaignRun#incidents}. */
    public boolean incidents() {
        return faults.contains(OrdinaryIncident.ID);
    }

    /** See {@link CampaignRun#endsItself}. */
    public boolean endsItself() {
        return rehearsal() || incidents();
    }

    public boolean exploration() {
        return command.get(0).equals(CampaignRun.EXPLORE);
    }

    /** Returns the subcommand with its options, given how many episodes a search may run at once. */
    public List<String> command(int episodes) {
        return exploration()
                ? Stream.concat(command.stream(), Stream.of("--jobs=" + episodes))
                        .toList()
                : command;
    }

    /** Returns a search that may shrink its failures for as long as it has searched. */
    public PlannedRun withLongShrinking() {
        List<String> longer =
                List.of(CampaignRun.EXPLORE, "--shrink-limit=" + timeLimit().toSeconds() + "s");
        return new PlannedRun(target, workload, faults, longer, test, extensible);
    }

    /** Returns whether it may share the machine, given the runs so far. The first search of a target gets all cores, and so do rehearsals and incidents, which measure outages. */
    public boolean allowsNeighbors(Plugins plugins, List<CampaignRun> runs) {
        return exploration()
                ? runs.stream()
                        .anyMatch(run -> run.exploration() && run.target().equals(target))
                : !endsItself() && SharingRules.allowsNeighbors(plugins, test);
    }

    /** Returns the progress line that precedes a run that can be silent for minutes. */
    public Optional<String> announcement() {
        if (incidents()) {
            return Optional.of("taking " + target + " through the ordinary incidents");
        }
        if (rehearsal()) {
            return Rehearsal.among(faults).map(kind -> "rehearsing the upgrade of " + target + " " + kind.condition());
        }
        return exploration()
                ? Optional.of("searching " + target + " for " + timeLimit().toSeconds() + " s")
                : Optional.empty();
    }

    long seed() {
        return test.get(TestKey.SEED);
    }

    /** Returns the command line that repeats the run, starting at the subcommand. */
    public List<String> arguments() {
        return Stream.concat(command.stream(), test.arguments().stream()).toList();
    }

    PlannedRun withTest(TestSpec other) {
        return new PlannedRun(target, workload, faults, command, other, extensible);
    }

    public Duration timeLimit() {
        return test.get(TestKey.TIME_LIMIT);
    }

    /** Returns this run with another time limit, in whole seconds, unless the user or a plan has fixed it. */
    public PlannedRun withTimeLimit(Duration limit) {
        return extensible ? withTest(test.with(TestKey.TIME_LIMIT, Duration.ofSeconds(limit.toSeconds()))) : this;
    }

    /** Estimates the wall time of a run, for a campaign that has none to measure yet. */
    public static Duration expectedDuration(Duration budget) {
        return Collections.max(List.of(RANDOM_TIME_LIMIT, longLimit(budget))).plusSeconds(25);
    }

    private static Duration longLimit(Duration budget) {
        return Collections.min(List.of(LONG_TIME_LIMIT, budget.dividedBy(BUDGET_DIVISOR)));
    }

    /** Returns this run with a longer time limit if the budget of its target allows it. */
    public PlannedRun lengthenedFor(Duration budget) {
        boolean targeted = faults.contains(Scenarios.ID) && budget.compareTo(BUDGET_FOR_LONG_TARGETED_RUNS) >= 0;
        return withTimeLimit(Collections.max(List.of(timeLimit(), targeted ? LONG_TIME_LIMIT : longLimit(budget))));
    }

    /**
     * Returns this run with a request rate adapted to the latencies of earlier runs on the same target. Runs with an
     * explicit rate, an unthrottled workload or no faults are unchanged.
     */
    public PlannedRun withAdaptedRate(Plugins plugins, List<CampaignRun> runs) {
        double rate = faults.isEmpty() ? 0 : plugins.workload(workload).defaultRate();
        if (rate == 0 || test.has(TestKey.RATE)) {
            return this;
        }
        for (CampaignRun run : runs) {
            double median =
                    run.execution().metrics().getOrDefault(CampaignMetrics.P50, (LOW_LATENCY_MS + HIGH_LATENCY_MS) / 2);
            if (run.target().equals(target)
                    && !run.endsItself()
                    && run.request().test().has(TestKey.RATE)) {
                rate *= median < LOW_LATENCY_MS ? 1.3 : median > HIGH_LATENCY_MS ? 0.6 : 1;
                rate = Math.max(LOWEST_RATE, Math.min(HIGHEST_RATE, rate));
            }
        }
        return withTest(test.with(TestKey.RATE, Math.rint(rate)));
    }

    /**
     * Returns the file with which a sweep of crash points continues the earlier ones on its target; none for other
     * runs.
     *
     * @param campaign the campaign's directory; the file is next to it, so that all campaigns share it
     */
    public Optional<String> crashPointsFile(Path campaign) {
        String file = "crash-points-" + UUID.nameUUIDFromBytes(target.getBytes(StandardCharsets.UTF_8)) + ".jsonl";
        return faults.contains(CrashPointSweep.ID)
                ? Optional.of(campaign.resolveSibling(file).toString())
                : Optional.empty();
    }
}
