/** Checks that a key lives exactly as long as its lease; see {@link io.schism.checkers.lease.Lease}. */
@NullMarked
package io.schism.checkers.lease;

import org.jspecify.annotations.NullMarked;
