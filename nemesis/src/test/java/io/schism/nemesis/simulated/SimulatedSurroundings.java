package io.schism.nemesis.simulated;

import io.schism.nemesis.spi.family.Procedure;
import java.time.Duration;

/** A run whose clock advances only when a test says so. Not thread-safe. */
public final class SimulatedSurroundings implements Procedure.Surroundings {
    private long now;
    private long disturbedAt;

    /** Lets time pass without another fault. */
    public void advance(Duration time) {
        now += time.toNanos();
    }

    /** Lets time pass under another fault. */
    public void disturb(Duration time) {
        advance(time);
        disturbedAt = now;
    }

    @Override
    public long now() {
        return now;
    }

    @Override
    public Duration undisturbedFor() {
        return Duration.ofNanos(now - disturbedAt);
    }

    @Override
    public boolean ending() {
        return false;
    }
}
