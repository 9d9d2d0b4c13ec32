package io.schism.harness.tuning;

import io.schism.harness.tuning.LogParser.LeaderChange;
import io.schism.harness.tuning.LogParser.Pause;
import io.schism.harness.tuning.LogParser.Trigger;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The pauses and elections in the logs of an etcd or Apache Ratis cluster. Immutable.
 *
 * @param files the number of files read
 * @param pauses late heartbeats, slow syncs and JVM pauses, longest first
 * @param elections the elections in time order, each listed once even if several members logged it
 * @param unparsed {@code FILE:LINE} of each line that announces a pause or an election but could not be parsed
 */
public record ClusterLogs(int files, List<Duration> pauses, List<Election> elections, List<String> unparsed) {
    /** Tolerance for clock skew between members, and for timestamps that are truncated to seconds. */
    private static final Duration SKEW = Duration.ofSeconds(1);

    private static final Duration MAX_TRANSFER_TIME = Duration.ofSeconds(10);

    /** The cause of an election, as far as the logs show it. */
    public enum Cause {
        /** The first election after a node started. */
        START,
        /** A leadership transfer. */
        TRANSFER,
        /** A logged pause that coincides with the election and is long enough to cause it. */
        PAUSE,
        /** None of the above: for example a crash, a network fault, or a pause that was not logged. */
        UNEXPLAINED
    }

    /**
     * An election that produced a leader.
     *
     * @param source the earliest line that reports it, as {@code FILE:LINE}
     */
    public record Election(long term, Cause cause, String source) {}

    /**
     * Identifies an election. The leader's name is included because the logs may cover several clusters that use the
     * same term numbers.
     */
    private record Term(String group, long number, String leader) {
        static Term of(LeaderChange change) {
            return new Term(change.group(), change.term(), change.leader());
        }
    }

    public ClusterLogs {
        pauses = List.copyOf(pauses);
        elections = List.copyOf(elections);
        unparsed = List.copyOf(unparsed);
    }

    /**
     * Reads a file, a pipe, or all files below a directory. Follows symbolic links and decompresses gzip.
     *
     * @throws IOException if a file cannot be read; the message names it
     */
    public static ClusterLogs read(Path path) throws IOException {
        List<LogParser> logs = new ArrayList<>();
        for (Path file : LogFiles.find(path)) {
            LogParser log = new LogParser(file.toString());
            try {
                LogFiles.read(file, log::accept);
            } catch (IOException e) {
                throw new IOException(file + " cannot be read (" + e.getMessage() + ")", e);
            }
            logs.add(log);
        }
        List<Pause> pauses = logs.stream().flatMap(LogParser::pauses).toList();
        return new ClusterLogs(
                logs.size(),
                pauses.stream()
                        .map(Pause::length)
                        .sorted(Comparator.reverseOrder())
                        .toList(),
                elections(logs, pauses),
                logs.stream().flatMap(LogParser::unparsed).toList());
    }

    /** Returns the elections with the given cause. */
    public List<Election> elections(Cause cause) {
        return elections.stream().filter(each -> each.cause() == cause).toList();
    }

    private static List<Election> elections(List<LogParser> logs, List<Pause> pauses) {
        List<LeaderChange> changes = logs.stream()
                .flatMap(LogParser::leaderChanges)
                .sorted(Comparator.comparing(change -> change.time().orElse(Instant.MAX)))
                .toList();
        Map<Term, LeaderChange> earliest = new LinkedHashMap<>();
        Map<Term, String> previousLeaders = new HashMap<>();
        for (LeaderChange change : changes) {
            earliest.putIfAbsent(Term.of(change), change);
            change.previous().ifPresent(previous -> previousLeaders.put(Term.of(change), previous));
        }

        // A node that restarts logs the current leader even without an election. Match each node start with the first
        // such line, including duplicates, so that a later election is not attributed to the start.
        Set<LeaderChange> afterStart = new HashSet<>();
        logs.stream()
                .flatMap(LogParser::starts)
                .forEach(start -> firstAfter(start, Duration.ZERO, changes).ifPresent(afterStart::add));
        Set<LeaderChange> afterTransfer = new HashSet<>();
        List<LeaderChange> distinct = List.copyOf(earliest.values());
        logs.stream()
                .flatMap(LogParser::transfers)
                .forEach(transfer -> firstAfter(transfer, Duration.ZERO, distinct)
                        .filter(change -> isWithin(change, transfer.time(), MAX_TRANSFER_TIME))
                        .or(() -> firstAfter(transfer, SKEW, distinct)
                                .filter(change -> isWithin(change, transfer.time(), Duration.ZERO)))
                        .ifPresent(afterTransfer::add));

        List<Election> elections = new ArrayList<>();
        Map<String, String> leaders = new HashMap<>();
        earliest.forEach((term, change) -> {
            Optional<String> lastLeader = Optional.ofNullable(leaders.put(term.group(), term.leader()));
            Optional<String> previous =
                    Optional.ofNullable(previousLeaders.get(term)).or(() -> lastLeader);
            boolean bootstrap = term.number() <= (term.group().equals(LogParser.ETCD) ? 2 : 1);
            Cause cause;
            if (afterTransfer.contains(change)) {
                cause = Cause.TRANSFER;
            } else if (bootstrap || afterStart.contains(change)) {
                cause = Cause.START;
            } else {
                cause = followsPause(change, previous, pauses) ? Cause.PAUSE : Cause.UNEXPLAINED;
            }
            elections.add(new Election(term.number(), cause, change.source()));
        });
        return elections;
    }

    private static Optional<LeaderChange> firstAfter(Trigger trigger, Duration tolerance, List<LeaderChange> changes) {
        Instant from = trigger.time().minus(tolerance);
        return changes.stream()
                .filter(change -> change.group().equals(trigger.group()))
                .filter(change ->
                        change.time().filter(time -> !time.isBefore(from)).isPresent())
                .findFirst();
    }

    private static boolean isWithin(LeaderChange change, Instant start, Duration limit) {
        return change.time().filter(time -> !time.isAfter(start.plus(limit))).isPresent();
    }

    /**
     * Returns whether a logged pause explains the leader change: the previous leader paused, or several followers did,
     * which can cost the leader its quorum.
     */
    private static boolean followsPause(LeaderChange change, Optional<String> previous, List<Pause> pauses) {
        List<Optional<String>> paused = pauses.stream()
                .filter(pause ->
                        change.time().filter(time -> canCause(pause, time)).isPresent())
                .map(Pause::member)
                .distinct()
                .toList();
        return paused.size() > 1
                || paused.stream()
                        .anyMatch(member -> member.isEmpty() || previous.isEmpty() || member.equals(previous));
    }

    /**
     * Returns whether a pause can have caused an election that ended at the given time. A node logs a pause when it
     * resumes, so the election often precedes that log line; split votes can delay the election by a few timeouts.
     */
    private static boolean canCause(Pause pause, Instant election) {
        // Followers time out relative to the last heartbeat, which can precede the pause by a fifth of the timeout.
        Duration shortest = pause.electionTimeout().multipliedBy(4).dividedBy(5);
        return pause.length().compareTo(shortest) >= 0
                && pause.end()
                        .filter(end ->
                                !election.isBefore(end.minus(pause.length()).minus(SKEW)))
                        .filter(end -> !election.isAfter(
                                end.plus(pause.electionTimeout().multipliedBy(4))
                                        .plus(SKEW)))
                        .isPresent();
    }
}
