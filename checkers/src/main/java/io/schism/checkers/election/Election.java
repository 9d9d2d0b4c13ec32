package io.schism.checkers.election;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Formats;
import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that each term has at most one leader and that no node's term decreases (Ongaro and Ousterhout, <i>In search
 * of an understandable consensus algorithm</i>, 2014, figure 3 and section 5.1).
 *
 * <p>Operations may have any name. Each {@code ok} completion with a value {@code {"term": n, "leader": name-or-null,
 * "node": reporting-node}} is an observation; {@code info} and {@code fail} completions are ignored. The leader check
 * skips observations without a leader, and the term check skips those without a node. Each key is a separate election.
 *
 * <p>The anomalies are {@code two-leaders} and {@code term-decreased}: a node reported a lower term than in a call that
 * had already completed. Runs in one pass and ignores the budget.
 */
public final class Election implements Checker {
    private static final String NAME = "election";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        ViolationCollector findings = new ViolationCollector(NAME);
        Map<Term, Map<Object, Integer>> leaders = new HashMap<>();
        Map<Voter, NavigableMap<Integer, Long>> highestTerms = new HashMap<>();
        Set<Object> allLeaders = new HashSet<>();
        long observations = 0;
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            Long term = operation.ofClient() && operation.type() == Operation.Type.OK ? term(operation) : null;
            if (term == null || !(operation.value() instanceof Map<?, ?> observation)) {
                continue;
            }
            observations++;
            Object leader = observation.get("leader");
            if (leader != null) {
                allLeaders.add(leader);
                checkSingleLeader(
                        history,
                        i,
                        leader,
                        leaders.computeIfAbsent(new Term(operation.key(), term), key -> new LinkedHashMap<>()),
                        findings);
            }
            Object node = observation.get("node");
            if (node != null) {
                Voter voter = new Voter(operation.key(), node);
                checkTermOrder(
                        history, i, term, voter, highestTerms.computeIfAbsent(voter, key -> new TreeMap<>()), findings);
            }
        }
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("observations", observations);
        details.put("terms", (long) leaders.size());
        details.put("leaders", (long) allLeaders.size());
        return findings.result(
                details,
                leaders.isEmpty() ? "no leader was observed" : null,
                "one leader per term in " + Formats.count(leaders.size(), "term")
                        + " of the election workload (not Raft terms), and no term decreased");
    }

    private static void checkSingleLeader(
            History history, int index, Object leader, Map<Object, Integer> known, ViolationCollector findings) {
        if (known.putIfAbsent(leader, index) == null && known.size() > 1) {
            int first = known.values().iterator().next();
            Object other = known.keySet().iterator().next();
            findings.add(
                    "two-leaders",
                    "Two leaders in term " + term(history.get(index)) + ": " + other + " and " + leader,
                    evidence(history, first, index),
                    Map.of("leaders", List.copyOf(known.keySet())));
        }
    }

    private static void checkTermOrder(
            History history,
            int index,
            long term,
            Voter voter,
            NavigableMap<Integer, Long> highestTerms,
            ViolationCollector findings) {
        // Compare with the highest term returned before this call was invoked. Concurrent calls do not count.
        Map.Entry<Integer, Long> before = highestTerms.floorEntry(history.pairOf(index));
        if (before != null && term < before.getValue()) {
            findings.add(
                    "term-decreased",
                    "Term decreased: " + voter.node() + " reported term " + term
                            + Formats.at(history.get(index).time()) + ", but had already reported term "
                            + before.getValue()
                            + Formats.at(history.get(before.getKey()).time()),
                    evidence(history, before.getKey(), index),
                    Map.of());
        }
        if (highestTerms.isEmpty() || term > highestTerms.lastEntry().getValue()) {
            highestTerms.put(index, term);
        }
    }

    private static @Nullable Long term(Operation operation) {
        return operation.value() instanceof Map<?, ?> map && map.get("term") instanceof Long term ? term : null;
    }

    private static List<Operation> evidence(History history, int one, int other) {
        return List.of(
                history.get(history.pairOf(one)),
                history.get(one),
                history.get(history.pairOf(other)),
                history.get(other));
    }

    private record Term(@Nullable Object election, long number) {}

    private record Voter(@Nullable Object election, Object node) {}
}
