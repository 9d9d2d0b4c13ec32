package io.schism.harness.tuning;

import io.schism.harness.system.timeouts.LogEvent;
import io.schism.harness.system.timeouts.TimeoutModel;
import io.schism.harness.system.timeouts.Timeouts;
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
 * The pauses and elections in the logs of a cluster. Immutable.
 *
 * @param files the number of files read
 * @param system the name of the system that wrote the logs; empty if no line was recognized
 * @param timeouts the most recently logged timeouts
 * @param members the number of members that the logs cover
 * @param span the time from the first to the last timestamp; zero if there are none
 * @param stalls slow fsyncs, pauses and late heartbeats, longest first, each listed once even if it was logged in
 *     several lines
 * @param elections the elections in time order, each listed once even if several members logged it
 * @param unparsed {@code FILE:LINE} of each line that announces a pause or an election but could not be parsed
 */
public record ClusterLogs(
        int files,
        Optional<String> system,
        Optional<Timeouts> timeouts,
        int members,
        Duration span,
        List<Stall> stalls,
        List<Election> elections,
        List<String> unparsed) {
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
     * @param stall the stall that caused it, if the cause is {@link Cause#PAUSE}
     */
    public record Election(long term, Cause cause, String source, Optional<Stall> stall) {}

    /**
     * A stall of one node.
     *
     * @param node the logged name of the node, or else the name of its log file
     */
    public record Stall(String node, Duration length, LogEvent.Stall.Kind kind) {
        private static Stall of(Pause pause) {
            return new Stall(pause.node(), pause.length(), pause.stall().kind());
        }
    }

    /**
     * Identifies an election. The leader's name is included because the logs may cover several clusters that use the
     * same term numbers.
     */
    private record Term(String group, long number, String leader) {
        static Term of(LeaderChange change) {
            return new Term(
                    change.event().group(),
                    change.event().term(),
                    change.event().leader());
        }
    }

    public ClusterLogs {
        stalls = List.copyOf(stalls);
        elections = List.copyOf(elections);
        unparsed = List.copyOf(unparsed);
    }

    /**
     * Reads a file, a pipe, or all files below a directory. Follows symbolic links and decompresses gzip.
     *
     * @param systems the systems that may have written the logs, by name
     * @throws IOException if a file cannot be read; the message names it
     */
    public static ClusterLogs read(Path path, Map<String, TimeoutModel> systems) throws IOException {
        List<LogParser> logs = new ArrayList<>();
        for (Path file : LogFiles.find(path)) {
            LogParser log = new LogParser(file.toString(), systems);
            try {
                LogFiles.read(file, log::accept);
            } catch (IOException e) {
                throw new IOException(file + " cannot be read (" + e.getMessage() + ")", e);
            }
            logs.add(log);
        }
        List<Pause> pauses = logs.stream()
                .flatMap(log -> merged(log.pauses().toList()).stream())
                .toList();
        List<LogParser> recognized = logs.stream()
                .filter(log -> log.system().isPresent())
                .sorted(Comparator.comparing((LogParser log) -> log.lastTime().orElse(Instant.MIN))
                        .reversed())
                .toList();
        return new ClusterLogs(
                logs.size(),
                recognized.stream().flatMap(log -> log.system().stream()).findFirst(),
                recognized.stream().flatMap(log -> log.timeouts().stream()).findFirst(),
                (int) recognized.stream().flatMap(LogParser::members).distinct().count(),
                span(recognized),
                pauses.stream()
                        .map(Stall::of)
                        .sorted(Comparator.comparing(Stall::length).reversed())
                        .toList(),
                elections(logs, pauses),
                logs.stream().flatMap(LogParser::unparsed).toList());
    }

    /** Returns the lengths of the stalls, longest first. */
    public List<Duration> pauses() {
        return stalls.stream().map(Stall::length).toList();
    }

    private static Duration span(List<LogParser> logs) {
        Optional<Instant> first =
                logs.stream().flatMap(log -> log.firstTime().stream()).min(Comparator.naturalOrder());
        Optional<Instant> last =
                logs.stream().flatMap(log -> log.lastTime().stream()).max(Comparator.naturalOrder());
        return first.isPresent() && last.isPresent() && last.get().isAfter(first.get())
                ? Duration.between(first.get(), last.get())
                : Duration.ZERO;
    }

    /**
     * Merges the lines that report one stall: a leader logs a slow fsync, and then a late heartbeat for each follower.
     * The result has the kind and length of the fsync or pause, because heartbeats are late by the stall plus up to one
     * interval.
     */
    private static List<Pause> merged(List<Pause> logged) {
        List<Pause> merged = new ArrayList<>();
        for (Pause pause : logged) {
            Pause last = merged.isEmpty() ? null : merged.get(merged.size() - 1);
            if (last == null || !isSameStall(last, pause)) {
                merged.add(pause);
            } else if (isLateHeartbeat(last)
                    && (!isLateHeartbeat(pause) || pause.length().compareTo(last.length()) > 0)) {
                merged.set(merged.size() - 1, pause);
            }
        }
        return merged;
    }

    private static boolean isSameStall(Pause first, Pause second) {
        // A late heartbeat that is much longer than the fsync had another cause as well.
        Duration tolerance = Grid.max(first.length(), second.length()).dividedBy(2);
        return (isLateHeartbeat(first) || isLateHeartbeat(second))
                && first.length().minus(second.length()).abs().compareTo(tolerance) <= 0
                && first.end().isPresent()
                && second.end().isPresent()
                && Duration.between(first.end().get(), second.end().get()).abs().compareTo(tolerance) <= 0;
    }

    private static boolean isLateHeartbeat(Pause pause) {
        return pause.stall().kind() == LogEvent.Stall.Kind.LATE_HEARTBEAT;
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
            change.event().previous().ifPresent(previous -> previousLeaders.put(Term.of(change), previous));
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
            Optional<Pause> pause = Optional.empty();
            Cause cause;
            if (afterTransfer.contains(change)) {
                cause = Cause.TRANSFER;
            } else if (change.event().bootstrap() || afterStart.contains(change)) {
                cause = Cause.START;
            } else {
                pause = causingPause(change, previous, pauses);
                cause = pause.isPresent() ? Cause.PAUSE : Cause.UNEXPLAINED;
            }
            elections.add(new Election(term.number(), cause, change.source(), pause.map(Stall::of)));
        });
        return elections;
    }

    private static Optional<LeaderChange> firstAfter(Trigger trigger, Duration tolerance, List<LeaderChange> changes) {
        Instant from = trigger.time().minus(tolerance);
        return changes.stream()
                .filter(change -> change.event().group().equals(trigger.group()))
                .filter(change ->
                        change.time().filter(time -> !time.isBefore(from)).isPresent())
                .findFirst();
    }

    private static boolean isWithin(LeaderChange change, Instant start, Duration limit) {
        return change.time().filter(time -> !time.isAfter(start.plus(limit))).isPresent();
    }

    /**
     * Returns the logged pause that explains the leader change: one of the previous leader, or the longest of several
     * followers, which can cost the leader its quorum.
     */
    private static Optional<Pause> causingPause(LeaderChange change, Optional<String> previous, List<Pause> pauses) {
        List<Pause> coinciding = pauses.stream()
                .filter(pause ->
                        change.time().filter(time -> canCause(pause, time)).isPresent())
                .sorted(Comparator.comparing(Pause::length).reversed())
                .toList();
        boolean several = coinciding.stream().map(Pause::member).distinct().count() > 1;
        return coinciding.stream()
                .filter(pause -> pause.member().isEmpty()
                        || previous.isEmpty()
                        || pause.member().equals(previous))
                .findFirst()
                .or(() -> coinciding.stream().filter(pause -> several).findFirst());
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
