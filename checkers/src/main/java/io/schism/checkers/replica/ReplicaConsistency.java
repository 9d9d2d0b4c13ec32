package io.schism.checkers.replica;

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
 * What must hold inside a system that replicates a log by Raft, judged by what its nodes say of themselves; evidence beside what its clients see.
 * Terms never go back and a vote is never changed ({@code terms}), a term has at most one leader ({@code leaders}), nothing is applied before it is
 * committed ({@code applied}), and all nodes hold the same copy at the same place of the log ({@code copies}). Anomalies: {@code term-went-back},
 * {@code vote-changed}, {@code two-leaders}, {@code applied-before-committed}, {@code unequal-copies}.
 *
 * <p>Of the history only the faults are used. A part for which answers are missing is unknown. Terms and leaders are left out, with the reason, where
 * nodes do not tell them in one answer. Of systems that tell nothing but their copies, only these are judged. A cluster that was restored from a snapshot begins anew: what its nodes said before is not compared with what
 * they say afterwards, and what they said meanwhile is left out. One pass; ignores the budget.
 */
public final class ReplicaConsistency implements Checker {
    /** Its name. */
    public static final String NAME = "replica-consistency";

    private final List<Observation> observations;

    /** Judges these, in any order. */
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
            return CheckResult.unknown(NAME, "no node was asked for its state");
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

    /** The parts that decided, or all of them when everything holds. */
    private static String reason(List<CheckResult> parts, Verdict worst) {
        return parts.stream()
                .filter(part -> part.verdict() == worst)
                .map(CheckResult::reason)
                .distinct()
                .collect(Collectors.joining("; "));
    }

    /** How each node stood when it answered for the last time. */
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
     * At most one leader a term (election safety: Ongaro and Ousterhout, 2014, figure 3). Only what a node says of its own leadership counts; two in
     * different terms at one time are no contradiction.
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
                                "term " + standing.term() + " has two leaders, " + other.node() + " and "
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
                    leaders.isEmpty() ? "no node was seen leading" + answers.withoutTerms() : null,
                    leaders.size() == 1
                            ? "one leader was seen, in "
                                    + leaders.keySet().iterator().next()
                            : "each of " + leaders.size() + " terms in which a node was seen leading had one leader");
        }

        /** A term, and how often the cluster had been restored: it uses the same numbers again. */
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
     * Nothing is applied before it is committed (Ongaro and Ousterhout, 2014, section 5.3).
     *
     * <p>etcd reads the commit index first and the applied index after it, so one answer may show an entry that came in between as applied and not
     * committed. The next answer must show it as committed, unless the node restarted in between and knows less than before. So only three such
     * answers in a row count: a node that restarted twice would not have applied as much again.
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
                                node + " had applied index " + first.applied() + " and knew only index "
                                        + second.commit() + " to be committed when it was asked again",
                                List.of(),
                                Answers.shown(first, second, third));
                    }
                }
            }
            return findings.result(
                    Map.of("responses", judged),
                    answers.missingStandings(),
                    "no node had applied what it did not know to be committed");
        }

        private static boolean ahead(Standing first, Standing second) {
            return second.commit() < first.applied() && second.applied() >= first.applied();
        }
    }
}
