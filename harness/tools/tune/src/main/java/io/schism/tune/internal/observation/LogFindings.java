package io.schism.tune.internal.observation;

import static io.schism.api.system.timeouts.LogEvent.Symptom.Kind.PEER_REMOVED;
import static io.schism.tune.internal.observation.Incidents.INCIDENT;
import static io.schism.tune.internal.observation.LogTimeline.STARTUP;

import io.schism.api.system.timeouts.LogEvent;
import io.schism.api.system.timeouts.LogEvent.Campaign;
import io.schism.api.system.timeouts.LogEvent.Stall;
import io.schism.api.system.timeouts.LogEvent.Symptom;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.spi.text.Formats;
import io.schism.tune.internal.observation.ClusterLogs.Cause;
import io.schism.tune.internal.observation.ClusterLogs.Election;
import io.schism.tune.internal.observation.LogTimeline.Entry;
import io.schism.tune.internal.observation.ObservedProblem.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Names the problems in a timeline, and the members to blame. Every warning becomes a finding, unless it is the effect
 * of another event. Needs no simulation and no minimum period. Single use.
 */
final class LogFindings {

    /** The symptoms that are a finding wherever they occur. */
    private static final Map<Symptom.Kind, Kind> CAUSES = new EnumMap<>(Map.of(
            Symptom.Kind.QUOTA,
            Kind.QUOTA,
            Symptom.Kind.DISK_ERROR,
            Kind.DISK_ERROR,
            Symptom.Kind.CORRUPTION,
            Kind.CORRUPTION,
            Symptom.Kind.CERTIFICATE,
            Kind.CERTIFICATE,
            Symptom.Kind.RESOURCES,
            Kind.RESOURCES,
            Symptom.Kind.MISMATCH,
            Kind.MISMATCH,
            Symptom.Kind.FATAL_ERROR,
            Kind.FATAL_ERROR,
            Symptom.Kind.CLOCK_SKEW,
            Kind.CLOCK_SKEW));

    /** Failed campaigns and restarts also occur in healthy clusters, but not this often. */
    private static final int REPEATED = 3;

    private final Incidents incidents;
    private final LogTimeline timeline;
    private final Set<Entry<?>> effects = new HashSet<>();

    LogFindings(Incidents incidents) {
        this.incidents = incidents;
        timeline = incidents.timeline();
    }

    /** Returns how many warnings {@link #find} took for the effect of another event. */
    int effects() {
        return effects.size();
    }

    /** Returns a filter that drops and counts the effects of other events. */
    private Predicate<Entry<?>> unless(Predicate<Entry<?>> isEffect) {
        return line -> {
            if (isEffect.test(line)) {
                effects.add(line);
            }
            return !effects.contains(line);
        };
    }

    List<ObservedProblem> find(List<Entry<LogEvent.Leader>> reconnections) {
        List<ObservedProblem> found = new ArrayList<>();
        incidents.members().forEach(member -> found.addAll(ofMember(member)));
        CAUSES.forEach((symptom, kind) -> found.addAll(ofCause(kind, symptoms(symptom))));
        found.addAll(ofElections());
        found.addAll(ofStalls());
        found.addAll(ofLinks(reconnections));
        found.addAll(ofRequests());
        found.addAll(byMessage(Kind.UNKNOWN_ERRORS, symptoms(Symptom.Kind.UNKNOWN_ERROR)));
        found.addAll(byMessage(
                Kind.UNKNOWN_WARNINGS,
                Stream.concat(
                        symptoms(Symptom.Kind.UNKNOWN_WARNING),
                        symptoms(Symptom.Kind.AFTERMATH).filter(unless(incidents::isInIncident)))));
        found.addAll(byMessage(Kind.APPLICATION_MESSAGES, symptoms(Symptom.Kind.APPLICATION)));
        // Every member logs a membership change, and logs it again when it starts.
        incidents
                .changes(Instant.MIN, Instant.MAX)
                .filter(line -> !incidents.followsStart(line))
                .forEach(line -> found.add(
                        ObservedProblem.counted(effect(line), incidents.peer(line), 1, LogQuotes.quote(line))));
        return found;
    }

