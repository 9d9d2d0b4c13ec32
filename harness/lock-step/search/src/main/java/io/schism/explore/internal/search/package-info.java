/** Draws the episodes of a search, and shrinks the schedules that fail. */
@NullMarked
package io.schism.explore.internal.search;

import org.jspecify.annotations.NullMarked;
