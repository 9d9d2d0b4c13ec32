package io.schism.roles;

import java.util.List;

/**
 * A broken rule of a role. Immutable.
 *
 * @param anomaly a stable id, such as {@code two-holders}
 * @param message one sentence that begins with the anomaly
 * @param time nanoseconds since the start of the run
 * @param instances those whose events explain it
 */
record RoleViolation(String anomaly, String message, long time, List<String> instances) {}
