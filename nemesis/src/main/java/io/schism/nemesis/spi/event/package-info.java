/** The events of a run that can trigger faults. */
@NullMarked
package io.schism.nemesis.spi.event;

import org.jspecify.annotations.NullMarked;
