package io.schism.maelstrom.internal;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.Exemption;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.FaultTimeline;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Checks that a minimum percentage of requests succeeded, even during faults.
 *
 * @param minPercent required success rate, in percent
 * @param blockedRequests number of requests that an injected fault blocked; these are excluded from the rate
 */
record SuccessRateChecker(double minPercent, long blockedRequests) implements Checker {
    private static final ExemptionRule BLOCKED =
            new ExemptionRule("blocked-request", "a fault or a stall of the harness kept the request from its node");

    @Override
    public String name() {
        return "success-share";
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        long succeeded = history.operations().stream()
                .filter(operation -> operation.ofClient() && operation.type() == Operation.Type.OK)
                .count();
        long total = Math.max(succeeded, history.invocations() - blockedRequests - lostToStalls(history));
        GuaranteeTally rate = new GuaranteeTally("success-rate");
        rate.checked(total);
        rate.excuse(BLOCKED.between(0, Exemption.OPEN), history.invocations() - total);
        double percent = total == 0 ? 0 : 100.0 * succeeded / total;
        boolean enough = total > 0 && succeeded * 100 >= minPercent * total;
        return CheckResult.of(
                        name(),
                        minPercent == 0 || enough ? Verdict.VALID : total == 0 ? Verdict.UNKNOWN : Verdict.INVALID,
                        String.format(
                                Locale.ROOT,
                                "%.2f%% of requests succeeded (required: %s%%)%s",
                                percent,
                                minPercent == Math.rint(minPercent)
                                        ? Long.toString((long) minPercent)
                                        : Double.toString(minPercent),
                                blockedRequests == 0
                                        ? ""
                                        : ", excluding " + Formats.count(blockedRequests, "request")
                                                + " blocked by faults"),
                        Map.of("succeeded", succeeded, "requests", total, "excluded", blockedRequests))
                .withGuarantees(minPercent == 0 ? List.of() : List.of(rate.counts()));
    }

    /**
     * Counts the requests that did not succeed and were in flight while the harness itself was stalled, for example in
     * a long garbage collection.
     */
    private static long lostToStalls(History history) {
        FaultTimeline faults = FaultTimeline.of(history);
        return IntStream.range(0, history.size())
                .filter(i -> history.get(i).ofClient() && history.get(i).type() == Operation.Type.INVOKE)
                .filter(i -> history.pairOf(i) != History.NONE)
                .filter(i -> {
                    Operation completion = history.get(history.pairOf(i));
                    return completion.type() != Operation.Type.OK
                            && faults.nanosDuring(
                                            FaultPeriod::stallsHarness,
                                            history.get(i).time(),
                                            completion.time())
                                    > 0;
                })
                .count();
    }
}
