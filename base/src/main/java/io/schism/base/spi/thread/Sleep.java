package io.schism.base.spi.thread;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Sleeps where an {@link InterruptedException} cannot be thrown. */
public final class Sleep {
    private Sleep() {}

    /**
     * Sleeps for a time. Returns false if interrupted, leaving the interrupt flag set. A time that is not positive
     * returns true at once.
     */
    public static boolean forTime(Duration time) {
        try {
            TimeUnit.NANOSECONDS.sleep(TimeUnit.NANOSECONDS.convert(time));
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
