package io.schism.maelstrom.internal.workload;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.history.History;
import io.schism.checkers.spi.set.SetFull;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Wraps {@link SetFull} and adds a summary of how long acknowledged elements took to reach every node. */
record PropagationLatencyChecker(SetFull set) implements Checker {
    @Override
    public String name() {
        return set.name();
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        CheckResult result = set.check(history, budget);
        Map<String, Double> latencies = result.details(SetFull.Details.class)
                .map(SetFull.Details::stableLatenciesMs)
                .orElse(Map.of());
        if (latencies.isEmpty()) {
            return result;
        }
        return result.withDetails(new CheckResult.Summary("Propagation latency: p50 " + duration(latencies.get("0.5"))
                + ", p95 " + duration(latencies.get("0.95")) + ", max " + duration(latencies.get("1.0")) + "."));
    }

    private static String duration(@Nullable Double millis) {
        return millis == null || millis == 0 ? "0 ms" : Formats.millis(millis);
    }
}
