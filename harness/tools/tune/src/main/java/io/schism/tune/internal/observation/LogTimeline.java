package io.schism.tune.internal.observation;

import io.schism.api.system.timeouts.LogEvent;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.tune.internal.observation.ClusterLogs.Setting;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The events in the logs of all members, each once and in time order. Immutable. */
final class LogTimeline {
    /** The time of a line without a timestamp. */
    static final Instant UNDATED = Instant.EPOCH;
    /** Tolerance for clock skew between members, and for timestamps that are truncated to seconds. */
    static final Duration SKEW = Duration.ofSeconds(1);
    /** The time within which a process is assumed to start. */
    static final Duration STARTUP = Duration.ofMinutes(1);

    /**
     * A logged event.
     *
     * @param member the member that logged it; empty if unknown
     * @param source {@code FILE:LINE}
     * @param text the logged message
     */
    record Entry<E extends LogEvent>(String member, Instant time, E event, String source, String text) {
        Entry<E> with(String writer, Instant when) {
            return new Entry<>(writer, when, event, source, text);
        }

        /** Returns how long the event lasted; zero if that is unknown. */
        Duration length() {
            if (event instanceof LogEvent.Stall stall) {
                return stall.length();
            }
            return event instanceof LogEvent.Symptom symptom ? symptom.length() : Duration.ZERO;
        }

        boolean mayBeOf(String other) {
            return member.isEmpty() || other.isEmpty() || member.equals(other);
        }
    }

    private final TimeoutModel model;
    private final Map<Class<?>, NavigableMap<Instant, List<Entry<LogEvent>>>> byType = new HashMap<>();
    private final Set<LogEvent.Symptom.Kind> kinds = EnumSet.noneOf(LogEvent.Symptom.Kind.class);

    LogTimeline(List<Entry<LogEvent>> entries, TimeoutModel model) {
        this.model = model;
        // Of the lines that report one event, the most informative comes first and is kept.
        Comparator<Entry<LogEvent>> order = Comparator.comparing((Entry<LogEvent> entry) -> rank(entry.event))
                .thenComparing(Entry::length, Comparator.reverseOrder())
                .thenComparing(Entry::time)
                .thenComparing(Entry::member, Comparator.reverseOrder())
                .thenComparing(entry -> entry.event.toString());
        for (Entry<LogEvent> entry : entries.stream().sorted(order).toList()) {
            if (entry.event instanceof LogEvent.Symptom symptom) {
                kinds.add(symptom.kind());
            }
            if (!isKnown(entry)) {
                byType.computeIfAbsent(entry.event.getClass(), type -> new TreeMap<>())
                        .computeIfAbsent(entry.time, time -> new ArrayList<>())
                        .add(entry);
            }
        }
    }

    private static int rank(LogEvent event) {
        return event instanceof LogEvent.Start start
                ? start.step()
                : event instanceof LogEvent.Stall stall && stall.kind() == LogEvent.Stall.Kind.LATE_HEARTBEAT ? 1 : 0;
    }

    private boolean isKnown(Entry<LogEvent> entry) {
        if (entry.event instanceof LogEvent.Stall late && rank(late) > 0 && !entry.time.equals(UNDATED)) {
            // A leader logs a slow fsync, and then a late heartbeat for each follower. One that is much longer than the
            // fsync had another cause as well.
            Duration half = late.length().dividedBy(2);
            return around(LogEvent.Stall.class, entry.time, half)
                    .anyMatch(other -> (other.mayBeOf(entry.member) || rank(other.event) > 0)
                            && other.event.length().compareTo(half) >= 0);
        }
        if (entry.event instanceof LogEvent.Stall pause
                && pause.kind() == LogEvent.Stall.Kind.PAUSE
                && !entry.time.equals(UNDATED)) {
            // Several threads report one pause.
            return around(LogEvent.Stall.class, entry.time, pause.length().dividedBy(2))
                    .anyMatch(other -> other.mayBeOf(entry.member));
        }
        if (entry.event instanceof LogEvent.Start start
                && around(LogEvent.Start.class, entry.time, STARTUP)
                        .anyMatch(other -> other.mayBeOf(entry.member) && other.event.step() < start.step())) {
            return true;
        }
        return around(
                        entry.event.getClass(),
                        entry.time,
                        entry.event instanceof LogEvent.QuorumLost ? SKEW : Duration.ZERO)
                .anyMatch(other -> other.mayBeOf(entry.member) && other.event.equals(entry.event));
    }

    <E extends LogEvent> Stream<Entry<E>> all(Class<E> type) {
        return between(type, Instant.MIN, Instant.MAX);
    }

    <E extends LogEvent> Stream<Entry<E>> around(Class<E> type, Instant time, Duration distance) {
        return between(type, time.minus(distance), time.plus(distance));
    }

    /** Returns the events of one type from one time to another, including both. */
    <E extends LogEvent> Stream<Entry<E>> between(Class<E> type, Instant from, Instant to) {
        NavigableMap<Instant, List<Entry<LogEvent>>> events = byType.get(type);
        Instant first = events == null ? null : events.ceilingKey(from);
        return events == null || first == null || first.isAfter(to)
                ? Stream.empty()
                : events.subMap(from, true, to, true).values().stream()
                        .flatMap(List::stream)
                        .map(entry -> new Entry<>(
                                entry.member, entry.time, type.cast(entry.event), entry.source, entry.text));
    }

    Stream<Entry<LogEvent.Symptom>> symptoms(LogEvent.Symptom.Kind kind, Instant from, Instant to) {
        return kinds.contains(kind)
                ? between(LogEvent.Symptom.class, from, to).filter(line -> line.event.kind() == kind)
                : Stream.empty();
    }

