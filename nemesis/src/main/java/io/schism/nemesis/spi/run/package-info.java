/** The nemesis, and the sources that tell it which faults to inject. */
@NullMarked
package io.schism.nemesis.spi.run;

import org.jspecify.annotations.NullMarked;
