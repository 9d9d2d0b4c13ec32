package io.schism.tune.internal.observation;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Everything that is known about the user's cluster. Immutable.
 *
 * @param statedSize the number of members according to the user
 */
public record Observations(Optional<ClusterLogs> logs, Optional<ClusterMetrics> metrics, Optional<Integer> statedSize) {
    public static final Observations NONE = new Observations(Optional.empty(), Optional.empty());

    public Observations(Optional<ClusterLogs> logs, Optional<ClusterMetrics> metrics) {
        this(logs, metrics, Optional.empty());
    }

    /**
     * Counts the members whose log is missing or cut, although they neither joined nor left. Assumes at least three.
     */
    public long membersWithGaps() {
        Duration most = span().multipliedBy(9).dividedBy(10);
        List<String> changed = logs.stream()
                .flatMap(log -> log.findings().stream())
                .filter(found -> found.kind() == ObservedProblem.Kind.MEMBERSHIP_CHANGE
                        || found.kind() == ObservedProblem.Kind.REMOVED_LEADER)
                .map(ObservedProblem::member)
                .toList();
        long excused = logged().stream()
                .filter(member -> member.span().compareTo(most) < 0 && changed.contains(member.name()))
                .count();
        int size = statedSize.or(this::clusterSize).orElse(Math.max(3, logged().size()));
        return logs.isEmpty() ? 0 : Math.max(0, size - membersCovering(most) - excused);
    }

    public boolean isEmpty() {
        return logs.isEmpty() && metrics.isEmpty();
    }

    public List<ClusterLogs.Member> logged() {
        return logs.map(ClusterLogs::members).orElse(List.of());
    }

    public List<ClusterMetrics.Member> measured() {
        return metrics.map(ClusterMetrics::members).orElse(List.of());
    }

    /** Returns the members whose metrics show how often they stall. */
    public List<ClusterMetrics.Member> measuredInFull() {
        return measured().stream().filter(member -> !member.isExcerpt()).toList();
    }

    /** Returns the logged elections with the given cause. */
    public List<ClusterLogs.Election> elections(ClusterLogs.Cause cause) {
        return logs.map(log -> log.elections(cause)).orElse(List.of());
    }

    /** Returns whether a majority of the members often stalled at the same time. */
    public boolean hasSharedStalls() {
        return shows(ObservedProblem.Kind.SHARED_STALLS);
    }

    /** Returns whether the logs show a problem. */
    public boolean shows(ObservedProblem.Kind kind) {
        return logs.stream().flatMap(log -> log.findings().stream()).anyMatch(finding -> finding.kind() == kind);
    }

    /** Returns whether the logs cover every member, assuming at least three unless they state the size. */
    public boolean hasAllLogs() {
        return logged().size() >= clusterSize().orElse(3);
    }

    /** Returns the number of members for which the logs, or else the metrics, cover at least the given time. */
    public int membersCovering(Duration time) {
        return (int) Math.max(
                logged().stream()
                        .filter(member -> member.span().compareTo(time) >= 0)
                        .count(),
                measured().stream()
                        .filter(member -> member.span().compareTo(time) >= 0)
                        .count());
    }

    /** Returns whether the data covers this many members, and none of them saw a stall depose the leader. */
    public boolean showsStableLeader(int members) {
        return membersCovering(span().dividedBy(2)) >= members
                && elections(ClusterLogs.Cause.STALL).isEmpty()
                && elections(ClusterLogs.Cause.UNEXPLAINED).isEmpty()
                && metrics.flatMap(all -> all.witness().leaderChanges()).orElse(0L) == 0;
    }

    /** Returns the longest time that the data of a member covers. */
    public Duration span() {
        return Stream.concat(
                        logs.map(ClusterLogs::span).stream(),
                        measured().stream().map(ClusterMetrics.Member::span))
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    /** Returns the size of the cluster, if a member reports it. */
    public Optional<Integer> reportedSize() {
        return logs.flatMap(ClusterLogs::voters)
                .or(() -> measured().stream()
                        .flatMap(member -> member.clusterSize().stream())
                        .max(Comparator.naturalOrder()));
    }

    /** Returns the size that the members report, or else their number if that is a usual size. */
    public Optional<Integer> clusterSize() {
        return reportedSize()
                .or(() -> Optional.of(Math.max(measured().size(), membersCovering(span().dividedBy(2))))
                        .filter(List.of(3, 5, 7)::contains));
    }

    /** Returns the distinct settings that the members logged last: complete ones first, then the shortest. */
    public List<ClusterLogs.Setting> settings() {
        return Stream.concat(
                        logged().stream().flatMap(member -> member.setting().stream()),
                        logs.stream().flatMap(log -> log.mixed().settings().stream()))
                .distinct()
                .sorted(Comparator.comparing((ClusterLogs.Setting setting) -> !setting.complete())
                        .thenComparing(setting -> setting.timeouts().election()))
                .toList();
    }
}
