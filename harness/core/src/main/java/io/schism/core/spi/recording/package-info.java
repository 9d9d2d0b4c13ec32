/** What the checkers have found while a run is in progress. */
@NullMarked
package io.schism.core.spi.recording;

import org.jspecify.annotations.NullMarked;
