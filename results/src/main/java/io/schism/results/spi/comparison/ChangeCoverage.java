package io.schism.results.spi.comparison;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which of the lines that the tested build adds or modifies were executed. Immutable.
 *
 * @param lines the number of changed, executable lines; null if it was not measured
 * @param reached how many of them ran; null if it was not measured
 * @param missed the changed lines that never ran, by file
 * @param note why nothing was measured, or what the numbers leave out; otherwise empty
 */
public record ChangeCoverage(
        @Nullable Integer lines, @Nullable Integer reached, List<SourceLines> missed, String note) {
    public ChangeCoverage {
        missed = List.copyOf(missed);
    }

    /** Returns the result for builds that cannot be measured. The reason says how to change that. */
    public static ChangeCoverage notMeasured(String reason) {
        return new ChangeCoverage(null, null, List.of(), reason);
    }

    /**
     * Lines of the tested build.
     *
     * @param file the path of a source file, starting with its package
     * @param lines line numbers in ascending order, counted from 1
     */
    public record SourceLines(String file, List<Integer> lines) {
        public SourceLines {
            lines = List.copyOf(lines);
        }
    }
}
