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
import io.schism.tune.internal.observation.Finding.Kind;
import io.schism.tune.internal.observation.LogTimeline.Entry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Names the problems in a timeline. Needs no simulation and no minimum period.
 *
 * @param name returns the name of the member with an ID
 * @param quotes returns the text of the line at a {@code FILE:LINE}
 */
record LogFindings(
        LogTimeline timeline, List<Election> elections, UnaryOperator<String> name, UnaryOperator<String> quotes) {
    /** Failed campaigns and lost connections also occur in healthy clusters, but not this often. */
    private static final int REPEATED = 3;
    /** Lines belong to one incident if they are at most this far apart. */
    private static final Duration INCIDENT = Duration.ofSeconds(10);

    List<Finding> find(List<ClusterLogs.Member> members, List<Entry<LogEvent.Leader>> reconnections) {
        List<Finding> found = new ArrayList<>();
        members.forEach(member -> found.addAll(ofMember(member, members)));
        for (Election election : elections) {
            Optional<String> quote = quote(election.source());
            election.stall()
                    .filter(stall -> stall.kind() == Stall.Kind.SILENCE)
                    .ifPresent(stall -> found.add(Finding.counted(Kind.SILENT_LEADER, stall.node(), 1, quote)));
            if (election.cause() == Cause.CRASH && members.stream().allMatch(member -> member.crashes() == 0)) {
                found.add(new Finding(Kind.CRASH, "the leader before term " + election.term(), 1, quote));
            }
        }
        int voters = Math.max(2, timeline.voters().orElse(members.size()));
        var longStalls = timeline.all(Stall.class).filter(LogFindings::isLong).toList();
        var shared = longStalls.stream()
                .filter(stall -> 2 * membersStalledAt(stall) > voters)
                .toList();
        var fsyncs = timeline.all(Stall.class).filter(stall -> stall.event().kind() == Stall.Kind.FSYNC);
        var pauses = timeline.all(Stall.class).filter(stall -> stall.event().kind() != Stall.Kind.FSYNC);
        if (4 * shared.size() > longStalls.size()) { // fewer can coincide by chance
            found.addAll(count(Kind.SHARED_STALLS, shared.stream(), Entry::member, 1));
        }
        found.addAll(count(Kind.SLOW_DISK, fsyncs, Entry::member, 1));
        found.addAll(count(Kind.PAUSES, pauses, Entry::member, 1));

        var quorums = timeline.all(LogEvent.QuorumLost.class).filter(this::isUnexplained);
        var peers = symptoms(Symptom.Kind.PEER_LOST).filter(this::isUnexplained);
        found.addAll(count(Kind.FLAPPING_LINK, quorums, line -> line.member() + " to its quorum", 1));
        found.addAll(count(
                Kind.FLAPPING_LINK,
                reconnections.stream().filter(this::isUnexplained),
                line -> line.member() + " to its leader",
                1));
        found.addAll(
                count(Kind.FLAPPING_LINK, peers, line -> link(line, line.event().peer()), REPEATED));

        var terms = timeline.all(LogEvent.HigherTerm.class).filter(line -> near(Cause.HIGHER_TERM, line));
        var skews = symptoms(Symptom.Kind.CLOCK_SKEW);
        found.addAll(count(
                Kind.DEPOSED_LEADER, terms, line -> name.apply(line.event().peer()), 1));
        found.addAll(
                count(Kind.CLOCK_SKEW, skews, line -> link(line, line.event().peer()), 1));
        found.addAll(count(Kind.FATAL_ERROR, symptoms(Symptom.Kind.FATAL_ERROR), Entry::member, 1));
        // A stall or a restart delays requests too, and is the better diagnosis.
        var slow = symptoms(Symptom.Kind.SLOW_REQUEST)
                .filter(line -> !near(Stall.class, line, STARTUP) && !near(LogEvent.Start.class, line, STARTUP));
        found.addAll(count(Kind.SLOW_REQUESTS, slow, Entry::member, 1));
        // Every member logs a membership change, and logs it again when it starts.
        changes(Instant.MIN, Instant.MAX)
                .filter(line -> !followsStart(line))
                .forEach(line -> found.add(
                        Finding.counted(effect(line), name.apply(line.event().peer()), 1, quote(line.source()))));
        return found;
    }

    private Stream<Entry<Symptom>> changes(Instant from, Instant to) {
        return Stream.of(PEER_ADDED, PEER_REMOVED).flatMap(kind -> timeline.symptoms(kind, from, to));
    }

    private Kind effect(Entry<Symptom> change) {
        if (change.event().kind() == PEER_REMOVED) {
            return near(Cause.REMOVAL, change) ? Kind.REMOVED_LEADER : Kind.MEMBERSHIP_CHANGE;
        }
        boolean unsafe = timeline.logged(
                "", LogEvent.QuorumLost.class, change.time(), change.time().plus(STARTUP));
        return unsafe ? Kind.UNSAFE_CHANGE : Kind.MEMBERSHIP_CHANGE;
    }

    private boolean followsStart(Entry<?> line) {
        return timeline.logged(
                line.member(),
                LogEvent.Start.class,
                line.time().minus(INCIDENT),
                line.time().plus(LogTimeline.SKEW));
    }

    private Stream<Entry<Symptom>> symptoms(Symptom.Kind kind) {
        return timeline.symptoms(kind, Instant.MIN, Instant.MAX);
    }

    private List<Finding> ofMember(ClusterLogs.Member member, List<ClusterLogs.Member> all) {
        List<Finding> found = new ArrayList<>();
        String own = member.name();
        if (member.crashes() > 0) {
            var start = timeline.last(own, LogEvent.Start.class, Instant.MAX);
            found.add(Finding.counted(Kind.CRASH, own, member.crashes(), start.flatMap(line -> quote(line.source()))));
        }
        // A rollout restarts all members equally often.
        int graceful = member.restarts() - member.crashes();
        int others = all.stream()
                .filter(other -> !other.equals(member))
                .mapToInt(ClusterLogs.Member::restarts)
                .min()
                .orElse(0);
        if (graceful >= others + REPEATED) {
            var stop = timeline.last(own, LogEvent.Stop.class, Instant.MAX);
            found.add(Finding.counted(Kind.RESTARTS, own, graceful, stop.flatMap(line -> quote(line.source()))));
        }
        // A leadership transfer skips the pre-vote.
        List<Entry<Campaign>> campaigns = timeline.all(Campaign.class)
                .filter(line -> line.member().equals(own) && !near(LogEvent.Transfer.class, line, INCIDENT))
                .toList();
        var setting = timeline.last(own, LogEvent.PreVote.class, Instant.MAX);
        found.addAll(count(
                Kind.NO_PRE_VOTE, setting.stream().filter(line -> !line.event().enabled()), line -> own, 1));
        if (setting.isEmpty()
                && campaigns.stream().noneMatch(line -> line.event().preVote())) {
            // An excerpt can begin between one pre-vote and its campaign.
            found.addAll(count(Kind.NO_PRE_VOTE, campaigns.stream(), line -> own + " campaigned", 2));
        }
        var failed = campaigns.stream()
                .filter(line -> !timeline.logged(own, LogEvent.Leader.class, line.time(), Instant.MAX));
        found.addAll(count(Kind.NO_QUORUM, failed, line -> own + " campaigned in vain", REPEATED));
        return found;
    }

    /** Returns a finding for each subject that has enough lines, and quotes the last of them. */
    private <E extends LogEvent> List<Finding> count(
            Kind kind, Stream<Entry<E>> lines, Function<Entry<E>, String> subject, int minimum) {
        List<Finding> found = new ArrayList<>();
        lines.collect(Collectors.groupingBy(subject, TreeMap::new, Collectors.toList()))
                .forEach((member, own) -> {
                    Optional<String> last = quote(own.get(own.size() - 1).source());
                    found.add(Finding.counted(kind, member, own.size(), last));
                });
        return found.stream().filter(finding -> finding.count() >= minimum).toList();
    }

    private static boolean isLong(Entry<Stall> stall) {
        return stall.event().length().toSeconds() > 0;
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

    /** Returns whether no stall, restart or membership change accounts for a lost connection. */
    private boolean isUnexplained(Entry<?> line) {
        return !near(Stall.class, line, INCIDENT)
                && !near(LogEvent.Start.class, line, STARTUP)
                && !near(LogEvent.Stop.class, line, STARTUP)
                && changes(line.time().minus(STARTUP), line.time().plus(STARTUP))
                        .findAny()
                        .isEmpty()
                && Stream.of(Cause.STALL, Cause.CRASH).noneMatch(cause -> near(cause, line));
    }

    private boolean near(Class<? extends LogEvent> type, Entry<?> line, Duration distance) {
        return timeline.around(type, line.time(), distance).findAny().isPresent();
    }

    private boolean near(Cause cause, Entry<?> line) {
        Period incident = new Period(line.time().minus(INCIDENT), line.time().plus(INCIDENT));
        return elections.stream().anyMatch(election -> election.cause() == cause && incident.contains(election.time()));
    }

    private String link(Entry<?> line, String peer) {
        return line.member() + " to " + name.apply(peer);
    }

    private Optional<String> quote(String source) {
        return Optional.of(source + ": " + quotes.apply(source));
    }
}
