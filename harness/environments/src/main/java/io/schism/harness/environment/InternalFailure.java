package io.schism.harness.environment;

/**
 * An unexpected error in the machinery of an environment, such as its proxy. Its effect can look like a fault that
 * nothing has recorded, so what the system does from then on does not count against it.
 *
 * @param message what failed, in one line
 * @param nanoTime when it failed, as {@link System#nanoTime()} returned it
 */
public record InternalFailure(String message, long nanoTime) {}
