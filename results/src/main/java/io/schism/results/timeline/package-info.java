/**
 * Operation timelines. {@link io.schism.results.timeline.Timeline} lays out one bar per call in its client's lane, and
 * {@code timeline.js} draws them.
 */
@NullMarked
package io.schism.results.timeline;

import org.jspecify.annotations.NullMarked;
