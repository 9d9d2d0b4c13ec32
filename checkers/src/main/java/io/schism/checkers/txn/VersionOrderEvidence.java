package io.schism.checkers.txn;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import io.schism.checkers.spi.txn.IsolationDetails;
import io.schism.checkers.txn.AnomalyEvidence.TransactionFormatter;
import io.schism.checkers.txn.CommittedTransactions.Chain;
import io.schism.checkers.txn.Polygraph.Conflict;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Explains why no version order of some transactions satisfies an isolation level. The explanation lists cases that
 * together cover all orders, each with the forbidden cycle that it leads to.
 */
final class VersionOrderEvidence {
    /**
     * The maximum number of cases in a proof. A longer proof cannot be checked by hand, so only its transactions are
     * listed.
     */
    private static final int MAX_LINES = 100;

    private static final int CASES_IN_SUMMARY = 3;

    private final TransactionFormatter formatter;
    private final CommittedTransactions core;
    private final IsolationLevel level;
    private final Set<Integer> witnesses = new TreeSet<>();

    VersionOrderEvidence(TransactionFormatter formatter, CommittedTransactions core, IsolationLevel level) {
        this.formatter = formatter;
        this.core = core;
        this.level = level;
    }

    Evidence explain(BudgetMeter meter) {
        int[] members = core.members();
        List<String> cases = members.length > MAX_LINES ? List.of() : cases(meter);
        StringBuilder text = new StringBuilder("Let:\n");
        for (int t = 0; t < members.length; t++) {
            if (t < MAX_LINES) {
                text.append("  " + name(t) + " = " + formatter.describe(members[t]) + "\n");
            }
            if (!core.table().ok(members[t])) {
                witnesses.add(core.readBy()[members[t]]);
            }
        }
        if (cases.isEmpty()) {
            core.chains().forEach(chain -> Arrays.stream(chain.witnesses()).forEach(witnesses::add));
            text.append("The solver ruled out every version order of these " + members.length
                    + " transactions. The proof is omitted because it is too long or exceeded the budget.\n");
        } else {
            text.append(
                    "Every order of their writes leads to one of these cycles, which " + level.model() + " forbids:\n");
            cases.forEach(line -> text.append("  - ").append(line).append(".\n"));
        }
        Arrays.stream(members).forEach(witnesses::remove);
        if (!witnesses.isEmpty()) {
            text.append("These transactions show which writes committed, and in which order:\n");
            witnesses.stream().limit(MAX_LINES).forEach(t -> text.append("  " + formatter.describe(t) + "\n"));
        }
        String summary = "no version order of " + members.length + " transactions satisfies " + level.model()
                + cases.stream()
                        .limit(CASES_IN_SUMMARY)
                        .map(line -> "; " + line)
                        .collect(Collectors.joining())
                + (cases.size() > CASES_IN_SUMMARY
                        ? "; and " + Formats.count(cases.size() - CASES_IN_SUMMARY, "more case")
                        : "");
        Record details = new IsolationDetails.Conflict(
                Optional.empty(), Optional.of(level.model()), formatter.invocations(members), formatter.end(members));
        int[] all = IntStream.concat(Arrays.stream(members), witnesses.stream().mapToInt(Integer::intValue))
                .toArray();
        return new Evidence(
                Anomaly.of(VersionOrderSearch.ANOMALY),
                summary,
                text.toString(),
                formatter.operations(all),
                details,
                null);
    }

    /**
     * Returns one line for each case of the proof, or an empty list if there are too many cases or the budget is
     * exhausted.
     */
    private List<String> cases(BudgetMeter meter) {
        try {
            List<Conflict> proof = new ArrayList<>();
            Polygraph polygraph = new Polygraph(core, level, meter, proof);
            if (polygraph.solve()) {
                throw new IllegalStateException("the refuted transactions have a version order");
            }
            proof.sort(Comparator.comparingInt(conflict -> conflict.literals().length));
            for (int i = proof.size() - 1; i >= 0; i--) {
                Conflict candidate = proof.remove(i);
                if (isSatisfiable(proof, polygraph, meter.share(1))) {
                    proof.add(i, candidate);
                }
            }
            return proof.size() > MAX_LINES
                    ? List.of()
                    : proof.stream()
                            .map(conflict -> describe(conflict, polygraph))
                            .toList();
        } catch (BudgetExceededException e) {
            return List.of();
        }
    }

    private static boolean isSatisfiable(List<Conflict> conflicts, Polygraph polygraph, BudgetMeter meter) {
        Clauses clauses = new Clauses(new BitSet(), meter);
        conflicts.forEach(conflict -> clauses.forbid(assumptions(conflict, polygraph)));
        return clauses.solve();
    }

    /**
     * Returns the SAT literals that a conflict assumes. Omits those that say that a key's initial version precedes
     * another version, because they are always true.
     */
    private static int[] assumptions(Conflict conflict, Polygraph polygraph) {
        return Arrays.stream(conflict.literals())
                .filter(literal -> !polygraph.accesses().initial(polygraph.earlier(literal)))
                .toArray();
    }

    private String describe(Conflict conflict, Polygraph polygraph) {
        Accesses accesses = polygraph.accesses();
        String condition = Arrays.stream(assumptions(conflict, polygraph))
                .mapToObj(literal -> name(accesses.writer(polygraph.earlier(literal))) + " wrote "
                        + key(accesses.key(polygraph.earlier(literal))) + " before "
                        + name(accesses.writer(polygraph.later(literal))))
                .collect(Collectors.joining(" and "));
        List<Dependency> cycle = new ArrayList<>(conflict.cycle());
        // One real-time dependency spans several consecutive edges. Rotate the cycle so that it does not start in the
        // middle of them.
        while (cycle.get(0).kind() == Dependency.Kind.INVOKED
                || cycle.get(0).kind() == Dependency.Kind.NEXT_INVOCATION) {
            Collections.rotate(cycle, 1);
        }
        List<String> facts = new ArrayList<>();
        String completed = "";
        for (Dependency edge : cycle) {
            String from = name(edge.from());
            String to = name(edge.to());
            switch (edge.kind()) {
                case WR -> facts.add(from + "'s write of " + key(accesses.key(edge.subject())) + " was read by " + to);
                case WW ->
                    facts.add(from + "'s write of " + key(accesses.key(edge.subject())) + " precedes " + to + "'s");
                case RW -> facts.add(from + " missed " + to + "'s write of " + key(accesses.key(edge.subject())));
                case KNOWN_WW -> {
                    Chain chain = core.chains().get(edge.subject());
                    Arrays.stream(chain.witnesses()).forEach(witnesses::add);
                    facts.add(from + "'s write of " + key(chain.key()) + " precedes " + to + "'s (" + chain.basis()
                            + ")");
                }
                case PROCESS -> facts.add(from + " precedes " + to + " in their process");
                case COMPLETED -> completed = from;
                case INVOKED -> facts.add(completed + " completed before " + to + " was invoked");
                case NEXT_INVOCATION, RUNS -> {}
            }
        }
        String last = facts.removeLast();
        return (condition.isEmpty() ? "in every order, " : "if " + condition + ", then ") + String.join(", ", facts)
                + ", yet " + last;
    }

    private String key(int key) {
        return "key " + TransactionFormatter.text(core.table().codes().keyOf(key));
    }

    private static String name(int transaction) {
        return "T" + (transaction + 1);
    }
}
