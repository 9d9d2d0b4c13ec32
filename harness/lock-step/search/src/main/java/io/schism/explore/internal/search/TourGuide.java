package io.schism.explore.internal.search;

import io.schism.api.system.EmbeddedServers;
import io.schism.api.system.LockStep;
import io.schism.lockstep.spi.change.SourceFunction;
import io.schism.lockstep.spi.engine.Episode;
import io.schism.lockstep.spi.engine.EpisodePool;
import io.schism.lockstep.spi.engine.StoreLimits;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.EpisodeKind;
import io.schism.lockstep.spi.schedule.EpisodeWorkload;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Opens a search with {@linkplain Tour tours}, and adds more at intervals. Only a repeat has drawn settings and
 * detours. It prefers the tours that run the change, first by a {@link TourIndex} and then by observation, and the
 * settings that are {@linkplain Relevance named like} it. If the change needs a setting, it opens with {@linkplain
 * TourVariant variants} that have it. Not thread-safe.
 */
public final class TourGuide implements SearchGuide {
    /** How many tours at most precede the first random episode. */
    private static final int MAX_OPENING = 32;

    /**
     * The tours of a library are cheap, and it has many settings, so they dominate for this many rounds instead of one.
     */
    private static final int EARLY_ROUNDS = 2;

    /** During those rounds, one in this many episodes is random. */
    private static final int EARLY_INTERVAL = 4;

    /** From then on, one in this many episodes is a tour. */
    private static final int INTERVAL = 5;

    /** How many of the best tours and values of settings get special treatment. */
    private static final int RELEVANT = 6;

    /** After the best tours, this many runbooks precede each other tour. */
    private static final int RUNBOOKS_IN_A_ROW = 3;

    /** How often the few tours that run a change are repeated before any other is played. */
    private static final int EARLY_REPEATS = 2;

    /** The weight of a tour that has run a changed line, and of a value that is named like the change. */
    private static final int PREFERENCE = 4;

    /** One in this many repeats leaves the settings that it has not drawn at their defaults. */
    private static final int KEEPS_DEFAULTS = 3;

    /** How many of the most relevant tours are also played that way in the opening. */
    private static final int ALSO_WITH_DEFAULTS = 2;

    /** The positions of the tour of races. It has several, because each time it tries only a few. */
    private static final List<Integer> RACES = List.of(12, 30);

    /** Its positions for a change that alters synchronization. */
    private static final List<Integer> LIKELY_RACES = List.of(3, 9, 16, 24, 32);

    private static final int CANDIDATES = 16;

    private final EpisodePool pool;
    private final TourIndex index;
    private final OptionalInt chosenVoters;
    private final boolean parksThreads;
    private final int earlyRounds;
    private final Set<String> runbooks;
    private final List<Progress> tours;
    private final Set<Integer> reachedLines = new HashSet<>();
    private final Set<Tour> observedTours = new HashSet<>();
    private Relevance relevance = new Relevance(Set.of());
    private int episodes;

    private static final class Progress {
        final Tour tour;
        final boolean keepsDefaults;
        final Set<Map.Entry<String, String>> triedValues = new HashSet<>();
        Optional<Map<String, String>> nextSettings = Optional.empty();
        boolean reachesChange;

        /** Whether it runs no changed function in the release. */
        boolean deferred;

        int plays;

        Progress(Tour tour, boolean keepsDefaults) {
            this.keepsDefaults = keepsDefaults;
            this.tour = tour;
        }

        int weightedPlays() {
            if (reachesChange) {
                return plays;
            }
            return PREFERENCE * plays + (deferred ? EARLY_REPEATS : 0);
        }
    }

