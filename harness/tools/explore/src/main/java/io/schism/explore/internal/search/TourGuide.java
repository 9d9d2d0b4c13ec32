package io.schism.explore.internal.search;

import io.schism.api.system.EmbeddedServers;
import io.schism.api.system.LockStep;
import io.schism.explore.internal.engine.Episode;
import io.schism.explore.internal.engine.StoreLimits;
import io.schism.explore.internal.schedule.ClusterShape;
import io.schism.explore.internal.schedule.EpisodeKind;
import io.schism.explore.internal.schedule.EpisodeWorkload;
import java.util.ArrayList;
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

/** Opens a search with one {@link Tour} of each kind, and adds more at intervals. Not thread-safe. */
public final class TourGuide implements SearchGuide {
    /** The first tour of each kind has the usual settings, and the others have drawn ones. */
    private static final int OPENING = 6;

    /** After the opening, one in this many episodes is a tour. */
    private static final int INTERVAL = 8;

    private static final int MIN_VOTERS = 3;
    private static final int CANDIDATES = 16;

    private final EpisodePool pool;
    private final List<TourKind> kinds = new ArrayList<>();
    private final Set<Map.Entry<String, String>> tried = new HashSet<>();
    private int episodes;
    private int tours;

    private record TourKind(int voters, boolean disks, boolean store) {}

    /**
     * Creates a guide for an open pool. It proposes nothing for a system without runbooks.
     *
     * @param chosenVoters the number of voters that the user has chosen, if any
     */
    public TourGuide(EpisodePool pool, OptionalInt chosenVoters) {
        this.pool = pool;
        LockStep.Servers servers = pool.servers(pool.settingSpace().usual());
        int voters = chosenVoters.orElse(MIN_VOTERS);
        if (servers.runbooks().isEmpty() || voters < MIN_VOTERS) {
            return;
        }
        // The store of an embedded library is Schism's own.
        boolean testsStore = servers.storeSupport().isPresent() && !(servers instanceof EmbeddedServers);
        if (testsStore && chosenVoters.isEmpty()) {
            kinds.add(new TourKind(1, false, true));
        }
        if (testsStore) {
            kinds.add(new TourKind(voters, false, true));
        }
        if (pool.disksUnsupportedReason().isEmpty()) {
            kinds.add(new TourKind(voters, true, false));
        }
        // Administration takes longest, and its failures are the quickest to shrink.
        kinds.add(new TourKind(voters, false, false));
    }

    @Override
    public void observe(Episode episode) {}

    @Override
    public Optional<Proposal> propose(ClusterShape drawn, Supplier<ClusterShape> others, RandomGenerator random) {
        if (kinds.isEmpty() || (tours >= OPENING && ++episodes % INTERVAL != 0)) {
            return Optional.empty();
        }
        Map<String, String> settings =
                new HashMap<>(tours < kinds.size() ? pool.settingSpace().usual() : leastTried(others));
        tried.addAll(Map.copyOf(settings).entrySet());
        settings.putAll(pool.servers(Map.copyOf(settings)).tourSettings());
        TourKind kind = kinds.get(tours++ % kinds.size());
        EpisodeKind episode = kind.store()
                ? new EpisodeKind(EpisodeWorkload.STORE, true)
                : StoreLimits.usualKind(pool.servers(settings));
        return Optional.of(
                new Proposal(new ClusterShape(kind.voters(), 0, kind.disks(), settings, episode), List.of(), true));
    }

    /** Prefers the values that no tour has had. Once there are none, this is an ordinary draw. */
    private Map<String, String> leastTried(Supplier<ClusterShape> draws) {
        return Stream.generate(draws)
                .limit(CANDIDATES)
                .map(ClusterShape::settings)
                .max(Comparator.comparingLong(settings -> settings.entrySet().stream()
                        .filter(value -> !tried.contains(value))
                        .count()))
                .orElseThrow();
    }
}
