package io.schism.results.spi.cluster;

import io.schism.checkers.history.Effect;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.Restores;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.cluster.Diagram.Span;
import io.schism.results.spi.run.RunRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The role of each node over time. A paused node keeps its role; a killed node loses it. */
public final class Roles {
    private final Map<String, List<Span>> spans = new LinkedHashMap<>();

    private final List<LeaderInterval> leaderIntervals = new ArrayList<>();
    private final Restores restores;

    private Roles(Restores restores) {
        this.restores = restores;
    }

    public static Roles of(RunRecord run, long end) {
        return of(run.info().nodes(), run.roles(), run.faults(), Restores.in(run.history()), end);
    }

    public static Roles of(
            List<String> nodes, List<RoleChange> all, List<FaultPeriod> faults, Restores restores, long end) {
        Roles roles = new Roles(restores);
        for (String node : nodes) {
            List<RoleChange> changes =
                    all.stream().filter(change -> change.node().equals(node)).toList();
            List<FaultPeriod> deaths = faults.stream()
                    .filter(fault -> fault.begun() != null && fault.down().contains(node))
                    .toList();
            List<Span> own = spans(changes, deaths, end);
            roles.spans.put(node, own);
            own.stream()
                    .filter(span -> span.role() == Role.LEADER)
                    .forEach(span -> roles.leaderIntervals.add(new LeaderInterval(node, span)));
        }
        roles.leaderIntervals.sort(
                Comparator.comparingLong(interval -> interval.span().from()));
        return roles;
    }

    /**
     * Returns whether a fault that takes a node down may have ended the Raft role that the node assumed at
     * {@code roleTaken}. A process survives a pause and a hung disk, but may crash on a full or read-only disk.
     */
    public static boolean mayEnd(FaultPeriod fault, long roleTaken) {
        boolean survives = fault.has(Effect.SUSPENDS, Effect.STALLS_DISK) && !fault.has(Effect.KILLS, Effect.RESTARTS);
        return !survives && roleTaken < (fault.has(Effect.RESTARTS) ? fault.from() : fault.start());
    }

    private static List<Span> spans(List<RoleChange> changes, List<FaultPeriod> deaths, long end) {
        List<Span> spans = new ArrayList<>();
        for (int i = 0; i < changes.size(); i++) {
            RoleChange change = changes.get(i);
            Role role = change.role();
            long from = change.time();
            long next = i + 1 < changes.size() ? changes.get(i + 1).since() : end;
            long to = deaths.stream()
                    .filter(fault -> fault.start() > from && fault.start() < next)
                    .filter(fault -> mayEnd(fault, from))
                    .map(FaultPeriod::start)
                    .findFirst()
                    .orElse(next);
            if (role == null || (to <= from && i + 1 < changes.size())) {
                continue; // superseded by another change at the same instant
            }
            Span last = spans.isEmpty() ? null : spans.getLast();
            if (last != null && last.role() == role && last.term() == change.term() && last.to() == change.since()) {
                spans.set(spans.size() - 1, new Span(last.since(), last.from(), to, role, last.term()));
            } else {
                spans.add(new Span(change.since(), from, to, role, change.term()));
            }
        }
        return spans;
    }

    public List<Span> of(String node) {
        return spans.getOrDefault(node, List.of());
    }

    /** Returns the leader at a time, or the one with the highest term if a stale leader overlaps with it. */
    public Optional<String> leaderAt(long time) {
        return leaderIntervals.stream()
                .filter(interval -> interval.span().from() <= time
                        && time <= interval.span().to())
                .max(Comparator.comparingLong(interval -> interval.span().term()))
                .map(LeaderInterval::node);
    }

    /** Returns the period in which the node was leader that covers all of {@code from} to {@code to}, if any. */
    public Optional<Span> leaderSpan(String node, long from, long to) {
        return of(node).stream()
                .filter(span -> span.role() == Role.LEADER && span.from() <= from && span.to() >= to)
                .findFirst();
    }

    /**
     * Returns the first leader of a later term than {@code old}. Ignores leaders elected after a snapshot restore,
     * because terms from before and after a restore are not comparable.
     */
    public Optional<LeaderInterval> successorOf(Span old) {
        return leaderIntervals().stream()
                .filter(interval -> interval.span().term() > old.term()
                        && interval.span().from() >= old.from() // terms restart if the log is lost
                        && !restores.during(old.from(), interval.span().from()))
                .findFirst();
    }

    /** Returns all leader intervals, ordered by start time. */
    public List<LeaderInterval> leaderIntervals() {
        return Collections.unmodifiableList(leaderIntervals);
    }

    /** A period in which a node was the leader. */
    public record LeaderInterval(String node, Span span) {}
}
