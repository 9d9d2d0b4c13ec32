package io.schism.checkers.set;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Findings;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Literal;
import io.schism.checkers.history.Operation;
import io.schism.checkers.set.ElementTracker.Element;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What was added is there, at every read: follows each element of a set through all {@code ok} reads.
 *
 * <p>Operations: {@code add} with an element (any value but null), each added once unless {@link #withRepeats} allows it; {@code read}, {@code ok}
 * with the list of all elements, or null for none, as a set reads that nobody has touched. Each key is a set of its own. An element is <em>known</em> from the moment its add completed {@code ok} or a read that saw it
 * completed. Anomalies:
 * <ul>
 *   <li>{@code lost}: known, and missing in a read that began after that and after the end of the last read which saw it;
 *   <li>{@code stale}: known, missing in a read that began after that, but seen again; a violation only where the set must be linearizable;
 *   <li>{@code duplicated}: twice in one read;
 *   <li>{@code unexpected}: read, but nobody had tried to add it by then, or the add failed.
 * </ul>
 *
 * <p>An {@code info} add may appear at any time or never. Elements that no read could have missed are {@code neverRead}. The latencies (of
 * staleness, from known to the last read that missed the element; of loss, from known to the last read that saw it) are in
 * milliseconds. Time is that of the reads themselves, elements × reads; ignores the time budget.
 */
public final class SetFull implements Checker {
    private static final String NAME = "set-full";
    private static final Set<String> OPERATIONS = Set.of("add", "read");
    private static final double[] QUANTILES = {0, 0.5, 0.95, 0.99, 1};

    private final boolean linearizable;
    private final Set<Object> initial;
    private final boolean repeats;

    /**
     * A checker for sets that begin empty.
     *
     * @param linearizable whether a stale read is a violation
     */
    public SetFull(boolean linearizable) {
        this(linearizable, Set.of());
    }

    /**
     * A checker.
     *
     * @param linearizable whether a stale read is a violation
     * @param initial what every set held before the first add
     */
    public SetFull(boolean linearizable, Set<Object> initial) {
        this(linearizable, initial, false);
    }

    private SetFull(boolean linearizable, Set<Object> initial, boolean repeats) {
        this.linearizable = linearizable;
        this.initial = Set.copyOf(initial);
        this.repeats = repeats;
    }

    /** The same for histories that add elements again; each is followed from its first addition, and a set still has it once. */
    public SetFull withRepeats() {
        return new SetFull(linearizable, initial, true);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        Findings findings = new Findings(NAME, budget);
        Map<@Nullable Object, ElementTracker> trackers = new LinkedHashMap<>();
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            findings.foreign(history, i, OPERATIONS);
            if (operation.ofClient()) {
                trackers.computeIfAbsent(
                                operation.key(), key -> new ElementTracker(history, initial, repeats, findings))
                        .take(i, operation);
            }
        }
        Outcomes outcomes = new Outcomes(history, findings, linearizable);
        trackers.values().forEach(tracker -> tracker.elements().forEach(outcomes::judge));
        boolean anyRead = trackers.values().stream().anyMatch(ElementTracker::anyRead);
        String nothing = !anyRead
                ? "the set was never read"
                : outcomes.stable() == 0 ? "no read saw an element that was added" : null;
        return findings.result(
                outcomes.details(),
                nothing,
                "all " + outcomes.stable() + " elements that were read stayed"
                        + (outcomes.stale() == 0 ? "" : "; " + outcomes.stale() + " were missing for a while"));
    }

    /** What became of each element, with latencies. Not thread-safe. */
    static final class Outcomes {
        private static final double NANOS = 1e6;

        private final History history;
        private final Findings findings;
        private final boolean linearizable;
        private final List<Double> stableLatencies = new ArrayList<>();
        private final List<Double> lostLatencies = new ArrayList<>();
        private long attempted;
        private long stable;
        private long stale;
        private long neverRead;

        Outcomes(History history, Findings findings, boolean linearizable) {
            this.history = history;
            this.findings = findings;
            this.linearizable = linearizable;
        }

        long stable() {
            return stable;
        }

        long stale() {
            return stale;
        }

        void judge(Element element) {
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
            stableLatencies.add(element.missed() ? latency(element.known, element.lastAbsentBegan) : 0.0);
            if (element.missed()) {
                stale++;
                if (linearizable) {
                    stale(element);
                }
            }
        }

        private void lost(Element element) {
            boolean seen = element.lastPresent != History.NONE;
            double latency = seen ? latency(element.known, element.lastPresent) : 0.0;
            lostLatencies.add(latency);
            findings.add(
                    "lost",
                    "element " + Literal.of(element.value) + " was " + howKnown(element) + ", but process "
                            + history.get(element.lastAbsent).process()
                            + ", which began to read after that, did not find it"
                            + (seen ? ", and no later read found it" : ""),
                    evidence(element),
                    details(element, latency));
        }

        private void stale(Element element) {
            double latency = latency(element.known, element.lastAbsentBegan);
            findings.add(
                    "stale",
                    "element " + Literal.of(element.value) + " was " + howKnown(element) + ", but process "
                            + history.get(element.lastAbsent).process()
                            + ", which began to read after that, did not find it, though it was there later",
                    evidence(element),
                    details(element, latency));
        }

        private Map<String, @Nullable Object> details(Element element, double latency) {
            Map<String, @Nullable Object> details = new LinkedHashMap<>();
            details.put("element", element.value);
            details.put("latencyMs", latency);
            details.put("failing", history.get(element.lastAbsent).index());
            return details;
        }

        private String howKnown(Element element) {
            if (element.initial()) {
                return "there from the start";
            }
            Operation known = history.get(element.known);
            return known.f().equals("add")
                    ? "added by process " + known.process()
                    : "seen by process " + known.process() + " in its read";
        }

        private List<Operation> evidence(Element element) {
            return IntStream.of(element.added, element.known, element.lastPresent, element.lastAbsent)
                    .filter(position -> position != History.NONE)
                    .flatMap(position -> IntStream.of(position, history.pairOf(position)))
                    .filter(position -> position != History.NONE)
                    .sorted()
                    .distinct()
                    .mapToObj(position -> shown(element, position))
                    .toList();
        }

        private Operation shown(Element element, int position) {
            Operation operation = history.get(position);
            return operation.f().equals("read") ? ShortRead.of(operation, element.value) : operation;
        }

        /** Milliseconds between two positions; 0 where the history has no times. */
        private double latency(int from, int to) {
            long since = from == History.NONE ? 0 : history.get(from).time();
            return Math.max(0, history.get(to).time() - since) / NANOS;
        }

        Map<String, @Nullable Object> details() {
            Map<String, @Nullable Object> details = new LinkedHashMap<>();
            details.put("attempted", attempted);
            details.put("stable", stable);
            details.put("stale", stale);
            details.put("lost", findings.count("lost"));
            details.put("duplicated", findings.count("duplicated"));
            details.put("unexpected", findings.count("unexpected"));
            details.put("neverRead", neverRead);
            details.put("stableLatenciesMs", distribution(stableLatencies));
            details.put("lostLatenciesMs", distribution(lostLatencies));
            return details;
        }

        private static Map<String, @Nullable Object> distribution(List<Double> latencies) {
            Map<String, @Nullable Object> distribution = new LinkedHashMap<>();
            Collections.sort(latencies);
            for (double quantile : latencies.isEmpty() ? new double[0] : QUANTILES) {
                int place = Math.min(latencies.size() - 1, (int) (latencies.size() * quantile));
                distribution.put(String.valueOf(quantile), latencies.get(place));
            }
            return distribution;
        }
    }
}
