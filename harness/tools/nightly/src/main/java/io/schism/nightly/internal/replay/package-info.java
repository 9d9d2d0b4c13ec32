/**
 * Plays a real-time run, a reproducer or a known bug again, on one build or on several versions. Start at {@link
 * RunReplayer}.
 */
@NullMarked
package io.schism.nightly.internal.replay;

import org.jspecify.annotations.NullMarked;
