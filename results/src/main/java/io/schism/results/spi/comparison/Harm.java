package io.schism.results.spi.comparison;

import io.schism.checkers.Anomaly;
import io.schism.checkers.spi.raft.RaftRule;
import io.schism.results.spi.verdict.Failure;
import java.util.stream.Stream;

/** How much a failure hurts the users of a system. The constants are ordered from most to least harmful. */
public enum Harm {
    /** Acknowledged data was lost, or the replicas diverged. */
    DATA_LOSS,

    /** A client observed a result that its guarantees forbid. */
    WRONG_RESULT,

    /** A node crashed or stopped making progress. */
    OUTAGE,

    /** A rule of the protocol or an invariant was broken, but no client observed it. */
    BROKEN_RULE,

    /** A node logged a programming error, and kept running. */
    LOGGED_ERROR;

    /** Returns the harm of a failure. */
    public static Harm of(Failure failure) {
        return of(failure.anomaly());
    }

    /** Returns the harm of an anomaly. */
    public static Harm of(Anomaly anomaly) {
        if (Stream.of(RaftRule.values()).anyMatch(rule -> rule.id().equals(anomaly.id()))) {
            return BROKEN_RULE;
        }
        if (anomaly.isDivergence() || anomaly.guarantee().equals(Anomaly.LOST_WRITE.guarantee())) {
            return DATA_LOSS;
        }
        return anomaly.systemFailure()
                .map(kind -> switch (kind) {
                    case INTERNAL_ERROR -> LOGGED_ERROR;
                    case IMPOSSIBLE_RESPONSE -> WRONG_RESULT;
                    default -> OUTAGE;
                })
                .orElse(WRONG_RESULT);
    }
}
