/** The steps of a {@link io.schism.core.spi.run.TestRun}. */
@NullMarked
package io.schism.core.internal.run;

import org.jspecify.annotations.NullMarked;
