package io.schism.etcd.internal.security;

import io.schism.api.spi.event.EventChecker;
import io.schism.api.spi.event.RunEvent;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import java.util.EnumMap;
import java.util.Map;

/**
 * Counts the tokens that members have rejected. It claims no guarantee, because the checker of the workload decides
 * whether a stream went on correctly. Not thread-safe.
 */
final class ExpiredTokens implements EventChecker<ExpiredTokens.TokenExpired> {
    private final Map<Use, Long> counts = new EnumMap<>(Use.class);

    /** What had the token: a stream that the member had already served, or a new call. */
    enum Use {
        WATCH,
        KEEP_ALIVE,
        CALL
    }

    record TokenExpired(long time, Use use) implements RunEvent {}

    @Override
    public String name() {
        return "token-expiry";
    }

    @Override
    public void accept(TokenExpired event) {
        counts.merge(event.use(), 1L, Long::sum);
    }

    @Override
    public CheckResult finish() {
        return CheckResult.valid(
                name(),
                "tokens expired under " + count(Use.WATCH, "watch stream") + " and "
                        + count(Use.KEEP_ALIVE, "keep-alive stream") + "; members rejected the token of "
                        + count(Use.CALL, "new call"));
    }

    private String count(Use use, String noun) {
        return Formats.count(counts.getOrDefault(use, 0L), noun);
    }
}