    /** Returns whether a member logged an event of this type between two times. */
    boolean logged(String member, Class<? extends LogEvent> type, Instant from, Instant to) {
        return between(type, from, to).anyMatch(entry -> entry.mayBeOf(member));
    }

    /** Returns the last event of a type that a member, or any if the name is empty, logged up to a time. */
    <E extends LogEvent> Optional<Entry<E>> last(String member, Class<E> type, Instant until) {
        NavigableMap<Instant, ?> events = byType.getOrDefault(type, Collections.emptyNavigableMap());
        return Stream.iterate(events.floorKey(until), Objects::nonNull, events::lowerKey)
                .flatMap(time -> between(type, time, time))
                .filter(entry -> entry.mayBeOf(member))
                .findFirst();
    }

    /** Returns the logged stalls and those that were inferred from the elections, longest first. */
    List<ClusterLogs.Stall> stalls(List<ClusterLogs.Election> elections) {
        Stream<ClusterLogs.Stall> inferred = elections.stream()
                .flatMap(election -> election.stall().stream())
                .filter(stall -> stall.kind() == LogEvent.Stall.Kind.SILENCE);
        return Stream.concat(all(LogEvent.Stall.class).map(LogTimeline::stall), inferred)
                .sorted(Comparator.comparing(ClusterLogs.Stall::length).reversed())
                .toList();
    }

    static ClusterLogs.Stall stall(Entry<LogEvent.Stall> entry) {
        return new ClusterLogs.Stall(entry.member, entry.event.length(), entry.event.kind(), entry.time);
    }

    /** Returns the last size of the cluster. A starting member adds the voters one by one, within a moment. */
    Optional<Integer> voters() {
        return last("", LogEvent.Voters.class, Instant.MAX).stream()
                .flatMap(last -> around(LogEvent.Voters.class, last.time, SKEW))
                .map(entry -> entry.event.count())
                .max(Comparator.naturalOrder());
    }

    ClusterLogs.Member member(String name, Optional<Period> period) {
        List<Entry<LogEvent.Start>> starts = all(LogEvent.Start.class)
                .filter(start -> start.member.equals(name))
                .toList();
        Instant since = period.map(Period::from).orElse(UNDATED);
        int restarts = 0;
        int crashes = 0;
        for (Entry<LogEvent.Start> start : starts) {
            boolean stopped = logged(name, LogEvent.Stop.class, since, start.time);
            boolean ran = !start.equals(starts.get(0))
                    || start.time.isAfter(since.plus(STARTUP))
                    || between(LogEvent.Leader.class, since, start.time.minus(SKEW))
                            .anyMatch(line -> line.member.equals(name));
            if (stopped || ran) {
                restarts++;
                crashes += stopped ? 0 : 1;
            }
            since = start.time;
        }
        Instant led =
                last(name, LogEvent.Leader.class, Instant.MAX).map(Entry::time).orElse(UNDATED);
        Instant end = period.map(Period::to).orElse(UNDATED);
        Duration leaderless = between(LogEvent.Term.class, led.plusNanos(1), end.minus(STARTUP))
                .filter(term ->
                        term.member.equals(name) && term.event.lostLeader().isPresent())
                .findFirst()
                .map(lost -> Duration.between(lost.time, end))
                .orElse(Duration.ZERO);
        return new ClusterLogs.Member(
                name, period, restarts, crashes, setting(name, Instant.MAX), leaderless, lastView(name, led));
    }

    /** Returns whether a member still has the leader that it logged last, at the given time. */
    private ClusterLogs.LeaderView lastView(String member, Instant led) {
        Instant from = led.plusNanos(1);
        Stream<Entry<?>> losses = Stream.concat(
                between(LogEvent.Term.class, from, Instant.MAX)
                        .filter(term -> term.event.lostLeader().isPresent()),
                Stream.of(LogEvent.Campaign.class, LogEvent.QuorumLost.class, LogEvent.Stop.class, LogEvent.Start.class)
                        .<Entry<?>>flatMap(type -> between(type, from, Instant.MAX)));
        return losses.filter(line -> line.mayBeOf(member))
                .map(Entry::time)
                .min(Comparator.naturalOrder())
                .map(lost -> new ClusterLogs.LeaderView(false, lost))
                .orElseGet(() -> new ClusterLogs.LeaderView(!led.equals(UNDATED), led));
    }

    /** Returns the setting of a member at some time. An unlogged timeout keeps its default ratio to the heartbeat. */
    Optional<Setting> setting(String member, Instant time) {
        Optional<Duration> heartbeat =
                last(member, LogEvent.Heartbeat.class, time).map(entry -> entry.event.interval());
        Optional<Duration> election =
                last(member, LogEvent.ElectionTimeout.class, time).map(entry -> entry.event.timeout());
        if (heartbeat.or(() -> election).isEmpty()) {
            return Optional.empty();
        }
        Timeouts defaults = model.defaults();
        Duration interval = heartbeat.orElse(defaults.heartbeat());
        Duration derived = interval.multipliedBy(defaults.election().dividedBy(defaults.heartbeat()));
        boolean preVote = last(member, LogEvent.PreVote.class, time)
                .map(entry -> entry.event.enabled())
                .orElse(true);
        Timeouts timeouts = new Timeouts(interval, election.orElse(derived));
        return Optional.of(new Setting(timeouts, election.isPresent(), preVote, model.describe(timeouts)));
    }

    /** Returns the shortest time that followers waited for their leader at some time. */
    Duration shortestWait(Instant time) {
        Timeouts timeouts = setting("", time).map(Setting::timeouts).orElse(model.defaults());
        return model.timer() == TimeoutModel.Timer.SLEEPING
                ? timeouts.heartbeat().multipliedBy(2)
                : timeouts.election();
    }
}
