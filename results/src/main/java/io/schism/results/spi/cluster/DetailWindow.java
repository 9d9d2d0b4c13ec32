package io.schism.results.spi.cluster;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.results.spi.cluster.Diagram.Span;
import io.schism.results.spi.run.RunRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * The part of a run that its report shows in detail, which bounds the size of the report: everything of a short run,
 * and otherwise the time around the violation that it draws, or the end if there is none. Immutable.
 */
public final class DetailWindow {
    private static final int MAX_FAULTS = 250;
    private static final int MAX_PROBLEMS = 50;
    private static final int MAX_STALLS = 100;
    private static final int MAX_SPANS = 6_000;

    /** The jump in history indexes that separates two windows of an excerpt. */
    private static final int WINDOW_GAP = 2_000;

    private final RunRecord run;
    private final long center;
    private final Set<Long> listed = new HashSet<>();
    private final List<long[]> callRanges = new ArrayList<>();
    private long from = 0;
    private long to = Long.MAX_VALUE;

    private DetailWindow(RunRecord run) {
        this.run = run;
        this.center = RunDiagram.violationTime(run).orElse(run.activity().end());
        listFaults();
        findCallRanges();
    }

    /** Returns the focus of a run's report. */
    public static DetailWindow of(RunRecord run) {
        return new DetailWindow(run);
    }

    private void listFaults() {
        if (run.faults().size() <= MAX_FAULTS + MAX_PROBLEMS) {
            run.faults().forEach(fault -> listed.add(fault.id()));
            return;
        }
        List<FaultPeriod> begun =
                run.faults().stream().filter(fault -> fault.begun() != null).toList();
        List<FaultPeriod> nearest = nearest(begun, FaultPeriod::start, MAX_FAULTS);
        nearest.forEach(fault -> listed.add(fault.id()));
        for (FaultPeriod fault : begun) {
            long start = fault.start();
            if (!listed.contains(fault.id())) {
                from = start < center ? Math.max(from, start) : from;
                to = start < center ? to : Math.min(to, start);
            }
        }
        run.faults().stream()
                .filter(fault -> !fault.problem().isEmpty() || (fault.begun() != null && !fault.verified()))
                .limit(MAX_PROBLEMS)
                .forEach(fault -> listed.add(fault.id()));
    }

    private void findCallRanges() {
        long previous = Long.MIN_VALUE / 2;
        for (Operation operation : run.isExcerpt() ? run.history().operations() : List.<Operation>of()) {
            if (operation.ofClient()) {
                if (operation.index() - previous > WINDOW_GAP) {
                    callRanges.add(new long[] {operation.time(), operation.time()});
                }
                callRanges.getLast()[1] = operation.time();
                previous = operation.index();
            }
        }
    }

    /** Returns the faults that are shown individually, ordered by id. */
    public List<FaultPeriod> faults() {
        return run.faults().stream()
                .filter(fault -> listed.contains(fault.id()))
                .toList();
    }

    /** Returns the faults that are not shown individually. */
    public List<FaultPeriod> omitted() {
        return run.faults().stream()
                .filter(fault -> !listed.contains(fault.id()))
                .toList();
    }

    /** Returns the stalls of the harness that are shown. */
    public List<FaultPeriod> stalls() {
        return nearest(run.stalls(), stall -> Objects.requireNonNullElse(stall.begun(), 0L), MAX_STALLS);
    }

    /** Returns a sentence that says which faults are listed, or an empty string if all are. */
    public String describeOmitted() {
        return listed.size() == run.faults().size()
                ? ""
                : "The table lists " + Formats.count(listed.size()) + " of "
                        + Formats.count(run.faults().size(), "fault") + ": those " + where()
                        + ", and the first that had a problem. faults.jsonl has all.";
    }

    /** Returns the roles of one node that are shown. */
    List<Span> spans(List<Span> all) {
        return nearest(
                all.stream()
                        .filter(span -> span.to() >= from && span.from() <= to)
                        .toList(),
                Span::from,
                MAX_SPANS / Math.max(1, run.info().nodes().size()));
    }

    /** Returns the time ranges that an excerpt covers; empty if the history is complete. */
    List<long[]> callRanges() {
        return List.copyOf(callRanges);
    }

    boolean hasCallsAt(long time) {
        return !run.isExcerpt() || callRanges.stream().anyMatch(range -> range[0] <= time && time <= range[1]);
    }

    /** Returns sentences that say what the cluster timeline omits, or an empty string if it omits nothing. */
    String describeExtent() {
        List<String> sentences = new ArrayList<>();
        if (from > 0 || to < Long.MAX_VALUE) {
            sentences.add("Roles and faults are drawn from " + Formats.duration(from) + " to "
                    + Formats.duration(Math.min(to, run.activity().end())) + ".");
        }
        if (run.isExcerpt()) {
            sentences.add("The run is long, so single operations are drawn only " + where() + ".");
        }
        return String.join(" ", sentences);
    }

    private String where() {
        return center == run.activity().end() ? "at the end of the run" : "around the violation";
    }

    /** Returns the items that are closest to the center, in their original order. */
    private <T> List<T> nearest(List<T> items, ToLongFunction<T> time, int limit) {
        if (items.size() <= limit) {
            return items;
        }
        Set<T> kept = new HashSet<>(items.stream()
                .sorted(Comparator.comparingLong(item -> Math.abs(time.applyAsLong(item) - center)))
                .limit(limit)
                .toList());
        return items.stream().filter(kept::contains).toList();
    }
}
