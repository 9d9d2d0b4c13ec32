package io.schism.checkers.txn;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import io.schism.checkers.spi.check.Harm;
import io.schism.checkers.spi.txn.IsolationDetails;
import io.schism.checkers.txn.AnomalyEvidence.Explainer;
import io.schism.checkers.txn.AnomalyEvidence.TransactionFormatter;
import io.schism.checkers.txn.TransactionTable.UnusableHistoryException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects anomalies and derives the check result. Counts every occurrence and keeps evidence for the first few of each
 * type. Not thread-safe.
 */
final class Anomalies {
    /** Pseudo-anomaly: the history has no dependencies or no reads to check. */
    static final String EMPTY = "empty-transaction-graph";
    /** Pseudo-anomaly: the search for a class of cycles reached its step limit. */
    static final String TIMEOUT = "cycle-search-timeout";

    /** The cycle of a write and a later read that misses it. */
    static final String MISSED_WRITE = "G-single-item-realtime";

    /** The number of occurrences per anomaly that get evidence. */
    private static final int MAX_EVIDENCE = 3;
    /**
     * The maximum number of edges to follow when searching one strongly connected component for one class of cycles,
     * such as G-single.
     */
    private static final long SEARCH_STEPS = 50_000_000;

    private static final Set<String> UNDECIDED = Set.of(EMPTY, TIMEOUT);

    private final String checker;
    private final IsolationOptions options;
    private final Map<String, Integer> counts = new TreeMap<>();
    private final Map<String, List<Supplier<Evidence>>> evidenceByAnomaly = new LinkedHashMap<>();
    private final List<String> violatedModels = new ArrayList<>();

    private List<Supplier<Evidence>> lostWrites = List.of();

    /** Finds the lost writes that violate the consistency model. */
    interface LostWrites {
        LostWrites NONE = (cycles, forbidden) -> new Found(List.of(), Set.of());

        /**
         * The lost writes of a history.
         *
         * @param writes the evidence for each of them
         * @param replaced the cycles that need no evidence of their own, because a lost write explains them
         */
        record Found(List<Supplier<Evidence>> writes, Set<DependencyCycle> replaced) {}

        /** Finds the lost writes, given the forbidden cycles of the history and the names of all forbidden anomalies. */
        Found find(List<DependencyCycle> cycles, Set<String> forbidden);
    }

    Anomalies(String checker, IsolationOptions options) {
        this.checker = checker;
        this.options = options;
    }

    /** Counts one occurrence of an anomaly. {@code evidence} is evaluated only if the result shows this occurrence. */
    void add(String anomaly, Supplier<Evidence> evidence) {
        counts.merge(anomaly, 1, Integer::sum);
        List<Supplier<Evidence>> kept = evidenceByAnomaly.computeIfAbsent(anomaly, name -> new ArrayList<>());
        if (kept.size() < MAX_EVIDENCE) {
            kept.add(evidence);
        }
    }

    /**
     * Infers the dependencies, searches them for cycles and returns the result. Anomalies found before the budget is
     * exhausted are still reported.
     *
     * @param inference adds the dependencies to {@code edges} and reports the non-cycle anomalies
     * @param edges receives the dependencies
     * @param explainer explains each dependency
     * @param search looks for a version order if the known dependencies show no violation
     * @param sources supplies the sources of the version order after the check, if the workload needs any
     */
    CheckResult check(
            TransactionFormatter transcript,
            Runnable inference,
            DependencyGraph.Builder edges,
            Explainer explainer,
            LostWrites losses,
            VersionOrderSearch search,
            Supplier<Optional<List<String>>> sources,
            BudgetMeter meter) {
        TransactionTable transactions = transcript.transactions();
        CycleFinder cycles;
        try {
            inference.run();
            cycles = new CycleFinder(edges.graph(), transactions, options.order(), meter);
            cycles.run(SEARCH_STEPS);
        } catch (UnusableHistoryException | BudgetExceededException cause) {
            return stoppedEarly(transactions, String.valueOf(cause.getMessage()));
        }
        addCycles(cycles.cycles(), new AnomalyEvidence(transcript), explainer, losses);
        Set<String> present = new TreeSet<>(counts.keySet());
        if ((!cycles.anyEdge() && !present.contains("G0")) || (present.isEmpty() && !transactions.anyRead())) {
            present.add(EMPTY);
        }
        if (cycles.timedOut()) {
            present.add(TIMEOUT);
        }
        if (!present.contains(EMPTY) && present.stream().noneMatch(options.forbidden()::contains)) {
            if (!options.uncheckedModels().isEmpty()) {
                return CheckResult.unknown(
                        checker,
                        "this checker cannot check " + String.join(", ", options.uncheckedModels())
                                + "; use a transactional model such as serializable or causal-cerone");
            }
            try {
                search.refute(meter).ifPresent(refutation -> {
                    add(VersionOrderSearch.ANOMALY, refutation::evidence);
                    present.add(VersionOrderSearch.ANOMALY);
                    violatedModels.addAll(refutation.models());
                });
            } catch (BudgetExceededException cause) {
                return CheckResult.unknown(checker, "no version order was found or ruled out: " + cause.getMessage());
            }
        }
        return result(transactions.count(), present, cycles.components(), cycles.largest(), sources.get(), "");
    }

