package io.schism.lockstep.spi.process;

import io.schism.lockstep.spi.step.SteppedProcess;
import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.IntSupplier;

/** One run of a node, which acts only on input or when its clock is advanced. All calls must come from one thread. */
public interface ControlledProcess {
    /** Waits until the process has reacted to all input, or has ended. */
    void awaitIdle() throws IOException;

    /** Sets the clock to a later time, in nanoseconds since the epoch. The next {@link #awaitIdle} wakes its timers. */
    void advanceTo(long nanos) throws IOException;

    /** Returns the exit status once {@link #awaitIdle} has seen the process end. */
    OptionalInt exitStatus();

    /** Describes what each thread is doing, line by line. */
    List<String> threadStates();

    /** Stops the process at once. Idempotent. */
    void kill() throws IOException;

    /**
     * A process of the operating system.
     *
     * @param heldSyncs returns how many of its syncs are being held
     */
    record Native(SteppedProcess process, IntSupplier heldSyncs) implements ControlledProcess {
        @Override
        public void awaitIdle() throws IOException {
            process.awaitIdle(heldSyncs);
        }

        @Override
        public void advanceTo(long nanos) throws IOException {
            process.advanceTo(nanos);
        }

        @Override
        public OptionalInt exitStatus() {
            return process.exitStatus();
        }

        @Override
        public List<String> threadStates() {
            return process.threadStates();
        }

        @Override
        public void kill() throws IOException {
            process.close();
        }
    }
}
