/**
 * Checks leader election: at most one leader per term, and terms never decrease. See
 * {@link io.schism.checkers.election.Election}.
 */
@NullMarked
package io.schism.checkers.election;

import org.jspecify.annotations.NullMarked;
