package io.schism.nemesis.spi.crash;

import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.DiskControl.FileListener;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.spi.crash.CrashPoint.Step;
import io.schism.nemesis.spi.crash.CrashPointChooser.Crash;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Arms one crash at the first suitable step that a node takes, while that step is held. It thus reaches steps that
 * cannot be predicted or repeated. See {@link DiskControl#listen} for why the trigger still sees the step. Thread-safe.
 */
final class Ambush implements FileListener {
    private final Function<Step, Optional<Crash>> choice;
    private final BiFunction<Crash, Duration, Integer> arming;
    private final long start = System.nanoTime();
    private int fault = SweepFaults.NONE;
    private boolean over;

    /**
     * Creates an ambush, which the caller subscribes to the operations of a node before they take effect.
     *
     * @param choice returns the crash at a step, or empty to let the node pass
     * @param arming arms a crash and returns its fault; also receives how long the ambush has waited
     */
    Ambush(Function<Step, Optional<Crash>> choice, BiFunction<Crash, Duration, Integer> arming) {
        this.choice = choice;
        this.arming = arming;
    }

    @Override
    public synchronized Decision on(FileOperation operation) {
        if (!over) {
            choice.apply(Step.of(operation)).ifPresent(crash -> {
                over = true;
                fault = arming.apply(crash, Duration.ofNanos(System.nanoTime() - start));
            });
        }
        return Decision.PROCEED;
    }

    synchronized boolean armed() {
        return fault != SweepFaults.NONE;
    }

    /** Lets all further steps pass, and returns the fault that was armed, or {@link SweepFaults#NONE}. */
    synchronized int end() {
        over = true;
        return fault;
    }
}
