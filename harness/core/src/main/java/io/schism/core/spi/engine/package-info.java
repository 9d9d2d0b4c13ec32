/** The progress of the engine. */
@NullMarked
package io.schism.core.spi.engine;

import org.jspecify.annotations.NullMarked;
