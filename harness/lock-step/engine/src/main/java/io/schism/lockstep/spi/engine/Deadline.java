package io.schism.lockstep.spi.engine;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** A point in time after which work is abandoned. It is true until then, or until the run is stopped. Thread-safe. */
public final class Deadline implements BooleanSupplier {
    private final BooleanSupplier open;

    /** Creates a deadline that passes when a thread-safe condition becomes false. */
    public Deadline(BooleanSupplier open) {
        this.open = open;
    }

    /** Returns a deadline that passes after a time from now, or with this one if that is earlier. */
    public Deadline within(Duration limit) {
        long start = System.nanoTime();
        return new Deadline(() -> open.getAsBoolean() && System.nanoTime() - start < limit.toNanos());
    }

    @Override
    public boolean getAsBoolean() {
        return open.getAsBoolean();
    }
}
