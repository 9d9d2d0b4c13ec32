package io.schism.checkers.spi.replica;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.Records;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.FaultTimeline;
import io.schism.checkers.spi.history.Restores;
import io.schism.checkers.spi.replica.Observation.Status;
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
 * result has up to five parts:
 *
 * <ul>
 *   <li>{@code terms}: terms never decrease and votes never change ({@code term-decreased}, {@code vote-changed}).
 *   <li>{@code leaders}: a term has at most one leader ({@code two-leaders}).
 *   <li>{@code applied}: no entry is applied before it is committed ({@code applied-before-committed}).
 *   <li>{@code state-hashes}: all nodes have the same state at the same log index ({@code replicas-diverged}).
 *   <li>{@code membership}: if the member list ever changed, no change is undone ({@code membership-reverted}).
 * </ul>
 *
 * <p>Only the faults are read from the history. A part is unknown if responses are missing. The {@code terms} and
 * {@code leaders} parts are skipped, with a note, if nodes do not report term and leadership atomically. If a system
 * reports only state hashes, only those are checked. Observations are never compared across a snapshot restore, and
 * those made during a restore are ignored. Runs in one pass and ignores the budget.
 */
public final class ReplicaConsistency implements IncrementalChecker {
    /** The name of this checker. */
    static final String NAME = "replica-consistency";

    private final List<Observation> observations;

    /** Creates a checker for these observations, which may be in any order. */
    public ReplicaConsistency(List<Observation> observations) {
        this.observations = List.copyOf(observations);
    }

    @Override
    public String name() {
        return NAME;
    }

