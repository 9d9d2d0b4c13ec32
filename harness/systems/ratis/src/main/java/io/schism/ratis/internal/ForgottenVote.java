package io.schism.ratis.internal;

import io.schism.api.bugs.Symptom;
import io.schism.api.bugs.Violation;
import io.schism.checkers.Anomaly;
import io.schism.checkers.history.FaultPeriod.Family;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A server loses its term and vote in a power failure. Two status responses then contradict each other, and the server
 * that gave the later one lost power in between.
 */
final class ForgottenVote implements Symptom {
    private static final Set<Anomaly> ANOMALIES =
            Set.of(Anomaly.of("term-decreased"), Anomaly.of("vote-changed"), Anomaly.of("two-leaders"));

    private record Response(String node, long requestMs, long responseMs) {}

    private record Contradiction(List<Response> responses) {}

    @Override
    public boolean resembles(Violation violation) {
        if (!ANOMALIES.contains(violation.anomaly())) {
            return false;
        }
        List<Response> pair = violation
                .evidence()
                .details(Contradiction.class)
                .map(Contradiction::responses)
                .orElse(List.of());
        return pair.size() == 2
                && (lostPowerBetween(violation, pair.get(0), pair.get(1))
                        || lostPowerBetween(violation, pair.get(1), pair.get(0)));
    }

    private static boolean lostPowerBetween(Violation violation, Response earlier, Response later) {
        return violation.run().faults().stream()
                .filter(fault -> fault.is(Family.POWER) && fault.targets().contains(later.node()))
                .map(fault -> TimeUnit.NANOSECONDS.toMillis(fault.start()))
                .anyMatch(millis -> earlier.requestMs() <= millis && millis <= later.responseMs());
    }
}
