/** Finds, starts and inspects programs. */
@NullMarked
package io.schism.base.spi.process;

import org.jspecify.annotations.NullMarked;
