package io.schism.nightly.internal.plan;

import io.schism.api.spi.application.ApplicationProvider;
import io.schism.api.spi.client.ClientWorkloads;
import io.schism.api.spi.environment.Placement;
import io.schism.core.spi.options.Environments;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.crash.CrashPointSweep;
import io.schism.nemesis.spi.run.OrdinaryIncident;
import io.schism.nemesis.spi.run.Rehearsal;
import io.schism.nemesis.spi.run.Scenarios;
import io.schism.nightly.internal.assess.IndexedRun;
import io.schism.results.spi.spec.TestKey;
import io.schism.workloads.spi.catalog.Workloads;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Chooses runs that cover all pairs of a workload and a fault, and all pairs of fault families. Draws random candidates
 * and takes the one whose pairs were covered least recently, as in greedy pairwise testing (Cohen, Dalal, Fredman and
 * Patton, "The AETG system", IEEE Transactions on Software Engineering 23(7), 1997). Deterministic for the same
 * targets, earlier runs and seed. Not thread-safe.
 */
final class RunChooser {
    /** Faults per run. More faults cover more pairs, but make a failure harder to attribute. */
    static final int FAULTS = 3;

    private static final int CANDIDATES = 50;

    /** One run in this many uses {@code --faults targeted}, if the target allows it. */
    private static final int TARGETED_PERIOD = 4;

    /** One run in this many uses {@code --faults crash-point}, if the target allows it. */
    private static final int SWEEP_PERIOD = 8;

    /** A target that is explored has a search after its first run, and then after this many more. */
    private static final int EXPLORE_PERIOD = 4;
    /** A target with an upgrade has a further rehearsal after this many other real-time runs. */
    private static final int REHEARSAL_PERIOD = 3;

    /**
     * The faults of an early run on each target. It has the {@link #GENERAL} workload, or else there is one for each of
     * the {@link #FALLBACK_WORKLOADS}. In an experiment with 30 servers that had a seeded bug, repeated leader loss
     * detected bugs that a run with random faults missed.
     */
    private static final List<String> STALE_LEADER_FAULTS = List.of("partition@leader", "pause@leader");

    /** The workload that covers most of a key-value API. */
    private static final String GENERAL = "store";
    /** The workloads to use on targets that do not support {@link #GENERAL}. */
    private static final List<String> FALLBACK_WORKLOADS = List.of("append", "register");

    /** The age, in runs, assigned to a pair that was never covered. */
    private static final long NEVER = 1_000_000;

    private final Plugins plugins;
    private final List<CampaignTarget> targets;
    private final long seed;
    /** The number of the last run that covered each pair, counted from 1 across all campaigns. */
    private final Map<String, Long> covered = new HashMap<>();

    /** The number of runs per target across all campaigns. */
    private final Map<String, Long> runs = new HashMap<>();

    private final Map<String, Long> campaignRuns = new HashMap<>();
    private final Map<String, Long> rehearsals = new HashMap<>();

    // Each run asks for these hundreds of times, and each call to the plug-ins scans the class path.
    private final Map<String, Placement> placements = new HashMap<>();
    private final Map<String, Set<Control<?>>> needs = new HashMap<>();

    private final Deque<PlannedRun> dueSearches = new ArrayDeque<>();

    private long totalRuns;

    /**
     * What earlier campaigns have covered. Its size depends on the targets, and not on the number of campaigns.
     *
     * @param runs the number of runs per target
     * @param covered the number of the last run that covered each pair
     */
    record History(Map<String, Long> runs, Map<String, Long> covered) {
        History {
            // Sorted, because the plan's digest depends on the order.
            runs = Collections.unmodifiableMap(new TreeMap<>(runs));
            covered = Collections.unmodifiableMap(new TreeMap<>(covered));
        }

        /** Returns what the planned runs among these have covered. */
        static History of(List<IndexedRun> oldestFirst) {
            Map<String, Long> runs = new HashMap<>();
            Map<Pair, Long> byPair = new HashMap<>();
            Map<String, String> families = new HashMap<>();
            UnaryOperator<String> family = fault -> families.computeIfAbsent(fault, RunChooser::family);
            long total = 0;
            for (IndexedRun run : oldestFirst) {
                if (run.planned() && !run.faults().contains(OrdinaryIncident.ID)) {
                    Long number = ++total;
                    runs.merge(run.target(), 1L, Long::sum);
                    for (Pair pair : pairs(run.target(), run.workload(), run.faults(), family)) {
                        byPair.put(pair, number);
                    }
                }
            }
            Map<String, Long> covered = new HashMap<>();
            byPair.forEach((pair, number) -> covered.merge(pair.name(), number, Math::max));
            return new History(runs, covered);
        }
    }

