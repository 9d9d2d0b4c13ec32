package io.schism.explore.internal.search;

import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.EmbeddedServers;
import io.schism.api.system.LockStep;
import io.schism.explore.internal.change.CodeChange;
import io.schism.explore.internal.change.JavaChange;
import io.schism.explore.internal.change.SourceFunction;
import io.schism.explore.internal.change.UnifiedDiff;
import io.schism.explore.internal.engine.Episode;
import io.schism.explore.internal.schedule.ClusterShape;
import io.schism.explore.internal.search.SearchGuide.Proposal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Plays each tour of a system once, and writes its {@link TourIndex} for {@code scripts/index-tours}.
 *
 * <p>Arguments: the system, the binary, the file to write, and then the code to measure: jars, or a diff that adds all
 * Go sources.
 */
final class TourIndexer {
    private static final int MAX_TOURS = 8;

    /** A fraction of a line, so that the fastest of the tours that add none comes first. */
    private static final double TIE = 0.01;

    /** For each function, the lines that each tour has run. */
    private final Map<SourceFunction, Map<String, Set<Integer>>> coverage =
            new TreeMap<>(Comparator.comparing(SourceFunction::file).thenComparing(SourceFunction::name));

    /** For each file, the lines that each tour has run. */
    private final Map<String, Map<String, Set<Integer>>> fileCoverage = new HashMap<>();

    /** How long each tour took. Its steps say little about that, because a start takes as long as a hundred others. */
    private final Map<String, Long> nanos = new HashMap<>();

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
        TourIndexer indexer = new TourIndexer();
        try (EpisodePool pool = new EpisodePool(system, Optional.of(arguments[1]), 1)) {
            LockStep.Servers servers = pool.servers(pool.settingSpace().usual());
            pool.open(Optional.of(servers));
            indexer.playTours(pool, wholeCode(servers, code));
            Map<String, String> build = servers.description();
            Files.write(
                    Path.of(arguments[2]),
                    indexer.lines(build.get("software") + " " + build.get("version")),
                    StandardCharsets.UTF_8);
        }
    }

    private static CodeChange wholeCode(LockStep.Servers servers, List<Path> code) throws IOException {
        return servers instanceof EmbeddedServers
                ? JavaChange.between(List.of(), code, ClassLoader.getPlatformClassLoader())
                : CodeChange.between(servers, servers, Optional.of(UnifiedDiff.read(code.get(0))));
    }

    private void playTours(EpisodePool pool, CodeChange code) throws IOException {
        if (code.size() == 0 || pool.disksUnsupportedReason().isPresent()) {
            throw new IOException("an index needs disks and a build whose lines can be measured");
        }
        pool.measure(code);
        List<SourceFunction> functions = code.functions();
        List<Proposal> proposals = firstPlays(pool);
        var unusedWarmUp = play(pool, proposals.get(0));
        for (Proposal proposal : proposals) {
            String tour = proposal.tour().orElseThrow().id;
            long start = System.nanoTime();
            Episode episode = play(pool, proposal);
            nanos.put(tour, System.nanoTime() - start);
            for (int line : episode.reached().firstSteps().keySet()) {
                SourceFunction function = functions.get(line);
                for (Map<String, Set<Integer>> linesByTour : List.of(
                        coverage.computeIfAbsent(function, first -> new TreeMap<>()),
                        fileCoverage.computeIfAbsent(function.file(), first -> new HashMap<>()))) {
                    linesByTour.computeIfAbsent(tour, first -> new HashSet<>()).add(line);
                }
            }
        }
    }

    private static Episode play(EpisodePool pool, Proposal proposal) throws IOException {
        Tour tour = proposal.tour().orElseThrow();
        return pool.run(proposal.shape(), cluster -> tour.play(cluster, new SplittableRandom(1), false), () -> true)
                .orElseThrow();
    }

    /** Returns what a search proposes for each tour before it repeats any. */
    static List<Proposal> firstPlays(EpisodePool pool) {
        TourGuide guide = new TourGuide(pool, OptionalInt.empty(), TourIndex.EMPTY);
        ClusterShape usual = new ClusterShape(3, 0, false, pool.settingSpace().usual());
        List<Proposal> proposals = new ArrayList<>();
        while (proposals.stream().noneMatch(Proposal::detours)) {
            guide.propose(usual, () -> usual, new SplittableRandom(1)).ifPresent(proposals::add);
        }
        return proposals.subList(0, proposals.size() - 1);
    }

    private List<String> lines(String release) {
        List<String> lines = new ArrayList<>(
                List.of("# The tours that run each function of " + release + ". Generated by scripts/index-tours."));
        String file = "";
        for (Map.Entry<SourceFunction, Map<String, Set<Integer>>> entry : coverage.entrySet()) {
            List<String> tours =
                    select(entry.getValue(), fileCoverage.get(entry.getKey().file()));
            if (tours.isEmpty()) {
                continue;
            } else if (!file.equals(entry.getKey().file())) {
                file = entry.getKey().file();
                lines.add(file);
            }
            lines.add("  " + entry.getKey().name() + " " + String.join(" ", tours));
        }
        return lines;
    }

    /**
     * Returns nothing if most tours run every line of the function that any tour runs. Among tours that are equal for
     * the function, it prefers those that quickly run further lines of its file, since they call it in other states.
     */
    private List<String> select(Map<String, Set<Integer>> linesByTour, Map<String, Set<Integer>> linesOfFile) {
        Set<Integer> uncovered = new HashSet<>();
        linesByTour.values().forEach(uncovered::addAll);
        if (2 * Collections.frequency(linesByTour.values(), uncovered) > nanos.size()) {
            return List.of();
        }
        Set<Integer> uncoveredInFile = new HashSet<>();
        linesOfFile.values().forEach(uncoveredInFile::addAll);
        List<String> rest = new ArrayList<>(linesByTour.keySet());
        List<String> selected = new ArrayList<>();
        Comparator<String> better = Comparator.<String>comparingLong(tour -> overlap(linesByTour.get(tour), uncovered))
                .thenComparingInt(tour -> linesByTour.get(tour).size())
                .thenComparingDouble(tour -> (overlap(linesOfFile.get(tour), uncoveredInFile) + TIE) / nanos.get(tour));
        while (!rest.isEmpty() && (selected.size() < MAX_TOURS || !uncovered.isEmpty())) {
            String best = Collections.max(rest, better);
            rest.remove(best);
            selected.add(best);
            uncovered.removeAll(linesByTour.get(best));
            uncoveredInFile.removeAll(linesOfFile.get(best));
        }
        if (!rest.isEmpty()) {
            selected.add(TourIndex.MORE);
        }
        return selected;
    }

    private static long overlap(Set<Integer> lines, Set<Integer> others) {
        return lines.stream().filter(others::contains).count();
    }
}
