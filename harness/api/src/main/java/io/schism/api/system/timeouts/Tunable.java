package io.schism.api.system.timeouts;

/**
 * An optional interface of a system's provider that enables the simulated advice of {@code schism tune}. Without it,
 * {@code tune} only measures; see {@link io.schism.api.system.ElectionTimeout#timeoutSettings}.
 */
public interface Tunable {
    /** Returns the description of the system's timeouts. Must work even if the system is not installed. */
    TimeoutModel timeoutModel();
}
