/**
 * Checks a revisioned key-value store by replaying its change log; see {@link io.schism.checkers.store.StoreChecker}.
 * {@link io.schism.checkers.store.StoreRequest} and {@link io.schism.checkers.store.StoreResponse} define both the
 * client API and the history format.
 */
@NullMarked
package io.schism.checkers.store;

import org.jspecify.annotations.NullMarked;
