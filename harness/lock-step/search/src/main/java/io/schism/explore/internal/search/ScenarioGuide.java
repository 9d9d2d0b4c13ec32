package io.schism.explore.internal.search;

import io.schism.explore.internal.policy.LockStepScenario;
import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.change.SourceFunction;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.engine.steps.StoreLimits;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.EpisodeKind;
import io.schism.lockstep.spi.schedule.EpisodeWorkload;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Mixes {@linkplain LockStepScenario scenarios} into a search. The search opens with scenarios, continues with mostly
 * scenarios for one or two rounds, and then plays one at intervals. An application gets them only at intervals.
 *
 * <p>The first play of a scenario has the usual settings. Repeats draw their settings, add disruptions, and favor the
 * scenarios that have run a changed line. Not thread-safe.
 */
public final class ScenarioGuide implements SearchGuide {
    /** The maximum number of scenarios before the first random episode. */
    private static final int MAX_OPENING = 32;

    /** During the early rounds, one in this many episodes is random. */
    private static final int EARLY_INTERVAL = 4;

    /** After the early rounds, one in this many episodes is a scenario. */
    private static final int INTERVAL = 5;

    /** A scenario that has run a changed line is repeated this many times as often as the others. */
    private static final int PREFERENCE = 4;

    /** One in this many repeats leaves the settings that it has not drawn at their defaults. */
    private static final int KEEPS_DEFAULTS = 3;

    /** Where the race scenario is inserted. It occurs several times, because each play tries only a few races. */
    private static final List<Integer> RACES = List.of(12, 30);

    /** Replaces {@link #RACES} for a change that alters synchronization. */
    private static final List<Integer> LIKELY_RACES = List.of(3, 9, 16, 24, 32);

    /** The number of draws from which a repeat chooses its settings. */
    private static final int CANDIDATES = 16;

    private final EpisodePool pool;
    private final OptionalInt chosenVoters;
    private final boolean parksThreads;
    private final int earlyRounds;
    private final List<Progress> scenarios = new ArrayList<>();
    private final Set<Integer> reachedLines = new HashSet<>();
    private final Set<LockStepScenario> observedScenarios = new HashSet<>();
    private int episodes;

    private static final class Progress {
        final LockStepScenario scenario;
        final Set<Map.Entry<String, String>> triedValues = new HashSet<>();
        Optional<Map<String, String>> nextSettings = Optional.empty();
        boolean reachesChange;
        int plays;

        Progress(LockStepScenario scenario) {
            this.scenario = scenario;
        }

        int weightedPlays() {
            return reachesChange ? plays : PREFERENCE * plays;
        }
    }

    /**
     * Creates a guide for an open pool.
     *
     * @param chosenVoters the number of voters that the user chose, if any
     */
    public ScenarioGuide(EpisodePool pool, OptionalInt chosenVoters) {
        this.pool = pool;
        this.chosenVoters = chosenVoters;
        Map<String, String> settings = withOverrides(pool.settingSpace().usual());
        LockStep.Servers servers = pool.servers(settings);
        Set<ExtraSteps> unsupported = pool.unsupportedSteps(settings).keySet();
        parksThreads = !unsupported.contains(ExtraSteps.PREEMPTION);
        earlyRounds = earlyRounds(pool, servers);
        boolean hasDisks = pool.disksUnsupportedReason().isEmpty();
        LockStepScenario.allOf(servers, chosenVoters, hasDisks, !unsupported.contains(ExtraSteps.CRASH_POINTS)).stream()
                .filter(scenario ->
                        !pool.keepsSettings() || scenario.setup.settings().isEmpty())
                .forEach(scenario -> scenarios.add(new Progress(scenario)));
    }

    /**
     * The scenarios of a library are cheap, and it has many settings. The bugs of an application depend mostly on its
     * commands, of which random episodes send more.
     */
    private static int earlyRounds(EpisodePool pool, LockStep.Servers servers) {
        if (pool.application().isPresent()) {
            return 0;
        }
        return servers instanceof EmbeddedServers ? 2 : 1;
    }

    /** Returns why it has no scenario to propose, or empty if it has one. */
    public Optional<String> unsupportedReason() {
        return scenarios.isEmpty()
                ? Optional.of("they need at least " + LockStepScenario.MIN_VOTERS + " voters")
                : Optional.empty();
    }

