package io.schism.ratis.internal;

import static io.schism.api.spi.admin.DurationText.LOGGED;

import io.schism.api.spi.admin.DurationText;
import io.schism.api.system.timeouts.LogEvent;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Timeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Timer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Ratis's {@code raft.server.rpc.timeout.min} and {@code max}, and what its logs say about them. An idle leader sends a
 * heartbeat every half of the minimum, so the minimum is two {@linkplain Timeouts#heartbeat heartbeat intervals}.
 */
final class RatisTimeouts implements TimeoutModel {
    private static final Timeouts DEFAULTS = new Timeouts(Duration.ofMillis(75), Duration.ofMillis(300));
    /** The default of {@code raft.server.close.threshold}: a server shuts down after a longer JVM pause. */
    private static final Duration CLOSE_THRESHOLD = Duration.ofSeconds(60);

    private static final Pattern PAUSE = Pattern.compile(
            "pause in JVM or host machine (?:\\(eg GC\\): pause of )?approximately " + LOGGED + "(?:[ .]|$)");
    /** The lines that continue the message of a pause. */
    private static final Pattern PAUSE_DETAIL = Pattern.compile("GC pool '|No GCs detected");

    private static final Pattern LEADER =
            Pattern.compile(": change Leader from (?<previous>\\S+) to (?<leader>\\S+) at term (?<term>\\d{1,18})");
    private static final Pattern WRITER = Pattern.compile(" ([\\w.-]++)@group-\\w++: ");
    private static final Pattern TERM = Pattern.compile(" at term (\\d{1,18})");
    private static final Pattern GROUP = Pattern.compile("group-\\w+");
    private static final Pattern MIN = Pattern.compile("raft\\.server\\.rpc\\.timeout\\.min = " + LOGGED);
    private static final Pattern MAX = Pattern.compile("raft\\.server\\.rpc\\.timeout\\.max = " + LOGGED);

    @Override
    public String displayName() {
        return "Apache Ratis";
    }

    @Override
    public Timer timer() {
        return Timer.SLEEPING;
    }

    @Override
    public Timeouts defaults() {
        return DEFAULTS;
    }

    @Override
    public Map<String, String> settings(Timeouts timeouts) {
        String election = timeouts.election().toMillis() + "ms";
        return Map.of(
                "heartbeat",
                timeouts.heartbeat().toMillis() + "ms",
                "election-timeout",
                election,
                "pre-vote",
                "on",
                // Linearizable reads in Ratis 3.3.0 can be stale with any timeouts, so every setting would fail the
                // consistency check.
                "read",
                "logged",
                // By default, a leader that steps down cannot campaign for ten seconds, which delays the next failover.
                "step-down-wait",
                election);
    }

    @Override
    public Optional<Timeouts> parse(String configuration) {
        Optional<Duration> min = DurationText.configured("rpc\\.timeout\\.min", configuration);
        Optional<Duration> max = DurationText.configured("rpc\\.timeout\\.max", configuration);
        if (min.isEmpty() && max.isEmpty()) {
            return Optional.empty();
        }
        Timeouts timeouts = new Timeouts(
                min.map(time -> time.dividedBy(2)).orElse(DEFAULTS.heartbeat()), max.orElse(DEFAULTS.election()));
        if (min(timeouts).compareTo(timeouts.election()) > 0) {
            throw new IllegalArgumentException("rpc.timeout.min (" + Timeouts.format(min(timeouts))
                    + ") must not exceed rpc.timeout.max (" + Timeouts.format(timeouts.election()) + ")");
        }
        return Optional.of(timeouts);
    }

    @Override
    public List<Snippet> configuration(Timeouts timeouts) {
        long max = timeouts.election().toMillis();
        return List.of(new Snippet(
                "properties",
                "Apache Ratis properties",
                "raft.server.rpc.timeout.min=" + min(timeouts).toMillis() + "ms\nraft.server.rpc.timeout.max=" + max
                        + "ms\nraft.server.leaderelection.leader.step-down.wait-time=" + max + "ms"));
    }

    @Override
    public String describe(Timeouts timeouts) {
        return "min " + Timeouts.format(min(timeouts)) + "/max " + Timeouts.format(timeouts.election());
    }

    @Override
    public List<String> sideEffects(Timeouts current, Timeouts proposed) {
        return List.of("If leader leases are enabled, their length changes with rpc.timeout.min.");
    }

    @Override
    public Optional<String> pauseWarning(Duration pause) {
        return pause.compareTo(CLOSE_THRESHOLD) > 0
                ? Optional.of("By default, Apache Ratis also shuts down after a pause of more than 60 s.")
                : Optional.empty();
    }

    @Override
    public List<LogEvent> parseLog(String line) {
        List<LogEvent> events = new ArrayList<>();
        Matcher writer = WRITER.matcher(line);
        if (line.contains("@group-") && writer.find()) {
            events.add(new LogEvent.Identity(Optional.of(writer.group(1)), Optional.of(writer.group(1))));
        }
        if (line.contains("@group-")
                || line.contains("org.apache.ratis")
                || PAUSE_DETAIL.matcher(line).lookingAt()) {
            events.add(new LogEvent.Routine(line.contains("INFO")));
        }
        events.addAll(events(line));
        return events;
    }

    private static List<LogEvent> events(String line) {
        if (line.contains("@group-") && line.endsWith(": shutdown")) {
            return List.of(new LogEvent.Stop());
        }
        if (line.contains("pause in JVM")) {
            return List.of(DurationText.logged(PAUSE, line)
                    .<LogEvent>map(length -> new LogEvent.Stall(length, LogEvent.Stall.Kind.PAUSE))
                    .orElseGet(LogEvent.Malformed::new));
        }
        if (line.contains(": change Leader from ")) {
            return leader(line);
        }
        if (line.contains("start as a follower") || line.contains("for startAsFollower")) {
            return List.of(new LogEvent.Start(group(line), line.contains("start as") ? 0 : 1));
        }
        if (line.contains("@group-") && line.contains(": changes role from")) {
            return TERM.matcher(line)
                    .results()
                    .<LogEvent>map(
                            term -> new LogEvent.Term(group(line), Long.parseLong(term.group(1)), Optional.empty()))
                    .toList();
        }
        if (line.contains("start transferring leadership") || line.contains("receive startLeaderElection")) {
            return List.of(new LogEvent.Transfer(group(line)));
        }
        if (line.contains("rpc.timeout.")) {
            return Stream.<LogEvent>concat(
                            DurationText.logged(MIN, line)
                                    .map(min -> new LogEvent.Heartbeat(min.dividedBy(2)))
                                    .stream(),
                            DurationText.logged(MAX, line).map(LogEvent.ElectionTimeout::new).stream())
                    .toList();
        }
        return List.of();
    }

    private static List<LogEvent> leader(String line) {
        Matcher found = LEADER.matcher(line);
        if (!found.find()) {
            return List.of(new LogEvent.Malformed());
        }
        long term = Long.parseLong(found.group("term"));
        return found.group("leader").equals("null")
                ? List.of(new LogEvent.Term(group(line), term, Optional.of(found.group("previous"))))
                : List.of(new LogEvent.Leader(group(line), term, found.group("leader"), Optional.empty(), term <= 1));
    }

    /** Returns the last Raft group in the line, because the thread name before the message may contain another. */
    private static String group(String line) {
        return GROUP.matcher(line)
                .results()
                .map(found -> found.group())
                .reduce((first, last) -> last)
                .orElse("");
    }

    @Override
    public String unloggedStalls() {
        return "Apache Ratis logs only JVM pauses above 300 ms (500 ms before version 3).";
    }

    private static Duration min(Timeouts timeouts) {
        return timeouts.heartbeat().multipliedBy(2);
    }
}
