package io.schism.api.spi.admin;

import io.schism.api.spi.event.EventChecker;
import io.schism.api.spi.event.RunEvent;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Guarantee;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.history.ExemptionRule;
import io.schism.nemesis.control.Node;
import java.util.List;

/** Counts the attempts of the requests that an {@link OperatorClient} retries. Not thread-safe. */
final class AdminAttempts implements EventChecker<AdminAttempts.AdminAttempted> {
    private static final ExemptionRule RETRIED =
            new ExemptionRule("retried-admin-request", "an administrative request may fail until its timeout");

    private final GuaranteeTally attempts = new GuaranteeTally("admin-requests-succeed");

    /** One attempt, which lasted from {@code sent} to {@code time}. */
    record AdminAttempted(long time, long sent, Node node, boolean succeeded) implements RunEvent {}

    @Override
    public String name() {
        return "administration";
    }

    @Override
    public void accept(AdminAttempted attempt) {
        if (attempt.succeeded()) {
            attempts.checked();
        } else {
            attempts.excuse(RETRIED.on(List.of(attempt.node().name()), attempt.sent(), attempt.time()));
        }
    }

    @Override
    public CheckResult finish() {
        Guarantee counts = attempts.counts();
        long total = counts.checked() + counts.excusedCases();
        String reason = Formats.count(counts.excusedCases()) + " of " + Formats.count(total, "attempt") + " failed";
        return CheckResult.valid(name(), reason).withGuarantees(total == 0 ? List.of() : List.of(counts));
    }
}
