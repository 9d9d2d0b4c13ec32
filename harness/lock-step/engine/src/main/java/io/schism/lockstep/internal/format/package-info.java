/** The migrations of schedules. Only their reader uses them. */
@NullMarked
package io.schism.lockstep.internal.format;

import org.jspecify.annotations.NullMarked;
