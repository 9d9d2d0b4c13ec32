/** Building blocks for the faults of systems and environments. */
@NullMarked
package io.schism.nemesis.spi.family;

import org.jspecify.annotations.NullMarked;