    private List<ObservedProblem> ofCause(Kind kind, Stream<Entry<Symptom>> lines) {
        return switch (kind) {
            case FATAL_ERROR -> count(kind, lines, Entry::member);
            case MISMATCH -> count(kind, lines.filter(unless(incidents::isDuringChange)), this::blamed);
            case DISK_ERROR -> count(kind, lines.filter(unless(incidents::isSecondHand)), incidents::subject);
            case CORRUPTION, RESOURCES -> {
                // A request can fail for these reasons at its sender too.
                var errors = lines.filter(unless(incidents::isSecondHand)).toList();
                var own = errors.stream().filter(line -> incidents.subject(line).equals(line.member()));
                var quoted =
                        errors.stream().filter(line -> !incidents.subject(line).equals(line.member()));
                List<ObservedProblem> found = new ArrayList<>(count(kind, own, Entry::member));
                found.addAll(count(kind, quoted, this::blamed, " or its peer", 1));
                yield found;
            }
            default -> count(kind, lines, this::blamed);
        };
    }

    private List<ObservedProblem> ofElections() {
        List<ObservedProblem> found = new ArrayList<>();
        found.addAll(ofDeposed(
                Kind.SILENT_LEADER,
                election -> election.stall()
                        .filter(stall -> stall.kind() == Stall.Kind.SILENCE)
                        .isPresent()));
        found.addAll(ofDeposed(
                Kind.CRASH,
                election -> election.cause() == Cause.CRASH
                        && incidents
                                .member(election.previous())
                                .filter(member -> member.crashes() == 0)
                                .isPresent()));
        found.addAll(ofDeposed(
                Kind.DOWN,
                election -> election.cause() == Cause.CRASH
                        && incidents.member(election.previous()).isEmpty()));
        found.addAll(ofDeposed(Kind.UNEXPLAINED_ELECTIONS, election -> election.cause() == Cause.UNEXPLAINED));
        var terms = timeline.all(LogEvent.HigherTerm.class).filter(line -> incidents.near(Cause.HIGHER_TERM, line));
        found.addAll(count(
                Kind.DEPOSED_LEADER,
                terms,
                line -> incidents.name().apply(line.event().peer())));
        return found;
    }

    private List<ObservedProblem> ofDeposed(Kind kind, Predicate<Election> condition) {
        return count(
                kind,
                incidents.elections().stream()
                        .filter(condition)
                        .flatMap(election -> timeline.around(LogEvent.Leader.class, election.time(), Duration.ZERO)
                                .filter(line -> line.source().equals(election.source()))
                                .map(line -> line.with(election.previous(), line.time()))),
                Entry::member);
    }

    private List<ObservedProblem> ofStalls() {
        List<ObservedProblem> found = new ArrayList<>();
        int voters = Math.max(2, timeline.voters().orElse(incidents.members().size()));
        var longStalls = timeline.all(Stall.class).filter(LogFindings::isLong).toList();
        var shared = longStalls.stream()
                .filter(stall -> 2 * membersStalledAt(stall) > voters)
                .toList();
        // Fewer can coincide by chance.
        Set<Entry<Stall>> together = new LinkedHashSet<>(4 * shared.size() > longStalls.size() ? shared : List.of());
        var alone = timeline.all(Stall.class)
                .filter(stall -> !together.contains(stall))
                .toList();
        var fsyncs = alone.stream().filter(stall -> stall.event().kind() == Stall.Kind.FSYNC);
        var pauses = alone.stream().filter(stall -> stall.event().kind() != Stall.Kind.FSYNC);
        found.addAll(count(Kind.SHARED_STALLS, together.stream(), Entry::member));
        found.addAll(count(Kind.SLOW_DISK, fsyncs, Entry::member));
        found.addAll(count(Kind.PAUSES, pauses, Entry::member));

        return found;
    }

