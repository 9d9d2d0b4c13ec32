/**
 * The fault catalog. {@link io.schism.nemesis.spi.catalog.FaultCatalog} lists the families, parses {@code --faults},
 * validates plans and determines which faults are supported.
 */
@NullMarked
package io.schism.nemesis.spi.catalog;

import org.jspecify.annotations.NullMarked;
