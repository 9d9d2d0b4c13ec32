package io.schism.harness.tuning;

import static io.schism.harness.tuning.LogTimes.JSON_VALUE;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Extracts pauses and leader changes from the lines of one log file of etcd or Apache Ratis. Messages are matched
 * anywhere in a line, so neither the log format (JSON or text) nor a log collector's prefix matters. Not thread-safe.
 */
final class LogParser {
    /** The Raft group ID used for etcd logs. It is empty, because an etcd cluster has only one group. */
    static final String ETCD = "";

    private static final String TIME = "(\\d[0-9hmsµun.,]*[hms])";

    private static final List<String> PAUSE_MARKERS =
            List.of("failed to send out heartbeat", "slow fdatasync", "sync duration of", "pause in JVM");

    /** Patterns for logged pauses. The length of a pause is the sum of the durations in the capture groups. */
    private static final List<Pattern> PAUSES = List.of(
            Pattern.compile("^(?=.*expected-duration" + JSON_VALUE + TIME + ").*exceeded-duration" + JSON_VALUE + TIME
                    + "\\\\*\""),
            // etcd's capnslog format prints the heartbeat interval and the time by which a heartbeat exceeded two
            // intervals. Capture the interval twice, so that the groups add up to the pause.
            Pattern.compile("on time \\(exceeded the (?=" + TIME + ")" + TIME + " timeout for " + TIME + "[,)]"),
            Pattern.compile("\"took" + JSON_VALUE + TIME + "\\\\*\""),
            Pattern.compile("sync duration of " + TIME + ","),
            Pattern.compile("pause in JVM or host machine approximately " + TIME + " "),
            Pattern.compile("pause in JVM or host machine \\(eg GC\\): pause of approximately " + TIME));

    private static final List<String> LEADER_MARKERS =
            List.of("raft.node: ", " changed leader from ", " became leader at term", ": change Leader from ");
    private static final Pattern ETCD_LEADER = Pattern.compile("\\b(?<member>\\p{XDigit}+) (?:became leader|"
            + "(?:elected leader|changed leader from (?<previous>\\p{XDigit}+) to) (?<leader>\\p{XDigit}+))"
            + " at term (?<term>\\d{1,18})");
    private static final Pattern RATIS_LEADER =
            Pattern.compile(": change Leader from \\S+ to (?<leader>\\S+) at term (?<term>\\d{1,18})");
    private static final Pattern RATIS_GROUP = Pattern.compile("group-\\w+");

    private static final List<String> START_MARKERS = List.of(
            "newRaft ",
            "starting an etcd server",
            "starting etcd server",
            "starting local member",
            "starting member ",
            "start as a follower",
            "for startAsFollower");
    private static final List<String> TRANSFER_MARKERS = List.of(
            "starts to transfer leadership",
            "leadership transfer starting",
            "and starts an election to get leadership",
            "start transferring leadership",
            "receive startLeaderElection");

    private static final Pattern ELECTION_TIMEOUT = Pattern.compile(
            "(?:\"election-timeout" + JSON_VALUE + "| election = |raft\\.server\\.rpc\\.timeout\\.min = )" + TIME);
    private static final Pattern HEARTBEAT =
            Pattern.compile("(?:\"heartbeat-interval" + JSON_VALUE + "|on time \\(exceeded the )" + TIME);

    /**
     * A pause that a node logged when it resumed.
     *
     * @param member the etcd member that paused; empty for Ratis, or if the file does not cover exactly one member
     * @param electionTimeout the shortest election timeout at that time, as logged or assumed
     */
    record Pause(Duration length, Optional<Instant> end, Optional<String> member, Duration electionTimeout) {}

    /**
     * A log line that names the leader of a term.
     *
     * @param source the file and line, as {@code FILE:LINE}
     */
    record LeaderChange(
            String group, long term, String leader, Optional<String> previous, Optional<Instant> time, String source) {}

    /** A logged event that can trigger an election: a node starting, or a leadership transfer beginning. */
    record Trigger(String group, Instant time) {}

    private record RawPause(Duration length, Optional<Instant> end, boolean ratis, Optional<Duration> timeout) {}

    private final String file;
    private final List<RawPause> pauses = new ArrayList<>();
    private final List<LeaderChange> leaderChanges = new ArrayList<>();
    private final List<Trigger> starts = new ArrayList<>();
    private final List<Trigger> transfers = new ArrayList<>();
    private final List<String> unparsed = new ArrayList<>();
    private final Set<String> members = new HashSet<>();
    private Optional<Duration> electionTimeout = Optional.empty();
    private Duration heartbeat = Duration.ofMillis(100);

    LogParser(String file) {
        this.file = file;
    }

