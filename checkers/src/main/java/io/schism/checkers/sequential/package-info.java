/** Checks sequential consistency of registers. Start at {@link io.schism.checkers.sequential.SequentialConsistency}. */
@NullMarked
package io.schism.checkers.sequential;

import org.jspecify.annotations.NullMarked;
