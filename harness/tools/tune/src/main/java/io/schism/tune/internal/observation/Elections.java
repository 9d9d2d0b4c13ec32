package io.schism.tune.internal.observation;

import static io.schism.tune.internal.observation.LogTimeline.SKEW;
import static io.schism.tune.internal.observation.LogTimeline.STARTUP;

import io.schism.api.system.timeouts.LogEvent;
import io.schism.api.system.timeouts.LogEvent.Leader;
import io.schism.tune.internal.observation.ClusterLogs.Cause;
import io.schism.tune.internal.observation.ClusterLogs.Election;
import io.schism.tune.internal.observation.LogTimeline.Entry;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/** Finds the elections in a timeline, and the cause of each. An election is a new term with a leader. Immutable. */
final class Elections {
    private static final Duration MAX_TRANSFER_TIME = Duration.ofSeconds(10);
    private static final Duration MAX_STALL = Duration.ofHours(1);

    private final LogTimeline timeline;
    private final Map<String, String> namesById;
    /** The lines that name the leader of each term, in time order. */
    private final Map<Long, List<Entry<Leader>>> leaders = new LinkedHashMap<>();
    /** The terms that are mentioned without a new leader. */
    private final NavigableSet<Long> mentioned = new TreeSet<>();

    Elections(LogTimeline timeline, Map<String, String> namesById) {
        this.timeline = timeline;
        this.namesById = namesById;
        timeline.all(Leader.class)
                .forEach(line -> leaders.computeIfAbsent(term(line), term -> new ArrayList<>())
                        .add(line));
        timeline.all(LogEvent.Term.class)
                .forEach(line -> mentioned.add(line.event().term()));
    }

    List<Election> explain() {
        List<Election> elections = new ArrayList<>();
        Optional<Entry<Leader>> incumbent = Optional.empty();
        for (List<Entry<Leader>> lines : leaders.values()) {
            Entry<Leader> first = lines.get(0);
            Optional<Entry<Leader>> before = incumbent;
            incumbent = Optional.of(first);
            if (before.isEmpty()
                    && !first.event().bootstrap()
                    && mentioned.headSet(term(first), true).equals(Set.of(term(first)))
                    && (isReconnection(first) || followsStart(first))) {
                continue; // this leader was elected before the logs begin
            }
            String previous = before.map(line -> line.event().leader())
                    .or(() -> previousLeader(lines))
                    .orElse("");
            Optional<Instant> deposed = deposedAt(before, first);
            // A leader that stepped down before the election was not silent, however late it logs the result.
            boolean awake = deposed.filter(first.time()::isAfter).isPresent();
            Instant since = before.map(Entry::time).orElse(LogTimeline.UNDATED);
            Optional<ClusterLogs.Stall> stall = causingStall(first.time(), name(previous))
                    .or(() -> stallAtStepDown(name(previous), since, first.time()))
                    .or(() -> before.filter(any -> !awake).flatMap(line -> silence(line, first)));

            Cause cause = cause(first, previous, since, stall.isPresent(), deposed.isPresent());
            elections.add(new Election(
                    term(first),
                    first.time(),
                    cause,
                    first.source(),
                    name(previous),
                    stall.filter(any -> cause == Cause.STALL),
                    deposed.map(time -> Duration.between(time, first.time()).abs())
                            .orElseGet(() -> leaderless(first)),
                    Collections.max(lines.stream().map(this::leaderless).toList())));
        }
        return elections;
    }

    /** Returns why the leader with the ID {@code previous}, who was elected at {@code since}, was replaced. */
    private Cause cause(Entry<Leader> election, String previous, Instant since, boolean stalled, boolean deposed) {
        Instant time = election.time();
        if (election.event().bootstrap()) {
            return Cause.START;
        } else if (time.equals(LogTimeline.UNDATED)) {
            return Cause.UNEXPLAINED;
        } else if (timeline.between(LogEvent.Transfer.class, time.minus(MAX_TRANSFER_TIME), time.plus(SKEW))
                .anyMatch(transfer -> transfer.time().isAfter(since))) {
            return Cause.TRANSFER;
        } else if (timeline.symptoms(LogEvent.Symptom.Kind.PEER_REMOVED, time.minus(STARTUP), time)
                .anyMatch(removed -> removed.event().peer().equals(previous))) {
            return Cause.REMOVAL;
        } else if (stalled) {
            return Cause.STALL;
        } else if (exited(previous, since, election)) {
            return timeline.logged(name(previous), LogEvent.Stop.class, since, time) ? Cause.START : Cause.CRASH;
        } else if (followsStart(election)) {
            return Cause.START;
        }
        if (timeline.logged(name(previous), LogEvent.QuorumLost.class, since, time.plus(electionTime(time)))) {
            return Cause.QUORUM_LOST;
        }
        return deposed ? Cause.HIGHER_TERM : Cause.UNEXPLAINED;
    }

