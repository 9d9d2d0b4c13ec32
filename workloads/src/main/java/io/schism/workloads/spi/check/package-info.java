/** Runs a checker only on histories that have the data it needs. */
@NullMarked
package io.schism.workloads.spi.check;

import org.jspecify.annotations.NullMarked;
