/** Counts the failure conditions that a run has met, which steers its faults and its load. */
@NullMarked
package io.schism.core.internal.coverage;

import org.jspecify.annotations.NullMarked;