    @Override
    public void aimAt(Set<SourceFunction> changed, boolean altersSynchronization) {
        if (parksThreads && !changed.isEmpty()) {
            LockStepScenario races = LockStepScenario.ofRaces(chosenVoters, changed);
            for (int position : altersSynchronization ? LIKELY_RACES : RACES) {
                scenarios.add(Math.min(position, scenarios.size()), new Progress(races));
            }
        }
    }

    @Override
    public int openingLength() {
        return Math.min(earlyRounds == 0 ? 0 : scenarios.size(), MAX_OPENING);
    }

    @Override
    public void observe(Episode episode, Optional<Proposal> origin) {
        // The settings of a program, such as a tiny quota, may rule out the progress that a scenario requires.
        if (!ProgramGuide.isProgram(episode)) {
            add(
                    episode.shape().settings(),
                    episode.reached().firstSteps().keySet(),
                    origin.flatMap(Proposal::scenario));
        }
    }

    /**
     * Records the changed lines that an episode ran. A line that first runs under drawn settings may depend on them, so
     * the other scenarios get those settings next.
     */
    void add(Map<String, String> settings, Set<Integer> lines, Optional<LockStepScenario> played) {
        boolean firstPlay = played.filter(observedScenarios::add).isPresent();
        boolean promising = reachedLines.addAll(lines) && !firstPlay;
        for (Progress progress : scenarios) {
            if (played.equals(Optional.of(progress.scenario))) {
                progress.reachesChange |= !lines.isEmpty();
            } else if (promising) {
                progress.nextSettings = Optional.of(settings);
            }
        }
    }

    @Override
    public Optional<Proposal> propose(ClusterShape drawn, Supplier<ClusterShape> others, RandomGenerator random) {
        if (scenarios.isEmpty() || !takesTurn()) {
            return Optional.empty();
        }
        Progress next = Collections.min(scenarios, Comparator.comparingInt(Progress::weightedPlays));
        boolean repeat = next.plays++ > 0;
        Map<String, String> chosen = repeat
                ? next.nextSettings.orElseGet(() -> leastTried(next, others))
                : pool.settingSpace().usual();
        next.nextSettings = next.nextSettings.filter(pending -> !pending.equals(chosen));
        next.triedValues.addAll(Map.copyOf(chosen).entrySet());
        LockStepScenario.Setup setup = next.scenario.setup;
        Map<String, String> settings = withOverrides(chosen);
        if (setup.keepsDefaults() || (repeat && random.nextInt(KEEPS_DEFAULTS) == 0)) {
            settings.keySet().retainAll(chosen.keySet());
        }
        settings.putAll(setup.settings());
        return Optional.of(new Proposal(shapeOf(setup, settings), List.of(), Optional.of(next.scenario), repeat));
    }

    /** Counts an episode, and returns whether it is a scenario. */
    private boolean takesTurn() {
        int played = scenarios.stream().mapToInt(progress -> progress.plays).sum();
        if (played < openingLength()) {
            return true;
        }
        episodes++;
        return played < earlyRounds * scenarios.size() ? episodes % EARLY_INTERVAL != 0 : episodes % INTERVAL == 0;
    }

    private Map<String, String> withOverrides(Map<String, String> chosen) {
        Map<String, String> settings = new HashMap<>(chosen);
        if (!pool.keepsSettings()) {
            settings.putAll(pool.servers(chosen).scenarioSettings());
        }
        return settings;
    }

    private ClusterShape shapeOf(LockStepScenario.Setup setup, Map<String, String> settings) {
        EpisodeKind kind = setup.store()
                ? new EpisodeKind(EpisodeWorkload.STORE, true)
                : StoreLimits.usualKind(pool.servers(settings));
        return new ClusterShape(setup.voters(), 0, setup.disks(), settings, kind);
    }

    /** Draws settings, and prefers the values that this scenario has not had, especially if no scenario has. */
    private Map<String, String> leastTried(Progress next, Supplier<ClusterShape> draws) {
        return Stream.generate(draws)
                .limit(CANDIDATES)
                .map(ClusterShape::settings)
                .max(Comparator.comparingLong(
                        settings -> untried(settings, List.of(next)) + untried(settings, scenarios)))
                .orElseThrow();
    }

    private static long untried(Map<String, String> settings, List<Progress> among) {
        return settings.entrySet().stream()
                .filter(value -> among.stream().noneMatch(progress -> progress.triedValues.contains(value)))
                .count();
    }
}
