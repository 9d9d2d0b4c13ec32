package io.schism.results.spi.cluster;

/**
 * A fault, from the start of its injection until it was healed. Times are in nanoseconds since the start of the run.
 *
 * @param name how a sentence names it
 * @param to {@link #UNHEALED} if it lasted until the end of the run
 */
record FaultSpan(String name, long from, long to) {
    static final long UNHEALED = Long.MAX_VALUE;
}
