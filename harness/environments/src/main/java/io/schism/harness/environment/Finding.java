package io.schism.harness.environment;

/**
 * The result of one {@code ./schism doctor} check.
 *
 * @param name the feature or host that was checked
 * @param works whether it is usable
 * @param words what was detected, or what is missing and how to fix it
 */
public record Finding(String name, boolean works, String words) {}
