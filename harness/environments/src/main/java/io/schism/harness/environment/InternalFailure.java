package io.schism.harness.environment;

/**
 * An unexpected error in a component of the environment, such as its proxy. It can act like an unrecorded fault, so
 * later behaviour does not count against the system under test.
 *
 * @param message a one-line description of the failure
 * @param nanoTime the {@link System#nanoTime()} of the failure
 */
public record InternalFailure(String message, long nanoTime) {}