    /** Returns when a follower's higher term made the previous leader step down, if it did. */
    private Optional<Instant> deposedAt(Optional<Entry<Leader>> before, Entry<Leader> election) {
        // A stale leader also meets a higher term, but that is the term of its successor.
        long previous = before.map(line -> line.event().term()).orElse(0L);
        return timeline.between(
                        LogEvent.HigherTerm.class,
                        election.time().minus(STARTUP),
                        election.time().plus(SKEW))
                .filter(line -> line.event().term() > previous
                        && line.event().term() < election.event().term())
                .map(Entry::time)
                .findFirst();
    }

    /**
     * Returns whether the leader restarted or its connections were closed, and it never noticed that it was deposed.
     */
    private boolean exited(String id, Instant since, Entry<Leader> election) {
        String leader = name(id);
        Instant time = election.time();
        Instant from = Collections.max(List.of(since.plus(SKEW), time.minus(STARTUP)));
        // A log that only begins with a much later start says nothing about this election.
        boolean covered = timeline.logged(leader, Leader.class, since, time);
        Optional<Instant> restart = timeline.between(
                        LogEvent.Start.class, from, covered ? Instant.MAX : time.plus(STARTUP))
                .filter(start -> !id.isEmpty() && start.member().equals(leader))
                .map(Entry::time)
                .findFirst();
        Instant end = restart.orElse(Instant.MAX).minus(SKEW);
        boolean noticed = timeline.logged(leader, LogEvent.Term.class, from, end)
                || timeline.logged(leader, Leader.class, time, end);
        return !noticed
                && (restart.isPresent()
                        || timeline.between(LogEvent.PeerClosed.class, time.minus(electionTime(time)), time.plus(SKEW))
                                .anyMatch(closed -> closed.event().peer().equals(id)));
    }

    /** Returns whether this is the first line that names a leader since a member started. */
    private boolean followsStart(Entry<Leader> line) {
        return timeline.last("", LogEvent.Start.class, line.time().plus(SKEW))
                .filter(start -> timeline.between(
                                Leader.class,
                                start.time().minus(SKEW),
                                line.time().minusNanos(1))
                        .findAny()
                        .isEmpty())
                .isPresent();
    }

    /**
     * Returns the stall that explains an election: one of the previous leader, or the longest of several followers,
     * which can cost the leader its quorum. A member logs a stall when it resumes, which is often after the election.
     */
    private Optional<ClusterLogs.Stall> causingStall(Instant time, String leader) {
        // Followers time out relative to the last heartbeat, which can precede the stall by a fifth of the timeout.
        Duration shortest = timeline.shortestWait(time).multipliedBy(4).dividedBy(5);
        List<ClusterLogs.Stall> coinciding = timeline.between(
                        LogEvent.Stall.class, time.minus(electionTime(time)), time.plus(MAX_STALL))
                .filter(stall -> !stall.time().minus(stall.event().length()).isAfter(time.plus(SKEW)))
                .map(LogTimeline::stall)
                .filter(stall -> stall.length().compareTo(shortest) >= 0)
                .sorted(Comparator.comparing(ClusterLogs.Stall::length).reversed())
                .toList();
        boolean several =
                coinciding.stream().map(ClusterLogs.Stall::node).distinct().count() > 1;
        return coinciding.stream()
                .filter(stall ->
                        leader.isEmpty() || stall.node().equals(leader) || !namesById.containsValue(stall.node()))
                .findFirst()
                .or(() -> coinciding.stream().filter(stall -> several).findFirst());
    }

    /** Returns the stall that cost a leader its quorum. The election can follow several timeouts later. */
    private Optional<ClusterLogs.Stall> stallAtStepDown(String leader, Instant since, Instant election) {
        return timeline.last(leader, LogEvent.QuorumLost.class, election)
                .filter(line -> line.time().isAfter(since) && line.time().isAfter(election.minus(STARTUP)))
                .flatMap(line -> causingStall(line.time(), line.member()));
    }

