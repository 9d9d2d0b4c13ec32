package io.schism.tune.internal.observation;

import static io.schism.api.system.timeouts.LogEvent.Symptom.Kind.PEER_ADDED;
import static io.schism.api.system.timeouts.LogEvent.Symptom.Kind.PEER_REMOVED;
import static io.schism.tune.internal.observation.LogTimeline.STARTUP;

import io.schism.api.system.timeouts.LogEvent;
import io.schism.api.system.timeouts.LogEvent.Campaign;
import io.schism.api.system.timeouts.LogEvent.Stall;
import io.schism.api.system.timeouts.LogEvent.Symptom;
import io.schism.tune.internal.observation.ClusterLogs.Cause;
import io.schism.tune.internal.observation.ClusterLogs.Election;
import io.schism.tune.internal.observation.LogTimeline.Entry;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Relates a line to the stalls, restarts, elections and membership changes around it.
 *
 * @param name returns the name of the member with an ID
 */
record Incidents(
        LogTimeline timeline, List<ClusterLogs.Member> members, List<Election> elections, UnaryOperator<String> name) {

    /** Lines belong to one incident if they are at most this far apart. */
    static final Duration INCIDENT = Duration.ofSeconds(10);

    private static final Duration REBOOT = Duration.ofMinutes(15);

    /**
     * Returns whether a stall, a restart or a membership change accounts for lost contact with another member.
     *
     * @param other empty for any member
     */
    boolean isExplained(Entry<?> line, String other) {
        Instant time = line.time();
        Predicate<Entry<?>> atEitherEnd = event -> event.mayBeOf(line.member()) || event.mayBeOf(other);
        Duration shortest = Collections.max(List.of(timeline.shortestWait(time), line.length()))
                .dividedBy(2);
        // Reports of failed connections lag behind, unlike Raft's own events.
        Duration lag = peer(line).isEmpty() ? INCIDENT.dividedBy(2) : INCIDENT;
        return stallsAround(line)
                        .filter(atEitherEnd)
                        .anyMatch(stall -> stall.length().compareTo(shortest) >= 0)
                || timeline.between(LogEvent.Start.class, time.minus(lag), time.plus(STARTUP))
                        .filter(atEitherEnd)
                        .filter(start -> !wasRunning(start.member(), line, start.time()))
                        .anyMatch(start -> peer(line).isEmpty() || isAccountedFor(start, line.member()))
                || timeline.between(LogEvent.Stop.class, time.minus(STARTUP), time.plus(lag))
                        .anyMatch(atEitherEnd)
                || isDuringChange(line)
                || isDuringReboot(other, time)
                || Stream.of(Cause.STALL, Cause.CRASH).anyMatch(cause -> near(cause, line));
    }

    /** Returns whether a member ran between a line and a later start, which then does not explain the line. */
    private boolean wasRunning(String member, Entry<?> line, Instant start) {
        Instant until = start.minus(LogTimeline.SKEW);
        return (member.equals(line.member()) && line.time().isBefore(until))
                || timeline.between(LogEvent.Leader.class, line.time().plus(LogTimeline.SKEW), until)
                        .anyMatch(other -> other.member().equals(member));
    }

    /** Returns whether a line reports an error on a link that one of its ends has logged as its own. */
    boolean isSecondHand(Entry<?> line) {
        return line.event() instanceof Symptom error
                && !peer(line).isEmpty()
                && around(error.kind(), line)
                        .filter(own -> peer(own).isEmpty())
                        .anyMatch(own ->
                                own.member().equals(peer(line)) || own.member().equals(line.member()));
    }

    /** Returns whether the peer of a failed request responded with a disk error, which shows that the link works. */
    boolean isRejectedByDisk(Entry<?> line) {
        return !peer(line).isEmpty()
                && around(Symptom.Kind.DISK_ERROR, line)
                        .anyMatch(error ->
                                error.mayBeOf(line.member()) && peer(error).equals(peer(line)));
    }

    /** Returns the peer that a line is about, or else its writer. */
    String subject(Entry<?> line) {
        return peer(line).isEmpty() ? line.member() : peer(line);
    }

    boolean isDuringChange(Entry<?> line) {
        return changes(line.time().minus(STARTUP), line.time().plus(STARTUP)).anyMatch(change -> !followsStart(change));
    }

    /** Returns whether a member had stopped gracefully, and was back within {@link #REBOOT}. */
    private boolean isDuringReboot(String member, Instant time) {
        return timeline.between(LogEvent.Stop.class, time.minus(REBOOT), time)
                .filter(stop -> stop.member().equals(member))
                .anyMatch(stop -> !timeline.logged(member, LogEvent.Start.class, stop.time(), time)
                        && timeline.logged(
                                member, LogEvent.Start.class, time, stop.time().plus(REBOOT)));
    }

    /** Returns whether connections were closed in the last moment of all logs, as when a cluster is torn down. */
    boolean isDuringTeardown(Entry<?> line) {
        return member(peer(line)).isPresent()
                && members.stream()
                        .flatMap(member -> member.period().stream())
                        .allMatch(log -> log.to().isBefore(line.time().plusSeconds(2)))
                && timeline.around(LogEvent.PeerClosed.class, line.time(), LogTimeline.SKEW)
                        .findAny()
                        .isPresent();
    }

    /** Returns whether the logs show how the previous process ended, or that the witness was starting too. */
    private boolean isAccountedFor(Entry<LogEvent.Start> start, String witness) {
        return member(start.member()).filter(member -> member.restarts() > 0).isPresent()
                || timeline.around(LogEvent.Start.class, start.time(), STARTUP)
                        .anyMatch(other -> other.mayBeOf(witness));
    }

    /** Returns whether a line is close to an event that disturbs requests, and that is reported or intended. */
    boolean isInIncident(Entry<?> line) {
        return stallsAround(line).findAny().isPresent()
                || Stream.of(
                                LogEvent.Start.class,
                                LogEvent.Stop.class,
                                LogEvent.Leader.class,
                                Campaign.class,
                                LogEvent.QuorumLost.class)
                        .anyMatch(type -> timeline.around(type, line.time(), INCIDENT)
                                .findAny()
                                .isPresent())
                || Stream.of(Symptom.Kind.PEER_LOST, Symptom.Kind.MAINTENANCE, PEER_ADDED, PEER_REMOVED)
                        .anyMatch(kind -> around(kind, line).findAny().isPresent());
    }

    private Stream<Entry<Stall>> stallsAround(Entry<?> line) {
        return timeline.between(
                        Stall.class, line.time().minus(INCIDENT), line.time().plus(STARTUP))
                .filter(stall ->
                        stall.time().minus(stall.length()).isBefore(line.time().plus(LogTimeline.SKEW)));
    }

    Stream<Entry<Symptom>> around(Symptom.Kind kind, Entry<?> line) {
        return timeline.symptoms(kind, line.time().minus(INCIDENT), line.time().plus(INCIDENT));
    }

    boolean near(Cause cause, Entry<?> line) {
        Period incident = new Period(line.time().minus(INCIDENT), line.time().plus(INCIDENT));
        return elections.stream().anyMatch(election -> election.cause() == cause && incident.contains(election.time()));
    }

    Optional<ClusterLogs.Member> member(String wanted) {
        return members.stream().filter(member -> member.name().equals(wanted)).findFirst();
    }

    String peer(Entry<?> line) {
        return line.event() instanceof Symptom symptom ? name.apply(symptom.peer()) : "";
    }

    Stream<Entry<Symptom>> changes(Instant from, Instant to) {
        return Stream.of(PEER_ADDED, PEER_REMOVED).flatMap(kind -> timeline.symptoms(kind, from, to));
    }

    boolean followsStart(Entry<?> line) {
        return timeline.logged(
                line.member(),
                LogEvent.Start.class,
                line.time().minus(INCIDENT),
                line.time().plus(LogTimeline.SKEW));
    }
}
