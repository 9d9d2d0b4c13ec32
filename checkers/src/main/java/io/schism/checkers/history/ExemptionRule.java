package io.schism.checkers.history;

import java.util.List;

/**
 * A reason for which a checker does not apply a guarantee to a case. Declare each rule as a constant next to the code
 * that applies it, and list it in {@code docs/tolerances.md}. Immutable.
 *
 * @param id a stable id in lower case with hyphens, such as {@code clock-skew}
 * @param description a clause that completes "excused because", such as "a clock was skewed during the TTL"
 */
public record ExemptionRule(String id, String description) {
    /** Applies this rule to all nodes between two times, in nanoseconds. */
    public Exemption between(long from, long to) {
        return on(List.of(), from, to);
    }

    /** Applies this rule to some nodes between two times, in nanoseconds. */
    public Exemption on(List<String> nodes, long from, long to) {
        return new Exemption(this, nodes, from, to);
    }

    /** Applies this rule to the node that served an operation, from a time until that of the operation. */
    public Exemption since(long from, Operation operation) {
        String node = operation.node();
        return on(node == null ? List.of() : List.of(node), from, operation.time());
    }
}
