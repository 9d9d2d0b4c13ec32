package io.schism.checkers.txn;

import io.schism.checkers.spi.check.BudgetMeter;
import java.util.BitSet;
import shaded.schism.org.sat4j.core.LiteralsUtils;
import shaded.schism.org.sat4j.core.VecInt;
import shaded.schism.org.sat4j.minisat.SolverFactory;
import shaded.schism.org.sat4j.minisat.core.ICDCL;
import shaded.schism.org.sat4j.minisat.core.IPhaseSelectionStrategy;
import shaded.schism.org.sat4j.specs.ContradictionException;
import shaded.schism.org.sat4j.specs.TimeoutException;

/**
 * A growing set of Boolean clauses, solved by SAT4J. A literal is a variable number, starting at 1, or its negation.
 * Not thread-safe.
 */
final class Clauses {
    /**
     * The solver pauses after this many conflicts so that the budget can be checked. Unlike a timeout, a conflict limit
     * needs no SAT4J timer thread.
     */
    private static final int CONFLICTS_PER_SLICE = 1_000;

    private final ICDCL<?> solver = SolverFactory.newGlucose21();
    private final BitSet values;
    private final BudgetMeter meter;
    private int variables;
    private boolean contradictory;

    /** Creates an empty set of clauses. {@link #solve} starts from the assignment in {@code values} and updates it. */
    Clauses(BitSet values, BudgetMeter meter) {
        this.values = values;
        this.meter = meter;
        solver.getOrder().setPhaseSelectionStrategy(new CurrentValues(values));
    }

    /** Requires that at least one of the literals is false. */
    void forbid(int... literals) {
        meter.allocate(160 + literals.length * 8L);
        VecInt clause = new VecInt(literals.length);
        for (int literal : literals) {
            clause.push(-literal);
            if (Math.abs(literal) > variables) {
                variables = 2 * Math.abs(literal);
                solver.newVar(variables);
            }
        }
        try {
            solver.addClause(clause);
        } catch (ContradictionException e) {
            contradictory = true;
        }
    }

    /** Returns whether the clauses are satisfiable. */
    boolean solve() {
        while (!contradictory) {
            meter.checkTime();
            solver.setTimeoutOnConflicts(CONFLICTS_PER_SLICE);
            try {
                contradictory = !solver.isSatisfiable();
            } catch (TimeoutException e) {
                continue; // The solver resumes with the clauses that it has learned.
            }
            if (!contradictory) {
                for (int literal : solver.model()) {
                    values.set(Math.abs(literal), literal > 0);
                }
                return true;
            }
        }
        return false;
    }

    /** Makes the solver keep the current value of each variable unless a clause forces a change. */
    private record CurrentValues(BitSet values) implements IPhaseSelectionStrategy {
        @Override
        public int select(int variable) {
            return values.get(variable) ? LiteralsUtils.posLit(variable) : LiteralsUtils.negLit(variable);
        }

        @Override
        public void updateVar(int literal) {}

        @Override
        public void init(int length) {}

        @Override
        public void init(int variable, int literal) {}

        @Override
        public void assignLiteral(int literal) {}

        @Override
        public void updateVarAtDecisionLevel(int literal) {}
    }
}
