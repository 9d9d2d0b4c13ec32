/** What a run records of its rolling upgrades. */
@NullMarked
package io.schism.nemesis.spi.upgrade;

import org.jspecify.annotations.NullMarked;
