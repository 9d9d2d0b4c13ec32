/** Embeds images in pages. */
@NullMarked
package io.schism.results.internal.page;

import org.jspecify.annotations.NullMarked;
