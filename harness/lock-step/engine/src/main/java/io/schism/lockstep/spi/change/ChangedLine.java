package io.schism.lockstep.spi.change;

import io.schism.results.spi.comparison.ChangeCoverage;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A line of the tested build. The path of its file starts with the package. */
record ChangedLine(String file, int number) {
    /** Returns the coverage of lines whose ids are their indexes. */
    static ChangeCoverage coverage(List<ChangedLine> lines, Set<Integer> reached, List<String> notes) {
        Map<String, List<Integer>> byFile = IntStream.range(0, lines.size())
                .filter(id -> !reached.contains(id))
                .mapToObj(lines::get)
                .sorted(Comparator.comparingInt(ChangedLine::number))
                .collect(Collectors.groupingBy(
                        ChangedLine::file, TreeMap::new, Collectors.mapping(ChangedLine::number, Collectors.toList())));
        List<ChangeCoverage.SourceLines> missed = byFile.entrySet().stream()
                .map(file -> new ChangeCoverage.SourceLines(file.getKey(), file.getValue()))
                .toList();
        return new ChangeCoverage(lines.size(), reached.size(), missed, String.join("; ", notes));
    }
}
