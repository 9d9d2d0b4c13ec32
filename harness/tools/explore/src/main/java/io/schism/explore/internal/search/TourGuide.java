package io.schism.explore.internal.search;

import io.schism.api.system.EmbeddedServers;
import io.schism.api.system.LockStep;
import io.schism.explore.internal.engine.Episode;
import io.schism.explore.internal.engine.StoreLimits;
import io.schism.explore.internal.schedule.ClusterShape;
import io.schism.explore.internal.schedule.EpisodeKind;
import io.schism.explore.internal.schedule.EpisodeWorkload;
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
 * Opens a search with every {@link Tour} under the usual settings, and repeats them at intervals with drawn ones. It
 * prefers the tours and the settings that run changed lines. Not thread-safe.
 */
public final class TourGuide implements SearchGuide {
    /** The tours of a library are cheap, so its first ones alternate with random episodes for this many rounds. */
    private static final int EARLY_ROUNDS = 2;

    /** Otherwise, one in this many episodes after the opening is a tour. */
    private static final int INTERVAL = 5;

    /** How much more often a tour is repeated once it has run a changed line. */
    private static final int PREFERENCE = 4;

    private static final int CANDIDATES = 16;

    private final EpisodePool pool;
    private final boolean embedded;
    private final List<Progress> tours;
    private final Set<Integer> reachedLines = new HashSet<>();
    private int proposed;
    private int episodes;
    private int observed;

    private static final class Progress {
        final Tour tour;
        final Set<Map.Entry<String, String>> triedValues = new HashSet<>();
        Optional<Map<String, String>> nextSettings = Optional.empty();
        boolean reachesChange;
        int plays;

        Progress(Tour tour) {
            this.tour = tour;
        }

        int weightedPlays() {
            return reachesChange ? plays : PREFERENCE * plays;
        }
    }

    /**
     * Creates a guide for an open pool. It proposes nothing for a system without runbooks.
     *
     * @param chosenVoters the number of voters that the user has chosen, if any
     */
    public TourGuide(EpisodePool pool, OptionalInt chosenVoters) {
        this.pool = pool;
        LockStep.Servers servers = pool.servers(forTour(pool.settingSpace().usual()));
        embedded = servers instanceof EmbeddedServers;
        tours = Tour.allOf(servers, chosenVoters, pool.disksUnsupportedReason().isEmpty()).stream()
                .map(Progress::new)
                .toList();
    }

    @Override
    public int openingLength() {
        return tours.size();
    }

    @Override
    public void observe(Episode episode, Optional<Proposal> origin) {
        add(episode.shape().settings(), episode.reached().firstSteps().keySet(), origin.flatMap(Proposal::tour));
    }

    /** Counts an episode with the changed lines that it ran. If the opening missed one, it may need those settings. */
    void add(Map<String, String> settings, Set<Integer> lines, Optional<Tour> played) {
        boolean afterOpening = ++observed > tours.size();
        boolean promising = reachedLines.addAll(lines) && afterOpening;
        for (Progress progress : tours) {
            if (played.equals(Optional.of(progress.tour))) {
                progress.reachesChange |= !lines.isEmpty();
            } else if (promising) {
                progress.nextSettings = Optional.of(settings);
            }
        }
    }

    @Override
    public Optional<Proposal> propose(ClusterShape drawn, Supplier<ClusterShape> others, RandomGenerator random) {
        int interval = embedded && proposed < EARLY_ROUNDS * tours.size() ? 2 : INTERVAL;
        if (tours.isEmpty() || (proposed >= tours.size() && ++episodes % interval != 0)) {
            return Optional.empty();
        }
        Progress next = tours.stream()
                .min(Comparator.comparingInt(Progress::weightedPlays))
                .orElseThrow();
        Map<String, String> chosen = next.plays == 0
                ? pool.settingSpace().usual()
                : next.nextSettings.orElseGet(() -> leastTried(next, others));
        next.triedValues.addAll(Map.copyOf(chosen).entrySet());
        next.nextSettings = Optional.empty();
        next.plays++;
        proposed++;
        return Optional.of(new Proposal(shapeOf(next.tour.setup, forTour(chosen)), List.of(), Optional.of(next.tour)));
    }

    private Map<String, String> forTour(Map<String, String> chosen) {
        Map<String, String> settings = new HashMap<>(chosen);
        settings.putAll(pool.servers(chosen).tourSettings());
        return settings;
    }

    private ClusterShape shapeOf(Tour.Setup setup, Map<String, String> settings) {
        EpisodeKind kind = setup.store()
                ? new EpisodeKind(EpisodeWorkload.STORE, true)
                : StoreLimits.usualKind(pool.servers(settings));
        return new ClusterShape(setup.voters(), 0, setup.disks(), settings, kind);
    }

    /** Prefers the values that this tour has not had, and even more those that none has. */
    private Map<String, String> leastTried(Progress next, Supplier<ClusterShape> draws) {
        return Stream.generate(draws)
                .limit(CANDIDATES)
                .map(ClusterShape::settings)
                .max(Comparator.comparingLong(settings -> untried(settings, List.of(next)) + untried(settings, tours)))
                .orElseThrow();
    }

    private static long untried(Map<String, String> settings, List<Progress> among) {
        return settings.entrySet().stream()
                .filter(value -> among.stream().noneMatch(progress -> progress.triedValues.contains(value)))
                .count();
    }
}
