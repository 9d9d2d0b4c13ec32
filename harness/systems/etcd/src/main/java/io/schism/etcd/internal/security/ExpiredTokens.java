package io.schism.etcd.internal.security;

import io.schism.api.spi.event.EventChecker;
import io.schism.api.spi.event.RunEvent;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import io.schism.checkers.GuaranteeTally;
import java.util.List;

/** Counts the open streams whose token a member has confirmed to be expired. Not thread-safe. */
final class ExpiredTokens implements EventChecker<ExpiredTokens.TokenExpired> {
    private final GuaranteeTally watches = new GuaranteeTally("watch-with-expired-token");
    private final GuaranteeTally keepAlives = new GuaranteeTally("keep-alive-with-expired-token");

    record TokenExpired(long time, boolean watch) implements RunEvent {}

    @Override
    public String name() {
        return "token-expiry";
    }

    @Override
    public void accept(TokenExpired event) {
        (event.watch() ? watches : keepAlives).checked();
    }

    @Override
    public CheckResult finish() {
        String reason = "tokens expired under " + Formats.count(watches.counts().checked(), "watch stream") + " and "
                + Formats.count(keepAlives.counts().checked(), "keep-alive stream");
        return CheckResult.valid(name(), reason).withGuarantees(List.of(watches.counts(), keepAlives.counts()));
    }
}
