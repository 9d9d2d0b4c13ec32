/** Formats operations and their values as short text. */
@NullMarked
package io.schism.results.internal.text;

import org.jspecify.annotations.NullMarked;