    /** Keeps only the nemesis operations and the time of the last operation, at which unhealed faults end. */
    @Override
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        return new IncrementalCheck() {
            private final List<Operation> nemesis = new ArrayList<>();
            private long size;
            private long end;

            @Override
            public void accept(Operation operation) {
                size = operation.index() + 1;
                end = Math.max(end, operation.time());
                if (!operation.ofClient()) {
                    nemesis.add(operation);
                }
            }

            @Override
            public boolean violated() {
                return false; // a later fault can explain an observation
            }

            @Override
            public CheckResult finish() {
                nemesis.add(new Operation(size, end, Operation.NEMESIS, Operation.Type.INFO, "end", null, null, null));
                return check(History.of(nemesis), budget);
            }
        };
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        if (observations.isEmpty()) {
            return CheckResult.unknown(NAME, "no node status was collected");
        }
        ReplicaObservations responses = ReplicaObservations.of(observations, Restores.in(history));
        List<CheckResult> parts = new ArrayList<>();
        if (responses.reportsTerms()) {
            parts.add(new TermDurability(responses, FaultTimeline.of(history)).check());
            parts.add(new Leaders(responses).check());
        }
        if (responses.reportsCommitIndex()) {
            parts.add(new Applied(responses).check());
        }
        parts.add(new StateHashes(responses).check());
        if (responses.memberLists().size() > 1) {
            parts.add(new MembershipDurability(responses).check());
        }
        Verdict worst = parts.stream().map(CheckResult::verdict).reduce(Verdict.VALID, Verdict::and);
        String uncheckedSuffix =
                responses.reportsTerms() || !responses.reportsCommitIndex() ? "" : responses.uncheckedTermsSuffix();
        return CheckResult.of(NAME, worst, reason(parts, worst) + uncheckedSuffix, details(responses))
                .withParts(parts);
    }

    /** Joins the reasons of those sub-checks ({@code parts}) whose verdict is {@code worst}. */
    private static String reason(List<CheckResult> parts, Verdict worst) {
        return parts.stream()
                .filter(part -> part.verdict() == worst)
                .map(CheckResult::reason)
                .distinct()
                .collect(Collectors.joining("; "));
    }

    /** Returns the last reported status of each node. */
    private static Map<String, @Nullable Object> details(ReplicaObservations responses) {
        record Polls(String node, long responses, long noResponses) {}
        List<Map<String, @Nullable Object>> nodes = new ArrayList<>();
        for (String node : responses.nodes()) {
            List<Status> statuses = responses.statuses(node);
            long unanswered = responses.noResponses().stream()
                    .filter(noResponse -> noResponse.node().equals(node))
                    .count();
            Polls polls = new Polls(node, statuses.size(), unanswered);
            nodes.add(
                    statuses.isEmpty()
                            ? Records.toJson(polls)
                            : Records.toJson(polls, ReplicaObservations.row(statuses.getLast())));
        }
        return Map.of("nodes", nodes);
    }

    /**
     * Checks election safety: at most one leader per term (Ongaro and Ousterhout, 2014, figure 3). Only a node's claim
     * about its own leadership counts. Simultaneous leaders of different terms are legal.
     */
    record Leaders(ReplicaObservations responses) {
        static final String NAME = "leaders";

        CheckResult check() {
            ViolationCollector findings = new ViolationCollector(NAME);
            Map<Term, Map<String, Status>> leaders = new TreeMap<>();
            for (String node : responses.nodes()) {
                for (Status status : responses.coherent(node)) {
                    if (!status.leads()) {
                        continue;
                    }
                    Map<String, Status> term = leaders.computeIfAbsent(
                            new Term(responses.restoresBefore(status), status.term()), key -> new LinkedHashMap<>());
                    if (term.putIfAbsent(node, status) == null && term.size() > 1) {
                        Status other = term.values().iterator().next();
                        findings.addOnNodes(
                                Anomaly.of("two-leaders"),
                                "Two leaders in term " + status.term() + ": " + other.node() + " and " + status.node(),
                                List.of(status.node(), other.node()),
                                ReplicaObservations.details(other, status),
                                Math.max(
                                        other.occasion().responseTime(),
                                        status.occasion().responseTime()));
                    }
                }
            }
            Map<String, String> byTerm = new LinkedHashMap<>();
            leaders.forEach((term, leader) -> byTerm.put(term.toString(), String.join(", ", leader.keySet())));

            findings.guarantee("one-leader-per-term").checked(leaders.size());
            return findings.result(
                    Map.of("leaders", byTerm),
                    leaders.isEmpty() ? "no leader was observed" + responses.uncheckedTermsSuffix() : null,
                    leaders.size() == 1
                            ? "one leader in " + leaders.keySet().iterator().next()
                            : "one leader per term in " + Formats.count(leaders.size(), "term"));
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
     * <p>etcd reads the commit index before the applied index, so a single status response can show an entry as applied
     * but not committed. The next response must show the entry as committed, unless the node restarted in between. A
     * violation is therefore reported only if this fails twice in a row, across three consecutive responses. A correct
     * node would have to restart twice, and reapply as many entries each time, to produce such responses.
     */
    record Applied(ReplicaObservations responses) {
        static final String NAME = "applied";

        CheckResult check() {
            ViolationCollector findings = new ViolationCollector(NAME);
            long checked = 0;
            for (String node : responses.nodes()) {
                List<Status> statuses = responses.statuses(node);
                checked += statuses.size();
                for (int i = 2; i < statuses.size(); i++) {
                    Status first = statuses.get(i - 2);
                    Status second = statuses.get(i - 1);
                    Status third = statuses.get(i);
                    boolean comparable = responses.restoresBefore(first) == responses.restoresBefore(third);
                    if (comparable && ahead(first, second) && ahead(second, third)) {
                        findings.addOnNodes(
                                Anomaly.of("applied-before-committed"),
                                "Applied before committed: " + node + " reported applied index " + first.applied()
                                        + Formats.at(first.occasion().responseTime()) + ", but later only commit index "
                                        + second.commit()
                                        + Formats.at(second.occasion().responseTime()),
                                List.of(node),
                                ReplicaObservations.details(first, second, third));
                        findings.observedAt(third.occasion().responseTime());
                    }
                }
            }
            findings.guarantee("applied-after-commit").checked(checked);
            return findings.result(
                    Map.of("responses", checked),
                    responses.missingStatusReason(),
                    "no node applied an uncommitted entry");
        }

        private static boolean ahead(Status first, Status second) {
            return second.commit() < first.applied() && second.applied() >= first.applied();
        }
    }
}
