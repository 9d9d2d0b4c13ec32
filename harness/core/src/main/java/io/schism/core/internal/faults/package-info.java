/** Selects the sources of faults for a run, and connects them to its events. */
@NullMarked
package io.schism.core.internal.faults;

import org.jspecify.annotations.NullMarked;
