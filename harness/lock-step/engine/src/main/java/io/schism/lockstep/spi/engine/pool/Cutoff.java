package io.schism.lockstep.spi.engine.pool;

import io.schism.base.spi.thread.Deadline;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** A point in time after which work is abandoned. It is true until then, or until the run is stopped. Thread-safe. */
public final class Cutoff implements BooleanSupplier {
    private final BooleanSupplier open;

    /** Creates a cutoff that passes when a thread-safe condition becomes false. */
    public Cutoff(BooleanSupplier open) {
        this.open = open;
    }

    /** Returns a cutoff that passes after a time from now, or with this one if that is earlier. */
    public Cutoff within(Duration limit) {
        Deadline deadline = Deadline.after(limit);
        return new Cutoff(() -> open.getAsBoolean() && !deadline.passed());
    }

    @Override
    public boolean getAsBoolean() {
        return open.getAsBoolean();
    }
}
