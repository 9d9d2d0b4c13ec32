package io.schism.checkers.replica;

import io.schism.checkers.Amounts;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Findings;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.FaultPeriod;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Restores;
import io.schism.checkers.replica.Observation.Standing;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks Raft's safety invariants against the state that the nodes report, complementing the client-side checkers. The
 * result has four parts:
 *
 * <ul>
 *   <li>{@code terms}: terms never decrease and votes never change ({@code term-decreased}, {@code vote-changed}).
 *   <li>{@code leaders}: a term has at most one leader ({@code two-leaders}).
 *   <li>{@code applied}: no entry is applied before it is committed ({@code applied-before-committed}).
 *   <li>{@code state-hashes}: all nodes have the same state at the same log index ({@code replicas-diverged}).
 * </ul>
 *
 * <p>Only the faults are read from the history. A part is unknown if responses are missing. Terms and leaders are
 * skipped, with a note, if nodes do not report them atomically. If a system reports only state hashes, only those are
 * checked. Observations are never compared across a snapshot restore, and those made during a restore are ignored. Runs
 * in one pass and ignores the budget.
 */
public final class ReplicaConsistency implements Checker {
    /** The name of this checker. */
    public static final String NAME = "replica-consistency";

    private final List<Observation> observations;

    /** Creates a checker for these observations, which may be in any order. */
    public ReplicaConsistency(List<Observation> observations) {
        this.observations = List.copyOf(observations);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        if (observations.isEmpty()) {
            return CheckResult.unknown(NAME, "no node status was collected");
        }
        Answers answers = Answers.of(observations, Restores.in(history));
        List<CheckResult> parts = new ArrayList<>();
        if (answers.tellTerms()) {
            parts.add(new Terms(answers, new Terms.Faults(FaultPeriod.in(history))).check());
            parts.add(new Leaders(answers).check());
        }
        if (answers.tellCommits()) {
            parts.add(new Applied(answers).check());
        }
        parts.add(new Copies(answers).check());
        Verdict worst = parts.stream().map(CheckResult::verdict).reduce(Verdict.VALID, Verdict::and);
        String leftOut = answers.tellTerms() || !answers.tellCommits() ? "" : answers.withoutTerms();
        return new CheckResult(NAME, worst, reason(parts, worst) + leftOut, details(answers), List.of(), parts);
    }

    /** Joins the reasons of the parts that have the worst verdict. */
    private static String reason(List<CheckResult> parts, Verdict worst) {
        return parts.stream()
                .filter(part -> part.verdict() == worst)
                .map(CheckResult::reason)
                .distinct()
                .collect(Collectors.joining("; "));
    }

    /** Returns the last reported status of each node. */
    private static Map<String, @Nullable Object> details(Answers answers) {
        List<Map<String, @Nullable Object>> nodes = new ArrayList<>();
        for (String node : answers.nodes()) {
            List<Standing> said = answers.standings(node);
            Map<String, @Nullable Object> line = new LinkedHashMap<>();
            line.put("node", node);
            line.put("responses", (long) said.size());
            line.put(
                    "noResponses",
                    answers.silences().stream()
                            .filter(silence -> silence.node().equals(node))
                            .count());
            if (!said.isEmpty()) {
                line.putAll(Answers.line(said.get(said.size() - 1)));
            }
            nodes.add(line);
        }
        return Map.of("nodes", nodes);
    }

    /**
     * Checks election safety: at most one leader per term (Ongaro and Ousterhout, 2014, figure 3). Only a node's claim
     * about its own leadership counts. Simultaneous leaders of different terms are legal.
     */
    record Leaders(Answers answers) {
        static final String NAME = "leaders";

        CheckResult check() {
            Findings findings = new Findings(NAME);
            Map<Term, Map<String, Standing>> leaders = new TreeMap<>();
            for (String node : answers.nodes()) {
                for (Standing standing : answers.coherent(node)) {
                    if (!standing.leads()) {
                        continue;
                    }
                    Map<String, Standing> term = leaders.computeIfAbsent(
                            new Term(answers.restoresBefore(standing), standing.term()), key -> new LinkedHashMap<>());
                    if (term.putIfAbsent(node, standing) == null && term.size() > 1) {
                        Standing other = term.values().iterator().next();
                        findings.add(
                                "two-leaders",
                                "Two leaders in term " + standing.term() + ": " + other.node() + " and "
                                        + standing.node(),
                                List.of(),
                                Answers.shown(other, standing));
                    }
                }
            }
            Map<String, @Nullable Object> details = new LinkedHashMap<>();
            Map<String, @Nullable Object> byTerm = new LinkedHashMap<>();
            leaders.forEach((term, leader) -> byTerm.put(term.toString(), String.join(", ", leader.keySet())));
            details.put("leaders", byTerm);
            return findings.result(
                    details,
                    leaders.isEmpty() ? "no leader was observed" + answers.withoutTerms() : null,
                    leaders.size() == 1
                            ? "one leader in " + leaders.keySet().iterator().next()
                            : "one leader per term in " + Amounts.count(leaders.size(), "term"));
        }

        /** A term, qualified by the number of restores, because a restored cluster reuses term numbers. */
        private record Term(long restores, long number) implements Comparable<Term> {
            @Override
            public int compareTo(Term other) {
                return Comparator.comparingLong(Term::restores)
                        .thenComparingLong(Term::number)
                        .compare(this, other);
            }

            @Override
            public String toString() {
                return "term " + number + (restores == 0 ? "" : " after restore " + restores);
            }
        }
    }

    /**
     * Checks that no entry is applied before it is committed (Ongaro and Ousterhout, 2014, section 5.3).
     *
     * <p>etcd reads the commit index before the applied index, so a single response can show an entry as applied but
     * not committed. The next response must show it as committed, unless the node restarted in between. A violation
     * therefore needs three consecutive responses: a node that restarted twice would not have applied as many entries
     * again.
     */
    record Applied(Answers answers) {
        static final String NAME = "applied";

        CheckResult check() {
            Findings findings = new Findings(NAME);
            long judged = 0;
            for (String node : answers.nodes()) {
                List<Standing> said = answers.standings(node);
                judged += said.size();
                for (int i = 2; i < said.size(); i++) {
                    Standing first = said.get(i - 2);
                    Standing second = said.get(i - 1);
                    Standing third = said.get(i);
                    boolean comparable = answers.restoresBefore(first) == answers.restoresBefore(third);
                    if (comparable && ahead(first, second) && ahead(second, third)) {
                        findings.add(
                                "applied-before-committed",
                                "Applied before committed: " + node + " reported applied index " + first.applied()
                                        + Amounts.at(first.occasion().answered()) + ", but later only commit index "
                                        + second.commit()
                                        + Amounts.at(second.occasion().answered()),
                                List.of(),
                                Answers.shown(first, second, third));
                    }
                }
            }
            return findings.result(
                    Map.of("responses", judged), answers.missingStandings(), "no node applied an uncommitted entry");
        }

        private static boolean ahead(Standing first, Standing second) {
            return second.commit() < first.applied() && second.applied() >= first.applied();
        }
    }
}
