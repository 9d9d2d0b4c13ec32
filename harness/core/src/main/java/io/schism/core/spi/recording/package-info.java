/** Records the events of a run, and feeds them to the checkers. */
@NullMarked
package io.schism.core.spi.recording;

import org.jspecify.annotations.NullMarked;
