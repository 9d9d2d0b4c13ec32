package io.schism.workloads;

import io.schism.checkers.history.Operation;
import io.schism.workloads.generate.Generator;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Prepares the final phase of one run. It observes the main phase and keeps only what the final requests depend on,
 * such as the keys that were used, so that the history need not stay in memory. Not thread-safe.
 */
public interface FinalPhase {
    /** Observes the next invocation, completion or nemesis operation of the main phase, in recorded order. */
    default void accept(Operation operation) {}

    /** Returns the generator of the final phase. Call once, after the last operation of the main phase. */
    Generator generator();

    /**
     * Returns only the part of the final phase that reads the outcome of the main phase, without further experiments.
     * Called instead of {@link #generator} if a violation has ended the run early.
     */
    default Generator finalReads() {
        return generator();
    }

    /** Returns a final phase that does not depend on the main phase. */
    static FinalPhase of(Generator generator) {
        return () -> generator;
    }

    /**
     * Returns a final phase that depends on a summary of the main phase.
     *
     * @param observer updates the summary
     * @param generator builds the generator from the summary
     */
    static FinalPhase of(Consumer<Operation> observer, Supplier<Generator> generator) {
        return new FinalPhase() {
            @Override
            public void accept(Operation operation) {
                observer.accept(operation);
            }

            @Override
            public Generator generator() {
                return generator.get();
            }
        };
    }
}
