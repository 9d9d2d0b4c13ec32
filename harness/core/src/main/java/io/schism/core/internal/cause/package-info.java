/** The rules that find the likely cause of a violation in any system. */
@NullMarked
package io.schism.core.internal.cause;

import org.jspecify.annotations.NullMarked;
