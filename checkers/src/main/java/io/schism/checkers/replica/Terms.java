package io.schism.checkers.replica;

import io.schism.checkers.Amounts;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Findings;
import io.schism.checkers.history.FaultPeriod;
import io.schism.checkers.history.Stalls;
import io.schism.checkers.replica.Observation.Standing;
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
 * <p>A term is in memory shortly before it is on disk, and is binding only once it is on disk. A status therefore
 * counts only if the next one confirms it and no fault affected the node in between.
 */
record Terms(Answers answers, Faults troubles) {
    static final String NAME = "terms";

    CheckResult check() {
        Findings findings = new Findings(NAME);
        long judged = answers.nodes().stream()
                .mapToLong(node -> check(answers.coherent(node), findings))
                .sum();
        return findings.result(
                Map.of("responses", judged),
                null,
                "no term decreased and no vote changed in " + Amounts.count(judged, "status response")
                        + answers.withoutTerms());
    }

    private long check(List<Standing> answers, Findings findings) {
        @Nullable Standing bound = null;
        Map<Long, Standing> votes = new HashMap<>();
        for (int i = 0; i < answers.size(); i++) {
            Standing now = answers.get(i);
            if (i > 0 && troubles.replacedBetween(answers.get(i - 1), now)) {
                bound = null;
                votes.clear();
            }
            if (bound != null && now.term() < bound.term()) {
                findings.add(
                        "term-decreased",
                        "Term decreased: " + now.node() + " reported term " + now.term()
                                + Amounts.at(now.occasion().answered()) + ", but had already reported term "
                                + bound.term() + Amounts.at(bound.occasion().answered()),
                        List.of(),
                        Answers.shown(bound, now));
                bound = null; // Report each decrease once.
            }
            Standing voted = votes.get(now.term());
            if (voted != null && now.vote() != null && !now.vote().equals(voted.vote())) {
                findings.add(
                        "vote-changed",
                        "Vote changed in term " + now.term() + ": " + now.node() + " reported a vote for " + now.vote()
                                + Amounts.at(now.occasion().answered()) + ", but had already voted for " + voted.vote(),
                        List.of(),
                        Answers.shown(voted, now));
                votes.put(now.term(), now);
            }
            Standing before = i == 0 ? null : answers.get(i - 1);
            if (before != null && !troubles.held(before, now)) {
                bound = greater(bound, before.term() <= now.term() ? before : now);
                if (before.term() == now.term() && before.vote() != null && Objects.equals(before.vote(), now.vote())) {
                    votes.putIfAbsent(now.term(), before);
                }
            }
        }
        return answers.size();
    }

    private static Standing greater(@Nullable Standing one, Standing other) {
        return one == null || other.term() > one.term() ? other : one;
    }

    /** The fault periods, queried for their effect on a node's persistent state. */
    record Faults(List<FaultPeriod> periods) {
        /**
         * The faults after which a node may start from scratch: it was replaced by an empty node, possibly after file
         * corruption, or the whole cluster was restored from a snapshot.
         */
        // Histories of earlier releases call corrupt-file "damage".
        private static final Set<String> REPLACING = Set.of("wipe", "membership", "corrupt-file", "damage", "restore");

        /**
         * Returns whether a fault affected the node between two responses. A slow disk can keep a term in memory for
         * seconds. If the node is killed then, it may forget that term without violating Raft.
         */
        boolean held(Standing first, Standing second) {
            return between(first, second).findAny().isPresent();
        }

        /** Returns whether the node may have lost its persistent state legally between two responses. */
        boolean replacedBetween(Standing first, Standing second) {
            return between(first, second).anyMatch(fault -> REPLACING.contains(fault.family()));
        }

        private Stream<FaultPeriod> between(Standing first, Standing second) {
            return periods.stream()
                    .filter(fault -> !Stalls.isStall(fault) && fault.targets().contains(first.node()))
                    .filter(fault -> fault.from() <= second.occasion().answered()
                            && (!fault.healed()
                                    || fault.to() >= first.occasion().asked()));
        }
    }
}
