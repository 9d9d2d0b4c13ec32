/**
 * Checks sequential consistency of registers. Start at
 * {@link io.schism.checkers.internal.sequential.SequentialConsistency}.
 */
@NullMarked
package io.schism.checkers.internal.sequential;

import org.jspecify.annotations.NullMarked;
