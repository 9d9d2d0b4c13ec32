/** The client load before and after the main phase of a run. */
@NullMarked
package io.schism.core.internal.load;

import org.jspecify.annotations.NullMarked;
