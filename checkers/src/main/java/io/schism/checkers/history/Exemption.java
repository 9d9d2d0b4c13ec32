package io.schism.checkers.history;

import java.util.List;

/**
 * One application of a rule that suspends a guarantee, bounded by nodes and time. A checker that skips or tolerates a
 * case passes the exemption to {@code GuaranteeTally.excuse}, so that the verdict shows it. Immutable.
 *
 * @param nodes the nodes to which the rule applies, or whose fault triggered it; empty for the whole cluster
 * @param from the start of the interval, in nanoseconds on the history's clock
 * @param to the end of the interval, inclusive, or {@link #OPEN}
 * @see io.schism.checkers.spi.history.FaultTimeline#exemption
 */
public record Exemption(ExemptionRule rule, List<String> nodes, long from, long to) {
    /** The end of an interval that had not ended when the exemption was applied. */
    public static final long OPEN = Long.MAX_VALUE;

    public Exemption {
        nodes = List.copyOf(nodes);
    }
}
