package io.schism.etcd.spi.client;

import io.schism.api.spi.event.EventChecker;
import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Guarantee;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.history.ExemptionRule;
import io.schism.nemesis.control.Node;
import java.time.Duration;
import java.util.List;

/**
 * Counts the watches without a start revision whose first event precedes their confirmed revision. {@link CurrentWatch}
 * drops such events, so the history does not show them. Not thread-safe.
 */
public final class EarlyWatchEvents implements EventChecker<EarlyWatchEvents.FirstWatchEvent> {
    private static final ExemptionRule EARLY = new ExemptionRule(
            "early-watch-event", "a write may fall between the creation of a watch and its confirmation");

    private final GuaranteeTally watches = new GuaranteeTally("watch-starts-after-confirmation");

    /** The first event of a watch that was requested at {@code requested}, in nanoseconds of the run. */
    record FirstWatchEvent(long time, long requested, Node node, boolean early) implements RunEvent {}

    /** Observes the watches at one member. Must be thread-safe. */
    public interface Listener {
        /** Counts nothing. */
        Listener NONE = (age, early) -> {};

        /** Reports the first event of a watch, which arrived {@code age} after its request. */
        void firstEvent(Duration age, boolean early);
    }

    EarlyWatchEvents() {}

    /** Adds the count to the verdict of a run. Call this at most once per run. */
    public static void countIn(EventStream events) {
        events.addChecker(FirstWatchEvent.class, new EarlyWatchEvents());
    }

    /** Returns a listener that contributes to the count of a run. */
    public static Listener listener(EventStream events, Node member) {
        return (age, early) -> {
            long now = events.nanos();
            events.publish(new FirstWatchEvent(now, now - age.toNanos(), member, early));
        };
    }

    @Override
    public String name() {
        return "watch-starts";
    }

    @Override
    public void accept(FirstWatchEvent event) {
        if (event.early()) {
            watches.excuse(EARLY.on(List.of(event.node().name()), event.requested(), event.time()));
        } else {
            watches.checked();
        }
    }

    @Override
    public CheckResult finish() {
        Guarantee counts = watches.counts();
        long total = counts.checked() + counts.excusedCases();
        if (total == 0) {
            return CheckResult.valid(name(), "no watch without a start revision delivered an event");
        }
        String reason = Formats.count(counts.excusedCases()) + " of " + Formats.count(total, "first event")
                + " preceded the confirmed revision";
        return CheckResult.valid(name(), reason).withGuarantees(List.of(counts));
    }
}
