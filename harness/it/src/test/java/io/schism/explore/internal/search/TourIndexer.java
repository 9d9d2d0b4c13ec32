package io.schism.explore.internal.search;

import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.EmbeddedServers;
import io.schism.api.system.LockStep;
import io.schism.explore.internal.search.SearchGuide.Proposal;
import io.schism.lockstep.spi.change.CodeChange;
import io.schism.lockstep.spi.change.JavaChange;
import io.schism.lockstep.spi.change.UnifiedDiff;
import io.schism.lockstep.spi.engine.Episode;
import io.schism.lockstep.spi.engine.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Plays each tour of a system with the usual settings and with drawn ones, and writes its {@link TourIndex} for {@code
 * scripts/index-tours}.
 *
 * <p>Arguments: the system, the binary, the file to write, and then the code to measure: jars, or a diff that adds all
 * Go sources.
 */
final class TourIndexer {
    /** How often each tour is played with drawn settings. A rare value needs about ten plays to stand out. */
    private static final int DRAWN_ROUNDS = 3;

    private TourIndexer() {}

    public static void main(String[] arguments) throws IOException {
        LockStep system = (LockStep) ServiceLoader.load(DatabaseProvider.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(provider -> provider.name().equals(arguments[0]))
                .findFirst()
                .orElseThrow();
        List<Path> code = List.of(arguments).subList(3, arguments.length).stream()
                .map(Path::of)
                .toList();
        try (EpisodePool pool = new EpisodePool(system, Optional.of(arguments[1]), 1)) {
            LockStep.Servers servers = pool.servers(pool.settingSpace().usual());
            pool.open(Optional.of(servers));
            TourIndexBuilder index = playTours(pool, wholeCode(servers, code));
            Map<String, String> build = servers.description();
            Files.write(
                    Path.of(arguments[2]),
                    index.lines(build.get("software") + " " + build.get("version")),
                    StandardCharsets.UTF_8);
        }
    }

    private static CodeChange wholeCode(LockStep.Servers servers, List<Path> code) throws IOException {
        return servers instanceof EmbeddedServers
                ? JavaChange.between(List.of(), code, ClassLoader.getPlatformClassLoader())
                : CodeChange.between(servers, servers, Optional.of(UnifiedDiff.read(code.get(0))));
    }

    private static TourIndexBuilder playTours(EpisodePool pool, CodeChange code) throws IOException {
        if (code.size() == 0 || pool.disksUnsupportedReason().isPresent()) {
            throw new IOException("an index needs disks and a build whose lines can be measured");
        }
        pool.measure(code);
        TourIndexBuilder index = new TourIndexBuilder(code.functions());
        Map<String, Map<String, String>> usual = new HashMap<>();
        List<Proposal> proposals = proposals(pool, 1 + DRAWN_ROUNDS);
        var unusedWarmUp = play(pool, proposals.get(0));
        for (Proposal proposal : proposals) {
            String tour = proposal.tour().orElseThrow().id;
            Map<String, String> settings = new HashMap<>(proposal.shape().settings());
            long start = System.nanoTime();
            Set<Integer> lines = play(pool, proposal).reached().firstSteps().keySet();
            if (usual.putIfAbsent(tour, settings) == null) {
                index.addUsual(tour, lines, Duration.ofNanos(System.nanoTime() - start));
            } else {
                settings.entrySet().removeAll(usual.get(tour).entrySet());
                index.addDrawn(tour, settings, lines);
            }
        }
        return index;
    }

    private static Episode play(EpisodePool pool, Proposal proposal) throws IOException {
        Tour tour = proposal.tour().orElseThrow();
        return pool.run(proposal.shape(), cluster -> tour.play(cluster, new SplittableRandom(1), false), () -> true)
                .orElseThrow();
    }

    /** Returns what a search proposes until it has played each tour this many times. */
    static List<Proposal> proposals(EpisodePool pool, int rounds) {
        TourGuide guide = new TourGuide(pool, OptionalInt.empty(), TourIndex.EMPTY);
        SplittableRandom random = new SplittableRandom(1);
        Supplier<ClusterShape> draws =
                () -> new ClusterShape(3, 0, false, pool.settingSpace().draw(random));
        Map<Optional<Tour>, Integer> plays = new HashMap<>();
        return Stream.generate(() -> guide.propose(draws.get(), draws, random))
                .flatMap(Optional::stream)
                .takeWhile(proposal -> plays.merge(proposal.tour(), 1, Integer::sum) <= rounds)
                .toList();
    }
}
