package io.schism.results;

import io.schism.nemesis.target.Link;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One fault of a run, from plan to healing. Times are in nanoseconds since the start of the run. Immutable.
 *
 * @param id number of the fault in its run
 * @param fault its family: {@code partition}, {@code kill}, {@code pause}, {@code clock}, …
 * @param variant its variant: {@code halves}, {@code one}; empty when the family has only one
 * @param name what it does to whom: {@code partition n1,n2 | n3,n4,n5}
 * @param targets the nodes hit
 * @param planned when it was planned to begin, or null when unknown
 * @param begun when it took effect, or null when it never did
 * @param healed when its effect ended, or null when it never did
 * @param happened whether a measurement proves the effect; null when nothing was measured
 * @param evidence the measurement in words; empty when nothing was measured
 * @param problem what went wrong with injecting, proving or healing it; empty when nothing did
 * @param injectionMillis how long injecting took, in milliseconds, or null when unknown
 * @param down the nodes that did nothing while it was in force; empty for runs of older versions
 * @param cut the links on which nothing passed meanwhile; empty for runs of older versions
 * @param measures what was measured to verify it, by the ids that the fault defines
 */
public record FaultWindow(
        long id,
        String fault,
        String variant,
        String name,
        List<String> targets,
        @Nullable Long planned,
        @Nullable Long begun,
        @Nullable Long healed,
        @Nullable Boolean happened,
        String evidence,
        String problem,
        @Nullable Double injectionMillis,
        List<String> down,
        List<Link> cut,
        Map<String, Object> measures) {
    public FaultWindow {
        targets = List.copyOf(targets);
        down = List.copyOf(down);
        cut = List.copyOf(cut);
        measures = Collections.unmodifiableMap(new LinkedHashMap<>(measures));
    }

    /** Creates a fault without measurements. */
    public FaultWindow(
            long id,
            String fault,
            String variant,
            String name,
            List<String> targets,
            @Nullable Long planned,
            @Nullable Long begun,
            @Nullable Long healed,
            @Nullable Boolean happened,
            String evidence,
            String problem,
            @Nullable Double injectionMillis,
            List<String> down,
            List<Link> cut) {
        this(
                id,
                fault,
                variant,
                name,
                targets,
                planned,
                begun,
                healed,
                happened,
                evidence,
                problem,
                injectionMillis,
                down,
                cut,
                Map.of());
    }

    /** True when a measurement proves that it happened. A fault without proof counts as not happened. */
    public boolean proven() {
        return Boolean.TRUE.equals(happened);
    }
}