    /** A workload and a fault, or two families of faults, on a target. */
    private record Pair(String target, String first, String second) {
        String name() {
            return target + "/" + first + "/" + second;
        }
    }

    /** Creates a chooser that continues from a {@link History}. */
    RunChooser(Plugins plugins, List<CampaignTarget> targets, long seed, History history) {
        this(plugins, targets, seed);
        runs.putAll(history.runs());
        covered.putAll(history.covered());
        totalRuns = runs.values().stream().mapToLong(Long::longValue).sum();
    }

    RunChooser(Plugins plugins, List<CampaignTarget> targets, long seed) {
        this.plugins = plugins;
        this.targets = List.copyOf(targets);
        this.seed = seed;
    }

    /** Marks the workload and fault pairs of a run as covered. */
    void remember(String target, String workload, List<String> faults) {
        totalRuns++;
        runs.merge(target, 1L, Long::sum);
        pairs(target, workload, faults).forEach(pair -> covered.put(pair, totalRuns));
    }

    /** Counts a run of this campaign, which may make a search of its target due. */
    void count(CampaignTarget target, PlannedRun run) {
        pairs(target.name(), run.workload(), run.faults()).forEach(pair -> covered.put(pair, totalRuns));
        long count = campaignRuns.merge(target.name(), 1L, Long::sum);
        if (target.explores() && count % EXPLORE_PERIOD == 1) {
            dueSearches.add(PlannedRun.exploring(target, run.seed()));
        }
    }

    /**
     * Returns a search that is due, or else a run on the target with the fewest runs relative to its weight. That covers
     * the workload-fault and fault-family pairs that were covered least recently.
     */
    PlannedRun next() {
        return dueSearches.isEmpty() ? choose() : dueSearches.remove();
    }

    private PlannedRun choose() {
        Random random = new Random(seed + totalRuns * 0x9E3779B97F4A7C15L);
        CampaignTarget target = targets.stream()
                .min(Comparator.comparingDouble(this::weightedRuns))
                .orElseThrow();
        long next = rehearsals.getOrDefault(target.name(), 0L) + 1;
        if (target.builds().rehearses() && next * REHEARSAL_PERIOD <= campaignRuns.getOrDefault(target.name(), 0L)) {
            rehearsals.put(target.name(), next);
            return PlannedRun.rehearsing(
                    plugins,
                    target,
                    Rehearsal.UNDER_FAULTS,
                    Rehearsals.workload(target, next),
                    random.nextInt(1_000_000));
        }
        int previousRuns = runs.getOrDefault(target.name(), 0L).intValue();
        List<String> general = general(target);
        boolean targeted = !general.isEmpty() && target.allowsTargetedFaults();
        if (targeted && previousRuns % TARGETED_PERIOD == 0) {
            String usual = general.get(previousRuns / TARGETED_PERIOD % general.size());
            return plan(target, isProduct(target) ? untriedOr(target, usual) : usual, List.of(Scenarios.ID), random);
        }
        int early = previousRuns - (targeted ? 1 : 0);
        List<String> stale =
                STALE_LEADER_FAULTS.stream().filter(target.faults()::contains).toList();
        if (early < general.size() && !stale.isEmpty()) {
            String usual = general.get(early);
            return plan(target, isProduct(target) ? untriedOr(target, usual) : usual, stale, random);
        }
        if (previousRuns % SWEEP_PERIOD == SWEEP_PERIOD - 2 && !general.isEmpty() && target.allowsCrashPoints()) {
            return plan(target, general.get(0), List.of(CrashPointSweep.ID), random);
        }
        String workload = "";
        List<String> faults = List.of();
        long best = -1;
        for (int i = 0; i < CANDIDATES; i++) {
            String candidate =
                    target.workloads().get(random.nextInt(target.workloads().size()));
            List<String> drawn = draw(target, random);
            long score = pairs(target.name(), candidate, drawn).stream()
                    .mapToLong(pair -> covered.containsKey(pair) ? totalRuns - covered.getOrDefault(pair, 0L) : NEVER)
                    .sum();
            if (score > best) {
                best = score;
                workload = candidate;
                faults = drawn;
            }
        }
        return plan(target, untriedOr(target, workload), faults, random);
    }