    /**
     * Infers a stall that was not logged: a leader that resumes may learn of its successor before it sends a late
     * heartbeat. The length is a lower bound.
     */
    private Optional<ClusterLogs.Stall> silence(Entry<Leader> before, Entry<Leader> election) {
        String leader = name(before.event().leader());
        Optional<Instant> elected = loggedBy(leader, before);
        Optional<Instant> deposed = loggedBy(leader, election);
        if (elected.isEmpty()
                || deposed.isEmpty()
                || Stream.of(LogEvent.Start.class, LogEvent.QuorumLost.class)
                        .anyMatch(type -> timeline.logged(
                                leader,
                                type,
                                elected.get().plus(SKEW),
                                deposed.get().plus(SKEW)))) {
            return Optional.empty();
        }
        // A leader is the first to know of its own election, so any delay in that line is the skew of its clock.
        Duration delay =
                Duration.between(election.time(), deposed.get()).minus(Duration.between(before.time(), elected.get()));
        Duration wait = timeline.shortestWait(election.time());
        Duration unheard = timeline.symptoms(
                        LogEvent.Symptom.Kind.SILENCE,
                        election.time().minus(electionTime(election.time())),
                        election.time())
                .map(Entry::length)
                .reduce(wait, BinaryOperator.maxBy(Comparator.naturalOrder()));
        boolean wholeSeconds = deposed.get().truncatedTo(ChronoUnit.SECONDS).equals(deposed.get());
        return delay.compareTo(wholeSeconds ? SKEW : wait.dividedBy(5)) > 0
                ? Optional.of(
                        new ClusterLogs.Stall(leader, unheard.plus(delay), LogEvent.Stall.Kind.SILENCE, deposed.get()))
                : Optional.empty();
    }

    private Optional<Instant> loggedBy(String member, Entry<Leader> election) {
        return leaders.getOrDefault(term(election), List.of()).stream()
                .filter(line -> line.member().equals(member))
                .map(Entry::time)
                .findFirst();
    }

    /** Returns how long an election can take, including split votes. */
    private Duration electionTime(Instant time) {
        return timeline.shortestWait(time).multipliedBy(4).plus(SKEW);
    }

    /** Returns the lines in which a follower finds the leader that it had lost, in the same term. */
    List<Entry<Leader>> reconnections() {
        return timeline.all(Leader.class).filter(this::isReconnection).toList();
    }

    private boolean isReconnection(Entry<Leader> line) {
        Leader found = line.event();
        return !line.member().equals(name(found.leader()))
                && lostLeaders(line)
                        .map(Entry::event)
                        .anyMatch(new LogEvent.Term(found.term(), Optional.of(found.leader()))::equals);
    }

    /** Returns what the writer of a line logged about terms since it last had a leader. */
    private Stream<Entry<LogEvent.Term>> lostLeaders(Entry<Leader> line) {
        Instant from = timeline.last(line.member(), Leader.class, line.time().minusNanos(1))
                .map(Entry::time)
                .orElse(Instant.MIN);
        return timeline.between(LogEvent.Term.class, from, line.time()).filter(term -> term.mayBeOf(line.member()));
    }

    /** Returns how long the writer of a line had been without a leader. */
    private Duration leaderless(Entry<Leader> line) {
        return lostLeaders(line)
                .filter(term -> term.event().lostLeader().isPresent())
                .findFirst()
                .map(lost -> Duration.between(lost.time(), line.time()))
                .orElse(Duration.ZERO);
    }

    /** Returns the name of each leader, by the time from which it led. */
    NavigableMap<Instant, String> leaders() {
        NavigableMap<Instant, String> names = new TreeMap<>();
        for (List<Entry<Leader>> lines : leaders.values()) {
            Entry<Leader> first = lines.get(0);
            if (names.isEmpty()) {
                previousLeader(lines).ifPresent(id -> names.put(Instant.MIN, name(id)));
            }
            names.put(first.time(), name(first.event().leader()));
        }
        return names;
    }

    /** Returns the ID of the leader that the lines about one election name as replaced or lost. */
    private Optional<String> previousLeader(List<Entry<Leader>> lines) {
        return Stream.concat(
                        lines.stream().flatMap(line -> line.event().previous().stream()),
                        lostLeaders(lines.get(0)).flatMap(lost -> lost.event().lostLeader().stream()))
                .findFirst();
    }

    /** Counts the terms that no line mentions, that follow the last logged leader, or that have two leaders. */
    long inconsistentTerms() {
        long count = leaders.values().stream()
                .filter(lines -> lines.stream()
                                .map(line -> line.event().leader())
                                .distinct()
                                .count()
                        > 1)
                .count();
        NavigableSet<Long> known = new TreeSet<>(mentioned);
        known.addAll(leaders.keySet());
        if (known.isEmpty()) {
            return 0;
        }
        NavigableSet<Long> led = new TreeSet<>(leaders.isEmpty() ? Set.of(known.first()) : leaders.keySet());
        return count
                + known.last()
                - led.first()
                - known.subSet(led.first(), led.last()).size();
    }

    private String name(String id) {
        return namesById.getOrDefault(id, id);
    }

    private static long term(Entry<Leader> line) {
        return line.event().term();
    }
}
