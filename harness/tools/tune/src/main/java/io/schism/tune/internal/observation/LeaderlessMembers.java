package io.schism.tune.internal.observation;

import io.schism.tune.internal.input.MetricsFile;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The members whose data ends without a leader, and what the data of the others says about the quorum. A member cannot
 * distinguish its own isolation from an outage, and recovering the quorum of a working cluster can lose data.
 * Immutable.
 */
public record LeaderlessMembers(List<String> names, QuorumState quorum) {
    /** Whether the cluster can commit writes. */
    public enum QuorumState {
        /** The leader or a majority kept working. A leader without a quorum would have stepped down. */
        INTACT,
        /** Too few members remain for a majority, and none of them is known to have a leader. */
        LOST,
        UNKNOWN
    }

    /** Returns empty if no member is known to lack a leader. */
    public static Optional<LeaderlessMembers> of(Observations observed) {
        Optional<Integer> size = observed.statedSize().or(observed::clusterSize);
        return Stream.of(observed.logs().flatMap(logs -> inLogs(logs, size)), inMetrics(observed.measured(), size))
                .flatMap(Optional::stream)
                .reduce(LeaderlessMembers::with);
    }

    private LeaderlessMembers with(LeaderlessMembers other) {
        return new LeaderlessMembers(
                Stream.concat(names.stream(), other.names.stream()).distinct().toList(),
                quorum == other.quorum ? quorum : QuorumState.UNKNOWN);
    }

    private static Optional<LeaderlessMembers> inLogs(ClusterLogs logs, Optional<Integer> size) {
        List<String> names = logs.findings().stream()
                .filter(finding -> finding.kind() == ObservedProblem.Kind.NO_QUORUM)
                .map(ObservedProblem::member)
                .toList();
        return logs.members().stream()
                .filter(member -> names.contains(member.name()))
                .map(LeaderlessMembers::noticedBy)
                .max(Comparator.naturalOrder())
                .map(time -> {
                    List<String> led = logs.members().stream()
                            .filter(member -> member.lastView().hasLeader()
                                    && !end(member).isBefore(time))
                            .map(ClusterLogs.Member::name)
                            .toList();
                    boolean leaderWorks =
                            logs.leaderAt(Instant.MAX).filter(led::contains).isPresent();
                    return new LeaderlessMembers(names, state(names.size(), led.size(), leaderWorks, size));
                });
    }

    /** Returns a time near the end of a member's log by which the others would have noticed the same outage. */
    private static Instant noticedBy(ClusterLogs.Member member) {
        return Collections.max(List.of(
                member.lastView().since().plus(Incidents.INCIDENT), end(member).minus(LogTimeline.STARTUP)));
    }

    private static Instant end(ClusterLogs.Member member) {
        return member.period().map(Period::to).orElse(LogTimeline.UNDATED);
    }

    private static Optional<LeaderlessMembers> inMetrics(List<ClusterMetrics.Member> members, Optional<Integer> size) {
        List<ClusterMetrics.Member> leaderless =
                members.stream().filter(ClusterMetrics.Member::leaderless).toList();
        List<String> names =
                leaderless.stream().map(ClusterMetrics.Member::name).toList();
        return leaderless.stream()
                .map(member -> member.period().to().minus(MetricsFile.PAGE_TIME_ERROR))
                .max(Comparator.naturalOrder())
                .map(time -> {
                    long led = members.stream()
                            .filter(member -> member.hasLeader().orElse(false)
                                    && member.period().to().isAfter(time))
                            .count();
                    return new LeaderlessMembers(names, state(names.size(), led, false, size));
                });
    }

    private static QuorumState state(long leaderless, long led, boolean leaderWorks, Optional<Integer> size) {
        if (size.filter(members -> 2 * leaderless >= members).isPresent()) {
            return led == 0 ? QuorumState.LOST : QuorumState.UNKNOWN;
        }
        return leaderWorks || size.filter(members -> 2 * led > members).isPresent()
                ? QuorumState.INTACT
                : QuorumState.UNKNOWN;
    }
}
