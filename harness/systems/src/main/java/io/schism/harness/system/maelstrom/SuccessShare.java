package io.schism.harness.system.maelstrom;

import io.schism.checkers.Amounts;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Stalls;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Checks that a minimum percentage of requests succeeded, even during faults.
 *
 * @param least required success rate, in percent
 * @param cutOff number of requests that an injected fault blocked; these are excluded from the rate
 */
record SuccessShare(double least, long cutOff) implements Checker {
    @Override
    public String name() {
        return "success-share";
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        long succeeded = history.operations().stream()
                .filter(operation -> operation.ofClient() && operation.type() == Operation.Type.OK)
                .count();
        long all = Math.max(succeeded, history.invocations() - cutOff - lostToStalls(history));
        double share = all == 0 ? 0 : 100.0 * succeeded / all;
        boolean enough = all > 0 && succeeded * 100 >= least * all;
        return CheckResult.of(
                name(),
                least == 0 || enough ? Verdict.VALID : all == 0 ? Verdict.UNKNOWN : Verdict.INVALID,
                String.format(
                        Locale.ROOT,
                        "%.2f%% of requests succeeded (required: %s%%)%s",
                        share,
                        least == Math.rint(least) ? Long.toString((long) least) : Double.toString(least),
                        cutOff == 0 ? "" : ", excluding " + Amounts.count(cutOff, "request") + " blocked by faults"),
                Map.of("succeeded", succeeded, "requests", all, "excluded", cutOff));
    }

    /** Counts the requests that were in flight during a harness stall and did not succeed. */
    private static long lostToStalls(History history) {
        Stalls stalls = Stalls.in(history);
        return IntStream.range(0, history.size())
                .filter(i -> history.get(i).ofClient() && history.get(i).type() == Operation.Type.INVOKE)
                .filter(i -> history.pairOf(i) != History.NONE)
                .filter(i -> {
                    Operation completion = history.get(history.pairOf(i));
                    return completion.type() != Operation.Type.OK
                            && stalls.nanosBetween(history.get(i).time(), completion.time()) > 0;
                })
                .count();
    }
}
