package io.schism.explore.internal.search;

import io.schism.api.system.SettingSpace;
import io.schism.explore.internal.policy.ApiMethods;
import io.schism.explore.internal.policy.ApiProgram;
import io.schism.explore.internal.policy.ChoicePlayer;
import io.schism.explore.internal.policy.LockStepScenario;
import io.schism.lockstep.spi.api.ApiServers;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Mixes {@linkplain ApiProgram API programs} into a search. Their methods and settings are those that the reference
 * describes, so a new field or flag is tested without a change to Schism. Not thread-safe.
 */
public final class ProgramGuide implements SearchGuide {
    /** In a comparison, one in this many episodes is a program. */
    private static final int COMPARED_INTERVAL = 3;

    /** Without another build, a program can show only a crash or a broken rule of Raft. */
    private static final int LONE_INTERVAL = 8;

    private static final int MAX_DRAWS = 3;

    private final EpisodePool reference;
    private final ApiServers described;
    private final OptionalInt chosenVoters;
    private final ProgramTotals totals;
    private final int interval;
    private final int opening;
    private final Map<String, List<String>> documented;

    /** Knows the ways to changed lines that only programs offer. */
    private final ChangeGuide returns = new ChangeGuide(1);

    private int episodes;
    private int lonePrograms;

    /**
     * Creates a guide. Both pools must be open before its first proposal.
     *
     * @param reference the pool of a reference that {@linkplain ApiServers describes its API}; the tested one
     *     if there is no other build
     * @param scenarios the number of opening scenarios, between which it plays programs
     */
    public ProgramGuide(
            EpisodePool tested, EpisodePool reference, OptionalInt chosenVoters, int scenarios, ProgramTotals totals) {
        this.reference = reference;
        this.chosenVoters = chosenVoters;
        this.totals = totals;
        interval = tested.equals(reference) ? LONE_INTERVAL : COMPARED_INTERVAL;
        opening = scenarios / (interval - 1);
        described = (ApiServers) reference.servers(tested.settingSpace().usual());
        documented = documentedByBoth(tested, reference);
        totals.offer(new ApiMethods(described.api()).callable().size(), documented.keySet());
    }

    /** Returns the settings of the episodes that are no programs, with the documented ones that fit any episode. */
    public static SettingSpace settingSpace(EpisodePool tested, EpisodePool reference) {
        SettingSpace space = tested.settingSpace();
        if (tested.servers(space.usual()) instanceof ApiServers own
                && !((ApiServers) reference.servers(space.usual()))
                        .api()
                        .methods()
                        .isEmpty()) {
            for (var setting : documentedByBoth(tested, reference).entrySet()) {
                if (own.fitOf(setting.getKey()) == ApiServers.Fit.ANY_EPISODE
                        && !space.names().contains(setting.getKey())) {
                    space = space.sometimes(setting.getKey(), setting.getValue().getLast());
                }
            }
        }
        return space;
    }

    private static Map<String, List<String>> documentedByBoth(EpisodePool tested, EpisodePool reference) {
        Map<String, List<String>> documented = new TreeMap<>();
        if (!tested.keepsSettings()) {
            Map<String, String> usual = tested.settingSpace().usual();
            documented.putAll(((ApiServers) reference.servers(usual)).documentedSettings());
            // The tested build leaves out what it no longer has, and what the user has set.
            documented
                    .keySet()
                    .retainAll(((ApiServers) tested.servers(usual))
                            .documentedSettings()
                            .keySet());
        }
        return documented;
    }

    /** Returns whether an episode is a program. */
    public static boolean isProgram(Episode episode) {
        return ApiProgram.recognizes(episode.steps());
    }

    @Override
    public int openingLength() {
        return opening;
    }

    @Override
    public void observe(Episode episode, Optional<Proposal> origin) {
        if (isProgram(episode)) {
            totals.addProgram(episode);
            returns.observe(episode, origin);
        } else {
            returns.add(episode.shape(), List.of(), episode.reached(), 0);
        }
    }

    @Override
    public Optional<Proposal> propose(ClusterShape drawn, Supplier<ClusterShape> others, RandomGenerator random) {
        if (++episodes % interval != 0) {
            return Optional.empty();
        }
        return returns.mayReturn(random)
                .or(() -> Optional.of(new Proposal(draw(drawn, random), List.of(ApiProgram.START))));
    }

    private ClusterShape draw(ClusterShape drawn, RandomGenerator random) {
        // A single member answers fastest.
        int voters = chosenVoters.orElseGet(() -> random.nextInt(3) == 0 ? 1 : LockStepScenario.MIN_VOTERS);
        // Few programs have one member, so chance alone would often leave out the settings that need that.
        boolean forced = voters == 1 && lonePrograms++ % 2 == 0;
        for (int i = 0; i < MAX_DRAWS && !documented.isEmpty(); i++) {
            Map<String, String> settings = new HashMap<>(drawn.settings());
            double share = 0.15 + 0.35 * random.nextDouble();
            documented.forEach((name, values) -> {
                if (described.fitOf(name) == ApiServers.Fit.LONE_PROGRAM ? forced : random.nextDouble() < share) {
                    settings.putIfAbsent(name, values.get(random.nextInt(values.size())));
                }
            });
            if (starts(settings)) {
                return new ClusterShape(voters, 0, false, settings);
            }
        }
        return new ClusterShape(voters, 0, false, drawn.settings());
    }

    /** Only a start shows whether the reference accepts a combination of settings. */
    private boolean starts(Map<String, String> settings) {
        try {
            return reference.forms(new ClusterShape(1, 0, false, settings));
        } catch (IOException e) {
            // The next episode meets the same problem, and reports it.
            return false;
        }
    }

    /** Plays a program that begins with the given steps. */
    void play(ChoicePlayer player, RandomGenerator random, List<ScheduleStep> prefix) throws IOException {
        new ApiProgram(player, random, described, totals::addCall).play(prefix);
    }
}
