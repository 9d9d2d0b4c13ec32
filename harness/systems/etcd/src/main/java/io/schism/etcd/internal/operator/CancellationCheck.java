package io.schism.etcd.internal.operator;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Guarantee;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.history.ExemptionRule;
import io.schism.etcd.internal.operator.OperatorEvent.DowngradeCancelled;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Separates a member that hides the error of a cancellation ({@code etcd-failed-cancel-succeeds}) from one that ignores
 * the request. A single failure shows nothing, because a leadership transfer drops proposals without a trace in the
 * status. Not thread-safe.
 */
final class CancellationCheck {
    static final String GUARANTEE = "cancel-ends-downgrade";

    private static final ExemptionRule FAILED_CANCEL =
            new ExemptionRule("failed-cancel", "etcd acknowledges the cancellation of a downgrade even if it failed");

    /** For how long a member may fail without a visible cause. A transfer ends after one election timeout. */
    private static final Duration MAX_STREAK = Duration.ofSeconds(10);

    /** The longest time between two failures of one streak. */
    private static final Duration MAX_GAP = Duration.ofSeconds(2);

    private final GuaranteeTally tally = new GuaranteeTally(GUARANTEE);
    private final Map<String, Streak> streaks = new HashMap<>();

    /** The times of the first and the last of a member's consecutive failures without a visible cause. */
    private record Streak(long from, long to) {}

    /** Returns the violation that a cancellation shows, or else counts it. */
    Optional<OperatorViolation> check(DowngradeCancelled cancelled) {
        if (cancelled.effective()) {
            streaks.clear();
            tally.checked();
            return Optional.empty();
        }
        String node = cancelled.node();
        long time = cancelled.time();
        Streak previous = streaks.remove(node);
        if (!cancelled.hindered()) {
            long from = previous != null && time - previous.to() <= MAX_GAP.toNanos() ? previous.from() : time;
            streaks.put(node, new Streak(from, time));
            if (time - from > MAX_STREAK.toNanos()) {
                return Optional.of(ignored(node, from, time));
            }
        }
        tally.excuse(FAILED_CANCEL.on(List.of(node), cancelled.sent(), time));
        return Optional.empty();
    }

    /** Returns the cancellations that were effective or excused. */
    Guarantee counts() {
        return tally.counts();
    }

    private static OperatorViolation ignored(String node, long from, long to) {
        String message = "Cancellation ignored: " + node + " still reported a downgrade" + Formats.at(to)
                + ", although it had a leader and had acknowledged cancellations for " + Formats.duration(to - from);
        return new OperatorViolation(Anomaly.of("cancel-ignored"), message, "Downgrade", Map.of(node, "downgrading"));
    }
}
