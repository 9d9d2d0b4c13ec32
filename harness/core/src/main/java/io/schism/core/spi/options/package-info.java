/** The options of a run, and the configuration that they build. */
@NullMarked
package io.schism.core.spi.options;

import org.jspecify.annotations.NullMarked;
