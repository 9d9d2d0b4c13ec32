package io.schism.checkers.spi.raft;

import io.schism.checkers.raft.RaftRule;
import io.schism.checkers.raft.RaftRule.Circumstance;
import io.schism.checkers.raft.RaftRule.Deviation;
import io.schism.checkers.spi.Formats;
import io.schism.checkers.spi.raft.ProtocolReport.Finding;
import io.schism.checkers.spi.raft.ProtocolReport.Harm;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/** Counts the cases and violations of each rule, and keeps the first violation of each kind with its events. */
final class RuleTally {
    private static final int MAX_GAPS = 8;

    private final long[] cases = new long[RaftRule.values().length];
    private final Map<Key, Finding> firstViolations = new LinkedHashMap<>();
    private final Map<Key, Long> counts = new HashMap<>();
    private final List<String> gaps = new ArrayList<>();
    private final Set<String> syncsNotSeen = new TreeSet<>();
    private final Set<RaftRule> optional = EnumSet.noneOf(RaftRule.class);
    private final Map<List<String>, Harm> harms = new LinkedHashMap<>();

    /** The messages that a deviation caused, or made their sender forget, for as long as a rule can cite them. */
    private final Map<Traced, Deviation> blamed = new WeakHashMap<>();

    private List<Deviation> deviations = List.of();
    private boolean suspended;
    private long excused;

    private record Key(RaftRule rule, Optional<String> deviation) {}

    /** Events that prove a violation. Ignores absent events, and those that it has. */
    static final class Proof {
        private final Set<Traced> events = new TreeSet<>(Comparator.comparingLong(Traced::position));
        private final List<Traced> causes = new ArrayList<>();

        /** Notes that the violation follows from a deviation if this message is {@linkplain #blame blamed} on one. */
        Proof dueTo(@Nullable Traced message) {
            if (message != null) {
                causes.add(message);
            }
            return this;
        }

        Proof cite(@Nullable Traced event) {
            if (event != null) {
                events.add(event);
            }
            return this;
        }

        /** Returns the time of the last event. */
        long time() {
            return events.stream()
                    .mapToLong(traced -> traced.event().time())
                    .max()
                    .orElse(0);
        }

        Proof citeAll(Map<String, Traced> byMember) {
            events.addAll(byMember.values());
            return this;
        }
    }

    static Proof cite(@Nullable Traced event) {
        return new Proof().cite(event);
    }

    void resume(List<Deviation> known) {
        deviations = known;
        suspended = false;
    }

    /** Leaves rules that the system need not exercise out of the {@link #cases}, unless it does. */
    void optional(RaftRule... rules) {
        optional.addAll(List.of(rules));
    }

    /** Stops checking until {@link #resume}. */
    void suspend(long time, String reason) {
        if (!suspended && gaps.size() < MAX_GAPS) {
            gaps.add(time > 0 ? "after " + Formats.timestamp(time) + ", " + reason : reason);
        }
        suspended = true;
    }

    boolean suspended() {
        return suspended;
    }

    /** Counts a case of the rule, and returns whether the caller must {@link #report} it. */
    boolean violated(RaftRule rule, boolean holds) {
        cases[rule.ordinal()]++;
        return !holds && !suspended;
    }

    /** Counts a case that is not reported, because the data may have been durable without a sync. */
    void excuse() {
        excused++;
    }

    long excused() {
        return excused;
    }

    /** Notes whether a member's disk was observed when one of its messages needed a sync. */
    void diskObserved(String member, boolean observed) {
        if (observed) {
            syncsNotSeen.remove(member);
        } else {
            syncsNotSeen.add(member);
        }
    }

    List<String> syncsNotSeen() {
        return List.copyOf(syncsNotSeen);
    }

    void report(RaftRule rule, String message, Proof proof) {
        report(rule, Circumstance.ANY, message, proof);
    }

    /** Counts a violation, and returns the deviation that it is or follows from. */
    Optional<Deviation> report(RaftRule rule, Circumstance circumstance, String message, Proof proof) {
        Optional<Deviation> known = deviation(rule, circumstance)
                .or(() -> proof.causes.stream()
                        .flatMap(cause -> blamed(cause).stream())
                        .findFirst());
        Key key = new Key(rule, known.map(Deviation::name));
        if (counts.merge(key, 1L, Long::sum) == 1) {
            List<SequenceDiagram.Step> steps = proof.events.stream()
                    .map(traced -> SequenceDiagram.Step.of(traced.event()))
                    .toList();
            boolean excusedByDeviation = known.filter(Deviation::excused).isPresent();
            String caveat = known.filter(deviation -> !deviation.excused())
                    .map(deviation -> " (as in " + deviation.name() + ", which this run does not excuse)")
                    .orElse("");
            firstViolations.put(
                    key,
                    new Finding(
                            rule.id(),
                            rule.describe(),
                            key.deviation(),
                            excusedByDeviation,
                            1,
                            message + caveat,
                            steps));
        }
        return known;
    }

    /** Notes that a deviation caused a message, or made its sender forget it. */
    void blame(Traced message, Deviation deviation) {
        blamed.put(message, deviation);
    }

    Optional<Deviation> blamed(@Nullable Traced message) {
        return message == null ? Optional.empty() : Optional.ofNullable(blamed.get(message));
    }

    /** Ends the check, because Raft guarantees nothing once a deviation has decided an election. */
    void decidedElection(Deviation deviation, long time) {
        endCheck(deviation, time, "decided an election");
    }

    /** Ends the check like {@link #decidedElection}, because a member's log no longer matches that of its leader. */
    void corruptedLog(Deviation deviation, long time) {
        endCheck(deviation, time, "corrupted a log");
    }

    private void endCheck(Deviation deviation, long time, String consequence) {
        harm(new Harm(deviation.name(), Optional.empty(), time, Long.MAX_VALUE));
        suspend(time, deviation.name() + " " + consequence);
    }

    void harm(Harm harm) {
        harms.merge(
                List.of(harm.deviation(), harm.member().orElse("")),
                harm,
                (first, next) -> new Harm(first.deviation(), first.member(), first.from(), next.to()));
    }

    List<Harm> harms() {
        return List.copyOf(harms.values());
    }

    Optional<Deviation> deviation(RaftRule rule, Circumstance circumstance) {
        return deviations.stream()
                .filter(known -> known.rule() == rule)
                .filter(known -> known.circumstance() == Circumstance.ANY || known.circumstance() == circumstance)
                .findFirst();
    }

    Map<String, Long> cases() {
        Map<String, Long> byRule = new LinkedHashMap<>();
        for (RaftRule rule : RaftRule.values()) {
            if (cases[rule.ordinal()] > 0 || !optional.contains(rule)) {
                byRule.put(rule.id(), cases[rule.ordinal()]);
            }
        }
        return byRule;
    }

    List<Finding> findings() {
        return firstViolations.entrySet().stream()
                .map(first -> first.getValue().withCount(counts.getOrDefault(first.getKey(), 1L)))
                .toList();
    }

    List<String> gaps() {
        return List.copyOf(gaps);
    }
}
