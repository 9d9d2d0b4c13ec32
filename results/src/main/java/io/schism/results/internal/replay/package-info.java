/** Turns Raft events into the steps that {@code replay.js} draws, on the live page and in reports. */
@NullMarked
package io.schism.results.internal.replay;

import org.jspecify.annotations.NullMarked;