    void accept(String line, long number) {
        if (containsAny(line, PAUSE_MARKERS)) {
            if (!parsePause(line)) {
                unparsed.add(file + ":" + number);
            }
        } else if (containsAny(line, LEADER_MARKERS) && !line.contains(" lost leader ")) {
            if (!parseLeaderChange(line, file + ":" + number)) {
                unparsed.add(file + ":" + number);
            }
        } else if (containsAny(line, START_MARKERS)) {
            trigger(line).ifPresent(starts::add);
        } else if (containsAny(line, TRANSFER_MARKERS)) {
            trigger(line).ifPresent(transfers::add);
        }
        if (line.contains("election") || line.contains("timeout.min")) {
            electionTimeout = duration(ELECTION_TIMEOUT, line).or(() -> electionTimeout);
        }
    }

    private boolean parsePause(String line) {
        Optional<Duration> length =
                PAUSES.stream().flatMap(each -> duration(each, line).stream()).findFirst();
        heartbeat = duration(HEARTBEAT, line).orElse(heartbeat);
        length.ifPresent(found -> pauses.add(
                new RawPause(found, LogTimes.timestamp(line), line.contains("pause in JVM"), electionTimeout)));
        return length.isPresent();
    }

    private boolean parseLeaderChange(String line, String source) {
        Matcher etcd = ETCD_LEADER.matcher(line);
        if (etcd.find()) {
            members.add(etcd.group("member"));
            leaderChanges.add(new LeaderChange(
                    ETCD,
                    Long.parseLong(etcd.group("term")),
                    etcd.group("leader") == null ? etcd.group("member") : etcd.group("leader"),
                    Optional.ofNullable(etcd.group("previous")),
                    LogTimes.timestamp(line),
                    source));
            return true;
        }
        Matcher ratis = RATIS_LEADER.matcher(line);
        if (!ratis.find()) {
            return false;
        }
        if (!ratis.group("leader").equals("null")) {
            leaderChanges.add(new LeaderChange(
                    ratisGroup(line).orElse("group"),
                    Long.parseLong(ratis.group("term")),
                    ratis.group("leader"),
                    Optional.empty(),
                    LogTimes.timestamp(line),
                    source));
        }
        return true;
    }

    /**
     * Parses a line that logs a node starting or a leadership transfer beginning. Truncates the time to seconds, as
     * etcd 3.4's Raft log does, so that no election appears to precede its trigger.
     */
    private static Optional<Trigger> trigger(String line) {
        return LogTimes.timestamp(line)
                .map(time -> new Trigger(ratisGroup(line).orElse(ETCD), time.truncatedTo(ChronoUnit.SECONDS)));
    }

    /**
     * Returns the last Raft group in the line, because the thread name before the message may contain another group.
     */
    private static Optional<String> ratisGroup(String line) {
        return line.contains("group-")
                ? RATIS_GROUP
                        .matcher(line)
                        .results()
                        .map(found -> found.group())
                        .reduce((first, last) -> last)
                : Optional.empty();
    }

    /**
     * Returns the sum of the durations in the pattern's capture groups; empty if the line does not match or a group is
     * not a duration.
     */
    private static Optional<Duration> duration(Pattern pattern, String line) {
        Matcher matcher = pattern.matcher(line);
        if (!matcher.find()) {
            return Optional.empty();
        }
        Duration sum = Duration.ZERO;
        for (int group = 1; group <= matcher.groupCount(); group++) {
            Optional<Duration> part = LogTimes.duration(matcher.group(group));
            if (part.isEmpty()) {
                return part;
            }
            sum = sum.plus(part.get());
        }
        return Optional.of(sum);
    }

    private static boolean containsAny(String line, List<String> markers) {
        return markers.stream().anyMatch(line::contains);
    }

    /**
     * Returns the pauses found in the log, each with the election timeout at that time. If the log lacks the timeout,
     * assumes the default: ten heartbeat intervals for etcd, 150 ms for Ratis.
     */
    Stream<Pause> pauses() {
        Optional<String> member = members.size() == 1 ? members.stream().findAny() : Optional.empty();
        return pauses.stream()
                .map(pause -> new Pause(
                        pause.length(),
                        pause.end(),
                        member,
                        pause.timeout().orElse(pause.ratis() ? Duration.ofMillis(150) : heartbeat.multipliedBy(10))));
    }

    Stream<LeaderChange> leaderChanges() {
        return leaderChanges.stream();
    }

    Stream<Trigger> starts() {
        return starts.stream();
    }

    Stream<Trigger> transfers() {
        return transfers.stream();
    }

    /** Returns {@code FILE:LINE} for each line that announces a pause or a leader change but could not be parsed. */
    Stream<String> unparsed() {
        return unparsed.stream();
    }
}
