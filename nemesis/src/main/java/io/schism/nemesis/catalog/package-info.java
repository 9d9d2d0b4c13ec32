/** Adds fault families from a plug-in, through {@link io.schism.nemesis.catalog.FaultProvider}. */
@NullMarked
package io.schism.nemesis.catalog;

import org.jspecify.annotations.NullMarked;
