package io.schism.explore.internal.search;

import io.schism.api.system.DatabaseProvider;
import io.schism.lockstep.spi.change.SourceFunction;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tours that run each function of a release. They are listed by additional line coverage (Rothermel et al.,
 * "Prioritizing Test Cases for Regression Testing", IEEE TSE 2001). The index only orders tours, so an outdated one
 * costs time but hides no failure. Immutable.
 *
 * <p>{@code scripts/index-tours} writes the resource {@code META-INF/schism/tours/SYSTEM.txt}. A line with a file is
 * followed by an indented line for each function, with its tours. A final {@value #MORE} stands for further ones.
 * Code that needs an unusual setting also has {@linkplain TourVariant variants} of tours.
 */
public final class TourIndex {
    /** The index of a system that has none. */
    public static final TourIndex EMPTY = new TourIndex(Map.of());

    static final String MORE = "...";

    /** Ranking weights. Covering a changed function outweighs covering other code in its file or directory. */
    private static final double SAME_FUNCTION = 1e6;

    private static final double SAME_FILE = 1e2;
    private static final double SAME_DIRECTORY = 1;

    private final Map<SourceFunction, Entry> entries;

    /** The tours of one function, and whether no other tour runs it. */
    private record Entry(List<String> tours, boolean complete) {}

    private TourIndex(Map<SourceFunction, Entry> entries) {
        this.entries = entries;
    }

    /** Returns the index that a system provides, or an empty one. */
    public static TourIndex of(DatabaseProvider system) throws IOException {
        try (InputStream in =
                system.getClass().getResourceAsStream("/META-INF/schism/tours/" + system.name() + ".txt")) {
            return in == null ? EMPTY : parse(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    /** Parses the text of an index. Blank lines and those that start with {@code #} are ignored. */
    public static TourIndex parse(String text) {
        Map<SourceFunction, Entry> entries = new LinkedHashMap<>();
        String file = "";
        for (String line : text.lines().toList()) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            } else if (!line.startsWith(" ")) {
                file = line;
                continue;
            }
            List<String> words = new ArrayList<>(List.of(line.strip().split(" ")));
            SourceFunction function = new SourceFunction(file, words.remove(0));
            boolean complete = !words.remove(MORE);
            entries.put(function, new Entry(List.copyOf(words), complete));
        }
        return new TourIndex(entries);
    }

    /** Returns every tour that is listed for some function. */
    Set<String> tours() {
        return entries.values().stream()
                .flatMap(entry -> entry.tours().stream())
                .map(id -> TourVariant.parse(id).map(TourVariant::tour).orElse(id))
                .collect(Collectors.toSet());
    }

    /**
     * Returns the tours of the changed functions, best first. Those of the same files and directories follow, which is
     * all that is known about a new function or one that every tour covers. Their variants are left out.
     */
    List<String> rank(Collection<SourceFunction> changed) {
        Map<String, Double> scores = new HashMap<>();
        entries.forEach((function, entry) -> {
            double weight = changed.stream()
                    .mapToDouble(each -> closeness(each, function))
                    .max()
                    .orElse(0);
            List<String> tours = entry.tours().stream()
                    .filter(id ->
                            weight == SAME_FUNCTION || TourVariant.parse(id).isEmpty())
                    .toList();
            for (int i = 0; i < tours.size() && weight > 0; i++) {
                scores.merge(tours.get(i), weight / (i + 1), Double::sum);
            }
        });
        return scores.keySet().stream()
                .sorted(Comparator.<String, Double>comparing(scores::get)
                        .reversed()
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    private static double closeness(SourceFunction one, SourceFunction other) {
        if (one.file().equals(other.file())) {
            return one.equals(other) ? SAME_FUNCTION : SAME_FILE;
        }
        return one.directory().equals(other.directory()) ? SAME_DIRECTORY : 0;
    }

    /** Returns the tours that are listed for a changed function. Others may run it too. */
    Set<String> knownToReach(Collection<SourceFunction> changed) {
        return changed.stream()
                .flatMap(function -> Stream.ofNullable(entries.get(function)))
                .flatMap(entry -> entry.tours().stream())
                .collect(Collectors.toSet());
    }

    /** Returns all tours that run a changed function, or empty if there may be others. */
    Optional<Set<String>> allReaching(Collection<SourceFunction> changed) {
        boolean complete = changed.stream().map(entries::get).allMatch(entry -> entry != null && entry.complete());
        return Optional.of(knownToReach(changed)).filter(tours -> complete && !tours.isEmpty());
    }
}
