/**
 * Checks a revisioned key-value store by replaying its change log; see {@link io.schism.checkers.replay.Replay}.
 * {@link io.schism.checkers.replay.StoreRequest} and {@link io.schism.checkers.replay.StoreResponse} define both the
 * client API and the history format.
 */
@NullMarked
package io.schism.checkers.replay;

import org.jspecify.annotations.NullMarked;