    private List<ObservedProblem> ofLinks(List<Entry<LogEvent.Leader>> reconnections) {
        List<ObservedProblem> found = new ArrayList<>();
        var quorums = timeline.all(LogEvent.QuorumLost.class).filter(unless(line -> incidents.isExplained(line, "")));
        var leaders = reconnections.stream()
                .filter(line -> !incidents.isExplained(
                        line, incidents.name().apply(line.event().leader())));
        found.addAll(count(Kind.FLAPPING_LINK, quorums, Entry::member, " lost its majority", 1));
        found.addAll(count(Kind.FLAPPING_LINK, leaders, Entry::member, " lost its leader", 1));
        symptoms(Symptom.Kind.PEER_LOST)
                .filter(unless(
                        line -> incidents.isExplained(line, incidents.peer(line)) || incidents.isDuringTeardown(line)))
                .filter(unless(incidents::isRejectedByDisk))
                .collect(Collectors.groupingBy(this::causeOfLoss, TreeMap::new, Collectors.toList()))
                .forEach((kind, lines) -> found.addAll(count(kind, lines.stream(), this::blamed)));
        var silences = symptoms(Symptom.Kind.SILENCE)
                .filter(unless(line -> incidents.isExplained(line, "") || incidents.near(Cause.QUORUM_LOST, line)));
        var late = symptoms(Symptom.Kind.PEER_SLOW)
                .filter(unless(line -> incidents.isExplained(line, incidents.peer(line))
                        || incidents
                                .around(Symptom.Kind.PEER_LOST, line)
                                .anyMatch(lost -> incidents.peer(lost).equals(incidents.peer(line)))));
        found.addAll(count(Kind.MISSED_HEARTBEATS, silences, Entry::member));
        found.addAll(count(Kind.SLOW_FOLLOWER, late, incidents::peer));
        return found;
    }

    /** Returns the end of a link that has this symptom with more members; in a tie, the peer. */
    private String blamed(Entry<Symptom> line) {
        if (incidents.peer(line).isEmpty()) {
            return line.member();
        }
        List<Entry<Symptom>> links = incidents
                .around(line.event().kind(), line)
                .filter(other -> !incidents.peer(other).isEmpty())
                .toList();
        ToLongFunction<String> partners = member -> links.stream()
                .map(link -> List.of(link.member(), incidents.peer(link)))
                .filter(ends -> ends.contains(member))
                .flatMap(List::stream)
                .distinct()
                .count();
        // "Connection refused" means that the network works and the peer's process is down.
        return !isRefused(line) && partners.applyAsLong(line.member()) > partners.applyAsLong(incidents.peer(line))
                ? line.member()
                : incidents.peer(line);
    }

    private static boolean isRefused(Entry<Symptom> line) {
        return line.event().detail().toLowerCase(Locale.ROOT).contains("connection refused");
    }

    /** Infers from the blamed member's own log whether it was down, paused or isolated. */
    private Kind causeOfLoss(Entry<Symptom> line) {
        String blamed = blamed(line);
        Instant time = line.time();
        Optional<Period> log = incidents.member(blamed).flatMap(ClusterLogs.Member::period);
        if (timeline.logged(blamed, LogEvent.Start.class, time.minus(INCIDENT), time.plus(STARTUP))
                && incidents
                        .member(blamed)
                        .filter(member -> member.restarts() > 0)
                        .isEmpty()) {
            return Kind.UNLOGGED_RESTART;
        }
        List<Entry<Symptom>> complaints = incidents
                .around(Symptom.Kind.PEER_LOST, line)
                .filter(lost -> incidents.peer(lost).equals(blamed))
                .toList();
        boolean closed = timeline.around(LogEvent.PeerClosed.class, time, INCIDENT)
                .anyMatch(other -> incidents.name().apply(other.event().peer()).equals(blamed));
        if (complaints.stream().anyMatch(LogFindings::isRefused)
                || (closed
                        && log.filter(own -> own.to().isBefore(time.plus(LogTimeline.SKEW)))
                                .isPresent())) {
            return Kind.DOWN;
        }
        boolean noticed = Stream.of(Campaign.class, LogEvent.Term.class, LogEvent.QuorumLost.class)
                .anyMatch(type -> timeline.logged(blamed, type, time.minus(INCIDENT), time.plus(INCIDENT)));
        boolean timedOut = incidents
                .around(Symptom.Kind.PEER_LOST, line)
                .anyMatch(lost ->
                        lost.member().equals(blamed) && lost.event().detail().contains("timeout"));
        return timedOut && !noticed && !complaints.isEmpty() ? Kind.UNRESPONSIVE : Kind.FLAPPING_LINK;
    }

