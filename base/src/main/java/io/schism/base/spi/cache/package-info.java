/** Caches of results that are expensive to compute again. */
@NullMarked
package io.schism.base.spi.cache;

import org.jspecify.annotations.NullMarked;
