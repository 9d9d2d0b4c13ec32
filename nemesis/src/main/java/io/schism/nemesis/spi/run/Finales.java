package io.schism.nemesis.spi.run;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.event.UpgradeEvents;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Detects when a fault that {@linkplain PlannedFault#ENDS_RUN ends the run} is over, or cannot start. Thread-safe. */
final class Finales {
    private final FaultCatalog catalog;

    /** The faults that end the run or that change builds. */
    private final List<Entry> entries = new CopyOnWriteArrayList<>();

    private volatile boolean ended;
    private volatile boolean complete;

    private record Entry(FaultRun run, boolean endsRun, boolean followsUpgrade) {
        boolean awaitsUpgrade() {
            return followsUpgrade && !run.triggerFired();
        }
    }

    Finales(FaultCatalog catalog) {
        this.catalog = catalog;
    }

    /** Records a fault whose thread is about to start. */
    void add(PlannedFault fault, FaultRun run) {
        boolean endsRun = fault.get(PlannedFault.ENDS_RUN);
        if (endsRun || catalog.variant(fault.fault(), fault.variant()).effects().contains(Effect.ROLLS_OUT)) {
            entries.add(new Entry(
                    run,
                    endsRun,
                    fault.on()
                            .map(catalog::source)
                            .filter(UpgradeEvents.class::isInstance)
                            .isPresent()));
        }
    }

    /** Records a fault that gets no thread. */
    void skip(PlannedFault fault) {
        if (fault.get(PlannedFault.ENDS_RUN)) {
            end();
        }
    }

    /** Ends the run, whatever its faults still do. */
    void end() {
        ended = true;
    }

    /** Records that the plan has no further faults. */
    void complete() {
        complete = true;
    }

    boolean over() {
        return ended || entries.stream().anyMatch(entry -> entry.endsRun && entry.run.ended()) || stranded();
    }

    /** Returns whether a finale waits for a step of an upgrade, although none is active or can still start. */
    private boolean stranded() {
        if (!complete) {
            return false;
        }
        // An upgrade fires its triggers before it ends, so the ends are read first.
        List<Entry> open = entries.stream().filter(entry -> !entry.run.ended()).toList();
        return open.stream().anyMatch(Entry::endsRun) && open.stream().allMatch(Entry::awaitsUpgrade);
    }
}
