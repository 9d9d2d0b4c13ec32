/** Lists the built-in workloads. */
@NullMarked
package io.schism.workloads.spi.catalog;

import org.jspecify.annotations.NullMarked;
