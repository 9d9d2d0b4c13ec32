package io.schism.checkers.replica;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Formats;
import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.FaultPeriod;
import io.schism.checkers.history.Stalls;
import io.schism.checkers.replica.Observation.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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
record Terms(Observations responses, Faults faults) {
    static final String NAME = "terms";

    CheckResult check() {
        ViolationCollector findings = new ViolationCollector(NAME);
        long checked = responses.nodes().stream()
                .mapToLong(node -> check(responses.coherent(node), findings))
                .sum();
        return findings.result(
                Map.of("responses", checked),
                null,
                "no term decreased and no vote changed in " + Formats.count(checked, "status response")
                        + responses.uncheckedTermsSuffix());
    }

    private long check(List<Status> responses, ViolationCollector findings) {
        @Nullable Status highestPersisted = null;
        Map<Long, Status> votes = new HashMap<>();
        for (int i = 0; i < responses.size(); i++) {
            Status current = responses.get(i);
            if (i > 0 && faults.replacedBetween(responses.get(i - 1), current)) {
                highestPersisted = null;
                votes.clear();
            }
            if (highestPersisted != null && current.term() < highestPersisted.term()) {
                findings.add(
                        "term-decreased",
                        "Term decreased: " + current.node() + " reported term " + current.term()
                                + Formats.at(current.occasion().responseTime()) + ", but had already reported term "
                                + highestPersisted.term()
                                + Formats.at(highestPersisted.occasion().responseTime()),
                        List.of(),
                        Observations.details(highestPersisted, current));
                highestPersisted = null; // Report each decrease once.
            }
            Status earlierVote = votes.get(current.term());
            if (earlierVote != null && current.vote() != null && !current.vote().equals(earlierVote.vote())) {
                findings.add(
                        "vote-changed",
                        "Vote changed in term " + current.term() + ": " + current.node() + " reported a vote for "
                                + current.vote() + Formats.at(current.occasion().responseTime())
                                + ", but had already voted for " + earlierVote.vote(),
                        List.of(),
                        Observations.details(earlierVote, current));
                votes.put(current.term(), current);
            }
            Status before = i == 0 ? null : responses.get(i - 1);
            if (before != null && !faults.affected(before, current)) {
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

    /** The faults of a run. Determines whether a fault can excuse a node for forgetting its term or vote. */
    record Faults(List<FaultPeriod> periods) {
        /**
         * The faults that may legitimately erase a node's term and vote: the node is replaced by an empty one, possibly
         * after file corruption, or the whole cluster is restored from a snapshot.
         */
        // Histories of earlier releases call corrupt-file "damage".
        private static final Set<String> REPLACING = Set.of("wipe", "membership", "corrupt-file", "damage", "restore");

        /**
         * Returns whether a fault affected the node between two responses. A slow disk can keep a term in memory for
         * seconds. If the node is killed then, it may forget that term without violating Raft.
         */
        boolean affected(Status first, Status second) {
            return between(first, second).findAny().isPresent();
        }

        /** Returns whether a fault between two responses allowed the node to lose its persistent state. */
        boolean replacedBetween(Status first, Status second) {
            return between(first, second).anyMatch(fault -> REPLACING.contains(fault.family()));
        }

        private Stream<FaultPeriod> between(Status first, Status second) {
            return periods.stream()
                    .filter(fault -> !Stalls.isStall(fault) && fault.targets().contains(first.node()))
                    .filter(fault -> fault.from() <= second.occasion().responseTime()
                            && (!fault.healed()
                                    || fault.to() >= first.occasion().requestTime()));
        }
    }
}
