package io.schism.core.spi.engine;

/** The monotonic clock of a run, shared by the recorder, the engine and the nemesis. Thread-safe. */
@FunctionalInterface
public interface Clock {
    /** Returns the nanoseconds since the start of the run. Never decreases. */
    long nanos();

    /** Returns a clock that starts now. */
    static Clock startingNow() {
        long origin = System.nanoTime();
        return () -> System.nanoTime() - origin;
    }
}