    /** Without {@link #GENERAL}, no workload covers the others, so one that has never run goes first. */
    private String untriedOr(CampaignTarget target, String workload) {
        if (target.workloads().contains(GENERAL)) {
            return workload;
        }
        return Stream.concat(Stream.of(workload), target.workloads().stream())
                .filter(name ->
                        covered.keySet().stream().noneMatch(pair -> pair.startsWith(target.name() + "/" + name + "/")))
                .findFirst()
                .orElse(workload);
    }

    /** Returns the workloads of a target that reach the most failure conditions; may be empty. */
    static List<String> general(CampaignTarget target) {
        if (target.workloads().contains(GENERAL)) {
            return List.of(GENERAL);
        }
        List<String> fallbacks =
                FALLBACK_WORKLOADS.stream().filter(target.workloads()::contains).toList();
        return fallbacks.isEmpty()
                ? target.workloads().stream()
                        .filter(RunChooser::ofProduct)
                        .limit(1)
                        .toList()
                : fallbacks;
    }

    /** A product's campaign runs each declared workload before it repeats one. */
    private static boolean isProduct(CampaignTarget target) {
        return target.workloads().stream().allMatch(RunChooser::ofProduct);
    }

    /** Returns whether a workload is one that an adapter's client can run, or the user's own. */
    private static boolean ofProduct(String name) {
        return ClientWorkloads.operations("").stream()
                        .anyMatch(workload -> workload.name().equals(name))
                || (!name.equals(ApplicationProvider.WORKLOAD)
                        && Workloads.all().stream()
                                .noneMatch(workload -> workload.name().equals(name)));
    }

    private PlannedRun plan(CampaignTarget target, String workload, List<String> faults, Random random) {
        remember(target.name(), workload, faults);
        PlannedRun test = PlannedRun.of(plugins, target, workload, faults, random.nextInt(1_000_000));
        count(target, test);
        return test;
    }

    private double weightedRuns(CampaignTarget target) {
        return (double) campaignRuns.getOrDefault(target.name(), 0L) / target.weight();
    }

    /** Draws random faults from distinct families. */
    private List<String> draw(CampaignTarget target, Random random) {
        List<String> faults = target.faults();
        List<String> drawn = new ArrayList<>();
        for (int tries = 0; drawn.size() < FAULTS && tries < 10 * FAULTS; tries++) {
            String fault = faults.get(random.nextInt(faults.size()));
            if (drawn.stream()
                    .noneMatch(other -> family(other).equals(family(fault))
                            || excludes(target, fault, other)
                            || excludes(target, other, fault))) {
                drawn.add(fault);
            }
        }
        drawn.sort(null);
        return drawn;
    }

    /** In containers, some faults take away the proxy that message faults need. */
    private boolean excludes(CampaignTarget target, String fault, String other) {
        return target.options().find(TestKey.ENV).filter(this::runsContainers).isPresent()
                && Environments.rulesOutProxy(needs(fault))
                && needs(other).contains(Control.MESSAGES);
    }

    private boolean runsContainers(String environment) {
        return placements.computeIfAbsent(
                        environment, name -> plugins.environment(name).placement())
                == Placement.CONTAINERS;
    }

    private Set<Control<?>> needs(String fault) {
        return needs.computeIfAbsent(fault, label -> {
            FaultCatalog catalog = plugins.faults();
            return catalog.needs(catalog.parse(label));
        });
    }

    private static String family(String fault) {
        return FaultLabel.parse(fault).fault();
    }

    private static List<String> pairs(String target, String workload, List<String> faults) {
        return pairs(target, workload, faults, RunChooser::family).stream()
                .map(Pair::name)
                .toList();
    }

    private static List<Pair> pairs(String target, String workload, List<String> faults, UnaryOperator<String> family) {
        List<Pair> pairs = new ArrayList<>();
        for (int i = 0; i < faults.size(); i++) {
            pairs.add(new Pair(target, workload, faults.get(i)));
            for (int j = i + 1; j < faults.size(); j++) {
                pairs.add(new Pair(target, family.apply(faults.get(i)), family.apply(faults.get(j))));
            }
        }
        return pairs;
    }
}
