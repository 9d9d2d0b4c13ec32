/**
 * Operation timelines. {@link io.schism.results.internal.timeline.Timeline} lays out one bar per call in its client's
 * lane, and {@code timeline.js} draws them.
 */
@NullMarked
package io.schism.results.internal.timeline;

import org.jspecify.annotations.NullMarked;
