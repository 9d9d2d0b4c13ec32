package io.schism.checkers.txn;

import static io.schism.checkers.txn.TransactionTable.ABSENT;

import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.txn.Dependency.Kind;
import io.schism.checkers.txn.DependencyCycle.Order;
import io.schism.checkers.txn.IsolationLevel.Rule;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.carrotsearch.hppc.IntArrayList;
import shaded.schism.com.carrotsearch.hppc.LongIntHashMap;

/**
 * Decides whether some version order satisfies an {@link IsolationLevel}. Single use, not thread-safe.
 *
 * <p>A polygraph (Papadimitriou, 1979) has known edges and, for every two versions of a key, a choice between two sets
 * of edges. Under snapshot isolation a transaction has one vertex for its start and one for its commit. The number of
 * choices is quadratic, so they are created lazily:
 *
 * <ol>
 *   <li>Sort the known edges topologically, close to the order of completion.
 *   <li>{@link SerialExecution} the transactions in that order. If every read is legal, this is the version order.
 *   <li>Create a variable for each pair of versions involved in an illegal read, and add the edges for one of the two
 *       orders of that pair. If those edges close a cycle with known edges, the opposite order becomes known. This is
 *       the pruning of Cobra (Tan et al., OSDI 2020) and PolySI (Huang et al., VLDB 2023).
 *   <li>Turn every cycle into a clause. If both orders of a pair close a cycle, ask the SAT solver for a new
 *       assignment. If the clauses are unsatisfiable, there is no version order.
 * </ol>
 */
final class Polygraph {
    /** A cycle that the isolation level forbids. It exists whenever the SAT literals of all its edges are true. */
    record Conflict(List<Dependency> cycle) {
        int[] literals() {
            return cycle.stream()
                    .mapToInt(Dependency::literal)
                    .filter(literal -> literal != 0)
                    .distinct()
                    .toArray();
        }
    }

    private final CommittedTransactions observed;
    private final IsolationLevel level;
    private final Accesses accesses;
    private final BudgetMeter meter;
    private final @Nullable List<Conflict> proof;
    private final int count;
    private final int firstInvocation;

    /** The edges of the graph, indexed by the edge numbers that {@link #order} assigns. */
    private final List<Dependency> edges = new ArrayList<>();
    /** Variable {@code v} is true if version {@code lower[v]} precedes version {@code higher[v]}. */
    private final IntArrayList lower = new IntArrayList(16);

    private final IntArrayList higher = new IntArrayList(16);
    private final LongIntHashMap variables = new LongIntHashMap();
    private final BitSet values = new BitSet();
    private final BitSet pruned = new BitSet();
    private final Clauses clauses;
    private final List<Dependency> known;
    private final TopologicalOrder order;
    private boolean needsSolver;

    /**
     * Creates a polygraph with the edges that hold in every version order. If {@code proof} is not null, {@link #solve}
     * adds every forbidden cycle that it finds to that list.
     */
    Polygraph(CommittedTransactions observed, IsolationLevel level, BudgetMeter meter, @Nullable List<Conflict> proof) {
        this.observed = observed;
        this.level = level;
        this.meter = meter;
        this.proof = proof;
        accesses = new Accesses(observed, meter);
        count = accesses.transactions;
        firstInvocation = level.rule() == Rule.SNAPSHOT ? 2 * count : count;
        clauses = new Clauses(values, meter);
        lower.add(0);
        higher.add(0);
        known = knownEdges();
        meter.allocate(known.size() * 40L);
        order = new TopologicalOrder(guess(), meter);
    }

    /** Returns whether a version order exists. */
    boolean solve() {
        if (!known.stream().allMatch(this::add)) {
            return false;
        }
        SerialExecution replay = new SerialExecution(this, accesses, order, level, observed.lists(), meter);
        while (!replay.isLegal()) {
            if (needsSolver) {
                if (!clauses.solve()) {
                    return false;
                }
                applyAssignment();
            }
        }
        return true;
    }

    private List<Dependency> knownEdges() {
        TransactionTable table = observed.table();
        int[] members = observed.members();
        List<Dependency> all = new ArrayList<>();
        Map<Integer, Integer> lastOfProcess = new HashMap<>();
        for (int t = 0; t < count; t++) {
            meter.work(8);
            for (int read = accesses.firstRead[t]; read < accesses.firstRead[t + 1]; read++) {
                int version = accesses.returned(read);
                if (!accesses.initial(version)) {
                    all.add(new Dependency(Kind.WR, accesses.writer(version), t, version, 0));
                }
            }
            if (level.rule() == Rule.SNAPSHOT) {
                all.add(new Dependency(Kind.RUNS, t, t, 0, 0));
            }
            if (level.order() == Order.PROCESS) {
                int process = table.process()[members[t]];
                Integer previous = table.ok(members[t]) ? lastOfProcess.put(process, t) : lastOfProcess.get(process);
                if (previous != null) {
                    all.add(new Dependency(Kind.PROCESS, previous, t, 0, 0));
                }
            } else if (level.order() == Order.REALTIME) {
                all.add(new Dependency(Kind.INVOKED, t, t, 0, 0));
                if (t > 0) {
                    all.add(new Dependency(Kind.NEXT_INVOCATION, t - 1, t, 0, 0));
                }
                int found = Arrays.binarySearch(members, table.after()[members[t]]);
                int next = found < 0 ? -found - 1 : found;
                if (next < count) {
                    all.add(new Dependency(Kind.COMPLETED, t, next, 0, 0));
                }
            }
        }
        for (int index = 0; index < observed.chains().size(); index++) {
            int previous = Accesses.NONE;
            for (int writer : observed.chains().get(index).writers()) {
                int t = Arrays.binarySearch(members, writer);
                if (t >= 0 && previous >= 0 && t != previous) {
                    all.add(new Dependency(Kind.KNOWN_WW, previous, t, index, 0));
                }
                previous = t < 0 ? previous : t;
            }
        }
        return all;
    }

