/**
 * Checks distributed locks. {@link io.schism.checkers.internal.lock.MutualExclusion} checks that a lock has one holder
 * at a time, and {@link io.schism.checkers.internal.lock.Fencing} checks that the guarded resource rejects former
 * holders.
 */
@NullMarked
package io.schism.checkers.internal.lock;

import org.jspecify.annotations.NullMarked;
