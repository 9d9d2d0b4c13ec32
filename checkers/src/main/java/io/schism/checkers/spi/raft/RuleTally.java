package io.schism.checkers.spi.raft;

import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.spi.raft.ProtocolReport.Finding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Counts the cases and violations of each rule, and keeps the first violation of each kind with its events. */
final class RuleTally {
    private static final int MAX_GAPS = 8;

    private final long[] cases = new long[RaftRule.values().length];
    private final Map<Key, Finding> findings = new LinkedHashMap<>();
    private final List<String> gaps = new ArrayList<>();
    private final Set<String> syncsNotSeen = new TreeSet<>();
    private final Set<RaftRule> optional = EnumSet.noneOf(RaftRule.class);
    private final Set<RaftRule> inapplicable = EnumSet.noneOf(RaftRule.class);

    private final TimeFormat times;

    private boolean suspended;
    private long excused;

    private record Key(RaftRule rule, Set<String> facts) {}

    /** Events that prove a violation. Ignores absent events, and those that it has. */
    static final class Proof {
        private final NavigableSet<Traced> events = new TreeSet<>(Comparator.comparingLong(Traced::position));
        private final Set<String> facts = new TreeSet<>();

        /** Adds one of the {@linkplain Finding#facts facts} if it holds. */
        Proof fact(String name, boolean holds) {
            if (holds) {
                facts.add(name);
            }
            return this;
        }

        /** Adds the facts {@code restarted} and {@code powerLost} for the time between two messages of a member. */
        Proof between(MemberState member, Traced earlier, Traced later) {
            boolean restarted = MemberState.incarnationOf(later) > MemberState.incarnationOf(earlier);
            return fact("restarted", restarted).fact("powerLost", restarted && member.lostPowerAfter(earlier));
        }

        /** Adds the facts {@code neverSynced} and {@code recovered} about the data that a member has forgotten. */
        Proof forgot(MemberDisk disk, Predicate<MemberDisk.Content> data) {
            boolean neverSynced = disk.neverSynced(data);
            return fact("neverSynced", neverSynced).fact("recovered", neverSynced && data.test(disk.recovered));
        }

        Proof cite(@Nullable Traced event) {
            if (event != null) {
                events.add(event);
            }
            return this;
        }

        private List<SequenceDiagram.Step> steps() {
            return events.stream()
                    .map(traced -> SequenceDiagram.Step.of(traced.event()))
                    .toList();
        }

        Proof citeAll(Map<String, Traced> byMember) {
            events.addAll(byMember.values());
            return this;
        }
    }

    RuleTally(TimeFormat times) {
        this.times = times;
    }

    static Proof cite(@Nullable Traced event) {
        return new Proof().cite(event);
    }

    void resume() {
        suspended = false;
    }

    /** Leaves rules that the system need not exercise out of the {@link #cases}, unless it does. */
    void optional(RaftRule... rules) {
        optional.addAll(List.of(rules));
    }

    /** Neither checks nor counts a rule that does not apply to the system. */
    void exclude(RaftRule rule) {
        inapplicable.add(rule);
        optional.add(rule);
    }

    /** Returns the IDs of the excluded rules, or empty if there is none. */
    Optional<List<String>> notApplicable() {
        return Optional.of(inapplicable.stream().map(RaftRule::id).toList()).filter(rules -> !rules.isEmpty());
    }

    /** Stops checking until {@link #resume}. */
    void suspend(long time, String reason) {
        if (!suspended && gaps.size() < MAX_GAPS) {
            gaps.add(time > 0 ? "after " + times.moment(time) + ", " + reason : reason);
        }
        suspended = true;
    }

    boolean suspended() {
        return suspended;
    }

    /** Counts a case of the rule, and returns whether the caller must {@link #report} it. */
    boolean violated(RaftRule rule, boolean holds) {
        if (inapplicable.contains(rule)) {
            return false;
        }
        cases[rule.ordinal()]++;
        return !holds && !suspended;
    }

    /** Counts a case of a rule that a member keeps by doing nothing. */
    void count(RaftRule rule) {
        violated(rule, true);
    }

    /** Counts a case that is not reported, because the data may have been durable without a sync, or overwritten. */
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

    /** Counts a violation. Those of one rule with the same facts form one finding. */
    void report(RaftRule rule, String message, Proof proof) {
        Finding finding = findings.computeIfAbsent(
                new Key(rule, proof.facts),
                key -> new Finding(
                        rule.id(),
                        rule.describe(),
                        List.copyOf(proof.facts),
                        Optional.empty(),
                        0,
                        message,
                        proof.steps(),
                        List.of()));
        findings.put(
                new Key(rule, proof.facts),
                finding.plus(SequenceDiagram.Step.of(proof.events.last().event())));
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
        return List.copyOf(findings.values());
    }

    List<String> gaps() {
        return List.copyOf(gaps);
    }
}
