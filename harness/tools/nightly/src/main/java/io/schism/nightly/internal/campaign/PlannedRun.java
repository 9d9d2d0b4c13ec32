package io.schism.nightly.internal.campaign;

import io.schism.api.system.TestDefaults;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.spi.crash.CrashPointSweep;
import io.schism.nemesis.spi.run.Scenarios;
import io.schism.nightly.internal.report.CampaignRun;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The specification of one run in a campaign. Immutable.
 *
 * @param target the name of the target
 * @param workload the name of the workload, or {@value CampaignRun#EXPLORE}
 * @param faults the fault labels, {@code "targeted"} or {@code "crash-point"}
 * @param arguments the command line starting at the subcommand, without {@code --runs}
 */
record PlannedRun(String target, String workload, List<String> faults, List<String> arguments) {
    private static final List<String> RANDOM_FAULT_OPTIONS = List.of("--optional-faults", "--fault-interval", "2s");
    private static final String RANDOM_TIME_LIMIT = "20s";

    /** A time limit that fits the scenarios of {@code --faults targeted} that provoke the main conditions. */
    private static final String TARGETED_TIME_LIMIT = "35s";

    /** A time limit that leaves most of the run for crashes, after the points have been discovered. */
    private static final String SWEEP_TIME_LIMIT = "90s";

    /** A sweep crashes one node at a time and then waits for all, so more nodes and their clients only slow it down. */
    private static final int SWEEP_NODES = 3;

    /** The time limit of a search in lock-step, which needs almost no time for setup and checking. */
    private static final String EXPLORE_TIME_LIMIT = "30s";

    /**
     * One run in this many enables the system's internal assertions. The other runs match production, where the
     * assertions are off.
     */
    private static final int SELF_CHECK_PERIOD = 3;

    /** One targeted run in this many keeps the system's production timeouts, as all runs with random faults do. */
    private static final int PRODUCTION_TIMEOUTS_PERIOD = 4;

    /** The time limit at which setup, the final phase and checking, about 30 s, take a fifth of a run. */
    private static final Duration LONG_TIME_LIMIT = Duration.ofMinutes(2);

    /** The smallest budget per target that still tests several combinations with {@link #LONG_TIME_LIMIT}. */
    private static final Duration BUDGET_FOR_LONG_RUNS = Duration.ofMinutes(20);

    private static final String RATE = "--rate";
    private static final double LOWEST_RATE = 50;
    private static final double HIGHEST_RATE = 3000;
    /** The median latency in milliseconds below which the request rate is raised. */
    private static final double LOW_LATENCY_MS = 20;
    /** The median latency in milliseconds above which the request rate is lowered. */
    private static final double HIGH_LATENCY_MS = 100;

    PlannedRun {
        faults = List.copyOf(faults);
        arguments = List.copyOf(arguments);
    }

    static PlannedRun of(Plugins plugins, CampaignTarget target, String workload, List<String> faults, long seed) {
        List<String> arguments = new ArrayList<>(List.of("test"));
        arguments.addAll(target.options());
        arguments.addAll(List.of("--workload", workload, "--faults", String.join(",", faults)));
        boolean targeted = faults.contains(Scenarios.ID);
        boolean sweep = faults.contains(CrashPointSweep.ID);
        if (!targeted && !sweep) {
            arguments.addAll(RANDOM_FAULT_OPTIONS);
        }
        if (sweep && defaultNodeCount(plugins, target, workload) > SWEEP_NODES) {
            arguments.addAll(List.of("--nodes", Integer.toString(SWEEP_NODES)));
        }
        if (!arguments.contains("--time-limit")) {
            arguments.addAll(List.of(
                    "--time-limit", targeted ? TARGETED_TIME_LIMIT : sweep ? SWEEP_TIME_LIMIT : RANDOM_TIME_LIMIT));
        }
        if (targeted && seed % PRODUCTION_TIMEOUTS_PERIOD == 0) {
            arguments.add("--keep-timeouts");
        }
        if (seed % SELF_CHECK_PERIOD == 0) {
            arguments.addAll(target.selfChecks(plugins));
        }
        arguments.addAll(List.of("--seed", Long.toString(seed)));
        return new PlannedRun(target.name(), workload, faults, arguments);
    }

    /** Returns the system's default, or 0 if the target has an option that sets or depends on the number of nodes. */
    private static int defaultNodeCount(Plugins plugins, CampaignTarget target, String workload) {
        if (Stream.of("--nodes", "--concurrency", "--hosts", "--compose").anyMatch(target.options()::contains)) {
            return 0;
        }
        return target.option("--system")
                .flatMap(plugins::findSystem)
                .map(system -> TestDefaults.of(system).defaultNodeCount(plugins.workload(workload)))
                .orElse(0);
    }

    /** Returns a run of {@code schism explore} on a target that {@linkplain CampaignTarget#explores is explored}. */
    static PlannedRun exploring(CampaignTarget target, long seed) {
        List<String> arguments = new ArrayList<>(List.of(CampaignRun.EXPLORE));
        arguments.addAll(target.optionsWithoutEnvironment());
        arguments.addAll(List.of("--seed", Long.toString(seed)));
        if (!arguments.contains("--time-limit")) {
            arguments.addAll(List.of("--time-limit", EXPLORE_TIME_LIMIT));
        }
        return new PlannedRun(target.exploredAs(), CampaignRun.EXPLORE, List.of(), arguments);
    }

    /** Returns the replay of a regression file on a target. */
    static PlannedRun replaying(CampaignTarget target, Path file, boolean lockStep) {
        List<String> arguments = new ArrayList<>(List.of(CampaignRun.REPLAY, file.toString()));
        target.option("--binary").ifPresent(binary -> arguments.addAll(List.of("--binary", binary)));
        target.settings().forEach((name, value) -> arguments.addAll(List.of("--set", name + "=" + value)));
        if (!lockStep) {
            arguments.add("--");
            arguments.addAll(target.placement());
        }
        return new PlannedRun(
                lockStep && target.explores() ? target.exploredAs() : target.name(),
                CampaignRun.REPLAY + " " + file.getFileName(),
                List.of(),
                arguments);
    }

    boolean exploration() {
        return arguments.get(0).equals(CampaignRun.EXPLORE);
    }

    long seed() {
        return Long.parseLong(arguments.get(arguments.lastIndexOf("--seed") + 1));
    }

    /** Estimates the wall time of a run, for a campaign that has none to measure yet. */
    static Duration expectedDuration(Duration budget) {
        return budget.compareTo(BUDGET_FOR_LONG_RUNS) < 0 ? Duration.ofSeconds(45) : LONG_TIME_LIMIT.plusSeconds(30);
    }

    /** Returns this run with a longer time limit if the budget of its target allows it. The canary is unchanged. */
    PlannedRun lengthenedFor(Duration budget) {
        int option = arguments.lastIndexOf("--" + RunReproducer.TIME_LIMIT);
        // A target's options come first.
        boolean setByTarget = option < arguments.indexOf(exploration() ? "--seed" : "--workload");
        boolean canary = faults.isEmpty() && !exploration();
        if (option < 0 || setByTarget || canary || budget.compareTo(BUDGET_FOR_LONG_RUNS) < 0) {
            return this;
        }
        List<String> longer = new ArrayList<>(arguments);
        longer.set(option + 1, LONG_TIME_LIMIT.toSeconds() + "s");
        return new PlannedRun(target, workload, faults, longer);
    }

    /**
     * Returns this run with a request rate adapted to the latencies of earlier runs on the same target. Runs with an
     * explicit rate, an unthrottled workload or no faults are unchanged.
     */
    PlannedRun withAdaptedRate(Plugins plugins, List<CampaignRun> runs) {
        double rate = faults.isEmpty() ? 0 : plugins.workload(workload).defaultRate();
        if (rate == 0 || arguments.contains(RATE)) {
            return this;
        }
        for (CampaignRun run : runs) {
            double median = run.metrics().getOrDefault(CampaignRun.P50, (LOW_LATENCY_MS + HIGH_LATENCY_MS) / 2);
            if (run.target().equals(target) && run.arguments().contains(RATE)) {
                rate *= median < LOW_LATENCY_MS ? 1.3 : median > HIGH_LATENCY_MS ? 0.6 : 1;
                rate = Math.max(LOWEST_RATE, Math.min(HIGHEST_RATE, rate));
            }
        }
        List<String> withRate = new ArrayList<>(arguments);
        withRate.addAll(List.of(RATE, Long.toString(Math.round(rate))));
        return new PlannedRun(target, workload, faults, withRate);
    }

    /**
     * Returns the options with which a sweep of crash points continues the earlier ones on its target; none for other runs.
     *
     * @param campaign the campaign's directory; the file is next to it, so that all campaigns share it
     */
    List<String> sweepOptions(Path campaign) {
        String file = "crash-points-" + UUID.nameUUIDFromBytes(target.getBytes(StandardCharsets.UTF_8)) + ".jsonl";
        return faults.contains(CrashPointSweep.ID)
                ? List.of("--crash-points", campaign.resolveSibling(file).toString())
                : List.of();
    }
}
