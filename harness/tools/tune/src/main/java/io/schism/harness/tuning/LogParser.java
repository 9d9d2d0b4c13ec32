package io.schism.harness.tuning;

import io.schism.harness.system.timeouts.LogEvent;
import io.schism.harness.system.timeouts.TimeoutModel;
import io.schism.harness.system.timeouts.Timeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Collects the stalls and leader changes in one log file, which may come from any tunable system. Not thread-safe. */
final class LogParser {
    /** The number of lines at the end of a file that are searched for its last timestamp. */
    private static final int TAIL_LINES = 200;

    /**
     * A stall that a node logged when it resumed.
     *
     * @param node the name of the node for messages
     * @param member the ID of the member that stalled; empty if the file does not cover exactly one known member
     * @param electionTimeout the shortest time that a follower waited for its leader, as logged or assumed
     */
    record Pause(
            LogEvent.Stall stall,
            Optional<Instant> end,
            String node,
            Optional<String> member,
            Duration electionTimeout) {
        Duration length() {
            return stall.length();
        }
    }

    /**
     * A log line that names the leader of a term.
     *
     * @param source the file and line, as {@code FILE:LINE}
     */
    record LeaderChange(LogEvent.Leader event, Optional<Instant> time, String source) {}

    /** A logged event that can trigger an election: a node starting, or a leadership transfer beginning. */
    record Trigger(String group, Instant time) {}

    private record RawPause(LogEvent.Stall stall, Optional<Instant> end, Duration electionTimeout) {}

    private final String file;
    private final Map<String, TimeoutModel> systems;
    private final List<RawPause> pauses = new ArrayList<>();
    private final List<LeaderChange> leaderChanges = new ArrayList<>();
    private final List<Trigger> starts = new ArrayList<>();
    private final List<Trigger> transfers = new ArrayList<>();
    private final List<String> unparsed = new ArrayList<>();
    private final Set<String> members = new HashSet<>();
    private final Set<String> names = new HashSet<>();
    private final Deque<String> tail = new ArrayDeque<>();
    private Optional<String> system = Optional.empty();
    private Optional<Instant> firstTime = Optional.empty();
    private Optional<Duration> electionTimeout = Optional.empty();
    private Optional<Duration> heartbeat = Optional.empty();

    /** Creates a parser that tries each of the given systems, by name, until one recognizes a line. */
    LogParser(String file, Map<String, TimeoutModel> systems) {
        this.file = file;
        this.systems = systems;
    }

    void accept(String line, long number) {
        firstTime = firstTime.or(() -> LogTimes.timestamp(line));
        tail.addFirst(line);
        if (tail.size() > TAIL_LINES) {
            tail.removeLast();
        }
        systems.forEach((name, model) -> {
            for (LogEvent event : model.parseLog(line)) {
                system = Optional.of(name);
                accept(event, model, LogTimes.timestamp(line), file + ":" + number);
            }
        });
    }

    private void accept(LogEvent event, TimeoutModel model, Optional<Instant> time, String source) {
        if (event instanceof LogEvent.Stall stall) {
            pauses.add(new RawPause(stall, time, shortestWait(model)));
        } else if (event instanceof LogEvent.Leader leader) {
            leader.member().ifPresent(members::add);
            leaderChanges.add(new LeaderChange(leader, time, source));
        } else if (event instanceof LogEvent.Start start) {
            time.ifPresent(at -> starts.add(trigger(start.group(), at)));
        } else if (event instanceof LogEvent.Transfer transfer) {
            time.ifPresent(at -> transfers.add(trigger(transfer.group(), at)));
        } else if (event instanceof LogEvent.Name name) {
            names.add(name.name());
        } else if (event instanceof LogEvent.Heartbeat logged) {
            heartbeat = Optional.of(logged.interval()).filter(interval -> !interval.isZero());
        } else if (event instanceof LogEvent.ElectionTimeout logged) {
            electionTimeout = Optional.of(logged.timeout()).filter(timeout -> !timeout.isZero());
        } else {
            unparsed.add(source);
        }
    }

    /** Truncates the time to seconds, as some Raft logs do, so that no election appears to precede its trigger. */
    private static Trigger trigger(String group, Instant time) {
        return new Trigger(group, time.truncatedTo(ChronoUnit.SECONDS));
    }

    /** Returns the shortest time that a follower waits. An unlogged timeout keeps its default ratio to the heartbeat. */
    private Duration shortestWait(TimeoutModel model) {
        Timeouts defaults = model.defaults();
        Duration interval = heartbeat.orElse(defaults.heartbeat());
        return model.timer() == TimeoutModel.Timer.SLEEPING
                ? interval.multipliedBy(2)
                : electionTimeout.orElseGet(
                        () -> interval.multipliedBy(defaults.election().dividedBy(defaults.heartbeat())));
    }

    /** Returns the logged name of the node or, failing that, the name of the file without its extensions. */
    String node() {
        return names.size() == 1
                ? names.iterator().next()
                : String.valueOf(Path.of(file).getFileName()).replaceFirst("(\\.(log|txt|json|gz|\\d+))+$", "");
    }

    /** Returns the IDs of the members that wrote to this file, or else the name of its node. */
    Stream<String> members() {
        return members.isEmpty() ? Stream.of(node()) : members.stream();
    }

    /** Returns the system that wrote the file; empty if no line was recognized. */
    Optional<String> system() {
        return system;
    }

    /** Returns the most recently logged timeouts, if both are logged. */
    Optional<Timeouts> timeouts() {
        return heartbeat.flatMap(interval -> electionTimeout.map(timeout -> new Timeouts(interval, timeout)));
    }

    Optional<Instant> firstTime() {
        return firstTime;
    }

    Optional<Instant> lastTime() {
        return tail.stream().flatMap(line -> LogTimes.timestamp(line).stream()).findFirst();
    }

    Stream<Pause> pauses() {
        Optional<String> member = members.size() == 1 ? members.stream().findAny() : Optional.empty();
        String node = node();
        return pauses.stream()
                .map(pause -> new Pause(pause.stall(), pause.end(), node, member, pause.electionTimeout()));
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
