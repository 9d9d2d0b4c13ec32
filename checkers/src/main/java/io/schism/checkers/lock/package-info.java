/**
 * Checks distributed locks. {@link io.schism.checkers.lock.MutualExclusion} checks that a lock has one holder at a
 * time, and {@link io.schism.checkers.lock.Fencing} checks that the guarded resource rejects former holders.
 */
@NullMarked
package io.schism.checkers.lock;

import org.jspecify.annotations.NullMarked;
