/** The functions that connect Schism to a SOFAJRaft state machine. Tests pass them to {@code SofaJraft} as lambdas. */
@NullMarked
package io.schism.sofajraft.binding;

import org.jspecify.annotations.NullMarked;
