package io.schism.explore.internal.compare;

import io.schism.checkers.Anomaly;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.explore.internal.search.RandomSearch.Hit;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The episodes that had one anomaly, with the best example. Not thread-safe. */
public final class FailureGroup {
    private final Set<Anomaly> harm = new LinkedHashSet<>();
    private Hit example;
    private boolean exampleIsFirst;
    private long episodes;

    FailureGroup(Hit example) {
        this.example = example;
    }

    /**
     * Counts an episode. The best example is one that nothing preceded, and then the shortest.
     *
     * @param first whether this was the first violation of its episode
     */
    void add(Hit hit, boolean first) {
        episodes++;
        if (first == exampleIsFirst ? hit.step() < example.step() : first) {
            example = hit;
            exampleIsFirst = first;
        }
        if (first) {
            hit.episode().failures().stream()
                    .filter(failure -> !failure.checker().equals(ProtocolReport.NAME))
                    .forEach(failure -> harm.add(failure.anomaly()));
        }
    }

    /** Returns the episode that shows the anomaly best. */
    public Hit example() {
        return example;
    }

    /** Returns the number of episodes. */
    public long episodes() {
        return episodes;
    }

    /** See {@link io.schism.results.ReferenceComparison.Finding#harm}. */
    public List<Anomaly> harm() {
        return List.copyOf(harm);
    }
}