    private void addCycles(
            List<DependencyCycle> cycles, AnomalyEvidence evidence, Explainer explainer, LostWrites losses) {
        Set<String> forbidden = options.forbidden();
        List<DependencyCycle> violations = cycles.stream()
                .filter(cycle -> forbidden.contains(cycle.anomaly()))
                .toList();
        boolean invalid = !violations.isEmpty() || counts.keySet().stream().anyMatch(forbidden::contains);
        LostWrites finder = invalid || forbidden.contains(MISSED_WRITE) ? losses : LostWrites.NONE;
        LostWrites.Found lost = finder.find(violations, forbidden);
        lostWrites = lost.writes();
        if (!invalid && !lostWrites.isEmpty()) {
            // The graph lacks this cycle if an element without an append hides the anti-dependency.
            counts.put(MISSED_WRITE, 1);
        }
        for (DependencyCycle cycle : cycles) {
            if (lost.replaced().contains(cycle)) {
                counts.merge(cycle.anomaly(), 1, Integer::sum);
            } else {
                add(cycle.anomaly(), () -> evidence.cycle(cycle, explainer));
            }
        }
    }

    /** Returns the result for a history that is known to have dependencies and no anomaly. */
    CheckResult none(long transactions) {
        return result((int) Math.min(transactions, Integer.MAX_VALUE), Set.of(), 0, 0, Optional.empty(), "");
    }

    private CheckResult stoppedEarly(TransactionTable transactions, String cause) {
        Set<String> present = new TreeSet<>(counts.keySet());
        if (present.stream().noneMatch(options.forbidden()::contains)) {
            return CheckResult.unknown(checker, cause);
        }
        return result(
                        transactions.count(),
                        present,
                        0,
                        0,
                        Optional.empty(),
                        " (the check stopped early: " + cause + ")")
                .withUnchecked(List.of(cause));
    }

    private CheckResult result(
            int transactions,
            Set<String> present,
            int components,
            int largest,
            Optional<List<String>> sources,
            String suffix) {
        Set<String> forbidden = options.forbidden();
        forbidden.add(VersionOrderSearch.ANOMALY);
        List<String> violations = present.stream().filter(forbidden::contains).toList();
        List<String> reported = present.stream()
                .filter(anomaly -> forbidden.contains(anomaly) || UNDECIDED.contains(anomaly))
                .toList();
        Lattice.Boundary boundary = reported.isEmpty()
                ? new Lattice.Boundary(List.of(), List.of())
                : Lattice.boundary(present, violatedModels);
        Verdict verdict = verdict(violations, reported);

        record Graph(int transactions, int components, int largestComponent, Optional<List<String>> sources) {}
        List<String> tolerated =
                present.stream().filter(anomaly -> !reported.contains(anomaly)).toList();
        List<Evidence> evidence = Harm.worstFirst(Stream.concat(
                        lostWrites.stream().limit(MAX_EVIDENCE),
                        violations.stream()
                                .flatMap(anomaly -> evidenceByAnomaly.getOrDefault(anomaly, List.of()).stream()))
                .map(Supplier::get)
                .toList());
        String reason = reason(verdict, evidence, reported, boundary) + suffix;
        return CheckResult.of(
                        checker, verdict, reason, new IsolationDetails(reported, boundary.not(), boundary.alsoNot()))
                .withDetails(new IsolationDetails.Found(tolerated, countsOf(present)))
                .withDetails(new Graph(transactions, components, largest, sources))
                .withEvidence(evidence)
                .withGuarantee("isolation", transactions);
    }

    private static Verdict verdict(List<String> violations, List<String> reported) {
        if (!violations.isEmpty()) {
            return Verdict.INVALID;
        }
        return reported.isEmpty() ? Verdict.VALID : Verdict.UNKNOWN;
    }

    private Map<String, Long> countsOf(Set<String> present) {
        Map<String, Long> found = new LinkedHashMap<>();
        for (String anomaly : present) {
            if (!UNDECIDED.contains(anomaly)) {
                found.put(anomaly, (long) counts.getOrDefault(anomaly, 0));
            }
        }
        if (!lostWrites.isEmpty()) {
            found.put(Anomaly.LOST_WRITE.id(), (long) lostWrites.size());
        }
        return found;
    }

    private String reason(Verdict verdict, List<Evidence> evidence, List<String> reported, Lattice.Boundary boundary) {
        return switch (verdict) {
            case VALID -> "no forbidden anomaly was found";
            case UNKNOWN ->
                reported.contains(EMPTY)
                        ? "nothing was checked because the history has no dependencies or no successful reads;"
                                + " a longer history with reads is needed"
                        : "the cycle search exceeded its step limit; check a shorter history";
            case INVALID -> describe(evidence, boundary);
        };
    }

    /** Describes the worst violation. Unless it is a lost write, the names of all anomalies precede it. */
    private String describe(List<Evidence> evidence, Lattice.Boundary boundary) {
        String worst = evidence.get(0).message();
        if (!lostWrites.isEmpty()) {
            int others = lostWrites.size() - 1;
            return others == 0 ? worst : worst + " (and " + Formats.count(others, "more lost write") + ")";
        }
        String names = evidence.stream()
                .map(violation -> violation.anomaly().id())
                .distinct()
                .collect(Collectors.joining(", "));
        String models = boundary.not().isEmpty() ? "" : " (violates " + String.join(", ", boundary.not()) + ")";
        return names + models + ": " + worst;
    }
}
