package io.schism.checkers.internal.election;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.PairedCheck;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.OperationPair;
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
 * had already completed. Incremental; retains one call per term and leader, and one per term and node.
 * Ignores the budget.
 */
public final class Election implements IncrementalChecker {
    private static final String NAME = "election";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        return new Check();
    }

    private static final class Check extends PairedCheck {
        private final Map<Term, Map<Object, OperationPair>> leaders = new HashMap<>();
        /** The calls in which each node reported a higher term than before, by the index of their completions. */
        private final Map<Voter, NavigableMap<Long, OperationPair>> highestTerms = new HashMap<>();

        private final Set<Object> allLeaders = new HashSet<>();
        private long observations;

        Check() {
            super(new ViolationCollector(NAME));
        }

        @Override
        protected void step(Operation operation, OperationPair call) {
            if (operation.type() != Operation.Type.OK
                    || !(operation.value() instanceof Map<?, ?> observation)
                    || !(observation.get("term") instanceof Long term)) {
                return;
            }
            observations++;
            Object leader = observation.get("leader");
            if (leader != null) {
                allLeaders.add(leader);
                checkSingleLeader(call, new Term(operation.key(), term), leader);
            }
            Object node = observation.get("node");
            if (node != null) {
                checkTermOrder(call, term, new Voter(operation.key(), node));
            }
        }

        private void checkSingleLeader(OperationPair call, Term term, Object leader) {
            Map<Object, OperationPair> known = leaders.computeIfAbsent(term, key -> new LinkedHashMap<>(2));
            if (known.putIfAbsent(leader, call) == null && known.size() > 1) {
                Map.Entry<Object, OperationPair> first =
                        known.entrySet().iterator().next();
                findings.add(
                        Anomaly.of("two-leaders"),
                        "Two leaders in term " + term.number() + ": " + first.getKey() + " and " + leader,
                        evidence(first.getValue(), call),
                        Map.of("leaders", List.copyOf(known.keySet())));
            }
        }

        private void checkTermOrder(OperationPair call, long term, Voter voter) {
            NavigableMap<Long, OperationPair> highest = highestTerms.computeIfAbsent(voter, key -> new TreeMap<>());
            // Compare with the highest term returned before this call was invoked. Concurrent calls do not count.
            Map.Entry<Long, OperationPair> before =
                    highest.floorEntry(call.invocation().index());
            if (before != null && term < term(before.getValue())) {
                findings.add(
                        Anomaly.of("term-decreased"),
                        "Term decreased: " + voter.node() + " reported term " + term
                                + Formats.at(call.response().time()) + ", but had already reported term "
                                + term(before.getValue())
                                + Formats.at(before.getValue().response().time()),
                        evidence(before.getValue(), call),
                        Map.of());
            }
            if (highest.isEmpty() || term > term(highest.lastEntry().getValue())) {
                highest.put(call.response().index(), call);
            }
        }

        @Override
        protected CheckResult result() {
            record Details(long observations, long terms, long leaders) {}
            findings.guarantee("one-elected-leader").checked(observations);
            return findings.result(
                    new Details(observations, leaders.size(), allLeaders.size()),
                    leaders.isEmpty() ? "no leader was observed" : null,
                    "one leader per term in " + Formats.count(leaders.size(), "term")
                            + " of the election workload (not Raft terms), and no term decreased");
        }
    }

    private static long term(OperationPair call) {
        return call.response().value() instanceof Map<?, ?> map && map.get("term") instanceof Long term ? term : 0;
    }

    private static List<Operation> evidence(OperationPair one, OperationPair other) {
        return List.of(one.invocation(), one.response(), other.invocation(), other.response());
    }

    private record Term(@Nullable Object election, long number) {}

    private record Voter(@Nullable Object election, Object node) {}
}
