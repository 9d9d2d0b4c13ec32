package io.schism.checkers.spi.replica;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.history.Effect;
import io.schism.checkers.history.Exemption;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.FaultTimeline;
import io.schism.checkers.spi.replica.Observation.Status;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a node never forgets its term or its vote, even when it is killed. These are the persistent state in
 * Ongaro and Ousterhout, <i>In search of an understandable consensus algorithm</i>, 2014, figure 2. A node that forgets
 * its vote can vote twice in one term.
 *
 * <p>A node can report a term before persisting it, and Raft allows it to forget a term that is not yet on disk. A
 * status response therefore counts only if the next one confirms it and no fault affected the node in between.
 */
record TermDurability(ReplicaObservations responses, FaultTimeline faults) {
    static final String NAME = "terms";

    private static final String GUARANTEE = "durable-term-and-vote";
    private static final ExemptionRule STATE_ERASED =
            new ExemptionRule("state-erased", "the node was replaced, corrupted or restored from a snapshot");

    public CheckResult check() {
        ViolationCollector findings = new ViolationCollector(NAME);
        GuaranteeTally durability = findings.guarantee(GUARANTEE);
        long checked = responses.nodes().stream()
                .mapToLong(node -> check(responses.coherent(node), findings, durability))
                .sum();
        return findings.result(
                Map.of("responses", checked),
                null,
                "no term decreased and no vote changed in " + Formats.count(checked, "status response")
                        + responses.uncheckedTermsSuffix());
    }

    private long check(List<Status> responses, ViolationCollector findings, GuaranteeTally durability) {
        @Nullable Status highestPersisted = null;
        Map<Long, Status> votes = new HashMap<>();
        for (int i = 0; i < responses.size(); i++) {
            Status current = responses.get(i);
            if (highestPersisted != null || !votes.isEmpty()) {
                Optional<Exemption> erased = faultsBetween(responses.get(i - 1), current)
                        .filter(fault -> fault.effects().stream().anyMatch(Effect::erasesState))
                        .findFirst()
                        .map(fault -> fault.exemption(STATE_ERASED, Duration.ZERO));
                if (!durability.checkUnless(erased)) {
                    highestPersisted = null;
                    votes.clear();
                }
            }
            if (highestPersisted != null && current.term() < highestPersisted.term()) {
                findings.addOnNodes(
                        Anomaly.of("term-decreased"),
                        "Term decreased: " + current.node() + " reported term " + current.term()
                                + Formats.at(current.occasion().responseTime()) + ", but had already reported term "
                                + highestPersisted.term()
                                + Formats.at(highestPersisted.occasion().responseTime()),
                        List.of(current.node()),
                        ReplicaObservations.details(highestPersisted, current),
                        current.occasion().responseTime());
                highestPersisted = null; // Report each decrease once.
            }
            Status earlierVote = votes.get(current.term());
            if (earlierVote != null && current.vote() != null && !current.vote().equals(earlierVote.vote())) {
                findings.addOnNodes(
                        Anomaly.of("vote-changed"),
                        "Vote changed in term " + current.term() + ": " + current.node() + " reported a vote for "
                                + current.vote() + Formats.at(current.occasion().responseTime())
                                + ", but had already voted for " + earlierVote.vote(),
                        List.of(current.node()),
                        ReplicaObservations.details(earlierVote, current),
                        current.occasion().responseTime());
                votes.put(current.term(), current);
            }
            Status before = i == 0 ? null : responses.get(i - 1);
            // A slow disk can keep a term in memory for seconds, and a node that is killed then may forget it.
            if (before != null && faultsBetween(before, current).findAny().isEmpty()) {
                highestPersisted = greater(highestPersisted, before.term() <= current.term() ? before : current);
                if (before.term() == current.term()
                        && before.vote() != null
                        && Objects.equals(before.vote(), current.vote())) {
                    votes.putIfAbsent(current.term(), before);
                }
            }
        }
        return responses.size();
    }

    private static Status greater(@Nullable Status one, Status other) {
        return one == null || other.term() > one.term() ? other : one;
    }

    /** Returns the faults that targeted a node between two of its responses. */
    private Stream<FaultPeriod> faultsBetween(Status first, Status second) {
        return faults
                .overlapping(first.occasion().requestTime(), second.occasion().responseTime())
                .stream()
                .filter(fault -> !fault.stallsHarness() && fault.targets().contains(first.node()));
    }
}