    /**
     * Returns the initial order of the vertices. It guesses that writers commit in completion order, and that read-only
     * transactions run as early as they can.
     */
    private int[] guess() {
        int[] deadline = new int[firstInvocation + (level.order() == Order.REALTIME ? count : 0)];
        Arrays.fill(deadline, Integer.MAX_VALUE);
        for (int t = 0; t < count; t++) {
            int member = observed.members()[t];
            if (observed.table().ok(member)) {
                deadline[t] = observed.table().completion()[member];
            }
        }
        DependencyGraph.Builder graph = new DependencyGraph.Builder(deadline.length, meter);
        for (Dependency edge : known) {
            graph.add(source(edge), target(edge), DependencyGraph.FROM_HUB);
        }
        return TopologicalOrder.guess(
                graph.graph(), deadline, v -> v >= firstInvocation || accesses.readOnly(v % count), meter);
    }

    /**
     * Returns the vertex at which a transaction starts and reads. Its commit vertex is the transaction's own number.
     */
    int start(int transaction) {
        return level.rule() == Rule.SNAPSHOT ? count + transaction : transaction;
    }

    private int source(Dependency edge) {
        return switch (edge.kind()) {
            case RW, RUNS -> start(edge.from());
            case NEXT_INVOCATION, INVOKED -> firstInvocation + edge.from();
            case WR, WW, KNOWN_WW, PROCESS, COMPLETED -> edge.from();
        };
    }

    private int target(Dependency edge) {
        return switch (edge.kind()) {
            case RW, RUNS -> edge.to();
            case NEXT_INVOCATION, COMPLETED -> firstInvocation + edge.to();
            case WW, KNOWN_WW -> level.ordersWriters() ? start(edge.to()) : edge.to();
            case WR, PROCESS, INVOKED -> start(edge.to());
        };
    }

    /**
     * Returns the literal for "version {@code earlier} precedes version {@code later}". If the pair has no variable
     * yet, creates one and tries that order first.
     */
    int literal(int earlier, int later) {
        int low = Math.min(earlier, later);
        int high = Math.max(earlier, later);
        long pair = ((long) low << 32) | high;
        int variable = variables.getOrDefault(pair, ABSENT);
        if (variable == ABSENT) {
            meter.allocate(128);
            variable = lower.size();
            variables.put(pair, variable);
            lower.add(low);
            higher.add(high);
            values.set(variable, earlier == low);
            if (accesses.initial(low)) {
                pruned.set(variable);
                clauses.forbid(-variable);
            }
            decide(variable);
        }
        return earlier == low ? variable : -variable;
    }

    int earlier(int literal) {
        return literal > 0 ? lower.get(literal) : higher.get(-literal);
    }

    int later(int literal) {
        return earlier(-literal);
    }

    Accesses accesses() {
        return accesses;
    }

    private void applyAssignment() {
        needsSolver = false;
        truncate(known.size());
        IntStream open = IntStream.range(1, lower.size()).filter(variable -> !pruned.get(variable));
        for (int variable : IntStream.concat(pruned.stream(), open).toArray()) {
            decide(variable);
        }
    }

    /**
     * Adds the edges implied by the order of two versions that a SAT variable currently selects. If they close a cycle,
     * tries the opposite order.
     */
    private void decide(int variable) {
        int literal = values.get(variable) ? variable : -variable;
        boolean fixed = pruned.get(variable);
        if (assume(literal)) {
            return;
        }
        if (!fixed && assume(-literal)) {
            values.flip(variable);
        } else {
            needsSolver = true;
        }
    }

    private boolean assume(int literal) {
        int version = earlier(literal);
        int overwriter = accesses.writer(later(literal));
        int before = edges.size();
        boolean acyclic = accesses.initial(version)
                || add(new Dependency(Kind.WW, accesses.writer(version), overwriter, version, literal));
        if (level.rule() == Rule.SERIAL || level.rule() == Rule.SNAPSHOT) {
            for (int reader : accesses.readers(version)) {
                acyclic = acyclic
                        && (reader == overwriter || add(new Dependency(Kind.RW, reader, overwriter, version, literal)));
            }
        }
        if (!acyclic) {
            truncate(before);
        }
        return acyclic;
    }

    private boolean add(Dependency edge) {
        int[] path = order.add(source(edge), target(edge), number -> certain(edges.get(number)));
        if (path == null) {
            edges.add(edge);
            return true;
        }
        List<Dependency> cycle = new ArrayList<>(List.of(edge));
        Arrays.stream(path).mapToObj(edges::get).forEach(cycle::add);
        learn(new Conflict(cycle));
        if (cycle.stream().allMatch(other -> other.literal() == edge.literal() || certain(other))) {
            pruned.set(Math.abs(edge.literal()), edge.literal() != 0);
        }
        return false;
    }

    private boolean certain(Dependency edge) {
        return edge.literal() == 0 || pruned.get(Math.abs(edge.literal()));
    }

    /**
     * Forbids a cycle that {@link SerialExecution} found. Such a cycle includes an anti-dependency that this graph does
     * not store, so adding edges cannot detect it.
     */
    void reject(Conflict conflict) {
        learn(conflict);
        needsSolver = true;
    }

    private void learn(Conflict conflict) {
        clauses.forbid(conflict.literals());
        if (proof != null) {
            proof.add(conflict);
        }
    }

    private void truncate(int size) {
        order.truncate(size);
        edges.subList(size, edges.size()).clear();
    }
}
