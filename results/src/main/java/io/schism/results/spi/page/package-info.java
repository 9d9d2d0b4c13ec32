/** Renders self-contained HTML pages. */
@NullMarked
package io.schism.results.spi.page;

import org.jspecify.annotations.NullMarked;