    /**
     * Creates a guide for an open pool. It proposes nothing for a system without runbooks.
     *
     * @param chosenVoters the number of voters that the user has chosen, if any
     */
    public TourGuide(EpisodePool pool, OptionalInt chosenVoters, TourIndex index) {
        this.pool = pool;
        this.index = index;
        this.chosenVoters = chosenVoters;
        LockStep.Servers servers = pool.servers(forTour(pool.settingSpace().usual()));
        parksThreads = servers instanceof EmbeddedServers library
                ? !library.preemptedClasses().isEmpty()
                : !servers.preemptedPackages().isEmpty();
        earlyRounds = servers instanceof EmbeddedServers ? EARLY_ROUNDS : 1;
        runbooks = servers.runbooks().keySet();
        tours = Tour.allOf(servers, chosenVoters, pool.disksUnsupportedReason().isEmpty()).stream()
                .map(tour -> new Progress(tour, tour.setup.keepsDefaults()))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    @Override
    public void aimAt(Set<SourceFunction> changed, boolean altersSynchronization) {
        relevance = new Relevance(changed.stream()
                .flatMap(function -> Stream.of(function.file(), function.name()))
                .toList());
        List<String> ids = index.rank(changed);
        List<TourVariant> variants = ids.stream()
                .flatMap(id -> TourVariant.parse(id).stream())
                .filter(variant -> pool.settingSpace().offers(variant.setting(), variant.value()))
                .limit(RELEVANT)
                .toList();
        variants.forEach(this::addVariant);
        List<Progress> ranked = ids.stream()
                .flatMap(id -> tours.stream().filter(progress -> progress.tour.id.equals(id)))
                .toList();
        tours.removeAll(ranked);
        tours.addAll(0, ranked);
        int best = Math.min(ranked.size(), RELEVANT);
        startWithRunbooks(tours.subList(0, best), index.knownToReach(changed));
        preferRunbooks(tours.subList(best, tours.size()));
        // Frequent snapshots, for one, keep a restart from replaying the log.
        if (!pool.servers(pool.settingSpace().usual()).tourSettings().isEmpty()) {
            tours.addAll(
                    best,
                    ranked.stream()
                            .filter(progress -> !progress.keepsDefaults)
                            .limit(ALSO_WITH_DEFAULTS)
                            .map(progress -> new Progress(progress.tour, true))
                            .toList());
        }
        index.allReaching(changed).ifPresent(reaching -> {
            for (Progress progress : tours) {
                progress.reachesChange = reaching.contains(progress.tour.id);
                progress.deferred = !progress.reachesChange;
            }
        });
        if (parksThreads && !changed.isEmpty()) {
            List<Tour> races = Tour.ofRaces(pool.servers(pool.settingSpace().usual()), chosenVoters, changed);
            List<Integer> positions = altersSynchronization ? LIKELY_RACES : RACES;
            for (int i = 0; i < positions.size(); i++) {
                tours.add(Math.min(positions.get(i), tours.size()), new Progress(races.get(i % races.size()), false));
            }
        }
        List<TourVariant> leading = variants.stream()
                .filter(variant -> ids.indexOf(variant.id()) < RELEVANT)
                .toList();
        if (2 * leading.size() >= RELEVANT) {
            varyRaces(leading.get(0));
        }
    }

    /**
     * Moves the runbooks that run the change to the front. Their failures are cheaper to confirm than those of other
     * tours, which have hundreds of steps to shrink, and deliveries that the reference may be unable to follow.
     */
    private void startWithRunbooks(List<Progress> best, Set<String> reaching) {
        best.sort(Comparator.comparing(progress -> !(isRunbook(progress) && reaching.contains(progress.tour.id))));
    }

    private boolean isRunbook(Progress progress) {
        return runbooks.contains(progress.tour.id);
    }

    /**
     * Interleaves the runbooks with the other tours, keeping the order of each. Coverage does not show which tour would
     * notice a wrong result. Runbooks are the strictest, but only the others inject faults into a whole cluster.
     */
    private void preferRunbooks(List<Progress> remaining) {
        List<Progress> others =
                remaining.stream().filter(progress -> !isRunbook(progress)).toList();
        remaining.removeAll(others);
        int position = RUNBOOKS_IN_A_ROW;
        for (Progress other : others) {
            remaining.add(Math.min(position, remaining.size()), other);
            position += RUNBOOKS_IN_A_ROW + 1;
        }
    }

    private void addVariant(TourVariant variant) {
        tours.stream()
                .filter(progress -> progress.tour.id.equals(variant.tour()))
                .findFirst()
                .ifPresent(plain -> tours.add(
                        new Progress(plain.tour.with(variant.setting(), variant.value()), plain.keepsDefaults)));
    }

    /** Gives each tour of races the value of a variant in every other turn. The index lacks these tours. */
    private void varyRaces(TourVariant variant) {
        Map<Tour, Integer> turns = new HashMap<>();
        tours.replaceAll(progress ->
                progress.tour.id.equals(Tour.RACES) && turns.merge(progress.tour, 1, Integer::sum) % 2 == 1
                        ? new Progress(progress.tour.with(variant.setting(), variant.value()), false)
                        : progress);
    }

    @Override
    public int openingLength() {
        return Math.min(tours.size(), MAX_OPENING);
    }

    @Override
    public void observe(Episode episode, Optional<Proposal> origin) {
        add(episode.shape().settings(), episode.reached().firstSteps().keySet(), origin.flatMap(Proposal::tour));
    }

    /**
     * Counts an episode with the changed lines that it ran. A line that first runs under drawn settings may need them.
     */
    void add(Map<String, String> settings, Set<Integer> lines, Optional<Tour> played) {
        boolean firstPlay = played.filter(observedTours::add).isPresent();
        boolean promising = reachedLines.addAll(lines) && !firstPlay;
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
        if (tours.isEmpty() || !takesTurn()) {
            return Optional.empty();
        }
        Progress next = tours.stream()
                .min(Comparator.comparingInt(Progress::weightedPlays))
                .orElseThrow();
        Map<String, String> preferred = next.plays == 0
                ? pool.settingSpace().usual()
                : next.nextSettings.orElseGet(() -> leastTried(next, others));
        next.nextSettings = next.nextSettings.filter(pending -> !pending.equals(preferred));
        Map<String, String> chosen = next.tour.adapt(preferred, pool.settingSpace());
        next.triedValues.addAll(Map.copyOf(chosen).entrySet());
        Map<String, String> settings = forTour(chosen);
        next.plays++;
        if (next.keepsDefaults || (next.plays > 1 && random.nextInt(KEEPS_DEFAULTS) == 0)) {
            settings.keySet().retainAll(chosen.keySet());
        }
        settings.putAll(next.tour.setup.settings());
        return Optional.of(
                new Proposal(shapeOf(next.tour.setup, settings), List.of(), Optional.of(next.tour), next.plays > 1));
    }

    /** Counts an episode, and returns whether it is a tour. */
    private boolean takesTurn() {
        int played = tours.stream().mapToInt(progress -> progress.plays).sum();
        if (played < openingLength()) {
            return true;
        }
        episodes++;
        if (played < earlyRounds * tours.size() || tours.stream().anyMatch(progress -> progress.plays == 0)) {
            return episodes % EARLY_INTERVAL != 0;
        }
        return episodes % INTERVAL == 0;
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

    /**
     * Prefers the values that this tour has not had, especially if none has had them or they are named like the change.
     */
    private Map<String, String> leastTried(Progress next, Supplier<ClusterShape> draws) {
        List<Map<String, String>> candidates = Stream.generate(draws)
                .limit(CANDIDATES)
                .map(ClusterShape::settings)
                .toList();
        List<Map.Entry<String, String>> values = candidates.stream()
                .flatMap(settings -> settings.entrySet().stream())
                .distinct()
                .sorted(Comparator.comparing(Object::toString))
                .toList();
        List<Map.Entry<String, String>> relevant = relevance.rank(values, Object::toString).stream()
                .limit(RELEVANT)
                .filter(value -> !next.triedValues.contains(value))
                .toList();
        return Collections.max(
                candidates,
                Comparator.comparingLong(settings -> untried(settings, List.of(next))
                        + untried(settings, tours)
                        + PREFERENCE
                                * relevant.stream()
                                        .filter(settings.entrySet()::contains)
                                        .count()));
    }

    private static long untried(Map<String, String> settings, List<Progress> among) {
        return settings.entrySet().stream()
                .filter(value -> among.stream().noneMatch(progress -> progress.triedValues.contains(value)))
                .count();
    }
}
