/** Groups of options, their defaults, and what follows from them. */
@NullMarked
package io.schism.core.internal.options;

import org.jspecify.annotations.NullMarked;
