/** Checks that a cluster makes progress and recovers by itself, while no new write or fault comes to its rescue. */
@NullMarked
package io.schism.core.internal.progress;

import org.jspecify.annotations.NullMarked;
