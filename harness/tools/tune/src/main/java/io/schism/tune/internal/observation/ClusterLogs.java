package io.schism.tune.internal.observation;

import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.LogEvent;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.core.spi.configuration.Platform;
import io.schism.tune.internal.input.InputFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What happened in a cluster according to its logs. Does not depend on the order of the lines, or on how often each
 * occurs. Immutable.
 *
 * @param system the name of the system that wrote the logs
 * @param group the Raft group; empty if the logs name none
 * @param deployment the deployment that the logs or their paths name
 * @param platform what runs the members, if the envelopes of all lines that show one agree
 * @param members the members that the logs cover, sorted by name; never empty
 * @param voters the most recently logged size of the cluster
 * @param stalls slow fsyncs, pauses and late heartbeats, longest first, each listed once even if it was logged in
 *     several lines
 * @param leaders the name of each leader, by the time from which it led
 * @param elections the elections in time order, each listed once even if several members logged it
 * @param reconnections how often a member lost its leader and found it again in the same term
 * @param inconsistentTerms the number of terms that the logs skip, or give two leaders
 * @param verbose whether the logs contain messages of the level at which elections are logged
 * @param unparsed {@code FILE:LINE} of each line that may be about a stall or an election, but could not be parsed
 * @param others the files in which no line was recognized
 * @param mixed what cannot be attributed to a member
 * @param findings the problems that the logs show
 * @param effects the number of warnings that are no finding, because another event at that time explains them
 */
public record ClusterLogs(
        String system,
        String group,
        Optional<DeploymentProfile> deployment,
        Optional<Platform> platform,
        List<Member> members,
        Optional<Integer> voters,
        List<Stall> stalls,
        NavigableMap<Instant, String> leaders,
        List<Election> elections,
        long reconnections,
        long inconsistentTerms,
        boolean verbose,
        List<String> unparsed,
        OtherFiles others,
        Mixed mixed,
        List<ObservedProblem> findings,
        int effects) {
    /** The cause of an election, as far as the logs show it. */
    public enum Cause {
        /** A logged stall that coincides with the election and is long enough to cause it. */
        STALL,
        /** The leader's process ended, and no log shows a shutdown. */
        CRASH,
        /** A leadership transfer, as in a graceful shutdown. */
        TRANSFER,
        /** The leader kept running, but did not hear from its quorum, because of the network or an unlogged stall. */
        QUORUM_LOST,
        /** The leader was removed from the cluster. */
        REMOVAL,
        /** A member that had raised its term without pre-vote deposed a working leader. */
        HIGHER_TERM,
        /** The start or the graceful restart of a member. */
        START,
        UNEXPLAINED
    }

    /**
     * A member.
     *
     * @param name its logged name, or else that of its host, pod or file
     * @param period the time from its first recognized line to its last; empty without timestamps
     * @param crashes the restarts that followed no logged shutdown
     * @param setting its most recently logged setting
     * @param leaderless for how long it has had no leader when its log ends; zero if for less than a minute
     * @param lastView what it knows about a leader when its log ends
     */
    public record Member(
            String name,
            Optional<Period> period,
            int restarts,
            int crashes,
            Optional<Setting> setting,
            Duration leaderless,
            LeaderView lastView) {
        public Duration span() {
            return period.map(Period::length).orElse(Duration.ZERO);
        }
    }

    /** Whether a member's log shows that it has a leader, and when that last changed. */
    public record LeaderView(boolean hasLeader, Instant since) {}

    /**
     * The files that are not logs of the system.
     *
     * @param skipped those of other programs
     * @param unreadable those that may be damaged or compressed logs of a member
     * @param configurations the text of each file that sets timeouts, by its path
     * @param failures why files among the unreadable ones could not be read
     */
    public record OtherFiles(
            List<String> skipped, List<String> unreadable, Map<String, String> configurations, List<String> failures) {}

    /**
     * The logs in which the lines of several members cannot be told apart.
     *
     * @param settings the settings that their members logged last
     */
    public record Mixed(List<String> files, List<Setting> settings) {}

    /**
     * A logged setting.
     *
     * @param complete whether the election timeout was logged, rather than derived from the heartbeat interval
     * @param description the timeouts in the terms of the system that logged them
     */
    public record Setting(Timeouts timeouts, boolean complete, boolean preVote, String description) {}

    /**
     * An election that produced a leader.
     *
     * @param source the earliest line that reports it, as {@code FILE:LINE}
     * @param previous the name of the leader that it replaced; empty if unknown
     * @param stall the stall that caused it, if the cause is {@link Cause#STALL}
     * @param leaderless how long the cluster had been without a leader, as far as its members noticed
     * @param longestWait the longest time for which any one member had been without a leader
     */
    public record Election(
            long term,
            Instant time,
            Cause cause,
            String source,
            String previous,
            Optional<Stall> stall,
            Duration leaderless,
            Duration longestWait) {}

    /**
     * A stall of one member.
     *
     * @param node the name of the member; empty if its line was merged with those of others, without a prefix
     * @param end when it was logged; {@link Instant#EPOCH} without a timestamp
     */
    public record Stall(String node, Duration length, LogEvent.Stall.Kind kind, Instant end) {
        public Instant start() {
            return end.minus(length);
        }
    }

    public ClusterLogs {
        members = List.copyOf(members);
        stalls = List.copyOf(stalls);
        leaders = Collections.unmodifiableNavigableMap(new TreeMap<>(leaders));
        elections = List.copyOf(elections);
        unparsed = List.copyOf(unparsed);

        findings = List.copyOf(findings);
    }

    /**
     * Reads files, pipes, archives, or all files below directories. Follows symbolic links and decompresses gzip.
     *
     * @param systems the systems that may have written the logs, by name
     * @return what happened in each Raft group, sorted by its name; never empty
     * @throws IOException if a file cannot be read, no line is recognized, or the logs are of several clusters;
     *     the message is one line with a hint
     */
    public static List<ClusterLogs> read(List<Path> paths, Map<String, TimeoutModel> systems) throws IOException {
        return new LogSources(systems).read(InputFiles.find(paths));
    }

    /** Returns the longest time that the log of a member covers. */
    public Duration span() {
        return Collections.max(members.stream().map(Member::span).toList());
    }

    /** Returns the time from the first line of any member to the last; empty without timestamps. */
    public Optional<Period> period() {
        return members.stream().flatMap(member -> member.period.stream()).reduce(Period::with);
    }

    /** Returns the name of the member that led at some time; empty if the logs do not tell. */
    public Optional<String> leaderAt(Instant time) {
        return Optional.ofNullable(leaders.floorEntry(time)).map(Map.Entry::getValue);
    }

    /** Returns the lengths of the stalls, longest first. */
    public List<Duration> pauses() {
        return stalls.stream().map(Stall::length).toList();
    }

    /** Returns the elections with the given cause. */
    public List<Election> elections(Cause cause) {
        return elections.stream().filter(each -> each.cause() == cause).toList();
    }
}
