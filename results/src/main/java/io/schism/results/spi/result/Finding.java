package io.schism.results.spi.result;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.spi.check.Harm;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.verdict.Diagnosis;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The failures that have one cause. Immutable.
 *
 * @param id the name of a known bug, or a fingerprint
 * @param harm the worst that was seen
 * @param failures starting with the one that stands for all; not empty
 * @param anomalies what the failures amount to, the most harmful first: a history that is not linearizable may amount to
 *     a stale read. Not empty.
 * @param episodes the number of episodes of a search that had it; 1 in real time
 * @param diagnosis its cause, and what it needs
 * @param steps the length of its reproducer, if that is a schedule that a search has listed; otherwise 0
 * @param caveat such as {@code known up to 3.7.5}, if the tested version is newer than its known bug; otherwise empty
 * @param reason what the status rests on: the reason of a baseline entry, or the comparison with the reference; may be
 *     empty
 * @param hasConsequences whether some failures have this id only because they are presumed to follow from the first
 */
public record Finding(
        String id,
        TestTarget target,
        Status status,
        Harm harm,
        List<Failure> failures,
        Optional<Path> reproducer,
        List<Anomaly> anomalies,
        long episodes,
        Diagnosis diagnosis,
        int steps,
        String caveat,
        String reason,
        boolean hasConsequences) {
    /** The step of {@link #WORST_FIRST} that ranks by {@link #risk}, and then by the harm that was seen. */
    public static final Comparator<Finding> MOST_HARMFUL =
            Comparator.comparing(Finding::risk).thenComparing(Finding::harm);

    /**
     * The one ranking: new, then undecided, then passing; violations before limits; and then the most harmful. An
     * unexplained finding precedes a known one whatever its harm, unless both pass.
     */
    public static final Comparator<Finding> WORST_FIRST = Comparator.comparing(
                    (Finding finding) -> finding.status.passes() ? Status.OLD : finding.status)
            .reversed()
            .thenComparing(finding -> finding.lead().exceedsLimit())
            .thenComparing(finding -> finding.explained() && !finding.status.passes())
            .thenComparing(MOST_HARMFUL)
            .thenComparing(Finding::status, Comparator.reverseOrder())
            .thenComparing(Finding::explained);

    public Finding {
        failures = List.copyOf(failures);
        anomalies = List.copyOf(anomalies);
    }

    /** Creates a finding that occurred once, and whose needs are not known. */
    public Finding(
            String id, TestTarget target, Status status, Harm harm, List<Failure> failures, Optional<Path> reproducer) {
        this(id, target, status, harm, failures, reproducer, "", false);
    }

    private Finding(
            String id,
            TestTarget target,
            Status status,
            Harm harm,
            List<Failure> failures,
            Optional<Path> reproducer,
            String reason,
            boolean hasConsequences) {
        this(
                id,
                target,
                status,
                harm,
                failures,
                reproducer,
                failures.stream().map(Failure::anomaly).distinct().toList(),
                1,
                Diagnosis.of(failures.get(0).anomaly(), Optional.empty(), "", new Needs(List.of(), Map.of(), false)),
                0,
                "",
                reason,
                hasConsequences);
    }

    /** Returns the finding of the failures of one run that share an id. */
    public static Finding of(
            String id,
            TestTarget target,
            Status status,
            String reason,
            List<Failure> failures,
            boolean hasConsequences) {
        return new Finding(
                id, target, status, failures.get(0).harm(), failures, Optional.empty(), reason, hasConsequences);
    }

    /**
     * Returns the finding of a cause that a run has continued past. The run's files have neither its id nor its target.
     *
     * @param example its most harmful failure, which counts the episodes that had any
     * @param reproducer relative to the run directory
     */
    public static Finding passedOver(
            Status status,
            Failure example,
            List<Anomaly> otherAnomalies,
            Optional<Path> reproducer,
            int steps,
            String caveat,
            Diagnosis diagnosis) {
        return new Finding(
                "",
                TestTarget.NONE,
                status,
                Harm.of(example.anomaly()),
                List.of(example),
                reproducer,
                Stream.concat(Stream.of(example.anomaly()), otherAnomalies.stream())
                        .toList(),
                example.count(),
                diagnosis,
                steps,
                caveat,
                example.comparison().describe(),
                false);
    }

    /**
     * Groups items by the cause of their findings. Those of a known bug have one cause. Unexplained ones of one build do
     * if they share a {@linkplain Diagnosis#cause diagnosis} or their leading anomaly, and never join a known bug.
     */
    public static <T> List<List<T>> group(List<T> items, Function<T, Finding> finding) {
        return group(items, finding, item -> List.of());
    }

    /**
     * Like {@link #group(List, Function)}, with further evidence of a common cause.
     *
     * @param clues returns values of which two unexplained items need to share only one, such as their set of episodes
     */
    public static <T> List<List<T>> group(List<T> items, Function<T, Finding> finding, Function<T, List<?>> clues) {
        record Group<T>(Set<Object> keys, List<T> members) {}
        Map<List<?>, List<T>> alike = new LinkedHashMap<>();
        for (T item : items) {
            alike.computeIfAbsent(finding.apply(item).causeKeys(clues.apply(item)), keys -> new ArrayList<>())
                    .add(item);
        }
        List<Group<T>> groups = new ArrayList<>();
        alike.forEach((keys, members) -> {
            List<Group<T>> related = groups.stream()
                    .filter(group -> !Collections.disjoint(group.keys, keys))
                    .toList();
            int position = related.isEmpty() ? groups.size() : groups.indexOf(related.get(0));
            groups.removeAll(related);
            Group<T> joined = new Group<>(new HashSet<>(keys), new ArrayList<>());
            for (Group<T> group : related) {
                joined.keys.addAll(group.keys);
                joined.members.addAll(group.members);
            }
            joined.members.addAll(members);
            groups.add(position, joined);
        });
        return groups.stream().map(group -> List.copyOf(group.members)).toList();
    }

    private List<?> causeKeys(List<?> clues) {
        return explained()
                ? List.of(bug())
                : Stream.<Object>concat(Stream.of(diagnosis.cause(), anomaly().id()), clues.stream())
                        .map(clue -> List.of(target.software(), clue))
                        .toList();
    }

    /** Returns the failure that stands for all. */
    public Failure lead() {
        return failures.get(0);
    }

    /** Returns the {@link #lead}, with the number of violations in all failures. */
    public Failure failure() {
        return failures.stream().reduce(Failure::plus).orElseThrow();
    }

    /** Returns whether it is accepted or old, and so does not fail the test. */
    public boolean passes() {
        return status.passes();
    }

    /** Returns the most harmful of its {@link #anomalies}. */
    public Anomaly anomaly() {
        return anomalies.get(0);
    }

    /** Returns the id of the known bug that explains it, or an empty string. */
    public String bug() {
        return lead().bug();
    }

    /** Returns whether a known bug explains it. Otherwise, it could also be an artifact of Schism. */
    public boolean explained() {
        return !bug().isEmpty();
    }

    /** Returns its harm, or that which its known bug has done elsewhere if that is worse. */
    public Harm risk() {
        return explained() && !anomalies.contains(diagnosis.leadsTo())
                ? Collections.min(List.of(harm, Harm.of(diagnosis.leadsTo())))
                : harm;
    }

    /** Returns the id of its known bug with the caveat, or {@code unexplained}. */
    public String describeCause() {
        return explained() ? bug() + (caveat.isEmpty() ? "" : " (" + caveat + ")") : "unexplained";
    }

    /** Returns the ids of its anomalies, separated by commas. */
    public String describeAnomalies() {
        return anomalies.stream().map(Anomaly::id).collect(Collectors.joining(", "));
    }

    /** Returns the path of its reproducer, or an empty string. */
    public String reproducerName() {
        return reproducer.map(Path::toString).orElse("");
    }

    /** Returns a copy with another reason for its status. */
    public Finding withReason(String other) {
        return new Finding(
                id,
                target,
                status,
                harm,
                failures,
                reproducer,
                anomalies,
                episodes,
                diagnosis,
                steps,
                caveat,
                other,
                hasConsequences);
    }

    /** Returns its status, its id and what they rest on, as one line of a summary. */
    public String describe() {
        return (passes() ? status.id() : status.name()) + "  " + id + "  " + lead().name() + ", "
                + Formats.count(failure().count(), "violation") + " (" + reason + ")";
    }

    /** Returns a copy with a reproducer. */
    public Finding withReproducer(Optional<Path> file) {
        return at(id, target, file);
    }

    /** Returns a copy with another id, target and reproducer. */
    public Finding at(String id, TestTarget target, Optional<Path> file) {
        return new Finding(
                id,
                target,
                status,
                harm,
                failures,
                file,
                anomalies,
                episodes,
                diagnosis,
                steps,
                caveat,
                reason,
                hasConsequences);
    }

    /** Returns a copy in which one failure stands for all. */
    public Finding restated(Status status, Harm harm, Failure lead) {
        return restated(status, harm, List.of(lead), anomalies, episodes, diagnosis);
    }

    /** Returns a copy that says more about its failures, or only about some of them. */
    public Finding restated(
            Status status,
            Harm harm,
            List<Failure> failures,
            List<Anomaly> anomalies,
            long episodes,
            Diagnosis diagnosis) {
        return new Finding(
                id,
                target,
                status,
                harm,
                failures,
                reproducer,
                anomalies,
                episodes,
                diagnosis,
                steps,
                caveat,
                reason,
                hasConsequences);
    }
}