    private List<ObservedProblem> ofRequests() {
        // A stall, a restart or a defragmentation delays requests too, and is the better diagnosis if it is as long.
        var slow = symptoms(Symptom.Kind.SLOW_REQUEST)
                .filter(unless(line -> line.length().compareTo(ObservedProblem.OUTAGE) < 0
                        ? incidents.isInIncident(line)
                        : Stream.concat(
                                        timeline.around(Stall.class, line.time(), INCIDENT)
                                                .map(Entry::length),
                                        incidents
                                                .around(Symptom.Kind.MAINTENANCE, line)
                                                .map(Entry::length))
                                .anyMatch(cause -> cause.compareTo(line.length().dividedBy(2)) > 0)));
        List<ObservedProblem> found = new ArrayList<>(count(Kind.SLOW_REQUESTS, slow, Entry::member));
        found.addAll(
                count(Kind.MAINTENANCE, symptoms(Symptom.Kind.MAINTENANCE).filter(LogFindings::isLong), Entry::member));
        found.addAll(count(
                Kind.FAILED_REQUESTS,
                symptoms(Symptom.Kind.FAILED_REQUEST).filter(unless(incidents::isInIncident)),
                Entry::member));
        return found;
    }

    /** Returns one finding per message. Messages that differ only in numbers count as the same. */
    private static List<ObservedProblem> byMessage(Kind kind, Stream<Entry<Symptom>> lines) {
        return lines
                .collect(Collectors.groupingBy(
                        line -> LogQuotes.template(line.event().detail()), TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(same -> {
                    Entry<Symptom> last = same.getLast();
                    String subject = "\"" + LogQuotes.shorten(last.event().detail()) + "\" on "
                            + distinct(same.stream().map(Entry::member)) + " (" + Formats.count(same.size(), "time")
                            + ")";
                    return new ObservedProblem(
                            kind, last.member(), subject, same.size(), Duration.ZERO, LogQuotes.quote(last));
                })
                .toList();
    }

    private Kind effect(Entry<Symptom> change) {
        if (change.event().kind() == PEER_REMOVED) {
            return incidents.near(Cause.REMOVAL, change) ? Kind.REMOVED_LEADER : Kind.MEMBERSHIP_CHANGE;
        }
        boolean unsafe = timeline.logged(
                "", LogEvent.QuorumLost.class, change.time(), change.time().plus(STARTUP));
        return unsafe ? Kind.UNSAFE_CHANGE : Kind.MEMBERSHIP_CHANGE;
    }

    private Stream<Entry<Symptom>> symptoms(Symptom.Kind kind) {
        return timeline.symptoms(kind, Instant.MIN, Instant.MAX);
    }

    private List<ObservedProblem> ofMember(ClusterLogs.Member member) {
        List<ObservedProblem> found = new ArrayList<>();
        String own = member.name();
        if (member.crashes() > 0) {
            var start = timeline.last(own, LogEvent.Start.class, Instant.MAX);
            found.add(ObservedProblem.counted(Kind.CRASH, own, member.crashes(), start.flatMap(LogQuotes::quote)));
        }
        // A rollout restarts all members equally often.
        int graceful = member.restarts() - member.crashes();
        int others = incidents.members().stream()
                .filter(other -> !other.equals(member))
                .mapToInt(ClusterLogs.Member::restarts)
                .min()
                .orElse(0);
        if (graceful >= others + REPEATED) {
            var stop = timeline.last(own, LogEvent.Stop.class, Instant.MAX);
            found.add(ObservedProblem.counted(Kind.RESTARTS, own, graceful, stop.flatMap(LogQuotes::quote)));
        }
        // A leadership transfer skips the pre-vote.
        List<Entry<Campaign>> campaigns = timeline.all(Campaign.class)
                .filter(line -> line.member().equals(own)
                        && timeline.around(LogEvent.Transfer.class, line.time(), INCIDENT)
                                .findAny()
                                .isEmpty())
                .toList();
        var setting = timeline.last(own, LogEvent.PreVote.class, Instant.MAX);
        found.addAll(count(
                Kind.NO_PRE_VOTE, setting.stream().filter(line -> !line.event().enabled()), line -> own));
        if (setting.isEmpty()
                && campaigns.stream().noneMatch(line -> line.event().preVote())) {
            // An excerpt can begin between one pre-vote and its campaign.
            found.addAll(count(Kind.NO_PRE_VOTE, campaigns.stream(), line -> own, " campaigned", 2));
        }
        var failed = campaigns.stream()
                .filter(line -> !timeline.logged(own, LogEvent.Leader.class, line.time(), Instant.MAX));
        String lasting = member.leaderless().isZero()
                ? ""
                : " for " + Math.round(member.leaderless().toSeconds() / 60.0) + " min";
        if (!found.addAll(count(Kind.NO_QUORUM, failed, line -> own, " campaigned in vain" + lasting, REPEATED))
                && !lasting.isEmpty()) {
            found.addAll(count(
                    Kind.NO_QUORUM,
                    timeline.last(own, LogEvent.Term.class, Instant.MAX).stream(),
                    line -> own,
                    lasting,
                    1));
        }
        found.addAll(count(Kind.LEADERLESS, waitsForLeader(own).stream(), line -> own));
        return found;
    }

    /** Returns the long times in which a member ran without a leader, each as a stall that ends with a new leader. */
    private List<Entry<Stall>> waitsForLeader(String member) {
        List<Entry<Stall>> waits = new ArrayList<>();
        Instant since = Instant.MIN;
        for (var led : timeline.all(LogEvent.Leader.class)
                .filter(line -> line.member().equals(member))
                .toList()) {
            Instant running = timeline.between(LogEvent.Start.class, since, led.time())
                    .filter(start -> start.mayBeOf(member))
                    .map(Entry::time)
                    .reduce(since, (first, last) -> last);
            timeline.between(
                            LogEvent.Term.class,
                            running.plusNanos(1),
                            led.time().minus(INCIDENT))
                    .filter(term -> term.member().equals(member)
                            && term.event().lostLeader().isPresent())
                    .findFirst()
                    .map(lost -> new Stall(Duration.between(lost.time(), led.time()), Stall.Kind.SILENCE))
                    .ifPresent(wait -> waits.add(new Entry<>(member, led.time(), wait, led.source(), led.text())));
            since = led.time();
        }
        return waits;
    }

    private <E extends LogEvent> List<ObservedProblem> count(
            Kind kind, Stream<Entry<E>> lines, Function<Entry<E>, String> blame) {
        return count(kind, lines, blame, "", 1);
    }

    /** Returns a finding for each member that enough lines blame, and quotes the longest or else the last of them. */
    private <E extends LogEvent> List<ObservedProblem> count(
            Kind kind, Stream<Entry<E>> lines, Function<Entry<E>, String> blame, String predicate, int minimum) {
        List<ObservedProblem> found = new ArrayList<>();
        lines.collect(Collectors.groupingBy(blame, TreeMap::new, Collectors.toList()))
                .forEach((member, own) -> {
                    Entry<E> worst = Collections.max(
                            own,
                            Comparator.<Entry<E>, Duration>comparing(Entry::length)
                                    .thenComparing(Entry::time));
                    boolean timed = worst.length()
                                    .compareTo(
                                            kind == Kind.MISSED_HEARTBEATS
                                                    ? Duration.ofMillis(1)
                                                    : ObservedProblem.OUTAGE)
                            >= 0;
                    String partners = distinct(own.stream()
                            .flatMap(line -> Stream.of(line.member(), incidents.peer(line)))
                            .filter(other -> kind != Kind.DEPOSED_LEADER && !other.equals(member)));
                    String facts = Stream.of(
                                    own.size() == 1 ? "" : own.size() + " times",
                                    timed ? "for up to " + Timeouts.format(worst.length()) : "",
                                    partners.isEmpty() ? "" : "on its links to " + partners,
                                    kind == Kind.SLOW_REQUESTS ? "" : LogQuotes.errors(own))
                            .filter(fact -> !fact.isEmpty())
                            .collect(Collectors.joining("; "));
                    String subject = (member.isEmpty() ? "an unknown member" : member)
                            + predicate
                            + (facts.isEmpty() ? "" : " (" + facts + ")");
                    found.add(new ObservedProblem(
                            kind, member, subject, own.size(), worst.length(), LogQuotes.quote(worst)));
                });
        return found.stream().filter(finding -> finding.count() >= minimum).toList();
    }

    private static String distinct(Stream<String> names) {
        return names.filter(each -> !each.isEmpty()).distinct().sorted().collect(Collectors.joining(", "));
    }

    private static boolean isLong(Entry<?> line) {
        return line.length().toSeconds() > 0;
    }

    /** Counts the members that were stalled in the middle of a stall. */
    private long membersStalledAt(Entry<Stall> stall) {
        Instant middle = stall.time().minus(stall.event().length().dividedBy(2));
        return timeline.between(Stall.class, middle, middle.plus(STARTUP))
                .filter(LogFindings::isLong)
                .filter(other -> !other.member().isEmpty() && !other.time().equals(LogTimeline.UNDATED))
                .filter(other -> other.time().minus(other.event().length()).isBefore(middle))
                .map(Entry::member)
                .distinct()
                .count();
    }
}
