package io.schism.checkers.spi.set;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.OperationLabel;
import io.schism.checkers.spi.check.PairedCheck;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.Literal;
import io.schism.checkers.spi.history.OperationPair;
import io.schism.checkers.spi.set.ElementTracker.Element;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks each element of a set across all {@code ok} reads, and checks that no element is lost.
 *
 * <p>Operations: {@code add} is invoked with a non-null element, which must be unique unless {@link #withRepeats} is
 * used. {@code read} returns the list of all elements, or null for an empty set. Each key is a separate set. An element
 * is <em>known</em> once its add, or a read that returned it, has completed {@code ok}. Anomalies:
 * <ul>
 *   <li>{@code lost}: missing from a read that was invoked after the element was known and after every read that
 *       returned the element had completed;
 *   <li>{@code stale}: missing from a read that was invoked after the element was known, but not lost; a violation only
 *       if the set must be linearizable;
 *   <li>{@code duplicated}: returned twice by one read;
 *   <li>{@code unexpected}: returned before its add was invoked, or although its add failed.
 * </ul>
 *
 * <p>An indeterminate add may take effect at any time, or never. Elements that are neither read nor lost count as
 * {@code neverRead}. Latencies are in milliseconds, from when an element became known to the last read that missed it
 * (stable latency) or returned it (lost latency). Takes O(elements × reads) time and ignores the time budget.
 * Incremental; retains a few calls per element, but not the results of reads.
 */
public final class SetFull implements IncrementalChecker {
    private static final String NAME = "set-full";
    private static final Set<String> OPERATIONS = Set.of("add", "read");
    private static final double[] QUANTILES = {0, 0.5, 0.95, 0.99, 1};

    private final boolean linearizable;
    private final Set<Object> initial;
    private final boolean repeats;

    /**
     * Creates a checker for initially empty sets.
     *
     * @param linearizable whether a stale read is a violation
     */
    public SetFull(boolean linearizable) {
        this(linearizable, Set.of());
    }

    /**
     * Creates a checker.
     *
     * @param linearizable whether a stale read is a violation
     * @param initial the initial elements of every set
     */
    public SetFull(boolean linearizable, Set<Object> initial) {
        this(linearizable, initial, false);
    }

    private SetFull(boolean linearizable, Set<Object> initial, boolean repeats) {
        this.linearizable = linearizable;
        this.initial = Set.copyOf(initial);
        this.repeats = repeats;
    }

    /**
     * Returns a checker that allows adding an element repeatedly. The element is tracked from its first add, and a read
     * must still return it at most once.
     */
    public SetFull withRepeats() {
        return new SetFull(linearizable, initial, true);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        return new Check(budget, archive);
    }

    private final class Check extends PairedCheck {
        private final HistoryArchive archive;
        private final Map<@Nullable Object, ElementTracker> trackers = new LinkedHashMap<>();

        Check(Budget budget, HistoryArchive archive) {
            super(new ViolationCollector(NAME, budget));
            this.archive = archive;
        }

        @Override
        protected void step(Operation operation, OperationPair call) {
            findings.unsupported(call, OPERATIONS);
            if (findings.inDoubt() && findings.violated()) {
                return; // Later reads would replace the evidence of the violation.
            }
            trackers.computeIfAbsent(
                            operation.key(), key -> new ElementTracker(initial, repeats, linearizable, findings))
                    .accept(operation, call);
        }

        @Override
        protected CheckResult result() {
            Outcomes outcomes = new Outcomes(archive, findings, linearizable);
            trackers.values().forEach(tracker -> tracker.elements().forEach(outcomes::classify));
            boolean anyRead = trackers.values().stream().anyMatch(ElementTracker::anyRead);
            String unknownReason = !anyRead
                    ? "no read of the set succeeded"
                    : outcomes.stable() == 0 ? "no read returned an added element" : null;
            findings.guarantee("no-lost-element").checked(outcomes.stable() + findings.count(Anomaly.LOST_ELEMENT));
            return findings.result(
                    outcomes.details(),
                    unknownReason,
                    Formats.count(outcomes.stable(), "stable element") + ", none lost"
                            + (outcomes.stale() == 0
                                    ? ""
                                    : "; stale reads missed " + Formats.count(outcomes.stale(), "element")));
        }
    }

    /** Classifies elements as stable, stale, lost or never read, and collects their latencies. Not thread-safe. */
    static final class Outcomes {
        private static final double NANOS = 1e6;

        private final HistoryArchive archive;
        private final ViolationCollector findings;
        private final boolean linearizable;
        private final List<Double> stableLatencies = new ArrayList<>();
        private final List<Double> lostLatencies = new ArrayList<>();
        private long attempted;
        private long stable;
        private long stale;
        private long neverRead;

        Outcomes(HistoryArchive archive, ViolationCollector findings, boolean linearizable) {
            this.archive = archive;
            this.findings = findings;
            this.linearizable = linearizable;
        }

        long stable() {
            return stable;
        }

        long stale() {
            return stale;
        }

        void classify(Element element) {
            attempted++;
            if (element.lost()) {
                lost(element);
                return;
            }
            if (!element.stable()) {
                neverRead++;
                return;
            }
            stable++;
            stableLatencies.add(
                    element.missed() ? latency(element.known, miss(element).invocation()) : 0.0);
            if (element.missed()) {
                stale++;
                if (linearizable) {
                    stale(element);
                }
            }
        }

        private void lost(Element element) {
            OperationPair seen = element.lastPresent;
            double latency = seen == null ? 0.0 : latency(element.known, seen.response());
            lostLatencies.add(latency);
            findings.add(
                    Anomaly.LOST_ELEMENT,
                    "Lost element: " + describeMiss(element) + (seen != null ? "; no later read returned it" : ""),
                    evidence(Anomaly.LOST_ELEMENT, element),
                    details(element, latency));
        }

        private void stale(Element element) {
            double latency = latency(element.known, miss(element).invocation());
            findings.add(
                    Anomaly.STALE_ELEMENT,
                    "Stale read: " + describeMiss(element) + "; a concurrent or later read returned it",
                    evidence(Anomaly.STALE_ELEMENT, element),
                    details(element, latency));
        }

        private Miss details(Element element, double latency) {
            return new Miss(element.value, latency, miss(element).response().index());
        }

        private String describeMiss(Element element) {
            return OperationLabel.of(miss(element).response()) + " did not return " + Literal.of(element.value)
                    + ", although " + howKnown(element);
        }

        private String howKnown(Element element) {
            if (element.known == null) {
                return "it was in the initial set";
            }
            Operation known = element.known.response();
            return OperationLabel.of(known) + " had already "
                    + (known.f().equals("add") ? "acknowledged it" : "returned it");
        }

        private static OperationPair miss(Element element) {
            return Objects.requireNonNull(element.lastAbsent);
        }

        /** Returns the calls of an element. The results of its reads come from the archive if they will be shown. */
        private List<Operation> evidence(Anomaly anomaly, Element element) {
            List<Operation> operations = Stream.of(
                            element.added, element.known, element.lastPresent, element.lastAbsent)
                    .flatMap(call -> call == null ? Stream.empty() : call.operations().stream())
                    .toList();
            if (!findings.keepsEvidence(anomaly)) {
                return operations;
            }
            Map<Long, Operation> archived =
                    archive.operations(operations.stream().map(Operation::index).toList());
            return operations.stream()
                    .map(operation -> archived.getOrDefault(operation.index(), operation))
                    .map(operation -> operation.f().equals("read") ? ShortRead.of(operation, element.value) : operation)
                    .toList();
        }

        /** Returns the milliseconds from a completion, or from the start, to an operation; 0 without timestamps. */
        private static double latency(@Nullable OperationPair from, Operation to) {
            long since = from == null ? 0 : from.response().time();
            return Math.max(0, to.time() - since) / NANOS;
        }

        Details details() {
            return new Details(
                    attempted,
                    stable,
                    stale,
                    findings.count(Anomaly.LOST_ELEMENT),
                    findings.count(Anomaly.of("duplicated")),
                    findings.count(Anomaly.of("unexpected")),
                    neverRead,
                    distribution(stableLatencies),
                    distribution(lostLatencies));
        }

        private static Map<String, Double> distribution(List<Double> latencies) {
            Map<String, Double> distribution = new LinkedHashMap<>();
            Collections.sort(latencies);
            for (double quantile : latencies.isEmpty() ? new double[0] : QUANTILES) {
                int rank = Math.min(latencies.size() - 1, (int) (latencies.size() * quantile));
                distribution.put(String.valueOf(quantile), latencies.get(rank));
            }
            return distribution;
        }
    }

    private record Miss(@Nullable Object element, double latencyMs, long failing) {}

    /** The details of a result: the number of elements by outcome, and latencies by quantile, such as {@code 0.95}. */
    public record Details(
            long attempted,
            long stable,
            long stale,
            long lost,
            long duplicated,
            long unexpected,
            long neverRead,
            Map<String, Double> stableLatenciesMs,
            Map<String, Double> lostLatenciesMs) {}
}
