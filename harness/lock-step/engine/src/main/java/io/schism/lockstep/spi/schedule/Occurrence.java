package io.schism.lockstep.spi.schedule;

import io.schism.checkers.Anomaly;

/**
 * A violation, reduced to what two builds can have in common.
 *
 * @param step the number of the step that completed it, counted from 1; 0 for the setup of the cluster
 */
public record Occurrence(int step, Anomaly anomaly) {}
