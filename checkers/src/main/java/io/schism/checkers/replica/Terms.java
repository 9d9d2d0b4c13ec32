package io.schism.checkers.replica;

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
 * What a node may never forget, not even when it is killed: its term, and whom it voted for in it (the persistent state of Ongaro and Ousterhout,
 * <i>In search of an understandable consensus algorithm</i>, 2014, figure 2). A node that forgets a vote can vote twice in one term.
 *
 * <p>A term is in memory a moment before it is on disk, and counts when it has reached the disk. So an answer counts only when the next one
 * repeats it and no fault hit the node in between.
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
                "no node's term went back and none changed its vote, in " + judged + " answers"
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
                        "term-went-back",
                        now.node() + " was in term " + bound.term() + " and later in term " + now.term(),
                        List.of(),
                        Answers.shown(bound, now));
                bound = null; // one finding for each time it forgets
            }
            Standing voted = votes.get(now.term());
            if (voted != null && now.vote() != null && !now.vote().equals(voted.vote())) {
                findings.add(
                        "vote-changed",
                        now.node() + " voted for " + voted.vote() + " in term " + now.term() + " and later for "
                                + now.vote(),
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

    /** Which faults hit which node, and when, as far as they matter for what a node must remember. */
    record Faults(List<FaultPeriod> periods) {
        /**
         * After these a node may begin anew: it was replaced by an empty one, or its files were damaged, and it was replaced afterwards, or the
         * whole cluster was put back to a snapshot.
         */
        // Histories of earlier releases call corrupt-file "damage".
        private static final Set<String> REPLACING = Set.of("wipe", "membership", "corrupt-file", "damage", "restore");

        /**
         * Whether a fault held the node at any time from the first answer to the second. A slow disk can keep a term in memory for seconds; killed
         * then, a node may forget it without having promised anything.
         */
        boolean held(Standing first, Standing second) {
            return between(first, second).findAny().isPresent();
        }

        /** Whether the node may have begun anew since this answer, before the second. */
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
