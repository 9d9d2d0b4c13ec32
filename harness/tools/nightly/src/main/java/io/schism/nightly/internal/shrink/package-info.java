/** Searches for a short run that reproduces a failure. Start at {@link RunShrinker}. */
@NullMarked
package io.schism.nightly.internal.shrink;

import org.jspecify.annotations.NullMarked;
