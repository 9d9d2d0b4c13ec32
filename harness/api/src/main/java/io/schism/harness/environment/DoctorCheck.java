package io.schism.harness.environment;

/**
 * The result of one {@code ./schism doctor} check.
 *
 * @param name the feature or host that was checked
 * @param passed whether it is usable
 * @param message what was detected, or what is missing and how to fix it
 */
public record DoctorCheck(String name, boolean passed, String message) {}
