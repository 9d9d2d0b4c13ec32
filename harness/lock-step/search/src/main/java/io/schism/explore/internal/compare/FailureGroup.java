package io.schism.explore.internal.compare;

import io.schism.checkers.Anomaly;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.verdict.Status;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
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
    /** A search lists the possible new bugs before the known ones. */
    static final Comparator<Finding> LISTED =
            Comparator.comparing(Finding::explained).thenComparing(Finding.WORST_FIRST);

    public FailureGroup {
        members = members.stream()
                .sorted(Comparator.comparing(Suspect::example, Suspect.CLARITY))
                .toList();
    }

    /**
     * Returns the {@linkplain Finding#group groups} of failures with one status: the worst first, and then the most
     * frequent. Unexplained anomalies that occurred in exactly the same episodes share a group, because nothing tells
     * their causes apart.
     */
    static List<FailureGroup> byCause(List<Suspect> failures, Status status, Catalog catalog) {
        Function<FailureGroup, Finding> finding = group -> group.finding(status, catalog);
        return Finding.group(
                        failures,
                        failure -> finding.apply(new FailureGroup(List.of(failure))),
                        failure -> List.of(episodesOf(Stream.of(failure))))
                .stream()
                .map(FailureGroup::new)
                .sorted(Comparator.comparing(finding, LISTED)
                        .thenComparing(group -> -group.episodes().size()))
                .toList();
    }

    Finding finding(Status status, Catalog catalog) {
        return catalog.findingOf(
                status, first().example(), bug(), anomalies(), episodes().size());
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
