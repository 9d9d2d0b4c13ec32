package io.schism.explore.internal.compare;

import io.schism.checkers.Anomaly;
import io.schism.checkers.spi.check.Harm;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The failures that share a line in the report, because they probably have one cause.
 *
 * @param members the failures, starting with the one that has the best example
 */
public record FailureGroup(List<Suspect> members) {
    /** Unexplained failures come first, then the most harmful, then the most frequent. */
    private static final Comparator<FailureGroup> URGENCY = Comparator.comparing(FailureGroup::explained)
            .thenComparing(group -> Harm.of(group.first().example().failure().anomaly()))
            .thenComparing(group -> -group.episodes().size());

    public FailureGroup {
        members = members.stream()
                .sorted(Comparator.comparing(Suspect::example, Suspect.CLARITY))
                .toList();
    }

    /**
     * Returns one group for each known bug, and one for each unexplained anomaly, the most urgent first. Unexplained
     * anomalies that occurred in exactly the same episodes share a group, because nothing tells their causes apart.
     */
    static List<FailureGroup> byCause(List<Suspect> failures) {
        Stream<FailureGroup> single = failures.stream().map(failure -> new FailureGroup(List.of(failure)));
        return merge(merge(single, FailureGroup::anomalies), FailureGroup::episodes)
                .sorted(URGENCY)
                .toList();
    }

    private static Stream<FailureGroup> merge(Stream<FailureGroup> groups, Function<FailureGroup, Object> key) {
        Map<Object, List<Suspect>> merged = new LinkedHashMap<>();
        groups.forEach(group -> merged.computeIfAbsent(
                        group.explained() ? group.bug() : key.apply(group), first -> new ArrayList<>())
                .addAll(group.members));
        return merged.values().stream().map(FailureGroup::new);
    }

    /** Returns the failure that stands for the group. */
    public Suspect first() {
        return members.get(0);
    }

    /** Returns the id of the known bug, or an empty string. */
    public String bug() {
        return first().symptom().bug();
    }

    /** Returns whether a known bug explains the failures. */
    public boolean explained() {
        return first().symptom().explained();
    }

    /** Returns the distinct anomalies, starting with that of {@link #first}. */
    public List<Anomaly> anomalies() {
        return members.stream()
                .map(member -> member.symptom().anomaly())
                .distinct()
                .toList();
    }

    /** Returns the numbers of the episodes that had any of the failures. */
    public Set<Integer> episodes() {
        return episodesOf(members.stream());
    }

    /** Returns the numbers of the episodes that had any of the given failures, in a new set. */
    public static Set<Integer> episodesOf(Stream<Suspect> failures) {
        return failures.flatMapToInt(Suspect::episodes).boxed().collect(Collectors.toCollection(HashSet::new));
    }
}
