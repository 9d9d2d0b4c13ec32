package org.apache.ratis.server.impl;

/** Reproduces one bug. */
interface Reproduction {
    /**
     * Runs the reproduction and prints each step.
     *
     * @param control whether to remove the one condition that the bug depends on
     */
    Result run(Steps steps, boolean control) throws Exception;

    /** Whether the bug was reproduced, and the evidence. */
    record Result(boolean bugShowed, String reason) {}
}
