package io.schism.checkers.store;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.store.PendingViolation.Stage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The findings of one {@link Pass}: the first few violations of each anomaly, the number of the others, and whether
 * anything went unchecked because it lay outside the window. Not thread-safe.
 */
final class Violations {
    private final ViolationCollector collector;
    private final int evidencePerAnomaly;
    private final LongFunction<String> times;
    private final Map<Anomaly, List<PendingViolation>> kept = new LinkedHashMap<>();
    private final Map<Anomaly, Long> omitted = new HashMap<>();
    private boolean violated;
    private @Nullable String missed;

    Violations(String checker, Budget budget, LongFunction<String> times) {
        this.times = times;
        this.collector = new ViolationCollector(checker, budget);
        this.evidencePerAnomaly = budget.evidence();
    }

    /** Returns the time of an operation for a message, such as {@code " at 4.124 s"}. */
    String at(Operation operation) {
        return times.apply(operation.time());
    }

    /**
     * Returns the part of a real-time violation's message that says which node or client had already seen a revision
     * before the offending request was sent.
     */
    String alreadyReturned(Operation response, long revision) {
        return response.source() + " had already " + (response.node() == null ? "received" : "returned") + " revision "
                + revision + at(response) + ", before the request was sent";
    }

    /** Records a violation that no later operation can explain. */
    void add(PendingViolation violation) {
        violated = true;
        List<PendingViolation> first = kept.computeIfAbsent(violation.anomaly(), anomaly -> new ArrayList<>());
        first.add(violation);
        first.sort(PendingViolation.ORDER);
        if (first.size() > evidencePerAnomaly) {
            first.remove(evidencePerAnomaly);
            count(violation.anomaly(), 1);
        }
    }

    /** Returns whether a watch has been reported for delivering a revision out of order. */
    boolean deliveredOutOfOrder(long revision) {
        return kept.getOrDefault(Anomaly.EVENTS_OUT_OF_ORDER, List.of()).stream()
                .anyMatch(violation ->
                        Long.valueOf(revision).equals(violation.details().get("revision")));
    }

    /** Counts further violations of an anomaly of which at least one is {@linkplain #add added}. */
    void count(Anomaly anomaly, long more) {
        omitted.merge(anomaly, more, Long::sum);
    }

    /** Records that a violation is certain and will be {@linkplain #add added} before the report. */
    void markViolated() {
        violated = true;
    }

    boolean violated() {
        return violated;
    }

    int evidencePerAnomaly() {
        return evidencePerAnomaly;
    }

    GuaranteeTally guarantee(String id) {
        return collector.guarantee(id);
    }

    void malformed(Operation operation, String problem) {
        collector.malformed(operation, problem);
    }

    /** Returns whether a malformed operation has ruled out a valid result. */
    boolean inconclusive() {
        return collector.inconclusive();
    }

    /** Records that a check was skipped because it needs something that has left the window. */
    void miss(String what) {
        if (missed == null) {
            missed = what;
        }
    }

    /** Returns the first thing that was needed after it had left the window, or null. */
    @Nullable String missed() {
        return missed;
    }

    /** Calls {@link PendingViolation#capture} on all violations. */
    void capture(ChangeLog log, long newFloor) {
        kept.values().forEach(all -> all.forEach(violation -> violation.capture(log, newFloor)));
    }

    /**
     * Reads the evidence from the archive and returns a collector with all violations. Call once.
     *
     * @param gapCheck adds further violations, which are reported between those of the log and those of responses
     */
    ViolationCollector report(ChangeLog log, HistoryArchive archive, Consumer<ViolationCollector> gapCheck) {
        capture(log, Long.MAX_VALUE);
        List<PendingViolation> all = kept.values().stream()
                .flatMap(List::stream)
                .sorted(PendingViolation.ORDER)
                .toList();
        Map<Long, Operation> operations = archive.operations(
                all.stream().flatMap(each -> each.witnesses().indexes()).toList());
        Consumer<PendingViolation> add = each ->
                collector.add(each.anomaly(), each.message(), each.witnesses().operations(operations), each.details());
        all.stream().filter(each -> each.stage().compareTo(Stage.RESPONSE) < 0).forEach(add);
        gapCheck.accept(collector);
        all.stream().filter(each -> each.stage().compareTo(Stage.RESPONSE) >= 0).forEach(add);
        omitted.forEach((anomaly, count) -> {
            for (long i = 0; i < count; i++) {
                collector.increment(anomaly);
            }
        });
        return collector;
    }
}
