package io.schism.explore.internal.compare;

import io.schism.checkers.Anomaly;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.results.spi.comparison.Harm;
import io.schism.results.spi.verdict.ReferenceEvidence;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** The episodes that had one failure, with the best example. Not thread-safe. */
public final class FailureGroup {
    /** Unexplained failures come first, then the most harmful, then the most frequent. */
    private static final Comparator<FailureGroup> URGENCY = Comparator.comparing(FailureGroup::explained)
            .thenComparing(group -> Harm.of(group.example.failure()))
            .thenComparing(FailureGroup::episodes, Comparator.reverseOrder());

    /** The best example is the most harmful, then the one with the fewest other anomalies, then the shortest. */
    private static final Comparator<Hit> CLARITY = Comparator.comparing((Hit hit) -> Harm.of(hit.failure()))
            .thenComparingInt(hit -> hit.episode().failures().size())
            .thenComparingInt(Hit::step);

    private final String bug;
    private final BitSet episodes = new BitSet();
    private final Set<Anomaly> anomalies = new LinkedHashSet<>();
    private Hit example;
    private final ReferenceEvidence comparison;

    FailureGroup(String bug, Hit example, ReferenceEvidence comparison) {
        this.bug = bug;
        this.example = example;
        this.comparison = comparison;
        anomalies.add(example.failure().anomaly());
    }

    /** Counts the episode with the given position in the search. */
    void add(int index, Hit hit) {
        episodes.set(index);
        if (CLARITY.compare(hit, example) < 0) {
            example = hit;
        }
    }

    /** Returns a copy with another example and other evidence. */
    FailureGroup with(Hit otherExample, ReferenceEvidence evidence) {
        FailureGroup copy = new FailureGroup(bug, otherExample, evidence);
        copy.episodes.or(episodes);
        copy.anomalies.addAll(anomalies);
        return copy;
    }

    /**
     * Returns one group for each known bug, and one for each unexplained anomaly, the most urgent first. Unexplained
     * anomalies that occurred in exactly the same episodes share a group, because nothing tells their causes apart.
     */
    static List<FailureGroup> byCause(List<FailureGroup> groups) {
        List<FailureGroup> byName = merge(groups, group -> group.explained() ? group.bug : group.anomalies);
        return merge(byName, group -> group.explained() ? group.bug : group.episodes).stream()
                .sorted(URGENCY)
                .toList();
    }

    private static List<FailureGroup> merge(List<FailureGroup> groups, Function<FailureGroup, Object> key) {
        Map<Object, FailureGroup> merged = new LinkedHashMap<>();
        groups.forEach(group -> merged.merge(key.apply(group), group, FailureGroup::plus));
        return List.copyOf(merged.values());
    }

    private FailureGroup plus(FailureGroup other) {
        FailureGroup clearer = CLARITY.compare(other.example, example) < 0 ? other : this;
        FailureGroup sum = with(clearer.example, clearer.comparison);
        sum.episodes.or(other.episodes);
        sum.anomalies.addAll(other.anomalies);
        return sum;
    }

    /** Returns the positions of the episodes that are in any of the groups. */
    static BitSet episodesOf(List<FailureGroup> groups) {
        BitSet all = new BitSet();
        groups.forEach(group -> all.or(group.episodes));
        return all;
    }

    /** Returns the episode that shows the failure best. */
    public Hit example() {
        return example;
    }

    /** Returns the number of episodes. */
    public long episodes() {
        return episodes.cardinality();
    }

    /** Returns the id of the known bug, or an empty string. */
    public String bug() {
        return bug;
    }

    /** Returns whether a known bug explains the failure. */
    public boolean explained() {
        return !bug.isEmpty();
    }

    /** Returns the evidence on whether the reference has the failure of the example. */
    public ReferenceEvidence comparison() {
        return comparison;
    }

    /** Returns the anomalies other than that of the example. */
    public List<Anomaly> otherAnomalies() {
        return anomalies.stream()
                .filter(anomaly -> !anomaly.equals(example.failure().anomaly()))
                .toList();
    }
}
