/**
 * Eventual consistency checkers: once writes stop, all nodes must converge.
 * {@link io.schism.checkers.convergence.ConvergentSet} and {@link io.schism.checkers.convergence.ConvergentCounter}
 * check the final reads.
 */
@NullMarked
package io.schism.checkers.convergence;

import org.jspecify.annotations.NullMarked;
