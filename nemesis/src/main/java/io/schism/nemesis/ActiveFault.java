package io.schism.nemesis;

import java.util.function.Supplier;

/** A handle to an injected fault, used to verify and heal it. Not thread-safe. */
public interface ActiveFault extends AutoCloseable {
    /**
     * Verifies by measurement that the fault is in effect, for example by counting dropped bytes or reading the process
     * state. May be called repeatedly before {@link #close()}; the last result counts.
     */
    Verification verify();

    /**
     * Heals this fault, leaving overlapping faults active. Idempotent; after a failure, the next call retries.
     *
     * @throws FaultException if the fault could not be healed, which is reported as a problem of the run
     */
    @Override
    void close();

    /** Creates a handle from a verification and a heal action. {@code heal} must be safe to call repeatedly. */
    static ActiveFault of(Supplier<Verification> verifier, Runnable heal) {
        return new ActiveFault() {
            @Override
            public Verification verify() {
                return verifier.get();
            }

            @Override
            public void close() {
                heal.run();
            }
        };
    }
}
