/**
 * The fault catalog. {@link io.schism.nemesis.catalog.FaultCatalog} lists the families, parses {@code --faults},
 * validates plans and determines which faults are supported.
 */
@NullMarked
package io.schism.nemesis.catalog;

import org.jspecify.annotations.NullMarked;
